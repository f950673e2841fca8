package io.nexus.cli.transfer.listing;

import io.nexus.api.v1.ListingEntry;
import io.nexus.api.v1.ListingFinding;
import io.nexus.api.v1.ListingRequest;
import io.nexus.api.v1.ListingResponse;
import io.nexus.cli.transfer.validation.KnownPool;
import io.nexus.statemachine.command.ListingStep;
import io.nexus.statemachine.command.ListingStep.Action;
import io.nexus.statemachine.model.RadiusAttribute;
import java.util.ArrayList;
import java.util.List;

/** Sends the steps of one listing to one pool, in pages. Every method blocks. */
class PoolListing {

    final KnownPool pool;
    private final ListingClient client;
    private final ListingRequest base;

    /** Whether the pool expected the BNG's tables before this run. It is known after the scan. */
    boolean isOptedIn;

    /** The request has what all steps of the listing share. */
    PoolListing(ListingClient client, KnownPool pool, ListingRequest request) {
        this.client = client;
        this.pool = pool;
        this.base = request.toBuilder().setPoolId(pool.id()).build();
    }

    /** Returns the kind of address, such as a delegated prefix. A listing may show only some kinds. */
    RadiusAttribute kind() {
        return pool.attribute();
    }

    List<ListingFinding> scan() {
        List<ListingFinding> findings = new ArrayList<>();
        int cursor = 0;
        do {
            ListingResponse page = call(Action.SCAN, base.toBuilder().setCursor(cursor));
            findings.addAll(page.getFindingsList());
            isOptedIn = page.getOptedIn();
            cursor = page.getNextCursor();
        } while (cursor != 0);
        return findings;
    }

    List<ListingFinding> send(Action action, List<ListingEntry> entries) {
        return send(action, entries, 0);
    }

    /** Unless the period is 0, the step opts the BNG in. */
    List<ListingFinding> send(Action action, List<ListingEntry> entries, int periodSeconds) {
        List<ListingFinding> findings = new ArrayList<>();
        for (int from = 0; from < entries.size(); from += ListingStep.ENTRIES_MAX) {
            List<ListingEntry> page = entries.subList(from, Math.min(entries.size(), from + ListingStep.ENTRIES_MAX));
            findings.addAll(call(action, base.toBuilder().addAllEntries(page).setPeriodSeconds(periodSeconds))
                    .getFindingsList());
        }
        return findings;
    }

    /** Sends a step that has no entries. */
    void send(Action action, int periodSeconds) {
        call(action, base.toBuilder().setPeriodSeconds(periodSeconds));
    }

    private ListingResponse call(Action action, ListingRequest.Builder request) {
        request.setStep(action.name());
        return action.compareTo(Action.PROTECT) < 0 ? client.compare(request) : client.apply(request);
    }
}
