package io.nexus.statemachine.allocator.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.allocator.TestSegment;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.LearningCommand;
import io.nexus.statemachine.command.Reclaim;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Reason;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The backup has a lease of ann on 10.0.0.2, and a permanent allocation of cid on 10.0.0.3. */
final class ReclaimTest {
    private final TestSegment segment = new TestSegment().with(1, "10.0.0.0/29", 32);
    private long backupSeconds;

    @BeforeEach
    void restore() {
        backupSeconds = segment.allocation(inUse("ann", 2, 600)).allocatedAtMillis() / 1_000;
        segment.accepted(inUse("cid", 3, 0));
        segment.pass(100);
        segment.accepted(new LearningCommand.Begin(1, 7, 600_000, 0, 0));
        segment.pass(10);
    }

    @AfterEach
    void audit() {
        segment.restart();
        segment.audit();
    }

    @ParameterizedTest
    @CsvSource({
        "bob,4,600",
        "bob,4,0",
        "bob,2,600",
        "bob,3,0",
        "ann,2,600",
        "ann,4,600",
        "ann,3,600",
        "cid,3,0",
        "cid,4,0"
    })
    void lostAllocation_returns_andIsThenVerified(String subscriber, int host, long ttlSeconds) {
        Reclaim reclaim = lost(subscriber, host, ttlSeconds);
        Allocation allocation = segment.allocation(reclaim);
        assertThat(allocation.prefix()).isEqualTo(reclaim.inUse().requested());
        assertThat(allocation.holder()).isEqualTo(Identity.of(subscriber));
        assertThat(allocation.expiresAtMillis() == 0).isEqualTo(ttlSeconds == 0);

        segment.restart();
        assertThat(segment.allocation(reclaim).generation()).isEqualTo(allocation.generation());
        segment.rejected(lost("dan", host, 600), Reason.ADDRESS_TAKEN);
        segment.rejected(lost(subscriber, 5, 600), Reason.ADDRESS_TAKEN);
    }

    @Test
    void restoredLease_winsOverAnOlderAllocation() {
        segment.rejected(new Reclaim(inUse("bob", 2, 600), 1, backupSeconds - 1), Reason.ADDRESS_TAKEN);
    }

    @Test
    void releaseAfterTheRestore_isFinal() {
        segment.accepted(TestSegment.release(1, "ann"));
        segment.rejected(lost("ann", 2, 600), Reason.NO_SUCH_ALLOCATION);
    }

    @Test
    void allocationThatCannotBeLost_isOnlyRenewed() {
        segment.rejected(new Reclaim(inUse("bob", 4, 600), 1, backupSeconds + 105), Reason.NO_SUCH_ALLOCATION);
        segment.accepted(new LearningCommand.End(1, true));
        segment.rejected(lost("bob", 4, 600), Reason.NO_SUCH_ALLOCATION);
        segment.rejected(lost("ann", 2, 600), Reason.GENERATION_CHANGED);
        segment.accepted(new Reclaim(inUse("ann", 2, 600), 1, backupSeconds));
    }

    @Test
    void refusal_leavesTheHoldersOtherLease() {
        segment.accepted(new Command.Reserve(1, TestSegment.address("10.0.0.4"), Claimant.subscriber("dan")));
        segment.rejected(lost("ann", 4, 600), Reason.ADDRESS_RESERVED);
        segment.accepted(TestSegment.renew(1, "ann", 600));
    }

    @Test
    void accountingRow_leavesAPermanentAllocation_andItsDuplicateUndoesNoRelease() {
        segment.rejected(new Reclaim(inUse("bob", 3, 600), 0, 0), Reason.ADDRESS_TAKEN);
        Reclaim row = new Reclaim(inUse("bob", 2, 600), 0, 0);
        long id = segment.newId();
        segment.accepted(id, row);
        segment.accepted(TestSegment.release(1, "bob"));
        segment.rejected(id, row, Reason.NO_SUCH_ALLOCATION);
    }

    @Test
    void staleAccountingRow_yieldsToTheReclaimOfABng() {
        segment.accepted(new Reclaim(inUse("bob", 2, 600), 0, 0));

        assertThat(segment.allocation(lost("ann", 2, 600)).holder()).isEqualTo(Identity.of("ann"));
    }

    @ParameterizedTest
    @CsvSource({"ann,10.0.0.2", "bob,10.0.0.4"})
    void offerOfANamedAddress_waitsForTheReclaims(String subscriber, String address) {
        segment.rejected(
                new Command.Offer(
                        1, Identity.of(subscriber), new byte[0], TestSegment.address(address), 60, Attachment.NONE),
                Reason.SEGMENT_RECOVERING);
    }

    private Reclaim lost(String subscriber, int host, long ttlSeconds) {
        return new Reclaim(inUse(subscriber, host, ttlSeconds), 99, backupSeconds + 50);
    }

    private static Command.Allocate inUse(String subscriber, int host, long ttlSeconds) {
        return new Command.Allocate(
                1,
                Identity.of(subscriber),
                new byte[0],
                TestSegment.address("10.0.0." + host),
                null,
                ttlSeconds,
                Attachment.NONE);
    }
}
