package io.nexus.statemachine.compat;

import static io.nexus.statemachine.allocator.SegmentWorkload.SEGMENT;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.crdt.RowChange;
import io.nexus.statemachine.command.RestoreCommand.BeginRestore;
import io.nexus.statemachine.command.RestoreCommand.RestoreRows;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.Restoration;
import io.nexus.statemachine.model.Stage;
import io.nexus.statemachine.rows.AllocationRowBuilder;
import io.nexus.statemachine.rows.CausalLengthCheck;
import io.nexus.statemachine.rows.CausalLengthCheck.Violation;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.UnitRow;
import io.nexus.statemachine.storage.RowUpdate;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the check on forged changes, and on the real changes in which a causal length falls. */
final class CausalLengthCheckTest {
    private static final int POOL = 1;
    private static final PoolSpec SPEC = ScenarioPool.spec("10.0.0.48/29", 120);
    private static final byte[] KEY = RowKeys.allocation(POOL, 2);
    private static final Identity JANE = new Identity("jane", new byte[] {0, 1, 2}, 7);

    private final Replica replica = new Replica(SEGMENT);
    private final CommandScript script = new CommandScript(replica);

    @Test
    void fallingLength_isAViolation() {
        assertThat(violations(lease(5), lease(3))).containsExactly(new Violation(POOL, 2, 5, 3));
        assertThat(violations(lease(5), hold(4))).containsExactly(new Violation(POOL, 2, 5, 4));
        assertThat(violations(hold(6), lease(5))).containsExactly(new Violation(POOL, 2, 6, 5));
    }

    @Test
    void renewalReleaseDeletionAndCorruptRow_areNoViolations() {
        assertThat(violations(lease(5), lease(5))).isEmpty();
        assertThat(violations(lease(5), hold(6))).isEmpty();
        assertThat(violations(lease(5), null)).isEmpty();
        assertThat(violations(lease(5), new byte[] {UnitRow.VERSION, 1, 100})).isEmpty();
    }

    @Test
    void restoreOfAnotherBackup_afterAnInterruptedRestore_mayLowerALength() {
        PoolEntry pool = new PoolEntry(SPEC, POOL, SEGMENT, 0, true);
        script.accept(new BeginRestore(pool, false, 1, 40, 0, 0, 0));
        script.accept(new RestoreRows(POOL, 1, 0, 1, List.of(new RowChange(KEY, hold(40))), Restoration.Stage.FILLING));
        script.advanceClock(1_000);
        script.accept(new BeginRestore(pool, false, 2, 2, 0, 0, 0));
        script.accept(new RestoreRows(POOL, 2, 0, 1, List.of(new RowChange(KEY, lease(3))), Restoration.Stage.SERVING));

        assertLengthFellWithoutViolation();
    }

    @Test
    void listingMark_inAPoolWithoutGenerationsLeft_mayLowerALength() {
        ScenarioPool pool = new ScenarioPool(script, POOL, SPEC);
        pool.setLimits(ScenarioPool.SILENCE_SECONDS, 0);
        script.accept(new BeginRestore(new PoolEntry(SPEC, POOL, SEGMENT), false, 1, 0, 0, 0, 0));
        List<RowChange> lastHold = List.of(new RowChange(KEY, hold(Integer.MAX_VALUE - 3)));
        script.accept(new RestoreRows(POOL, 1, 0, 1, lastHold, Restoration.Stage.COMPLETE));
        script.advanceClock(20_000);
        new Listing(pool).mark();

        assertLengthFellWithoutViolation();
    }

    private void assertLengthFellWithoutViolation() {
        assertThat(replica.lastUpdates())
                .filteredOn(update -> RowKeys.isAllocation(update.key()))
                .singleElement()
                .satisfies(update -> assertThat(UnitRow.causalLengthOf(update.after()))
                        .isLessThan(UnitRow.causalLengthOf(update.before())));
        assertThat(CausalLengthCheck.violations(replica.seq(), replica.lastUpdates()))
                .isEmpty();
    }

    private static List<Violation> violations(byte[] before, byte[] after) {
        return CausalLengthCheck.violations(9, List.of(new RowUpdate(KEY, before, after)));
    }

    /** The row has every optional field that precedes the length. */
    private byte[] lease(int length) {
        long now = script.nowMillis();
        Attachment at = new Attachment("bng-1", "port 1");
        return new AllocationRowBuilder(AllocType.SESSION, length, 1, 1, 1, JANE, new byte[6], now, now, now + 60_000)
                .stage(Stage.ACTIVE)
                .attachment(at)
                .build()
                .encode();
    }

    private byte[] hold(int length) {
        return new FormerRow(FormerRow.Kind.KEPT, JANE, length, 1, 1, script.nowMillis(), 60_000, 0).encode();
    }
}
