package io.nexus.statemachine.allocator.lease;

import static io.nexus.statemachine.allocator.TestSegment.address;
import static io.nexus.statemachine.allocator.TestSegment.allocate;
import static io.nexus.statemachine.allocator.TestSegment.exactly;
import static io.nexus.statemachine.allocator.TestSegment.lease;
import static io.nexus.statemachine.allocator.TestSegment.prefix;
import static io.nexus.statemachine.allocator.TestSegment.release;
import static io.nexus.statemachine.allocator.TestSegment.renew;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.allocator.TestSegment;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.ShrinkPool;
import io.nexus.statemachine.model.AllocPolicy;
import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.HoldPolicy;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.PoolTerms;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.model.Thresholds;
import io.nexus.statemachine.rows.CountersRow;
import io.nexus.statemachine.rows.RowKeys;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Pools that give a part of themselves up while they are in use, as their segment sees it. */
class PoolShrinkTest {
    private static final Prefix UPPER = prefix("10.0.0.8/29");

    private final TestSegment segment = new TestSegment();
    private PoolEntry pool;

    private void create(AllocPolicy policy) {
        PoolTerms terms =
                new PoolTerms(policy, HoldPolicy.SOFT, 60, 0, 60, 30, 0, 86_400, false, new Thresholds(List.of(50), 0));
        pool = TestSegment.entry(TestSegment.with(TestSegment.spec("10.0.0.0/28", 32, 0), terms), 1);
        segment.accepted(new Command.OpenPool(pool));
    }

    private void become(PoolSpec spec) {
        pool = pool.changed(spec);
        segment.accepted(new Command.OpenPool(pool));
        segment.restart();
    }

    private ShrinkPool end() {
        return new ShrinkPool(1, pool.revision());
    }

    private CountersRow counters() {
        return CountersRow.decode(segment.rows.get(RowKeys.counters(1)));
    }

    @Test
    void shrinking_givesNothingOutside_andTouchesNobody() {
        create(AllocPolicy.LOWEST);
        segment.accepted(lease(1, "low", 600)); // 10.0.0.2
        segment.accepted(exactly(1, "high", address("10.0.0.12")));
        segment.accepted(allocate(1, "gone")); // 10.0.0.3
        segment.accepted(release(1, "gone"));
        become(pool.spec().shrinkingTo(UPPER));
        assertThat(counters().leaving()).isEqualTo(1);
        assertThat(counters().size()).isEqualTo(5);
        segment.accepted(renew(1, "low", 900));
        assertThat(segment.allocation(lease(1, "low", 900)).prefix()).isEqualTo(address("10.0.0.2"));
        segment.rejected(exactly(1, "new", address("10.0.0.5")), Reason.NOT_ALLOCATABLE);
        assertThat(UPPER.contains(segment.allocation(allocate(1, "gone")).prefix()))
                .as("what was held there is not given back")
                .isTrue();
        segment.rejected(end(), Reason.POOL_IN_USE);
        segment.accepted(release(1, "low"));
        assertThat(segment.accepted(end()).changed()).isTrue();
        assertThat(segment.accepted(end()).changed()).isFalse();
        assertThat(segment.accepted(new Command.OpenPool(pool)).changed())
                .as("heard of again")
                .isFalse();
        segment.rejected(new ShrinkPool(1, pool.revision() - 1), Reason.POOL_CHANGED);
    }

    @ParameterizedTest
    @EnumSource(AllocPolicy.class)
    void shrunk_isAPoolLikeAnyOther_withTheUnitsThatItHad(AllocPolicy policy) {
        create(policy);
        segment.accepted(exactly(1, "high", address("10.0.0.12")));
        segment.accepted(exactly(1, "low", address("10.0.0.4")));
        segment.accepted(release(1, "low"));
        segment.accepted(new Command.Reserve(1, address("10.0.0.5"), Claimant.subscriber("vip")));
        become(pool.spec().shrinkingTo(UPPER));
        segment.accepted(end());
        become(pool.spec().shrunk());
        assertThat(segment.allocation(allocate(1, "high")).prefix()).isEqualTo(address("10.0.0.12"));
        segment.rejected(exactly(1, "new", address("10.0.0.5")), Reason.INVALID_FIELD);
        Set<Prefix> given = new HashSet<>();
        given.add(segment.allocation(allocate(1, "vip")).prefix());
        for (int i = 0; i < 3; i++) {
            given.add(segment.allocation(allocate(1, "new-" + i)).prefix());
        }
        assertThat(given).hasSize(4).allMatch(UPPER::contains);
        segment.rejected(allocate(1, "late"), Reason.POOL_EXHAUSTED);
        segment.pass(1_000);
        segment.expireDue();
        assertThat(counters().resting())
                .as("nothing is left of what it gave up")
                .isZero();
        segment.restart();
    }

    @Test
    void calledOff_everythingIsGivenAgain() {
        create(AllocPolicy.ROTATE);
        segment.accepted(new Command.Reserve(1, address("10.0.0.5"), Claimant.subscriber("vip")));
        become(pool.spec().shrinkingTo(UPPER));
        ShrinkPool end = end();
        segment.accepted(end); // but the catalogue hears of the change of mind first
        become(pool.spec().shrinkingTo(null));
        segment.rejected(end, Reason.POOL_CHANGED);
        assertThat(segment.allocation(allocate(1, "vip")).prefix()).isEqualTo(address("10.0.0.5"));
        for (int i = 0; i < 12; i++) {
            segment.accepted(allocate(1, "new-" + i));
        }
        segment.rejected(allocate(1, "late"), Reason.POOL_EXHAUSTED);
    }

    @Test
    void thresholds_countThePartThatStays() {
        create(AllocPolicy.LOWEST);
        for (int i = 0; i < 6; i++) {
            segment.accepted(allocate(1, "low-" + i)); // 10.0.0.2 to .7
        }
        become(pool.spec().shrinkingTo(UPPER));
        assertThat(counters().crossed()).isZero();
        for (int i = 0; i < 3; i++) {
            segment.accepted(allocate(1, "high-" + i)); // of five
        }
        assertThat(counters().crossed()).isEqualTo(50);
    }

    /** A segment that was rebuilt from an older copy may have what has ended since, and another pool has that address. */
    @Test
    void rebuiltFromBeforeItWasEmpty_whatIsOutsideHasEnded() {
        create(AllocPolicy.LOWEST);
        segment.accepted(lease(1, "low", 600));
        become(pool.spec().shrinkingTo(UPPER).shrunk());
        assertThat(counters().allocated()).isZero();
        assertThat(UPPER.contains(segment.allocation(allocate(1, "low")).prefix()))
                .isTrue();
    }

    /** It hears of the latest revision only, and that one shrinks again. */
    @Test
    void shrinkingAgain_whatItGaveUpBeforeIsGone_andWhatItStillHasStays() {
        create(AllocPolicy.LOWEST);
        PoolSpec whole = pool.spec();
        segment.accepted(lease(1, "gone", 600)); // 10.0.0.2
        segment.accepted(new Command.Reserve(1, address("10.0.0.5"), Claimant.subscriber("vip")));
        segment.accepted(exactly(1, "leaving", address("10.0.0.10")));
        segment.accepted(new Command.Reserve(1, address("10.0.0.11"), Claimant.subscriber("boss")));
        become(whole.shrinkingTo(UPPER).shrunk().shrinkingTo(prefix("10.0.0.12/30")));
        assertThat(counters().allocated()).isEqualTo(1);
        assertThat(segment.allocation(allocate(1, "leaving")).prefix()).isEqualTo(address("10.0.0.10"));
        become(whole.after(pool.spec()));
        segment.accepted(exactly(1, "new", address("10.0.0.5")));
        segment.rejected(exactly(1, "newer", address("10.0.0.11")), Reason.ADDRESS_RESERVED);
    }

    @Test
    void shrunk_canGrowAgain_overWhatItGaveUp() {
        create(AllocPolicy.LOWEST);
        segment.accepted(exactly(1, "high", address("10.0.0.12")));
        PoolSpec whole = pool.spec();
        become(whole.shrinkingTo(UPPER));
        become(pool.spec().shrunk());
        become(whole.after(pool.spec()));
        assertThat(segment.allocation(allocate(1, "high")).prefix()).isEqualTo(address("10.0.0.12"));
        assertThat(segment.allocation(allocate(1, "low")).prefix()).isEqualTo(address("10.0.0.2"));
    }
}
