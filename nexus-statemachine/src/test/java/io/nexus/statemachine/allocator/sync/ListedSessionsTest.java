package io.nexus.statemachine.allocator.sync;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.allocator.ClaimSegment;
import io.nexus.statemachine.allocator.TestBng;
import io.nexus.statemachine.allocator.TestSegment;
import io.nexus.statemachine.command.Reclaim;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.TableToken;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.RowKeys;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the claims that the sessions of a table get. */
final class ListedSessionsTest {
    private final ClaimSegment pool = new ClaimSegment();
    private final TestSegment segment = pool.segment;
    private final TestBng bng = pool.bng("bng-1");
    private final TestBng other = pool.bng("bng-2");

    /** The other BNG may be the standby that has taken this very session over, so neither session is the earlier one. */
    @Test
    void listedSession_displacesNoClaimWithTheSameGeneration() {
        bng.list();
        other.list();
        TableToken beforeTheGrant = other.token();
        Allocation ann = bng.allocate("ann");
        other.list(beforeTheGrant, ann);

        bng.list(ann);

        assertThat(pool.row(ann).claims().all())
                .extracting(claim -> claim.gateway() + " " + claim.state())
                .containsExactly("bng-1 ACTIVE", "bng-2 CONTESTED");
    }

    /** The ids are stored, so replicas of two releases must number the leases of one page alike. */
    @Test
    void leasesThatOnePageCreates_getAscendingIds() {
        List<Reclaim> sessions =
                List.of(bng.inUse("ann", ClaimSegment.address(0), 1), bng.inUse("bob", ClaimSegment.address(1), 1));

        bng.call(bng.page(bng.token(), sessions, List.of()));

        assertThat(leaseIdOf(1)).isEqualTo(leaseIdOf(0) + 1);
    }

    private long leaseIdOf(long unit) {
        return AllocationRow.decode(segment.rows.get(RowKeys.allocation(ClaimSegment.POOL, unit)))
                .commandId();
    }
}
