package io.nexus.cli.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs the ISP of the cut-over guide: FreeRADIUS and PostgreSQL in a {@link SystemdSandbox}, which the script {@code set-up-isp}
 * configures, and {@link PppoeNas}es in the sandbox's network. Nexus is installed, but not configured.
 */
final class CutOverLab implements AutoCloseable {
    static final String NODE = "10.0.4.1";
    static final String AAA_SERVER = "10.0.5.1";
    private static final Path REPOSITORY = Path.of("..").toAbsolutePath().normalize();

    private final Path dir;
    private final PrintStream transcript;
    private final SystemdSandbox sandbox;
    private final List<PppoeNas> nases = new ArrayList<>();
    private final StringBuilder prelude = new StringBuilder("cd /tmp\n");

    /** Boots the sandbox, or skips the calling test if it lacks root or a program. */
    CutOverLab(Path dir) throws IOException {
        Daemon.requireInstalled("linux.uml", "pppd", "pppoe-server", "busybox", "freeradius", "psql");
        this.dir = dir;
        sandbox = SystemdSandbox.boot(Files.createDirectory(dir.resolve("sandbox")), REPOSITORY);
        transcript = new PrintStream("target/cut-over.log", StandardCharsets.UTF_8);
    }

    void startAaaServer() throws IOException {
        sandbox.write("/etc/systemd/system/freeradius.service", read("/lib/systemd/system/freeradius.service"));
        sandbox.write("/etc/systemd/system/nexus.service", read("scripts/nexus.service"));
        sandbox.write(
                "/etc/nexus/nexus.env",
                read("conf/nexus.env") + "JAVA_HOME=/opt/java\nNEXUS_COMPILER=quick\nNEXUS_SEGMENTS=1\n");
        sandbox.run(read("nexus-cli/src/test/resources/nas/set-up-isp"));
    }

    /** Boots BNG 1 or 2, which calls the AAA server. */
    PppoeNas bootBng(int number) throws IOException {
        String name = "bng" + number;
        PppoeNas.Uplink uplink =
                new PppoeNas.Uplink(sandbox.inNetwork(List.of()).command(), name, "192.0.2.1" + number);
        PppoeNas nas =
                new PppoeNas(uplink, dir.resolve(name), PppoeNas.Server.PPPD, AAA_SERVER, "secret-of-bng-" + number);
        nases.add(nas);
        nas.boot();
        return nas;
    }

    /** Runs an operator's command, which must succeed, and returns its output. An {@code export} holds for later commands. */
    String run(String command) {
        write("command", prelude + command);
        SystemdSandbox.Result result = sandbox.attempt("bash -e -o pipefail /tmp/command");
        transcript.print(LocalTime.now(ZoneOffset.UTC) + " $ " + command + "\n" + result.output());
        assertThat(result.code())
                .as("exit code of %s%n%s", command, result.output())
                .isZero();
        if (command.startsWith("export ")) {
            prelude.append(command).append('\n');
        }
        return result.output();
    }

    /** Writes a file below the operator's working directory. */
    void write(String path, String text) {
        sandbox.write("/tmp/" + path, text);
    }

    private static String read(String file) throws IOException {
        return Files.readString(REPOSITORY.resolve(file));
    }

    /** Stops everything, and leaves the servers' logs and the pool table in the lab's directory. */
    @Override
    public void close() throws IOException {
        try (sandbox;
                transcript) {
            nases.forEach(PppoeNas::close);
            Files.writeString(
                    dir.resolve("servers.log"),
                    sandbox.attempt("journalctl; cat /var/log/freeradius/radius.log; psql radius -c 'TABLE radippool'")
                            .output());
        }
    }
}
