package io.nexus.statemachine.allocator;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.command.ClaimCommand;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.ExpiryCommand;
import io.nexus.statemachine.command.LearningCommand;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.model.AllocPolicy;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.ExpiryLimits;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.HoldPolicy;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.PoolOptions;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.PoolTerms;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.model.Thresholds;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.UnitRow;
import java.util.ArrayList;
import java.util.List;

/** A {@link TestSegment} at the highest feature level, with one pool of four addresses for {@linkplain TestBng BNGs on the API}. */
public final class ClaimSegment {
    public static final int POOL = 1;

    /** The pool's lease time, in seconds. */
    public static final int TTL = 120;

    /** {@code silent_bng_max}, in seconds, which the operator has set. */
    public static final int SILENCE = 3_600;

    public final TestSegment segment;

    /** Creates a pool that gives out its lowest free address, and holds no address after a release. */
    public ClaimSegment() {
        this(spec("10.0.0.0/30", TTL, HoldPolicy.SOFT, 0));
    }

    public ClaimSegment(PoolSpec pool) {
        this(new TestSegment(), pool);
    }

    public ClaimSegment(int featureLevel) {
        this(new TestSegment(), spec("10.0.0.0/30", TTL, HoldPolicy.SOFT, 0), featureLevel);
    }

    public ClaimSegment(TestSegment segment, PoolSpec pool) {
        this(segment, pool, FeatureLevel.HIGHEST);
    }

    private ClaimSegment(TestSegment segment, PoolSpec pool, int featureLevel) {
        this.segment = segment;
        segment.with(POOL, pool);
        segment.accepted(new ExpiryCommand.SetLimits(
                new ExpiryLimits(SILENCE * 1_000L, 60_000, FeatureLevel.HIGHEST, false, true).at(featureLevel, false)));
    }

    /** Returns a pool in which every address of the network can be allocated. */
    public static PoolSpec spec(String cidr, int ttlSeconds, HoldPolicy holdPolicy, int holdSeconds) {
        PoolSpec spec = TestSegment.with(
                TestSegment.spec(cidr, 32, ttlSeconds),
                new PoolTerms(
                        AllocPolicy.LOWEST, holdPolicy, holdSeconds, 0, 600, 30, 0, 86_400, false, Thresholds.NONE));
        return spec.withOptions(new PoolOptions(null, true));
    }

    public TestBng bng(String gateway) {
        return new TestBng(segment, gateway, 1);
    }

    /** Lets time pass under a leader that ticks and proposes what is due, so that the segment sees no outage. */
    public void run(int seconds, TestBng... calling) {
        for (int left = seconds; left > 0; left -= 30) {
            segment.pass(Math.min(30, left));
            segment.apply(new Command.Tick());
            for (TestBng bng : calling) {
                bng.call();
            }
            segment.expireDue();
        }
    }

    /** Tells the pool that it may have lost writes, as a restore does, and lets it serve again at once. */
    public void loseWrites() {
        segment.pass(1);
        segment.accepted(new LearningCommand.Begin(POOL, segment.newId(), 0, 0, 0));
        segment.accepted(new LearningCommand.End(POOL, false));
        segment.pass(1);
    }

    /** Like {@link #loseWrites}, but the pool goes on learning. */
    public void beginLearning() {
        segment.pass(1);
        segment.accepted(new LearningCommand.Begin(POOL, segment.newId(), 0, 0, 0));
        segment.pass(1);
    }

    /** Returns the address with this number in the pool's network, which starts at 10.0.0.0. */
    public static Prefix address(int unit) {
        return TestSegment.address("10.0.0." + unit);
    }

    /** Releases the lease without a gateway id, as an operator does. */
    public void releaseByOperator(Allocation lease) {
        segment.accepted(new ClaimCommand.Call(
                new Command.Release(lease.instance(), lease.holder(), null, 0, ""), ClaimCommand.Caller.PLAIN));
    }

    /** Gives newcomers at another BNG every address that the pool will give them, and returns these addresses. */
    public List<Prefix> fill() {
        List<Prefix> addresses = new ArrayList<>();
        TestBng other = bng("bng-of-newcomers");
        while (true) {
            Outcome outcome = other.send(other.request(Identity.of("newcomer-" + segment.newId()), null, 0));
            if (outcome instanceof Outcome.Rejected rejected) {
                assertThat(rejected.reason()).isEqualTo(Reason.POOL_EXHAUSTED);
                return addresses;
            }
            addresses.add(TestBng.granted(outcome).prefix());
        }
    }

    /** Returns the stored row of the lease's address, or null if it has none. */
    public UnitRow row(Allocation lease) {
        byte[] value = segment.rows.get(RowKeys.allocation(lease.instance(), lease.unit()));
        return value == null ? null : UnitRow.decode(value);
    }

    /** True if the lease's address is allocated to its subscriber. */
    public boolean isLeased(Allocation lease) {
        return row(lease) instanceof AllocationRow row && row.holder().equals(lease.holder());
    }

    public boolean isSuspect(Allocation lease) {
        return row(lease) != null && row(lease).suspicion() != null;
    }
}
