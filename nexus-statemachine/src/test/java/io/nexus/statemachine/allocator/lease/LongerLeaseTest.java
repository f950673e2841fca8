package io.nexus.statemachine.allocator.lease;

import static io.nexus.statemachine.allocator.TestSegment.address;
import static io.nexus.statemachine.allocator.TestSegment.exactly;
import static io.nexus.statemachine.allocator.TestSegment.release;
import static io.nexus.statemachine.allocator.TestSegment.spec;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.allocator.TestSegment;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Orphan;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.rows.RowKeys;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Walter's lease runs here; copies of a branch that was left come back, and on them he has it for longer. */
class LongerLeaseTest {
    private static final Identity WALTER = Identity.of("walter");

    private final TestSegment segment = new TestSegment();
    private final TestSegment left = new TestSegment();
    private final TestSegment leftLater = new TestSegment();

    @BeforeEach
    void walterIsAtTheFirstGateway() {
        for (TestSegment each : List.of(segment, left, leftLater)) {
            each.with(1, TestSegment.with(spec("10.0.0.0/28", 32, 0), TestSegment.FORGETFUL));
            allocate(each);
        }
    }

    private static void allocate(TestSegment at) {
        Prefix address = address("10.0.0.5");
        at.accepted(new Command.Allocate(1, WALTER, TestSegment.NO_MAC, address, null, 600, through("bng-1")));
    }

    private static Attachment through(String gateway) {
        return new Attachment(gateway, "");
    }

    private static Orphan renewed(TestSegment at, long ttlSeconds, String gateway) {
        Allocation renewed = at.allocation(new Command.Renew(1, WALTER, ttlSeconds, 0, through(gateway)));
        return row(at, renewed);
    }

    private static Orphan row(TestSegment at, Allocation of) {
        return new Orphan(1, of.unit(), Objects.requireNonNull(at.rows.get(RowKeys.allocation(1, of.unit()))));
    }

    private Allocation adopted(Orphan... orphans) {
        List<Allocation> answers = segment.accepted(new Command.AdoptOrphans(0, List.of(orphans), false))
                .allocations();
        return answers.get(answers.size() - 1);
    }

    /** Or "who had it" has two answers for the time between. */
    @Test
    void whoWentOnElsewhere_isThereFromNowOn() {
        left.pass(300);
        Orphan there = renewed(left, 3_600, "bng-2");
        segment.pass(400);
        assertThat(adopted(there).attachment()).isEqualTo(through("bng-2"));
        segment.audit();
        segment.pass(100);
        segment.accepted(release(1, "walter"));
        assertThat(segment.history()).containsExactly("walter 0 400 MOVED", "walter 400 500 RELEASED");
        segment.audit();
    }

    /** Its history has one row for each time, or the copies of the segment differ from then on. */
    @Test
    void whoWentOnTwice_andEndsAtOnce_isNotedOnce() {
        left.pass(300);
        Orphan there = renewed(left, 3_600, "bng-2");
        leftLater.pass(350);
        Orphan last = renewed(leftLater, 7_200, "bng-3");
        segment.pass(400);
        segment.applyAll(new Command.AdoptOrphans(0, List.of(there, last), false), release(1, "walter"));
        assertThat(segment.history()).containsExactly("walter 0 400 MOVED");
        segment.audit();
    }

    @Test
    void whoHadItGivenAnewThere_hadItHereAllTheTime() {
        left.pass(250);
        left.accepted(release(1, "walter"));
        allocate(left);
        Orphan there = renewed(left, 3_600, "bng-1");
        segment.pass(400);
        assertThat(adopted(there).allocatedAtMillis()).isEqualTo(TestSegment.START);
        segment.accepted(99, release(1, "walter"));
        assertThat(segment.history()).containsExactly("walter 0 400 RELEASED");
    }

    /** He was told of it there, and what is asked in the name of the one before must not end it. */
    @Test
    void whoHadItGivenAnewThere_hasThatGeneration() {
        left.accepted(release(1, "walter"));
        allocate(left);
        left.pass(300);
        Orphan there = renewed(left, 3_600, "bng-1");
        segment.pass(400);
        int generation = adopted(there).generation();
        assertThat(generation).isEqualTo(3);
        segment.restart();
        segment.rejected(99, new Command.Release(1, WALTER, null, 1, ""), Reason.GENERATION_CHANGED);
        segment.accepted(97, new Command.Renew(1, WALTER, 3_600, generation, Attachment.NONE));
        segment.accepted(98, new Command.Release(1, WALTER, null, generation, ""));
        assertThat(segment.allocation(96, exactly(1, "next", address("10.0.0.5")))
                        .generation())
                .isGreaterThan(generation);
    }

    /** Whichever of the copies comes back first, and whoever else was told of the address for less time. */
    @Test
    void whoHasAnotherAddressSince_mayUseTheOldOne_asLongAsHeWasToldOnAnyCopy() {
        Identity anna = Identity.of("anna");
        Prefix old = address("10.0.0.5");
        segment.accepted(release(1, "walter"));
        segment.accepted(exactly(1, "walter", address("10.0.0.9")));
        segment.accepted(exactly(1, "anna", address("10.0.0.10")));
        Orphan first = renewed(left, 700, "bng-1");
        Orphan last = renewed(left, 4_000, "bng-1");
        leftLater.accepted(release(1, "walter"));
        Allocation annas = leftLater.allocation(
                new Command.Allocate(1, anna, TestSegment.NO_MAC, old, null, 900, Attachment.NONE));
        for (Orphan copy : List.of(first, last, first, row(leftLater, annas))) {
            segment.pass(10);
            assertThat(adopted(copy).prefix()).isNotEqualTo(old);
        }
        segment.restart();
        segment.pass(1_000);
        segment.expireDue();
        segment.rejected(exactly(1, "next", old), Reason.ADDRESS_DECLINED);
        segment.pass(3_000);
        segment.expireDue();
        segment.accepted(exactly(1, "next", old));
        segment.audit();
    }
}
