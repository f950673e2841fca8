package io.nexus.statemachine.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.nexus.statemachine.codec.OutcomeCodec;
import io.nexus.statemachine.command.Batch;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Outcome;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Replicas of different releases must encode, decode and apply every released command identically. */
class ReleasedCommandLogTest {
    private static final int RESTART_INTERVAL = 7;
    private static final List<ReleasedLogs> RELEASES = ReleasedLogs.all();

    static Stream<Named<CommandLog>> logs() {
        return RELEASES.stream()
                .flatMap(release -> release.logs().stream().map(log -> Named.of(release + " " + log, log)));
    }

    @ParameterizedTest
    @MethodSource("logs")
    void replay_givesTheReleasedOutcomesAndDigests(CommandLog log) {
        replay(log, Integer.MAX_VALUE);
    }

    @ParameterizedTest
    @MethodSource("logs")
    void replayWithRestarts_givesTheSame(CommandLog log) {
        replay(log, RESTART_INTERVAL);
    }

    /** A command type that a release has never applied would stop its replicas, unless a higher level holds it back. */
    @Test
    void commandTypeThatAReleaseLacks_requiresMoreThanItsFeatureLevel() throws Exception {
        Map<Class<?>, Integer> levels = new HashMap<>();
        for (ReleasedLogs release : RELEASES) {
            release.acceptedCommands()
                    .forEach(command -> levels.merge(command.getClass(), command.requiredFeatureLevel(), Math::min));
        }
        List<String> ungated = new ArrayList<>();
        for (ReleasedLogs release : RELEASES) {
            Set<Class<?>> lacking = new HashSet<>(commandTypes());
            release.acceptedCommands().forEach(command -> lacking.remove(command.getClass()));
            // The command that raises the level cannot wait for it. Its proposer asks every node first.
            lacking.remove(Command.RaiseFeatureLevel.class);
            int releasedLevel = release.featureLevel();
            for (Class<?> type : lacking) {
                int level = levels.containsKey(type) ? levels.get(type) : constantLevel(type);
                if (level <= releasedLevel) {
                    ungated.add("%s requires level %d, but no log of %s (level %d) holds it"
                            .formatted(type.getSimpleName(), level, release, releasedLevel));
                }
            }
        }
        assertThat(ungated).isEmpty();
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
            CommandLog.Entry current = replica.lastEntry();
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
            return new Outcome.Reported(reported.matches(), reported.conflicts(), reported.isLate(), refusal);
        }
        return outcome instanceof Outcome.Rejected rejected
                ? new Outcome.Rejected(rejected.reason(), rejected.field(), "")
                : outcome;
    }

    /**
     * Returns the level of a type that no log holds. No valid field values are known, so the method asks an instance
     * that no constructor has initialised.
     */
    private static int constantLevel(Class<?> type) throws ReflectiveOperationException {
        Class<?> unsafe = Class.forName("sun.misc.Unsafe");
        Field instance = unsafe.getDeclaredField("theUnsafe");
        instance.setAccessible(true);
        Command blank =
                (Command) unsafe.getMethod("allocateInstance", Class.class).invoke(instance.get(null), type);
        try {
            return blank.requiredFeatureLevel();
        } catch (RuntimeException e) {
            return fail("The level of the unreleased " + type.getSimpleName() + " must not depend on its fields", e);
        }
    }

    /** Lists the class files, because a non-sealed subinterface hides some types from getPermittedSubclasses. */
    private static List<Class<?>> commandTypes() throws Exception {
        Path directory =
                Path.of(Command.class.getResource("Command.class").toURI()).getParent();
        List<Class<?>> types = new ArrayList<>();
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.toList()) {
                String name = file.getFileName().toString().replace(".class", "");
                Class<?> type = Class.forName(Command.class.getPackageName() + "." + name);
                if (Command.class.isAssignableFrom(type) && !type.isInterface()) {
                    types.add(type);
                }
            }
        }
        return types;
    }
}
