package io.nexus.cli.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexus.cli.system.lab.Lab;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * A machine that runs the shipped {@code nexus-bng-sync} units under a real systemd, and is set up as
 * {@code docs/operations/table-timer.md} says. It reads the table of a {@link PppoeNas} over SSH. The guest has no SSH server, so one
 * on this machine's loopback prints the table from the guest's session log.
 */
final class TableTimerMachine implements AutoCloseable {
    static final String NAS = "192.0.2.2";

    private static final Path REPOSITORY = Path.of("..").toAbsolutePath().normalize();
    private static final String UNITS = "/etc/systemd/system/";
    private static final String HOME = "/var/lib/nexus-bng-sync";
    private static final int PERIOD_SECONDS = 20;

    private final SystemdSandbox sandbox;

    /** Boots the machine, or skips the calling test if it cannot. The timer is not started. */
    TableTimerMachine(Path dir, PppoeNas nas) throws IOException {
        Daemon.requireInstalled("dbus-daemon", "dropbear", "ssh");
        sandbox = SystemdSandbox.boot(
                Files.createDirectory(dir),
                REPOSITORY,
                nas.sessionLog().getParent().toString(),
                "/opt/nas");
    }

    /** Connects the machine to the router of the NAS, and installs the units, the profile and the SSH key. */
    void install(Lab lab, Path caFile, String apiKey) throws IOException {
        connect(lab);
        for (String unit : List.of("dbus.socket", "dbus.service")) {
            sandbox.write(UNITS + unit, Files.readString(Path.of("/lib/systemd/system", unit)));
        }
        for (String unit : List.of("nexus-bng-sync.service", "nexus-bng-sync.timer")) {
            sandbox.write(UNITS + unit, Files.readString(REPOSITORY.resolve("scripts/" + unit)));
        }
        sandbox.write(HOME + "/ca.crt", Files.readString(caFile));
        sandbox.write(
                HOME + "/profile.yaml",
                "servers: " + lab.cluster().servers() + "\ntls_ca: ca.crt\napi_key: " + apiKey + "\n");
        sandbox.run("""
                id nexus-bng-sync || useradd --system --user-group --home-dir %1$s nexus-bng-sync
                chown -R nexus-bng-sync: %1$s
                chmod -R go= %1$s
                systemctl daemon-reload
                systemctl set-environment JAVA_HOME=/opt/java
                systemctl start dbus
                """.formatted(HOME));
        startSshServer();
        listBngs("");
    }

    private void connect(Lab lab) {
        lab.runOn(lab.spare(), """
                ip link add timer type veth peer name uplink netns %d
                ip address add 192.0.2.5/30 dev timer
                ip link set timer up
                """.formatted(sandbox.pid()));
        sandbox.run("""
                ip address add 192.0.2.6/30 dev uplink
                ip link set uplink up
                ip route add default via 192.0.2.5
                """);
        String router = Lab.addressOnLink(lab.spare().number() + 1);
        lab.nodes().forEach(node -> lab.runOn(node, "ip route add 192.0.2.4/30 via " + router));
    }

    private void startSshServer() {
        sandbox.write("/opt/sessions.awk", """
                $1 == "up" { address[$2] = $3 }
                $1 == "down" { delete address[$2] }
                END { print "username,ip"; for (user in address) print user "," address[user] }
                """);
        sandbox.run("""
                useradd --create-home --home-dir /opt/lister --shell /bin/sh lister
                dropbearkey -t ed25519 -f /run/host.key
                systemd-run --property=Type=forking dropbear -r /run/host.key -s -p 127.0.0.1:22
                runuser -u nexus-bng-sync -- sh -ec "cd && mkdir -m 700 .ssh
                  ssh-keygen -t rsa -b 2048 -N '' -f .ssh/id_rsa
                  printf '%%s\\\\n' 'User lister' 'BatchMode yes' 'StrictHostKeyChecking yes' 'ConnectTimeout 10' > .ssh/config
                  ssh-keyscan -t ed25519 127.0.0.1 >> .ssh/known_hosts"
                install -D -m 644 %s/.ssh/id_rsa.pub /opt/lister/.ssh/authorized_keys
                """.formatted(HOME));
    }

    /** Writes the file of the BNGs, with the NAS after the given entries. */
    void listBngs(String otherEntries) {
        sandbox.write("/etc/nexus/bngs.yaml", """
                period: %ds
                bngs:
                %s
                - name: %s
                  command: [ssh, 127.0.0.1, "awk -f /opt/sessions.awk /opt/nas/sessions"]
                """.formatted(PERIOD_SECONDS, otherEntries, NAS));
    }

    void assertUnitsAreValidAndHardened() {
        assertThat(sandbox.run("systemd-analyze verify --man=no " + UNITS + "nexus-bng-sync.*"))
                .isEmpty();
        sandbox.run("systemd-analyze security --offline=true --threshold=25 " + UNITS + "nexus-bng-sync.service");
    }

    /** Gives the timer the period of the file, with the drop-in file of the manual. */
    void adjustTimer() {
        sandbox.write(
                UNITS + "nexus-bng-sync.timer.d/override.conf",
                "[Timer]\nOnUnitActiveSec=\nOnActiveSec=1s\nOnUnitActiveSec=" + PERIOD_SECONDS + "s\n");
        sandbox.run("systemctl daemon-reload");
    }

    /** Runs the service, and returns whether systemd counts the run as a success. */
    boolean runOnce() {
        return sandbox.attempt("systemctl start nexus-bng-sync.service").code() == 0;
    }

    void startTimer() {
        sandbox.run("systemctl start nexus-bng-sync.timer");
    }

    void stopTimer() {
        sandbox.run("systemctl stop nexus-bng-sync.timer");
    }

    String journal() {
        return sandbox.run("journalctl --unit=nexus-bng-sync.service --output=short-iso --no-hostname");
    }

    /** Waits until the service has applied this many further tables of the NAS. */
    void awaitTables(int count) {
        long expected = appliedTables() + count;
        await(count + " more tables")
                .pollInterval(Duration.ofSeconds(2))
                .atMost(NasLab.TIMEOUT.plusSeconds((long) count * PERIOD_SECONDS))
                .until(() -> appliedTables() >= expected);
    }

    private long appliedTables() {
        return journal()
                .lines()
                .filter(line -> line.contains(NAS + ": ok: ") || line.contains(NAS + ": differences remain: "))
                .count();
    }

    @Override
    public void close() throws IOException {
        sandbox.close();
    }
}
