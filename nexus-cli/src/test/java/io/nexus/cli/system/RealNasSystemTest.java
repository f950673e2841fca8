package io.nexus.cli.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexus.cli.system.lab.LabNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Takes a real NAS through restarts and faults, and judges Nexus by the NAS's session table. {@link NasLab} has the setup.
 *
 * <p>The NAS is Debian's {@code pppoe-server} and {@code pppd} in a User-Mode Linux guest. The NAS calls three nodes through keepalived,
 * and the nodes forward to FreeRADIUS. The test kills a node, stops a second one, crashes the NAS, and fills the pool. The NAS's session
 * table must show no address twice, no unexpected end, and only addresses that Nexus has leased to those users. The release run also
 * destroys all nodes and restores an old backup, and new subscribers then dial beside the old ones. With the pool 90 % full, they must
 * get in within 150 seconds of {@code nexus bng sync}, because a single table withholds the addresses that it lacks for 1.5 accounting
 * intervals.
 *
 * <p>{@code pppd} never ends a session for lack of a response, so the simulated {@code ImpatientBng} runs beside it. It gives up after
 * six seconds in the release run, and after 18 in the gate. A failed test keeps its temporary directory, with the guest's
 * {@code sessions} and {@code syslog} in {@code nas/boot-N}.
 */
final class RealNasSystemTest {
    private final NasLab lab = new NasLab();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path dir;

    @AfterEach
    void stop() {
        lab.close();
    }

    @Test
    void pppd_keepsSessionsAndAddressesThroughFaults() throws IOException {
        lab.start(dir, PppoeNas.Server.PPPD, false);
        connectSubscribers();
        killMaster();
        hangUp();
        loseQuorum();
        crashNas();
    }

    @Test
    @Tag("release")
    void l2tpns_keepsSessionsAndAddressesThroughRestartsAndFaults() throws IOException {
        Daemon.requireInstalled("l2tpns");
        lab.start(dir, PppoeNas.Server.L2TPNS, true);
        connectSubscribers();
        restart(lab.stopMaster());
        restart(lab.killMasterHost());
        killMaster();
        loseQuorum();
        crashNas();
    }

    @Test
    @Tag("release")
    void quorumLostForALeaseTime_expiresOnlyTheSessionThatEnded() throws IOException {
        lab.start(dir, PppoeNas.Server.PPPD, false);
        // A session's silence counts only while the node of its last report gets the other reports.
        List<LabNode> backups = lab.keepalived().stopBackups();
        lab.nas().connect("ann", "bob", "cid");
        // Nexus must have measured a session's interval before its silence counts.
        lab.awaitInterimUpdates("ann", "bob", "cid");
        lab.awaitInterimUpdates("ann", "bob", "cid");
        lab.assertSessionsIntact();
        String abandoned = lab.nas().sessions().get("cid");
        lab.nas().drop("cid");

        backups.forEach(node -> node.process().kill());
        for (int minute = 0; minute < 4; minute++) {
            lab.awaitInterimUpdates("ann");
        }
        backups.forEach(node -> node.process().start());
        lab.fillPool();
        lab.assertSessionsIntact();

        await("the lease of the ended session expires")
                .pollInterval(Duration.ofSeconds(2))
                .atMost(Duration.ofMinutes(10))
                .until(() -> !lab.holdersOf(abandoned).contains("cid"));
        assertThat(lab.bng().logIn("stranger"))
                .as("a login while the address is withheld")
                .isFalse();
        lab.run("pool", "release-suspects", "homes");
        lab.nas().connect("dan");
        lab.assertSessionsIntact();
    }

    @Test
    @Tag("release")
    void restoreOfAnOldBackup_givesNewcomersNoAddressInUse() throws IOException {
        lab.start(dir, PppoeNas.Server.PPPD, false);
        lab.nas().connect("ann", "cid");
        Path backup = dir.resolve("backup");
        lab.run("backup", backup.toString());
        hangUp();
        lab.nas().connect("bob", "dan", "eve");

        lab.loseClusterAndRestore(backup);
        lab.nas().dial("fay", "gus", "hal");

        await("the pool resumes by itself")
                .pollInterval(Duration.ofSeconds(1))
                .atMost(Duration.ofMinutes(6))
                .until(() -> lab.nas().sessions().containsKey("fay"));
        lab.nas().awaitOnline("ann", "bob", "dan", "eve", "fay", "gus", "hal");
        lab.fillPool();
        lab.assertSessionsIntact();
    }

    /** Of the pool's 29 addresses, 26 are in use. Six sessions are newer than the backup, in which some of their addresses have other holders. */
    @Test
    @Tag("release")
    void restoreOfANearlyFullPool_admitsNewcomersSoonAfterTheSync() throws IOException {
        lab.start(dir, PppoeNas.Server.PPPD, false);
        connectInTurn("old", 26);
        Path backup = dir.resolve("backup");
        lab.run("backup", backup.toString());
        lab.nas().hangUp("old0", "old1", "old2", "old3", "old4", "old5");
        connectInTurn("lost", 6);

        lab.loseClusterAndRestore(backup);
        Instant restored = Instant.now();
        lab.syncNas();
        lab.nas().connect("fay", "gus");

        // The addresses that a single table lacks are withheld for 1.5 accounting intervals.
        assertThat(Duration.between(restored, Instant.now())).isLessThan(Duration.ofSeconds(90 + 60));
        lab.fillPool();
        assertThat(lab.bng().sessions()).hasSize(1);
        lab.awaitInterimUpdates("lost0", "lost1", "lost2", "lost3", "lost4", "lost5");
        await("the lost sessions have their leases").atMost(NasLab.TIMEOUT).untilAsserted(lab::assertSessionsIntact);
    }

    private void connectInTurn(String name, int count) throws IOException {
        for (int number = 0; number < count; number++) {
            lab.nas().connect(name + number);
        }
    }

    private void connectSubscribers() throws IOException {
        lab.nas().connect("ann", "bob", "cid");
        lab.bng().connect("impatient1");
        lab.bng().connect("impatient2");
        lab.assertSessionsIntact();
    }

    /** Starts a node again once every session has been served without it. */
    private void restart(LabNode stopped) throws IOException {
        lab.assertSessionsIntact();
        lab.startNodes(List.of(stopped));
    }

    /** Only the node's process dies, so the probes must move the virtual address. */
    private void killMaster() throws IOException {
        lab.keepalived().awaitMaster().process().kill();
        lab.assertSessionsIntact();

        lab.nas().connect("dan");
    }

    /** Only pppd sends its Stop at once. l2tpns keeps reporting for minutes after a subscriber has hung up. */
    private void hangUp() throws IOException {
        String address = lab.nas().sessions().get("cid");
        lab.nas().hangUp("cid");
        await("the Stop releases the lease")
                .atMost(NasLab.TIMEOUT)
                .until(() -> lab.holdersOf(address).isEmpty());
    }

    /** Restarts a second node while the first is still down. */
    private void loseQuorum() throws IOException {
        LabNode node = lab.stopMaster();
        LabNode survivor = lab.keepalived().awaitMaster();
        lab.nas().dial("eve");
        lab.keepalived().awaitNotWritable(survivor);
        lab.awaitInterimUpdates("ann");
        lab.bng().awaitReports();
        assertThat(lab.nas().sessions()).containsKeys("ann", "bob", "dan").doesNotContainKey("eve");

        lab.startNodes(List.of(node));
        lab.nas().awaitOnline("eve");
        lab.assertSessionsIntact();
    }

    /** The subscribers return in another order, so they may get each other's NAS-Port. */
    private void crashNas() throws IOException {
        lab.nas().crash();
        lab.nas().boot();
        lab.nas().connect("fay", "eve", "dan", "bob", "ann");
        lab.fillPool();
        lab.assertSessionsIntact();
    }
}
