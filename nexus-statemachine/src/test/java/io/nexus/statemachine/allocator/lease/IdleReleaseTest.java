package io.nexus.statemachine.allocator.lease;

import static io.nexus.statemachine.allocator.TestSegment.spec;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.allocator.TestSegment;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.Outcome.ReleasedPart;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Reason;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A gateway says when it restarted: only what was not used since is released. */
class IdleReleaseTest {
    private TestSegment segment = new TestSegment();

    private void pool(int rowsPerBatch) {
        segment = new TestSegment(rowsPerBatch);
        segment.with(1, TestSegment.with(spec("10.0.0.0/24", 32, 0), TestSegment.FORGETFUL));
    }

    /** One part after the other, as who asks for it does: how many ended in each, and how many rows that read. */
    private List<Part> releaseIdle(long sinceMillis) {
        List<Part> parts = new ArrayList<>();
        long next = 0;
        do {
            ReleasedPart part = (ReleasedPart) segment.apply(new Command.ReleaseGateway(1, "bng-1", sinceMillis, next));
            parts.add(new Part(part.count(), segment.read));
            next = part.nextUnit();
        } while (next != 0);
        return parts;
    }

    private record Part(long count, int read) {}

    @Test
    void release_looksAtFewRowsAtATime_andAtEachOnce() {
        pool(16);
        Attachment there = new Attachment("bng-1", "1/1");
        for (int i = 0; i < 200; i++) {
            segment.accepted(lease("sub/" + i, 600, there));
        }
        segment.pass(10);
        for (int i = 0; i < 199; i++) {
            segment.accepted(lease("sub/" + i, 600, there));
        }

        List<Part> parts = releaseIdle(segment.clock);

        assertThat(parts).hasSize(13).allMatch(part -> part.read <= 16);
        assertThat(parts.stream().mapToInt(Part::read).sum()).as("each once").isEqualTo(200);
        assertThat(parts.get(12).count).isEqualTo(1);
        segment.rejected(TestSegment.release(1, "sub/199"), Reason.NO_SUCH_ALLOCATION);
    }

    @Test
    void partsInOneBatch_shareItsRoom_butEachGoesOn() {
        pool(4);
        Attachment there = new Attachment("bng-1", "1/1");
        for (int i = 0; i < 10; i++) {
            segment.accepted(lease("sub/" + i, 600, there));
        }
        Command part = new Command.ReleaseGateway(1, "bng-1", segment.clock, 0);

        List<Outcome> outcomes = segment.applyAll(part, part, part);

        assertThat(outcomes).allMatch(outcome -> ((ReleasedPart) outcome).nextUnit() > 0);
        assertThat(segment.read).as("the third part's row is still cached").isEqualTo(4 + 1);
    }

    /** As older logs have it. */
    @Test
    void release_leavesWhatWasGivenOrRenewedSince_howeverLongItWasGivenBefore() {
        pool(4);
        Attachment there = new Attachment("bng-1", "1/1");
        for (int i = 0; i < 10; i++) {
            segment.accepted(lease("old/" + i, 600, there));
        }
        segment.accepted(lease("long", 90_000, there));
        segment.accepted(lease("long, used since", 90_000, there));
        segment.accepted(lease("for good", 0, there));
        segment.accepted(lease("elsewhere", 600, new Attachment("bng-2", "1/1")));
        segment.pass(10);
        long restarted = segment.clock;
        segment.accepted(lease("old/3", 600, there));
        segment.accepted(lease("long, used since", 600, there));
        segment.accepted(lease("new", 600, there));
        Command.ReleaseGateway idle =
                new Command.ReleaseGateway(1, "bng-1", restarted, Command.ReleaseGateway.UNDIVIDED);

        List<Long> counts = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            counts.add(segment.accepted(idle).count());
        }

        assertThat(counts).as("as a batch has room for").containsExactly(4L, 4L, 2L, 0L);
        segment.rejected(TestSegment.release(1, "old/9"), Reason.NO_SUCH_ALLOCATION);
        for (String left : List.of("old/3", "new", "long, used since", "for good", "elsewhere")) {
            segment.accepted(TestSegment.release(1, left));
        }
    }

    /** In a pool without a lease time, who has a lease keeps its end when it logs in again. */
    @Test
    void release_leavesWhoLoggedInAgainSince_alsoWithoutAWordAboutTime() {
        pool(4);
        Attachment there = new Attachment("bng-1", "1/1");
        segment.accepted(lease("allocates", 600, there));
        segment.accepted(lease("confirms", 600, there));
        segment.accepted(lease("gone", 600, there));
        segment.pass(10);
        long restarted = segment.clock;
        segment.pass(20);
        segment.accepted(lease("allocates", 0, there));
        segment.accepted(new Command.Confirm(1, Identity.of("confirms"), null, null, 0, there));
        segment.accepted(TestSegment.allocate(1, "gone")); // as provisioning does, wherever the subscriber is

        assertThat(releaseIdle(restarted)).extracting(Part::count).containsExactly(1L);

        segment.accepted(TestSegment.release(1, "allocates"));
        segment.accepted(TestSegment.release(1, "confirms"));
    }

    private static Command.Allocate lease(String subscriber, long seconds, Attachment there) {
        return new Command.Allocate(1, Identity.of(subscriber), TestSegment.NO_MAC, null, null, seconds, there);
    }
}
