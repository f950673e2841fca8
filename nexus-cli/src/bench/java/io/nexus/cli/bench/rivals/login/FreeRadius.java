package io.nexus.cli.bench.rivals.login;

import io.nexus.cli.bench.rivals.process.ServerProcess;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * A FreeRADIUS 3 server on loopback that gets its addresses from a {@link Backend}. The rest of its configuration is the
 * same for all backends: every user has the same password, and the Called-Station-Id names the pool.
 */
public final class FreeRadius implements AutoCloseable {
    public static final String SECRET = "benchmark-secret";
    static final String PASSWORD = "password";

    private static final List<Path> MODULE_DIRS =
            List.of(Path.of("/usr/lib/freeradius"), Path.of("/usr/lib64/freeradius"));

    @SuppressWarnings("InlineFormatString") // The text is too long for its method.
    private static final String CONFIGURATION = """
            confdir = "%1$s"
            modconfdir = "%1$s/mods-config"
            logdir = "%1$s"
            run_dir = "%1$s"
            libdir = "%2$s"
            proxy_requests = no
            # The server remembers the latest response for each of the client's sockets and identifiers.
            max_requests = 1048576
            thread pool {
              start_servers = %3$d
              max_servers = %3$d
              min_spare_servers = 1
              max_spare_servers = %3$d
            }
            client loopback {
              ipaddr = 127.0.0.1
              secret = %4$s
            }
            client separate {
              ipaddr = 127.0.0.2
              secret = separate-%4$s
            }
            modules {
              always ok {
                rcode = ok
              }
              always fail {
                rcode = fail
              }
              always noop {
                rcode = noop
              }
              always reject {
                rcode = reject
              }
              always handled {
                rcode = handled
              }
              pap {
              }
              preprocess {
              }
            %9$s
            }
            policy {
            %10$s
            }
            server default {
              listen {
                type = auth
                ipaddr = 127.0.0.1
                port = %6$d
                # The default buffer drops a part of a burst, which then waits for its retransmission.
                recv_buff = 4194304
              }
              listen {
                type = acct
                ipaddr = 127.0.0.1
                port = %7$d
                recv_buff = 4194304
              }
              authorize {
                update control {
                  &Cleartext-Password := "%5$s"
                  &Pool-Name := &Called-Station-Id
                }
                pap
              }
              authenticate {
                Auth-Type PAP {
                  pap
                }
              }
              preacct {
                preprocess
              }
              accounting {
                %8$s
              }
              post-auth {
                %8$s
              }
            }
            """;

    private final Installation installation;
    private final Path dir;
    private final int port;
    private final ServerProcess process;

    /** The source of addresses. */
    public interface Backend {
        /** Leaves the addresses to a proxy, so that the server only authenticates and acknowledges accounting. */
        Backend NONE = dir -> new Sections("ok", "", "");
        /** Writes the files that the configuration includes to {@code dir}, and returns the backend's part of it. */
        Sections configure(Path dir) throws IOException;
    }

    /**
     * A backend's part of {@code radiusd.conf}.
     *
     * @param name the module or policy that the sections {@code post-auth} and {@code accounting} call
     */
    public record Sections(String name, String modules, String policies) {}

    /** The installed program and the directory of its modules. */
    public record Installation(Path program, Path moduleDir) {}

    /** Finds FreeRADIUS with the given module, and refuses to continue without them. */
    public static Installation requireInstalled(String module, String debianPackage) {
        Path program = ServerProcess.require("freeradius", "freeradius", List.of(Path.of("/usr/sbin")));
        Path moduleDir = MODULE_DIRS.stream()
                .filter(dir -> Files.exists(dir.resolve(module + ".so")))
                .findFirst()
                .orElseThrow(() -> ServerProcess.notInstalled(module, debianPackage));
        return new Installation(program, moduleDir);
    }

    /**
     * Starts the server and waits until it is ready.
     *
     * @param port the first of two UDP ports
     * @param threads the size of the thread pool, which is also the limit of the backend's connection pools
     */
    public FreeRadius(Installation installation, Backend backend, Path parentDir, int port, int threads) {
        this.installation = installation;
        this.dir = parentDir.resolve("freeradius");
        this.port = port;
        try {
            Sections sections = backend.configure(Files.createDirectories(dir));
            Files.writeString(
                    dir.resolve("radiusd.conf"),
                    String.format(
                            Locale.ROOT,
                            CONFIGURATION,
                            dir,
                            installation.moduleDir(),
                            threads,
                            SECRET,
                            PASSWORD,
                            port,
                            port + 1,
                            sections.name(),
                            sections.modules(),
                            sections.policies()));
        } catch (IOException e) {
            throw new CommandException(ExitCode.FAILED, "Cannot configure FreeRADIUS: " + e);
        }
        // libcurl would send the requests for loopback to a proxy that the environment names.
        this.process = ServerProcess.start(
                "freeradius",
                dir,
                Map.of("no_proxy", "*"),
                List.of(installation.program().toString(), "-f", "-l", "stdout", "-d", dir.toString()));
        try {
            process.awaitLog("Ready to process requests", Duration.ofSeconds(60));
        } catch (RuntimeException e) {
            process.close();
            throw e;
        }
    }

    public RadiusPorts ports() {
        return RadiusPorts.startingAt(port);
    }

    public String version() {
        return ServerProcess.run(dir, List.of(installation.program().toString(), "-v"))
                .replaceAll("(?s).*?FreeRADIUS Version ([0-9.]+).*", "FreeRADIUS $1");
    }

    public double cpuSeconds() {
        return process.cpuSeconds();
    }

    @Override
    public void close() {
        process.close();
    }
}
