package io.nexus.cli.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs Debian's keepalived unit with the shipped drop-in under a real systemd. A stand-in for the node records whether its
 * host still has the virtual address when systemd stops it.
 */
@Tag("release")
final class KeepalivedUnitSystemTest {
    private static final String SHOW_ADDRESS = "ip -oneline address show to 192.0.2.10";

    @Test
    void virtualAddress_leavesBeforeTheNodeStops_andKeepalivedReturnsWithTheNode(@TempDir Path scratch)
            throws IOException {
        Daemon.requireInstalled("keepalived");
        try (SystemdSandbox sandbox =
                SystemdSandbox.boot(scratch, Path.of("..").toAbsolutePath().normalize())) {
            install(sandbox);
            // The Debian package runs try-restart at an upgrade.
            for (String command :
                    List.of("start nexus", "restart nexus", "try-restart nexus", "stop nexus; systemctl start nexus")) {
                sandbox.run("systemctl " + command);
                awaitAddress(sandbox);
            }
            assertThat(sandbox.run("cat /run/addresses-at-stop").lines()).containsExactly("0", "0", "0");

            sandbox.run("systemctl kill --signal=KILL nexus");
            await("systemd restarts the node")
                    .atMost(Daemon.TIMEOUT)
                    .until(() -> sandbox.run("systemctl show --value -p NRestarts nexus")
                                    .equals("1")
                            && sandbox.attempt("systemctl is-active nexus").code() == 0);
            awaitAddress(sandbox);
        }
    }

    private static void install(SystemdSandbox sandbox) throws IOException {
        String unit = "/lib/systemd/system/keepalived.service";
        sandbox.write(unit, Files.readString(Path.of(unit)));
        sandbox.write(
                "/etc/systemd/system/keepalived.service.d/nexus.conf",
                Files.readString(Keepalived.SHIPPED.resolve("systemd.conf")));
        sandbox.write(
                "/etc/keepalived/keepalived.conf",
                Keepalived.configuration("eth0", "192.0.2.10", "https://127.0.0.1:9001"));
        sandbox.write("/etc/systemd/system/nexus.service", """
                [Service]
                ExecStart=sleep infinity
                ExecStop=sh -c '%s | wc -l >>/run/addresses-at-stop'
                Restart=on-failure
                RestartSec=2
                """.formatted(SHOW_ADDRESS));
        sandbox.run("""
                ip link add eth0 up type veth peer name peer0
                ip link set peer0 up
                ip address add 192.0.2.1/24 dev eth0
                systemctl enable keepalived
                """);
    }

    private static void awaitAddress(SystemdSandbox sandbox) {
        await("the host has the virtual address")
                .atMost(Daemon.TIMEOUT)
                .until(() -> !sandbox.run(SHOW_ADDRESS).isEmpty());
    }
}
