package io.nexus.statemachine.allocator.sync;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.allocator.ClaimSegment;
import io.nexus.statemachine.allocator.TestBng;
import io.nexus.statemachine.allocator.TestListing;
import io.nexus.statemachine.allocator.TestSegment;
import io.nexus.statemachine.command.ImportAllocation;
import io.nexus.statemachine.command.ListingStep;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.Identity;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what the listing of a RADIUS BNG does to one address. */
final class ListedAddressTest {
    private final ClaimSegment pool = new ClaimSegment();
    private final TestSegment segment = pool.segment;
    private final TestBng bng = pool.bng("bng-1");
    private final TestListing listing = new TestListing(segment, bng.gateway());

    @ParameterizedTest
    @CsvSource({"0, true", "1, false"})
    void importedLeaseThatAListingLacks_staysUnlessItIsOlderThanTheListing(int ageMillis, boolean stays) {
        Allocation ann = segment.allocation(new ImportAllocation(bng.request(Identity.of("ann"), null, 0), true));
        segment.clock += ageMillis;

        listing.apply(ListingStep.Action.END_MISSING, ann.prefix(), "");

        assertThat(pool.isLeased(ann)).isEqualTo(stays);
    }
}
