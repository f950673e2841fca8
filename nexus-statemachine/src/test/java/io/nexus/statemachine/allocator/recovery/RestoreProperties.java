package io.nexus.statemachine.allocator.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.crdt.Rounds;
import io.nexus.crdt.RowChange;
import io.nexus.statemachine.allocator.RandomCommands;
import io.nexus.statemachine.allocator.TestSegment;
import io.nexus.statemachine.allocator.index.ExpiryIndex;
import io.nexus.statemachine.allocator.state.HistorySweeper;
import io.nexus.statemachine.command.Outcome.Restored;
import io.nexus.statemachine.command.RestoreCommand.RestoreRows;
import io.nexus.statemachine.model.Restoration.Stage;
import io.nexus.statemachine.model.Seeded;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.UnitRow;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Whatever a segment went through: from its backup comes the same, once, and nothing newer is ever changed by it. */
class RestoreProperties {
    private static final int COMMANDS = 150;

    private static TestSegment used(RandomCommands commands) {
        TestSegment segment = new TestSegment();
        commands.opening().forEach(segment::accepted);
        use(segment, commands, COMMANDS);
        return segment;
    }

    private static void use(TestSegment segment, RandomCommands commands, int count) {
        for (int i = 0; i < count; i++) {
            segment.clock = Math.max(segment.clock, segment.clock + commands.pause());
            segment.apply(commands.next());
        }
    }

    /** What is over by now, history too, is gone in one, and does not come back into the other. */
    private static void endWhatIsDue(TestSegment segment) {
        segment.clock += HistorySweeper.PAUSE_MILLIS + ExpiryIndex.BUCKET_MILLIS;
        segment.expireDue();
    }

    @Test
    void whatComesBack_isWhatItWas_howeverItIsSentAndRepeated() {
        Seeded.forAll(Rounds.scaled(300), random -> {
            TestSegment source = used(new RandomCommands(random));
            // Expiry works in whole seconds. A restore omits a decline that has run out within the current one.
            source.clock += ExpiryIndex.BUCKET_MILLIS - source.clock % ExpiryIndex.BUCKET_MILLIS;
            endWhatIsDue(source);
            Backed backed = Backed.of(source);
            TestSegment target = new TestSegment();
            target.clock = source.clock;
            for (int instance : backed.instances()) {
                send(backed, instance, target, random);
            }
            target.audit();
            endWhatIsDue(source);
            endWhatIsDue(target);
            assertThat(Backed.answers(target)).isEqualTo(Backed.answers(source));
        });
    }

    private static void send(Backed backed, int instance, TestSegment target, SplittableRandom random) {
        List<RowChange> rows = new ArrayList<>(backed.holdings(instance));
        int holdings = rows.size();
        rows.addAll(backed.history(instance));
        List<RestoreRows> sent = new ArrayList<>();
        long entered = ((Restored) target.apply(backed.begin(instance, 7)))
                .restoration()
                .entered();
        assertThat(entered).isZero();
        int at = 0;
        while (at < rows.size()) {
            int limit = at < holdings ? holdings : rows.size();
            int next = Math.min(limit, at + random.nextInt(1, 6));
            Stage then = at < holdings ? Stage.FILLING : Stage.SERVING;
            sent.add(new RestoreRows(instance, 7, at, next, rows.subList(at, next), then));
            assertThat(Backed.send(target, sent.get(sent.size() - 1))).isEmpty();
            at = next;
            if (random.nextInt(4) == 0) {
                target.restart();
            }
            if (random.nextInt(3) == 0) {
                Map<String, String> before = Backed.answers(target);
                assertThat(Backed.send(target, sent.get(random.nextInt(sent.size()))))
                        .isEmpty();
                assertThat(Backed.answers(target)).isEqualTo(before);
            }
        }
        Backed.send(target, new RestoreRows(instance, 7, at, at, List.of(), Stage.COMPLETE));
    }

    @Test
    void whatIsNewer_stays_andTheSameBackupChangesNothing() {
        int[] leftOut = {0};
        Seeded.forAll(Rounds.scaled(300), random -> {
            RandomCommands commands = new RandomCommands(random);
            TestSegment source = used(commands);
            Backed backed = Backed.of(source);
            TestSegment target = new TestSegment();
            target.clock = source.clock;
            backed.into(target, 7);
            use(target, commands, COMMANDS);
            Map<String, String> before = Backed.answers(target);
            backed.into(target, 7);
            assertThat(Backed.answers(target)).as("restored twice").isEqualTo(before);

            Map<String, UnitRow> held = held(target);
            leftOut[0] += backed.into(target, 8).size();
            Map<String, UnitRow> after = held(target);
            held.forEach((key, row) -> assertThat(after.get(key).holder()).isEqualTo(row.holder()));
            target.audit();
            target.restart();
            use(target, commands, 20);
        });
        assertThat(leftOut[0]).as("contradictions in all runs").isPositive();
    }

    private static Map<String, UnitRow> held(TestSegment segment) {
        Map<String, UnitRow> held = new HashMap<>();
        segment.rows.scan(RowKeys.allOf(RowKeys.ALLOCATION), (key, value) -> {
            if (UnitRow.isAllocation(value)) {
                held.put(RowKeys.instance(key) + "/" + RowKeys.unit(key), UnitRow.decode(value.clone()));
            }
        });
        return held;
    }
}
