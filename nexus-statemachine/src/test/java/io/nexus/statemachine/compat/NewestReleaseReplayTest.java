package io.nexus.statemachine.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.nexus.statemachine.codec.OutcomeCodec;
import io.nexus.statemachine.command.Outcome;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/**
 * Replays the command logs of the newest release for {@code .ci/mutants}. PIT runs only the tests that reach a mutant, and
 * stops at the first failure, so this class divides the logs into many short tests and reads their file once for each JVM.
 * {@link ReleasedCommandLogTest} replays the logs of all releases, and explains a difference in more detail.
 */
final class NewestReleaseReplayTest {
    /** Below this size, starting a test would take longer than its commands. */
    private static final int COMMANDS_PER_TEST = 400;

    private static final List<List<CommandLog>> GROUPS = groups(newestLogs());

    @TestFactory
    Stream<DynamicTest> replay_givesTheReleasedOutcomesAndDigests() {
        return GROUPS.stream()
                .map(logs -> dynamicTest("from " + logs.get(0), () -> logs.forEach(NewestReleaseReplayTest::replay)));
    }

    private static List<CommandLog> newestLogs() {
        try {
            String commit = Files.readAllLines(Path.of("../.mvn/releases.txt")).stream()
                    .filter(line -> line.matches("[0-9a-f]+ .*"))
                    .map(line -> line.substring(0, line.indexOf(' ')))
                    .reduce((older, newer) -> newer)
                    .orElseThrow();
            return CommandLog.read(Path.of("../nexus-cli/src/test/fixtures", commit, CommandLogGenerator.FILE));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Groups neighbouring logs, because they come from the same workload and reach the same code. Leaves out the catalogue's. */
    private static List<List<CommandLog>> groups(List<CommandLog> logs) {
        List<List<CommandLog>> groups = new ArrayList<>();
        int room = 0;
        for (CommandLog log : logs) {
            if (log.segment() == 0) {
                continue;
            }
            int commands = log.entries().stream()
                    .mapToInt(entry -> entry.outcomes().size())
                    .sum();
            if (commands > room) {
                groups.add(new ArrayList<>());
                room = COMMANDS_PER_TEST;
            }
            groups.get(groups.size() - 1).add(log);
            room -= commands;
        }
        return groups;
    }

    private static void replay(CommandLog log) {
        Replica replica = new Replica(log.segment());
        for (CommandLog.Entry released : log.entries()) {
            replica.apply(released.decodedBatch());
            CommandLog.Entry current = replica.lastEntry();
            if (!current.equals(released)) {
                assertThat(withoutWording(current)).as("%s", log).isEqualTo(withoutWording(released));
            }
        }
    }

    /** The text of a rejection may change between releases, so only its reason and field are compared. */
    private static List<String> withoutWording(CommandLog.Entry entry) {
        Stream<String> outcomes = entry.decodedOutcomes().stream()
                .map(outcome -> HexFormat.of().formatHex(OutcomeCodec.encode(withoutWording(outcome))));
        return Stream.concat(Stream.of(entry.batch(), entry.digest(), Long.toString(entry.clockMillis())), outcomes)
                .toList();
    }

    private static Outcome withoutWording(Outcome outcome) {
        if (outcome instanceof Outcome.Reported reported && reported.refusal() != null) {
            Outcome.Rejected refusal = (Outcome.Rejected) withoutWording(reported.refusal());
            return new Outcome.Reported(
                    reported.matches(), reported.conflicts(), reported.isLate(), refusal, reported.heartbeat());
        }
        return outcome instanceof Outcome.Rejected rejected
                ? new Outcome.Rejected(rejected.reason(), rejected.field(), "")
                : outcome;
    }
}
