package io.nexus.cli.system;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the routing script against a fake node and a fake {@code birdc}. {@link BlockRoutingSystemTest} uses real ones. */
class RoutingScriptTest {
    private static final String BLOCK = "100.64.8.0/24";

    @TempDir
    Path dir;

    private HttpServer node;
    private RoutingScript script;
    private volatile int status = 200;
    private volatile String list = BLOCK + "\n";
    private volatile String request = "";

    @BeforeEach
    void start() throws IOException {
        node = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        node.createContext("/api/v1/blocks", exchange -> {
            request = exchange.getRequestURI().getRawQuery() + " "
                    + exchange.getRequestHeaders().getFirst("Authorization");
            exchange.sendResponseHeaders(status, 0);
            exchange.getResponseBody().write(list.getBytes(UTF_8));
            exchange.close();
        });
        node.start();
        assumeTrue(
                Daemon.executable("curl").isPresent()
                        && Daemon.executable("flock").isPresent(),
                "needs curl and flock");
        Files.setPosixFilePermissions(
                Files.writeString(dir.resolve("birdc"), "#!/bin/sh\ncd '" + dir + "'\necho >>reloads\ncat reply\n"),
                PosixFilePermissions.fromString("rwx------"));
        birdReplies("Reconfigured");
        script = new RoutingScript(dir.resolve("state"), "bng 1&a");
        script.set("PATH", dir + ":" + System.getenv("PATH"));
        script.set("NEXUS_URLS", "http://127.0.0.1:" + node.getAddress().getPort());
    }

    @AfterEach
    void stop() {
        node.stop(0);
    }

    @Test
    void request_namesTheBngAndItsSpace_andHasTheKey() throws IOException {
        script.set("NEXUS_SPACE", "red");
        script.set("NEXUS_API_KEY_FILE", Files.writeString(dir.resolve("key"), "secret\n"));

        assertThat(script.run().exitCode()).isZero();

        assertThat(request).matches("format=text&gateway=bng(\\+|%20)1%26a&space=red Bearer secret");
    }

    @Test
    void newlyListedBlock_waitsUntilAnEarlierBngHasWithdrawnIt() throws IOException {
        script.set("NEXUS_ANNOUNCE_DELAY", ""); // the default
        assertThat(script.run().output()).contains("1 blocks wait");
        script.ageBlocks(Duration.ofMinutes(21));
        script.run();
        assertInstalled();

        script.ageBlocks(Duration.ofMinutes(4));
        list = BLOCK + "\n100.64.9.0/24\n";
        assertThat(script.run().exitCode()).isZero();
        assertInstalled(BLOCK);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void block_waitsAgain_afterAGapInTheListsOrAListWithoutIt(boolean isGap) throws IOException {
        script.set("NEXUS_ANNOUNCE_DELAY", "");
        script.run();
        script.ageBlocks(Duration.ofHours(1));
        if (isGap) {
            script.ageList(Duration.ofMinutes(15));
        } else {
            list = "";
            script.run();
            list = BLOCK + "\n";
        }

        assertThat(script.run().exitCode()).isZero();
        assertInstalled();
    }

    @Test
    void invalidDelay_announcesNothing() throws IOException {
        script.set("NEXUS_ANNOUNCE_DELAY", "-1");

        assertThat(script.run().output()).contains("must be a number of seconds");
        assertInstalled();
    }

    @Test
    void bird_isReloadedAfterAChange_andAfterAFailedReload() throws IOException {
        script.run();
        script.run();
        assertThat(reloads()).isOne();

        list = BLOCK + "\n10.0.0.252/30\n2001:db8:10::/44\n2001:db8::1:ff00/120\n2001:db8:1:2:3:4:5:fffc/126\n";
        birdReplies("bird.conf:3:1 syntax error");
        assertThat(script.run().exitCode()).isOne();
        birdReplies("Reconfigured");
        assertThat(script.run().exitCode()).isZero();
        script.run();

        assertThat(reloads()).isEqualTo(3);
        assertInstalled(list.lines().toArray(String[]::new));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "<html>",
                "10.0.0.0/24 via 10.0.0.1",
                "10.0.0.0",
                "10.0.0.1/24",
                "10.0.1.0/23",
                "10.0.256.0/24",
                "10.0.010.0/24",
                "10.0.0/24",
                "10.0.0.0/33",
                "0.0.0.0/0",
                "::/0",
                "2001:db8:8::/44",
                "2001:db8::1/64",
                "2001:db8/32",
                "2001::1::/48",
                "2001:::/48",
                "20010::/48",
                "2001:db8::/129"
            })
    void invalidLine_keepsTheLastList(String line) throws IOException {
        script.run();
        list = "100.64.9.0/24\n" + line + "\n";

        RoutingScript.Result result = script.run();

        assertThat(result.exitCode()).isOne();
        assertThat(result.output()).contains("not a block");
        assertInstalled(BLOCK);
    }

    @ParameterizedTest
    @ValueSource(ints = {302, 401, 503})
    void failingNode_emptiesTheListAfter15Minutes(int failure) throws IOException {
        script.run();
        status = failure;

        script.ageList(Duration.ofMinutes(10));
        assertThat(script.run().output()).contains("HTTP " + failure);
        assertInstalled(BLOCK);

        script.ageList(Duration.ofMinutes(5));
        script.run();
        assertInstalled();
    }

    @Test
    void listOfAnEarlierBoot_isNotFresh_evenIfTheSettingsAreBroken() throws IOException {
        script.run();
        Path fetched = dir.resolve("state/fetched");
        Files.writeString(fetched, "earlier" + Files.readString(fetched));
        script.set("NEXUS_API_KEY_FILE", dir.resolve("missing"));

        assertThat(script.run().exitCode()).isOne();

        assertInstalled();
    }

    private void birdReplies(String reply) throws IOException {
        Files.writeString(dir.resolve("reply"), reply);
    }

    private int reloads() throws IOException {
        return Files.readAllLines(dir.resolve("reloads")).size();
    }

    private void assertInstalled(String... blocks) throws IOException {
        for (String file : new String[] {"routes.conf", "filter.conf"}) {
            assertThat(Files.readString(dir.resolve("state").resolve(file)).split("[\\s+]", -1))
                    .as(file)
                    .filteredOn(word -> word.contains("/"))
                    .containsExactlyInAnyOrder(blocks);
        }
    }
}
