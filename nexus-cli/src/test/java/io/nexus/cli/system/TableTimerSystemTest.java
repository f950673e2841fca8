package io.nexus.cli.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends false accounting from a real NAS whose pool is 90 % full, with and without the packaged timer, and judges Nexus by the NAS's
 * session table. {@link PppoeNas#sessions} fails if two sessions have had one address at any time.
 *
 * <p>A real systemd runs the shipped units, with a key of the role {@code listing} and a period of 20 seconds, and the service reads the
 * NAS's table over SSH. The pool begins with 26 sessions in 29 addresses. Newcomers take the rest, and others keep dialling throughout.
 * The NAS sends false Stops, while the command of another BNG hangs. It sends a false Accounting-On, and its accounting stops. Two
 * subscribers hang up, and newcomers must get exactly their addresses. The timer stops, and the alert {@code BNG_TABLE_OVERDUE} must
 * appear. The test destroys the node and restores a backup from before the first step. Logins must resume without any other command.
 *
 * <p>A second test repeats the false accounting without the timer, and requires duplicates. {@code nexus-cli/target/table-timer.log} has
 * the service's journal.
 */
@Tag("release")
final class TableTimerSystemTest {
    private static final int ADDRESSES = 29;
    private static final int RESIDENTS = 26;
    /** The entry whose command hangs raises an alert of the same kind, so the test looks for the summary. */
    private static final String ALERT = "BNG " + TableTimerMachine.NAS + " has missed three session tables";

    private final NasLab lab = NasLab.withOneNode();
    private TableTimerMachine timer;
    private int newcomers;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path dir;

    @BeforeEach
    void connectResidents() throws IOException {
        lab.start(dir, PppoeNas.Server.PPPD, true);
        for (int number = 0; number < RESIDENTS; number++) {
            lab.nas().connect("old" + number);
        }
    }

    @AfterEach
    void stop() throws IOException {
        try (lab;
                TableTimerMachine machine = timer) {
            if (machine != null) {
                Files.writeString(Path.of("target/table-timer.log"), machine.journal() + "\n");
            }
        }
    }

    /** Shows that the false Stops of the other test do harm. A false Accounting-On does none, as {@link WithheldAddressesSystemTest} shows. */
    @Test
    void withoutTheTimer_falseStopsCauseDuplicates() throws IOException {
        fillPool();

        lab.falseAccounting().sendStops("old2", "old3", "old4", "old5");
        dialNewcomers(2);
        slowly("duplicates after the Stops").until(() -> lab.nas().duplicateCount() == 2);
    }

    @Test
    void withTheTimer_falseAccountingCausesNoDuplicate() throws IOException {
        installTimer();
        Path backup = dir.resolve("backup");
        lab.run("backup", backup.toString());
        fillPool();
        dialNewcomers(2); // from now on, some newcomers always wait for an address

        timer.listBngs("- {name: hanging, command: [sleep, '600']}");
        sendFalseStops();
        sendFalseAccountingOnAndStopAccounting();
        assertThat(timer.journal()).contains("hanging: failed: The command did not end");
        timer.listBngs("");

        stopTimerUntilTheAlertFires();
        restore(backup);
    }

    private void installTimer() throws IOException {
        String created = lab.createKey("table-timer", "--role", "listing", "-o", "json");
        String key = new ObjectMapper()
                .readTree(created.substring(created.indexOf('{')))
                .findValue("key")
                .asText();
        timer = new TableTimerMachine(dir.resolve("timer"), lab.nas());
        timer.install(lab.hosts(), dir.resolve("pki/ca.crt"), key);
        timer.assertUnitsAreValidAndHardened();

        assertThat(timer.runOnce()).as("a run whose timer has another period").isFalse();
        await().untilAsserted(() -> assertThat(timer.journal())
                .contains("The file has a period of 20 s, but nexus-bng-sync.timer runs every 5 min."));
        timer.adjustTimer();
        assertThat(timer.runOnce()).as(timer::journal).isTrue();
        timer.startTimer();
        timer.awaitTables(2);
    }

    private void sendFalseStops() throws IOException {
        lab.falseAccounting().sendStops("old2", "old3", "old4", "old5");
        timer.awaitTables(2);
        assertFullWithoutDuplicates();
    }

    /** No report brings a lease back, so only the tables tell the two sessions that really end from the others. */
    private void sendFalseAccountingOnAndStopAccounting() throws IOException {
        Map<String, String> before = lab.nas().sessions();
        lab.falseAccounting().sendAccountingOn();
        lab.nas().blockAccounting(true);
        assertThat(before.values().stream()
                        .filter(address -> lab.holdersOf(address).isEmpty()))
                .as("addresses in use whose leases have ended")
                .hasSizeGreaterThan(ADDRESSES / 2);

        hangUpAndDialNewcomers("old0", "old1");
        awaitFullPool("after the hang-ups");
        timer.awaitTables(2);
        assertFullWithoutDuplicates();
        assertThat(lab.nas().unansweredRequests()).isNotEmpty();
        lab.nas().blockAccounting(false);
    }

    private void stopTimerUntilTheAlertFires() {
        timer.awaitTables(1);
        assertThat(alerts()).doesNotContain(ALERT);
        timer.stopTimer();
        slowly("the alert").untilAsserted(() -> assertThat(alerts()).contains(ALERT, "BNG_TABLE_OVERDUE"));
        timer.startTimer();
        slowly("the end of the alert").untilAsserted(() -> assertThat(alerts()).doesNotContain(ALERT));
    }

    /** The backup lacks every newcomer, and has other holders for two of their addresses. The timer keeps running. */
    private void restore(Path backup) throws IOException {
        hangUpAndDialNewcomers("old6", "old7", "old8");
        // As the manual says, accounting is kept away from the empty node. Its session records would conflict with the
        // backup's.
        lab.nas().blockAccounting(true);
        lab.loseClusterAndRestore(backup);
        lab.nas().blockAccounting(false);
        assertThat(lab.nas().sessions()).hasSize(ADDRESSES - 3);

        awaitFullPool("after the restore");
        timer.awaitTables(2);
        assertFullWithoutDuplicates();
    }

    private String alerts() {
        return lab.run("alerts", "-o", "json");
    }

    private void fillPool() throws IOException {
        dialNewcomers(ADDRESSES - RESIDENTS);
        awaitFullPool("after the first newcomers dialled");
    }

    private void hangUpAndDialNewcomers(String... users) throws IOException {
        lab.nas().hangUp(users);
        dialNewcomers(users.length);
    }

    private void dialNewcomers(int count) throws IOException {
        for (int dialled = 0; dialled < count; dialled++) {
            lab.nas().dial("new" + newcomers++);
        }
    }

    private void awaitFullPool(String when) {
        Instant start = Instant.now();
        slowly("a full pool " + when).until(() -> lab.nas().sessions().size() >= ADDRESSES);
        System.out.println("[table timer] The pool was full "
                + Duration.between(start, Instant.now()).toSeconds() + " s " + when + ".");
    }

    private void assertFullWithoutDuplicates() throws IOException {
        Map<String, String> sessions = lab.nas().sessions();
        assertThat(sessions).hasSize(ADDRESSES);
        assertThat(sessions.values()).allMatch(address -> address.startsWith("100.64.0."));
    }

    /** An address waits for two tables that were begun at least two minutes after its end. */
    private static ConditionFactory slowly(String what) {
        return await(what).pollInterval(Duration.ofSeconds(2)).atMost(Duration.ofMinutes(6));
    }
}
