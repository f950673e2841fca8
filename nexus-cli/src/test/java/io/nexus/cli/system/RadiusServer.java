package io.nexus.cli.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/** FreeRADIUS as it is installed here, on loopback, with the configuration that comes with Nexus. One thread. */
final class RadiusServer implements AutoCloseable {
    /** The property selects another configuration, to show which tests a release fails. */
    static final Path SHIPPED = Path.of(System.getProperty("nexus.radius.configuration", "../conf/freeradius"))
            .toAbsolutePath()
            .normalize();

    /** The server takes this attribute for the name that an EAP tunnel has authenticated. */
    static final String INNER_NAME = "Login-LAT-Node";

    private static final String SECRET = "testing123";
    private static final int ANSWER_SECONDS = 20;
    private static final int SILENCE_SECONDS = 1;
    private static final Path REST_MODULE = Path.of("/usr/lib/freeradius/rlm_rest.so");
    private static final List<String> PROGRAMS = List.of("freeradius", "radclient");

    private final Path dir;
    private final int authPort = FreePorts.udp();
    private final int accountingPort = FreePorts.udp();
    private final Radclient client;
    private final Process process;

    /**
     * Starts it and waits until it takes requests.
     *
     * @param shipped the directory {@code conf/freeradius} of this build or of a release
     * @param nodes HTTP addresses of up to three nodes; the other module instances are removed
     * @param users entries of the users file; every user has the same password
     * @param security the settings to change in {@code mods-config/nexus/security}, by name
     */
    RadiusServer(Path dir, Path shipped, List<String> nodes, String users, Map<String, String> security)
            throws IOException {
        this(dir, shipped, nodes, users, security, text -> text, Map.of());
    }

    /**
     * @param edit changes the text of each file of the configuration
     * @param environment additional variables for the process
     */
    RadiusServer(
            Path dir,
            Path shipped,
            List<String> nodes,
            String users,
            Map<String, String> security,
            UnaryOperator<String> edit,
            Map<String, String> environment)
            throws IOException {
        this.dir = dir;
        copyConfiguration(shipped, nodes, edit);
        for (Map.Entry<String, String> setting : security.entrySet()) {
            set(setting.getKey(), setting.getValue());
        }
        Files.writeString(
                dir.resolve("users"), "DEFAULT Cleartext-Password := \"secret\"\n\tFall-Through = yes\n" + users);
        client = new Radclient(dir.resolve("client"), authPort, accountingPort, SECRET, Map.of());
        Files.writeString(dir.resolve("radiusd.conf"), configuration());
        ProcessBuilder builder = new ProcessBuilder(
                        Daemon.executable("freeradius").orElseThrow(), "-f", "-l", "stdout", "-d", dir.toString())
                .redirectErrorStream(true)
                .redirectOutput(dir.resolve("log").toFile());
        builder.environment().put("TZ", "CST-8"); // rlm_rest prints dates in local time
        builder.environment().putAll(environment);
        process = builder.start();
        awaitReady();
    }

    /** Returns the security settings for HTTPS with an API key. */
    static Map<String, String> withKey(Path ca, String key) {
        return Map.of(
                "scheme",
                "https",
                "ca_info_file",
                ca.toString(),
                "auth",
                "basic",
                "username",
                "freeradius",
                "password",
                key);
    }

    /** Returns the security settings for HTTPS with the client certificate in a directory of {@code nexus cert}. */
    static Map<String, String> withCertificate(Path client) {
        return Map.of(
                "scheme",
                "https",
                "ca_info_file",
                client.resolve("ca.crt").toString(),
                "certificate_file",
                client.resolve("client.crt").toString(),
                "private_key_file",
                client.resolve("client.key").toString());
    }

    /** Skips the calling test if FreeRADIUS is not installed, or fails it if {@code nexus.radius.required} is true. */
    static void requireInstalled() {
        List<String> missing = missing();
        String advice = "install freeradius, freeradius-rest and freeradius-utils to run it";
        if (Boolean.getBoolean("nexus.radius.required")) {
            assertThat(missing).as(advice).isEmpty();
        }
        assumeThat(missing).as("SKIPPED: " + advice).isEmpty();
    }

    /** What is missing here to run it; empty: nothing. */
    static List<String> missing() {
        List<String> missing = new ArrayList<>();
        for (String program : PROGRAMS) {
            if (Daemon.executable(program).isEmpty()) {
                missing.add(program);
            }
        }
        if (missing.isEmpty() && !Files.exists(REST_MODULE)) { // a package of its own
            missing.add(REST_MODULE.toString());
        }
        return missing;
    }

    /** Returns a client of this server, which takes the user's Pool-Name from Called-Station-Id. */
    Radclient client() {
        return client;
    }

    RadiusAnswer access(Map<String, String> attributes) {
        return client.access(attributes);
    }

    /** Sends an Access-Request, and requires that FreeRADIUS finishes it without an answer. */
    void assertIgnoresLogin(Map<String, String> attributes) throws IOException {
        int logged = log().length();
        assertThat(client.login(attributes, SILENCE_SECONDS))
                .as("the answer to %s", attributes)
                .isEmpty();
        awaitLog(logged, "not answered, because no Nexus node is available");
    }

    RadiusAnswer accounting(String type, Map<String, String> attributes) {
        return client.accounting(type, attributes);
    }

    /** Sends an Interim-Update, requires that it stays unacknowledged, and waits until the log names the cause. */
    void assertIgnoresReport(Map<String, String> attributes, String cause) throws IOException {
        int logged = log().length();
        assertThat(client.report("Start", attributes, SILENCE_SECONDS))
                .as("the answer to the report")
                .isEmpty();
        awaitLog(logged, cause);
    }

    private void awaitLog(int offset, String text) {
        Awaitility.await()
                .atMost(ANSWER_SECONDS, TimeUnit.SECONDS)
                .untilAsserted(() -> assertThat(log().substring(offset)).contains(text));
    }

    /** Returns the normal log, without debug output. */
    String log() throws IOException {
        return Files.readString(dir.resolve("log"));
    }

    private void copyConfiguration(Path shipped, List<String> nodes, UnaryOperator<String> edit) throws IOException {
        try (Stream<Path> files = Files.walk(shipped)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                String text = edit.apply(Files.readString(file));
                for (int i = 0; i < nodes.size(); i++) {
                    text = text.replace("n" + (i + 1) + ".example.net:9001", nodes.get(i));
                }
                text = text.replaceAll("(?m)^rest nexus\\d \\{\n(\t.*\n)*?.*example\\.net.*\n(\t.*\n)*}\n", "");
                assertThat(text).as("%s names only loopback nodes", file).doesNotContain("example.net");
                Path copy = dir.resolve(shipped.relativize(file).toString());
                Files.createDirectories(copy.getParent());
                Files.writeString(copy, text);
            }
        }
    }

    /** Changes or uncomments one line of the shipped security file, as an operator would. */
    private void set(String name, String value) throws IOException {
        Path file = dir.resolve("mods-config/nexus/security");
        Matcher line = Pattern.compile("(?m)^#?\\s*" + name + " = .*$").matcher(Files.readString(file));
        assertThat(line.find()).as("%s has the setting %s", file, name).isTrue();
        Files.writeString(file, line.replaceFirst(Matcher.quoteReplacement(name + " = \"" + value + "\"")));
    }

    /** The least that such a server has besides. */
    private String configuration() {
        return """
                confdir = %1$s
                modconfdir = %1$s/mods-config
                logdir = %1$s
                run_dir = %1$s
                libdir = /usr/lib/freeradius
                proxy_requests = no
                log {
                  auth = yes
                }
                thread pool {
                  start_servers = 4
                  max_servers = 4
                  min_spare_servers = 1
                  max_spare_servers = 4
                }
                client loopback {
                  ipaddr = 127.0.0.1
                  secret = %2$s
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
                  files {
                    filename = %1$s/users
                  }
                  preprocess {
                  }
                  $INCLUDE mods-available/nexus
                }
                policy {
                  $INCLUDE policy.d/nexus
                }
                server default {
                  listen {
                    type = auth
                    ipaddr = 127.0.0.1
                    port = %3$d
                  }
                  listen {
                    type = acct
                    ipaddr = 127.0.0.1
                    port = %4$d
                  }
                  authorize {
                    update control {
                      &Pool-Name := &Called-Station-Id
                    }
                    update session-state {
                      &Inner-Tunnel-User-Name := &%5$s
                    }
                    files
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
                    nexus
                  }
                  post-auth {
                    nexus
                  }
                }
                """.formatted(dir, SECRET, authPort, accountingPort, INNER_NAME);
    }

    private void awaitReady() throws IOException {
        Awaitility.await()
                .atMost(30, TimeUnit.SECONDS)
                .until(() -> !process.isAlive() || log().contains("Ready to process requests"));
        if (!process.isAlive()) {
            throw new IOException("FreeRADIUS does not start: " + log());
        }
    }

    @Override
    public void close() {
        process.destroy();
        process.onExit().join();
    }
}
