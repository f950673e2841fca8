package io.nexus.statemachine.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.codec.BatchCodec;
import io.nexus.statemachine.codec.OutcomeCodec;
import io.nexus.statemachine.command.Batch;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Outcome;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Replicas of different releases must encode, decode and apply every released command identically. */
class ReleasedCommandLogTest {
    private static final Path FIXTURES = Path.of("../nexus-cli/src/test/fixtures");
    private static final int RESTART_INTERVAL = 7;

    static List<CommandLog> logs() throws IOException {
        List<CommandLog> logs = new ArrayList<>();
        try (Stream<Path> releases = Files.list(FIXTURES)) {
            for (Path release : releases.filter(Files::isDirectory).sorted().toList()) {
                logs.addAll(CommandLog.read(release.resolve(CommandLogGenerator.FILE)));
            }
        }
        return logs;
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

    /** A command type that no release has applied would stop an old replica, unless a feature level holds it back. */
    @Test
    void everyCommandType_isAcceptedInALog_orRequiresAFeatureLevel() throws Exception {
        Set<Class<?>> accepted = new HashSet<>();
        for (CommandLog log : logs()) {
            for (CommandLog.Entry entry : log.entries()) {
                Batch batch = BatchCodec.decode(bytes(entry.batch()));
                List<Outcome> outcomes = outcomes(entry);
                for (int i = 0; i < outcomes.size(); i++) {
                    if (!(outcomes.get(i) instanceof Outcome.Rejected)) {
                        accepted.add(batch.commands().get(i).command().getClass());
                    }
                }
            }
        }
        List<Class<?>> ungated = new ArrayList<>();
        for (Class<?> type : commandTypes()) {
            if (type.getMethod("requiredFeatureLevel").getDeclaringClass() == Command.class) {
                ungated.add(type);
            }
        }
        ungated.removeAll(accepted);
        // The command that raises the level cannot wait for it. Its proposer asks every node first.
        assertThat(ungated).containsExactly(Command.RaiseFeatureLevel.class);
    }

    private static void replay(CommandLog log, int restartInterval) {
        Replica replica = new Replica(log.segment());
        int index = 0;
        for (CommandLog.Entry released : log.entries()) {
            if (++index % restartInterval == 0) {
                replica.restart();
            }
            Batch batch = BatchCodec.decode(bytes(released.batch()));
            List<Outcome> outcomes = replica.apply(batch);
            assertThat(withoutWording(replica.lastEntry()))
                    .as(
                            "entry %d of %s: %s%nreleased: %s%ncurrent: %s",
                            index, log, batch, outcomes(released), outcomes)
                    .isEqualTo(withoutWording(released));
        }
    }

    /** Blanks the text of each rejection. A released command never stores that text; the digest would show it if one did. */
    private static CommandLog.Entry withoutWording(CommandLog.Entry entry) {
        List<String> outcomes = entry.outcomes().stream()
                .map(hex -> OutcomeCodec.decode(bytes(hex)) instanceof Outcome.Rejected rejected
                        ? rejected.reason() + " " + rejected.field()
                        : hex)
                .toList();
        return new CommandLog.Entry(entry.batch(), entry.clockMillis(), entry.digest(), outcomes);
    }

    private static List<Outcome> outcomes(CommandLog.Entry entry) {
        return entry.outcomes().stream()
                .map(hex -> OutcomeCodec.decode(bytes(hex)))
                .toList();
    }

    private static ByteBuffer bytes(String hex) {
        return ByteBuffer.wrap(HexFormat.of().parseHex(hex));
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
