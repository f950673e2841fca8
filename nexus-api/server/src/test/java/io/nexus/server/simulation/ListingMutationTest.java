package io.nexus.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.nexus.server.simulation.Violation.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Removes each of the five rules for reusing an address (docs/concepts/session-tables.md), and requires that the {@link ListingSimulation} or a script then fails. */
public class ListingMutationTest {
    private static final int RUNS_MAX = 300;
    private static final Path SCRIPTS = Path.of("src/test/resources/radius-scripts/tables");

    /** Few runs depend on rules 2 and 3 alone, so a {@link PacketScript} has to fail without each of those. */
    enum Mutation {
        RULE_1_ONE_TABLE_SUFFICES(
                "state/SessionTables.java",
                "return row.earlierBegunMillis() >=",
                "return row.lastBegunMillis() >=",
                null),
        RULE_2_TIME_OF_APPLYING_COUNTS(
                "state/SessionTables.java",
                "row.afterTable(begunMillis,",
                "row.afterTable(transaction.clockMillis(),",
                "slow-table.txt"),
        RULE_3_NO_TWO_MINUTES(
                "state/SessionTables.java",
                "afterSteps(millis) + LOGIN_MILLIS_MAX",
                "afterSteps(millis)",
                "session-not-yet-listed.txt"),
        RULE_4_FASTEST_BNG_SUFFICES("state/OptedInBngs.java", ".min(", ".max(", null),
        RULE_5_WAIT_NEVER_STARTS_AGAIN(
                "state/ReuseWaits.java",
                "private void begin(UnitState unit, String subscriber) {",
                "private void begin(UnitState unit, String subscriber) { if (!unit.isAllocated()) return;",
                null);

        @SuppressWarnings("ImmutableEnumChecker") // the record has only strings
        final Mutant mutant;

        final @Nullable String script;

        Mutation(String file, String right, String wrong, @Nullable String script) {
            this.mutant = new Mutant(file, right, wrong);
            this.script = script;
        }
    }

    @ParameterizedTest
    @EnumSource
    void mutation_stillMatchesItsSource(Mutation mutation) throws IOException {
        mutation.mutant.assertMatchesItsSource();
    }

    @Tag("release")
    @ParameterizedTest
    @EnumSource
    void serverThatBreaksARule_givesTwoUserNamesOneAddress(Mutation mutation, @TempDir Path classes) throws Exception {
        Optional<?> found = mutation.mutant.search(getClass(), mutation.name(), classes);

        assertThat(found).isPresent();
        System.out.println(mutation + " fails " + found.orElseThrow());
        if (found.orElseThrow() instanceof Long seed) {
            assertThat(hasDuplicate(seed))
                    .as("seed %d fails without the mutation too", seed)
                    .isFalse();
        }
    }

    /** Runs in the class loader that has the changed class. Returns the first seed with a duplicate, or the failure of the script. */
    public static Optional<?> search(String mutation) throws IOException {
        String script = Mutation.valueOf(mutation).script;
        if (script == null) {
            return LongStream.rangeClosed(1, RUNS_MAX)
                    .filter(ListingMutationTest::hasDuplicate)
                    .boxed()
                    .findFirst();
        }
        List<String> lines = Files.readAllLines(SCRIPTS.resolve(script));
        return Optional.ofNullable(catchThrowable(() -> PacketScript.play(script, lines, PacketScript.Variant.DEFAULT)))
                .map(Throwable::getMessage)
                .filter(message -> message.contains("expected POOL_EXHAUSTED, but got 10."));
    }

    private static boolean hasDuplicate(long seed) {
        return ListingSimulation.run(ListingSimulation.setup(seed, Population.IDENTIFIED))
                .counts()
                .containsKey(Kind.ADDRESS_ON_TWO_LINES);
    }
}
