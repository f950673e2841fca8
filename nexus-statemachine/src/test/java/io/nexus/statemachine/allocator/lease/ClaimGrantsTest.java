package io.nexus.statemachine.allocator.lease;

import static io.nexus.statemachine.allocator.ClaimSegment.POOL;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.allocator.ClaimSegment;
import io.nexus.statemachine.allocator.TestBng;
import io.nexus.statemachine.allocator.TestSegment;
import io.nexus.statemachine.command.ClaimCommand;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.DedupCommand;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Reason;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests when a BNG does not get a lease that its subscriber already has. */
final class ClaimGrantsTest {
    private final ClaimSegment pool = new ClaimSegment();
    private final TestSegment segment = pool.segment;
    private final TestBng bng = pool.bng("bng-1");
    private final TestBng other = pool.bng("bng-2");

    /** A request without a gateway id can only come from the BNG that has the offer. A renewal confirms an offer too. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void confirmationThatWasFirstSentBeforeAnotherBngsGrant_isRefused(boolean isRenewal) {
        Allocation offer = bng.offer("ann");
        segment.pass(1);
        Allocation atOther = other.allocate("ann");
        Command confirmation = isRenewal
                ? new Command.Renew(POOL, offer.holder(), 0, 0, bng.attachment())
                : new Command.Confirm(POOL, offer.holder(), offer.prefix(), null, 0, Attachment.NONE);

        segment.rejected(
                new DedupCommand.Retry(new ClaimCommand.Call(confirmation, ClaimCommand.Caller.PLAIN), 1_000, 1_000),
                Reason.RETRY_EXPIRED);

        assertThat(TestBng.granted(other.renew(atOther)).attachment()).isEqualTo(other.attachment());
    }

    /** The release was no proof, so the session may go on, although its lease has become the offer of another BNG. */
    @Test
    void renewalOfASessionWhoseLeaseIsAnOffer_needsAGatewayId() {
        bng.allocate("ann");
        Allocation ann = bng.allocate("ann");
        other.offer("ann");
        bng.release(ann, ann.generation(), null);

        segment.rejected(
                new ClaimCommand.Call(
                        new Command.Renew(POOL, ann.holder(), 0, ann.generation(), Attachment.NONE),
                        ClaimCommand.Caller.PLAIN),
                Reason.NO_SUCH_ALLOCATION);

        assertThat(TestBng.granted(bng.renew(ann)).attachment()).isEqualTo(bng.attachment());
    }
}
