package io.nexus.statemachine.allocator.sync;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.allocator.ClaimSegment;
import io.nexus.statemachine.allocator.TestBng;
import io.nexus.statemachine.allocator.TestSegment;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.TableToken;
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
}
