package io.nexus.cli.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Moves a live ISP from {@code rlm_sqlippool} to Nexus and back with the guides' own commands. {@link PppoeSubscribers} dial and
 * hang up meanwhile, and judge by the NASes' session tables. {@link CutOverLab} has the setup.
 *
 * <p>Two NASes with different secrets share a /27 that is 70 % full, from {@code rlm_sqlippool} on PostgreSQL. During each call of
 * {@code nexus} or {@code systemctl}, one subscriber of each NAS hangs up and another dials. Every login must succeed at its first
 * attempt, and every accounting packet must get a response. After each move, newcomers take all free addresses of both allocators. The
 * test shortens only the wait of {@code --take}. {@code nexus-cli/target/cut-over.log} has each command with its output.
 */
@Tag("release")
final class CutOverSystemTest {
    /** A fenced block with a name after its language, such as {@code console start-node}. */
    private static final Pattern NAMED_BLOCK = Pattern.compile("(?ms)^```\\w+ (\\S+)\n(.*?)^```$");

    private final Map<String, String> blocks = new HashMap<>();
    private final Set<String> usedBlocks = new HashSet<>();
    private final SoftAssertions outputs = new SoftAssertions();
    private CutOverLab lab;
    private PppoeNas bng1;
    private PppoeNas bng2;
    private PppoeSubscribers subscribers;

    @BeforeEach
    void startIsp(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path dir) throws IOException {
        for (String guide : List.of("shadow-trial.md", "cut-over.md")) {
            NAMED_BLOCK
                    .matcher(Files.readString(Path.of("../docs/guides", guide)))
                    .results()
                    .forEach(block -> blocks.put(block.group(1), block.group(2)));
        }
        lab = new CutOverLab(dir);
        lab.startAaaServer();
        bng1 = lab.bootBng(1);
        bng2 = lab.bootBng(2);
        subscribers = new PppoeSubscribers(bng1, bng2);
        subscribers.connectAll();
    }

    @AfterEach
    void stop() throws IOException {
        if (lab != null) {
            lab.close();
        }
    }

    @Test
    void cutOverAndWayBack_disturbNoSubscriber() throws IOException {
        follow("start-node", "create-pool", "install-policies", "start-copy");
        repeatUntilAsDocumented("check-shadow");
        prepareProxy();
        moveBngs();
        retireOldAllocator();
        returnBngs();
        retireNexus();

        outputs.assertAll();
        assertThat(usedBlocks).containsAll(blocks.keySet());
    }

    private void prepareProxy() throws IOException {
        follow("guard-allocator");
        List.of("bngs.secrets", "radius.yaml").forEach(file -> lab.write("prod/n1/" + file, block(file)));
        follow("add-proxy");
        repeatUntilAsDocumented("check-proxy");
    }

    private void moveBngs() throws IOException {
        subscribers.keepRoomIn(PppoeSubscribers.UPPER_HALF);
        follow("divide-pool");
        bng1.pointAt(CutOverLab.NODE);
        subscribers.redialVisitors();
        subscribers.fillPool();
        repeatUntilAsDocumented("check-first-bng");

        subscribers.keepRoomIn(PppoeSubscribers.LOWER_HALF);
        bng2.pointAt(CutOverLab.NODE);
        follow("take-pool");
        subscribers.redialVisitors();
        subscribers.fillPool();
        repeatUntilAsDocumented("check-all-bngs");
    }

    /** The residents have been online since before the trial, so they depend on the copy until they redial. */
    private void retireOldAllocator() throws IOException {
        subscribers.redialResidents();
        repeatUntilAsDocumented("check-moved");
        follow("stop-copy");
    }

    private void returnBngs() throws IOException {
        follow("start-copy", "return-half");
        bng2.pointAt(CutOverLab.AAA_SERVER);
        subscribers.redialVisitors();
        subscribers.fillPool();
        repeatUntilAsDocumented("check-first-return");

        subscribers.keepRoomIn(PppoeSubscribers.UPPER_HALF);
        bng1.pointAt(CutOverLab.AAA_SERVER);
        follow("return-all");
        subscribers.redialVisitors();
        repeatUntilAsDocumented("check-pinned");
        subscribers.fillPool();
    }

    /** The residents logged in through the node, so they depend on it until they redial. */
    private void retireNexus() throws IOException {
        subscribers.redialResidents();
        repeatUntilAsDocumented("check-returned");
        follow("forget-ports", "end-trial");
        subscribers.takeTurn();
    }

    private void follow(String... names) throws IOException {
        for (String name : names) {
            for (ConsoleExample example : ConsoleExample.parse(block(name))) {
                outputs.assertThat(run(example))
                        .as("%s: %s", name, example.command())
                        .matches(example::matches, example.output());
            }
        }
    }

    private void repeatUntilAsDocumented(String name) {
        for (ConsoleExample example : ConsoleExample.parse(block(name))) {
            await(name)
                    .pollInSameThread()
                    .pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofSeconds(5))
                    .atMost(Duration.ofMinutes(5))
                    .until(() -> run(example), example::matches);
        }
    }

    /** Ties the subscribers' pace to the commands, so that a slow machine does not need more free addresses. */
    private String run(ConsoleExample example) throws IOException {
        // The default wait allows for a lost copy of a Start, and this network loses none.
        String command = example.command().replace("--take", "--take --wait 5s");
        CompletableFuture<String> output = CompletableFuture.supplyAsync(() -> lab.run(command));
        if (command.startsWith("nexus ") || command.contains("systemctl ")) {
            subscribers.takeTurn();
        }
        return output.join();
    }

    private String block(String name) {
        assertThat(blocks).containsKey(name);
        usedBlocks.add(name);
        return blocks.get(name);
    }
}
