package io.nexus.statemachine.allocator.lease;

import static io.nexus.statemachine.allocator.TestSegment.address;
import static io.nexus.statemachine.allocator.TestSegment.allocate;
import static io.nexus.statemachine.allocator.TestSegment.release;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.allocator.TestSegment;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Reason;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a release covers. */
class ReleaseTest {
    private static final int POOL = 1;

    private final TestSegment segment = new TestSegment();

    @BeforeEach
    void pool() {
        segment.with(POOL, TestSegment.with(TestSegment.spec("10.0.0.0/29", 32, 0), TestSegment.FORGETFUL));
    }

    @Test
    void release_withPrefix_freesOnlyThat() {
        Allocation held = segment.allocation(allocate(POOL, "a"));
        Identity owner = Identity.of("a");
        segment.rejected(new Command.Release(POOL, owner, address("10.0.0.3"), 0, ""), Reason.NO_SUCH_ALLOCATION);
        assertThat(segment.rejected(new Command.Release(POOL, owner, address("10.0.9.3"), 0, ""), Reason.INVALID_FIELD)
                        .field())
                .isEqualTo("ip");
        assertThat(segment.allocation(new Command.Release(POOL, owner, held.prefix(), 0, "")))
                .usingRecursiveComparison()
                .isEqualTo(held);
    }

    @Test
    void release_ofOneIdentity_leavesTheOthers() {
        Identity first = new Identity("a", new byte[] {1}, 1);
        Identity second = new Identity("a", new byte[] {1}, 2);
        for (Identity owner : List.of(first, second)) {
            segment.accepted(new Command.Allocate(POOL, owner, TestSegment.NO_MAC, null, null, 0, Attachment.NONE));
        }
        assertThat(segment.allocation(new Command.Release(POOL, first, null, 0, ""))
                        .unit())
                .isEqualTo(2);
        segment.rejected(release(POOL, "a"), Reason.NO_SUCH_ALLOCATION);
        assertThat(segment.allocation(new Command.Release(POOL, second, null, 0, ""))
                        .unit())
                .isEqualTo(3);
    }
}
