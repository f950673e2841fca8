package io.nexus.statemachine.allocator.lease;

import static io.nexus.statemachine.allocator.ClaimSegment.TTL;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.crdt.Token;
import io.nexus.statemachine.allocator.ClaimSegment;
import io.nexus.statemachine.allocator.TestBng;
import io.nexus.statemachine.allocator.TestSegment;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.Identity;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which claim the release of a BNG means, and whether the release proves the end of that claim. */
final class ClaimReleasesTest {
    private final ClaimSegment pool = new ClaimSegment();
    private final TestBng bng = pool.bng("bng-1");
    private final TestBng other = pool.bng("bng-2");

    @Test
    void releaseOfOneIaid_leavesTheSubscribersOtherIaidSuspect() {
        byte[] duid = {0, 3, 0, 1};
        Allocation first = bng.allocate(new Identity("ann", duid, 1), 0);
        Allocation second = bng.allocate(new Identity("ann", duid, 2), 0);
        pool.run(TTL + 1);
        assertThat(List.of(first, second)).allMatch(pool::isSuspect);

        bng.release(first, 0, null);

        assertThat(pool.isSuspect(first)).isFalse();
        assertThat(pool.isSuspect(second)).isTrue();
    }

    /** The lost log was longer than the restored one, so its tokens seem to follow every new grant. */
    @Test
    void releaseWithATokenOfTheLostLog_sparesALaterGrant() {
        pool.loseWrites();
        Allocation ann = bng.allocate("ann");

        bng.release(ann, ann.generation(), new Token(TestSegment.SEGMENT, ann.incarnation(), ann.seq() + 1_000));

        assertThat(pool.isLeased(ann)).isTrue();
    }

    /** The offer has the generation of the session that the BNG has handed over and may take back, so the release fits both. */
    @Test
    void releaseOfAnUnusedOffer_keepsTheEarlierClaimOfABngThatSynchronizes() {
        bng.list();
        Allocation ann = bng.allocate("ann");
        Allocation atStandby = TestBng.granted(other.renew(ann));

        bng.release(bng.offer("ann"));
        other.release(atStandby);

        assertThat(bng.call().asked()).containsExactly(ann.prefix());
        assertThat(pool.fill()).hasSize(3).doesNotContain(ann.prefix());
    }

    /** The generation of a first grant identifies the session, but a BNG that synchronizes must also quote its token. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void releaseWithATokenFromBeforeTheGrant_endsOnlyTheLeaseOfABngThatDoesNotSynchronize(boolean synchronizes) {
        if (synchronizes) {
            bng.list();
        }
        Allocation ann = bng.allocate("ann");

        bng.release(ann, ann.generation(), new Token(TestSegment.SEGMENT, ann.incarnation(), ann.seq() - 1));

        assertThat(pool.isLeased(ann)).isEqualTo(synchronizes);
    }

    /** If the release has hit the second session, its BNG may notice that only at its deadline, and then needs time to reclaim. */
    @Test
    void unprovenRelease_leavesTheAddressSuspectForTwoLeaseTimes_althoughTheBngKeepsCalling() {
        Allocation bob = bng.allocate("bob");
        bng.allocate("ann");
        Allocation ann = bng.allocate("ann");
        bng.release(ann, ann.generation(), null);

        for (int seconds = 0; seconds < 2 * TTL; seconds += 30) {
            assertThat(pool.isSuspect(ann)).as("after %d s", seconds).isTrue();
            pool.run(30);
            bng.renew(bob);
        }
        pool.run(TTL / 2);
        bng.renew(bob);
        pool.run(TTL / 2);

        assertThat(pool.isSuspect(ann)).isFalse();
    }
}
