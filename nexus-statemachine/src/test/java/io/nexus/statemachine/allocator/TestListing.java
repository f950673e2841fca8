package io.nexus.statemachine.allocator;

import static io.nexus.statemachine.allocator.ClaimSegment.POOL;

import io.nexus.statemachine.command.ListingStep;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.TableToken;
import java.util.List;

/** Compares single addresses of a {@link ClaimSegment} with the listing of a RADIUS BNG. */
public record TestListing(TestSegment segment, String bng) {
    /** Begins a listing now, and applies one step to an address that it has under this user name. */
    public ListingStep.Verdict apply(ListingStep.Action action, Prefix address, String userName) {
        TableToken token = step(ListingStep.Action.BEGIN, new TableToken(0, 0, 0, 0), List.of())
                .token();
        return step(action, token, List.of(new ListingStep.Entry(address, userName)))
                .findings()
                .get(0)
                .verdict();
    }

    private Outcome.Compared step(ListingStep.Action action, TableToken token, List<ListingStep.Entry> entries) {
        return (Outcome.Compared)
                segment.apply(new ListingStep(action, POOL, bng, Bng.named(bng), token, 0, 0, entries, 0));
    }
}
