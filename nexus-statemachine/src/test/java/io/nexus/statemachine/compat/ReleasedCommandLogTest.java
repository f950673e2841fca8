package io.nexus.statemachine.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.codec.OutcomeCodec;
import io.nexus.statemachine.command.Batch;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.rows.CausalLengthCheck;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Replicas of different releases must encode, decode and apply every released command identically. */
class ReleasedCommandLogTest {
    private static final int RESTART_INTERVAL = 7;
    private static final List<ReleasedLogs> RELEASES = ReleasedLogs.all();

    /** Groups the logs of one release whose names differ only in a trailing number. */
    static Stream<Named<List<CommandLog>>> logs() {
        Map<String, List<CommandLog>> groups = new TreeMap<>();
        for (ReleasedLogs release : RELEASES) {
            groups.putAll(release.logs().stream()
                    .collect(Collectors.groupingBy(
                            log -> release + " " + log.name().replaceFirst("-\\d+$", ""))));
        }
        return groups.entrySet().stream().map(group -> Named.of(group.getKey(), group.getValue()));
    }

    @ParameterizedTest
    @MethodSource("logs")
    void replay_givesTheReleasedOutcomesAndDigests(List<CommandLog> logs) {
        logs.forEach(log -> replay(log, Integer.MAX_VALUE));
    }

    @ParameterizedTest
    @MethodSource("logs")
    void replayWithRestarts_givesTheSame(List<CommandLog> logs) {
        logs.forEach(log -> replay(log, RESTART_INTERVAL));
    }

    /**
     * A {@linkplain CommandForm form} of a released level that no log holds is either new, and would stop that release's
     * replicas, or the generator has left its rules unpinned.
     */
    @Test
    void commandFormThatAReleaseLacks_requiresMoreThanItsFeatureLevel() throws Exception {
        Map<CommandForm, Command> samples = new HashMap<>();
        Map<CommandForm, Integer> firstPinnedAt = new HashMap<>();
        int highestLevel = FeatureLevel.BASE;
        for (ReleasedLogs release : RELEASES) {
            int level = release.featureLevel();
            highestLevel = Math.max(highestLevel, level);
            release.acceptedCommands().forEach(command -> {
                samples.putIfAbsent(CommandForm.of(command), command);
                firstPinnedAt.merge(CommandForm.of(command), level, Math::min);
            });
        }
        int unreleased = highestLevel + 1;

        assertThat(CommandForm.discover(List.copyOf(samples.values())))
                // The command that raises the level cannot wait for it. Its proposer asks every node first.
                .filteredOn(form -> form.type() != Command.RaiseFeatureLevel.class)
                .filteredOn(form -> form.level() < firstPinnedAt.getOrDefault(form, unreleased))
                .as("commands that the logs of their level's release do not hold")
                .isEmpty();
    }

    private static void replay(CommandLog log, int restartInterval) {
        Replica replica = new Replica(log.segment());
        int index = 0;
        for (CommandLog.Entry released : log.entries()) {
            int number = ++index;
            if (number % restartInterval == 0) {
                replica.restart();
            }
            Batch batch = released.decodedBatch();
            List<Outcome> outcomes = replica.apply(batch);
            assertThat(CausalLengthCheck.violations(replica.seq(), replica.lastUpdates()))
                    .as("addresses that entry %d of %s takes backwards", number, log)
                    .isEmpty();
            CommandLog.Entry current = replica.lastEntry();
            if (current.equals(released)) {
                continue;
            }
            assertThat(withoutWording(current))
                    .withFailMessage(() -> String.format(
                            "Entry %d of %s has another encoding, outcome or row digest: %s%nreleased: %s %s%ncurrent: %s %s",
                            number,
                            log,
                            batch,
                            released.digest(),
                            released.decodedOutcomes(),
                            current.digest(),
                            outcomes))
                    .isEqualTo(withoutWording(released));
        }
    }

    /** Blanks the text of each rejection. Its wording matters only if a row stores it, and then the digest covers it. */
    private static CommandLog.Entry withoutWording(CommandLog.Entry entry) {
        List<String> outcomes = entry.decodedOutcomes().stream()
                .map(outcome -> HexFormat.of().formatHex(OutcomeCodec.encode(withoutWording(outcome))))
                .toList();
        return new CommandLog.Entry(entry.batch(), entry.clockMillis(), entry.digest(), outcomes);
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
