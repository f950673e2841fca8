package io.nexus.statemachine.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.crdt.BaseSeed;
import io.nexus.crdt.CausalLength;
import io.nexus.crdt.ElementState;
import io.nexus.crdt.Rounds;
import io.nexus.statemachine.command.Batch;
import io.nexus.statemachine.command.RestoreCommand.RestoreRows;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.rows.CausalLengthCheck;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.UnitRow;
import io.nexus.statemachine.storage.RowUpdate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Compares the CLSet's join with the ordered feed, on the changes that the engine makes for one log of one segment.
 * A restore keeps the lengths of its backup, which may be lower, so an address that a restore writes counts as a new
 * element from then on. {@link CausalLengthCheckTest} has the real changes in which a length falls.
 */
final class CausalLengthJoinProperties {
    /** @param holder null if the change deleted the row */
    private record Change(
            String address, ElementState state, @Nullable Identity holder) {
        Change join(Change other) {
            return state.join(other.state).equals(state) ? this : other;
        }
    }

    static LongStream seeds() {
        return LongStream.range(BaseSeed.get(), BaseSeed.get() + Rounds.scaled(6));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void changes_shuffledAndRepeated_joinToTheStateOfTheOrderedFeed(long seed) {
        Stream.concat(SeededWorkload.ALL.stream(), SeededWorkload.WITH_CLAIMS.stream())
                .filter(workload -> workload.segment() != 0)
                .forEach(workload -> assertJoinEqualsFeed(workload.log(seed), new Random(seed)));
    }

    /** Compares at the end and at random earlier positions, because a later change could hide a wrong result. */
    private static void assertJoinEqualsFeed(CommandLog log, Random random) {
        List<Change> feed = changes(log);
        for (int end = feed.size(); end > 0; end -= 1 + random.nextInt(20)) {
            Map<String, Change> ordered = new HashMap<>();
            List<Change> shuffled = new ArrayList<>();
            for (Change change : feed.subList(0, end)) {
                ordered.put(change.address(), change);
                shuffled.addAll(Collections.nCopies(1 + random.nextInt(3), change));
            }
            Collections.shuffle(shuffled, random);
            Map<String, Change> joined = new HashMap<>();
            shuffled.forEach(change -> joined.merge(change.address(), change, Change::join));

            assertThat(joined).as("%s after %d changes", log, end).isEqualTo(ordered);
        }
    }

    /** Also asserts that a read replica would report none of the changes. */
    private static List<Change> changes(CommandLog log) {
        Replica replica = new Replica(log.segment());
        List<Change> changes = new ArrayList<>();
        Map<String, Long> restoredAtSeq = new HashMap<>();
        for (CommandLog.Entry entry : log.entries()) {
            Batch batch = entry.decodedBatch();
            boolean restores = batch.commands().stream().anyMatch(each -> each.command() instanceof RestoreRows);
            replica.apply(batch);
            assertThat(CausalLengthCheck.violations(replica.seq(), replica.lastUpdates()))
                    .as("%s", log)
                    .isEmpty();
            for (RowUpdate update : replica.lastUpdates()) {
                if (RowKeys.isAllocation(update.key())) {
                    String key = HexFormat.of().formatHex(update.key());
                    if (restores) {
                        restoredAtSeq.put(key, replica.seq());
                    }
                    changes.add(change(key + " since " + restoredAtSeq.getOrDefault(key, 0L), update, replica.seq()));
                }
            }
        }
        return changes;
    }

    private static Change change(String address, RowUpdate update, long seq) {
        if (update.after() == null) {
            int length = CausalLength.afterRemove(UnitRow.causalLengthOf(update.before()));
            return new Change(address, new ElementState(length, seq), null);
        }
        UnitRow row = UnitRow.decode(update.after());
        assertThat(UnitRow.causalLengthOf(update.after())).isEqualTo(row.generation());
        return new Change(address, new ElementState(row.generation(), seq), row.holder());
    }
}
