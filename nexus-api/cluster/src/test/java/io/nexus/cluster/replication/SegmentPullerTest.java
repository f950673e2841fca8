package io.nexus.cluster.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** How a member that is behind gets the rows of its segment. */
class SegmentPullerTest {
    private static final String CATCH_UP_BYTES = "nexus_clset_catchup_bytes_total";

    private final FeedLab lab = new FeedLab();
    private final FeedNode owner = lab.member("owner");
    private final FeedNode second = lab.member("second");

    @AfterEach
    void closeLab() throws InterruptedException {
        lab.closeSound();
    }

    private void bothHave(int rows) {
        for (int i = 0; i < rows; i++) {
            second.replicate(owner.apply(i, "v" + i));
        }
    }

    @Test
    void puller_asksOneNodeAfterTheOther_untilOneHasEnough() throws Exception {
        FeedNode wiped = lab.member("wiped");
        FeedNetworkTest.write(owner, 10);
        FeedNetworkTest.write(second, 30);
        wiped.puller.pull(FeedLab.STREAM, 1, 25, false, wiped.segment());
        assertThat(wiped.rows()).isEqualTo(second.rows());
        assertThat(wiped.segment().position()).isEqualTo(second.segment().position());
        assertThat(wiped.installs).containsExactly(FeedLab.STREAM);
        assertThatThrownBy(() -> wiped.puller.pull(FeedLab.STREAM, 1, 1_000, false, wiped.segment()))
                .isInstanceOf(IOException.class);
    }

    /** The log of a quiet segment goes on with entries that change no row, and so does not the copy of a follower. */
    @Test
    void puller_thatHasTheRows_takesOverOnlyHowFarTheLogIs_unlessTheyAreWrong() throws Exception {
        bothHave(30);
        owner.segment().advance(2, 1_000, 5_000);
        second.puller.pull(FeedLab.STREAM, 1, 900, false, second.segment());
        assertThat(second.segment().position()).isEqualTo(owner.segment().position());
        assertThat(second.counter(CATCH_UP_BYTES)).isZero();
        assertThat(second.installs).isEmpty();
        second.puller.pull(FeedLab.STREAM, 1, 0, true, second.segment());
        assertThat(second.counter(CATCH_UP_BYTES)).isPositive();
        assertThat(second.installs).containsExactly(FeedLab.STREAM);
    }

    @Test
    void lowerSeqAtALaterLogIndex_replacesOnlyRowsThatAreKnownToBeWrong() throws Exception {
        bothHave(10);
        second.apply(10, "surplus");
        owner.segment().advance(2, 1_000, 5_000);

        assertThatThrownBy(() -> second.puller.pull(FeedLab.STREAM, 1, 900, false, second.segment()))
                .isInstanceOf(IOException.class);
        assertThat(second.rows()).isNotEqualTo(owner.rows());

        second.puller.pull(FeedLab.STREAM, 1, 900, true, second.segment());
        assertThat(second.rows()).isEqualTo(owner.rows());
    }

    /** It got a replica in the new group before the feed had put its copy right. */
    @Test
    void memberOfANewIncarnation_saysWhatItHeldBeyondTheForkPoint_beforeItPullsTheRows() throws Exception {
        bothHave(10);
        assertLostIsSaid();
    }

    /** Two recoveries that did not know of each other gave one number. */
    @Test
    void memberOfAnotherIncarnationUnderTheSameNumber_saysWhatItHeld_too() throws Exception {
        bothHave(10);
        second.begin(2, 2_000);
        assertLostIsSaid();
    }

    private void assertLostIsSaid() throws Exception {
        second.apply(3, "lost");
        owner.begin(2);
        second.puller.pull(FeedLab.STREAM, 2, 0, false, second.segment());
        assertThat(second.rows()).isEqualTo(owner.rows());
        assertThat(second.left).contains("lost");
    }
}
