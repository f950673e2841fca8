package io.nexus.cli.transfer.listing;

import io.nexus.api.client.NexusClient;
import io.nexus.api.v1.BngServiceGrpc;
import io.nexus.api.v1.ListingEntry;
import io.nexus.api.v1.ListingFinding;
import io.nexus.api.v1.ListingRequest;
import io.nexus.api.v1.ListingResponse;
import io.nexus.cli.common.Responses;
import io.nexus.cli.transfer.validation.KnownPool;
import io.nexus.statemachine.command.ListingStep;
import io.nexus.statemachine.command.ListingStep.Action;
import io.nexus.statemachine.model.RadiusAttribute;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntSupplier;

/** Sends the steps of one listing to one pool, in pages. Every method blocks. */
final class PoolListing {

    final KnownPool pool;
    private final NexusClient client;
    private final ListingRequest base;
    final boolean isOptedIn;

    /** Takes the token. */
    PoolListing(NexusClient client, KnownPool pool, String bng, IntSupplier ageSeconds) {
        this.client = client;
        this.pool = pool;
        ListingRequest.Builder request = ListingRequest.newBuilder().setBng(bng).setPoolId(pool.id());
        ListingResponse begun = call(client, Action.BEGIN, request);
        this.isOptedIn = begun.getOptedIn();
        this.base = request.setToken(begun.getToken())
                .setAgeSeconds(ageSeconds.getAsInt())
                .build();
    }

    /** Returns the kind of address, such as a delegated prefix. A listing may show only some kinds. */
    RadiusAttribute kind() {
        return pool.attribute();
    }

    List<ListingFinding> scan() {
        List<ListingFinding> findings = new ArrayList<>();
        int cursor = 0;
        do {
            ListingResponse page = call(client, Action.SCAN, base.toBuilder().setCursor(cursor));
            findings.addAll(page.getFindingsList());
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
            findings.addAll(
                    call(client, action, base.toBuilder().addAllEntries(page).setPeriodSeconds(periodSeconds))
                            .getFindingsList());
        }
        return findings;
    }

    /** Sends a step that has no entries. */
    void send(Action action, int periodSeconds) {
        call(client, action, base.toBuilder().setPeriodSeconds(periodSeconds));
    }

    private static ListingResponse call(NexusClient client, Action action, ListingRequest.Builder request) {
        return Responses.await(client.ask(
                action.compareTo(Action.PROTECT) < 0
                        ? BngServiceGrpc.getCompareListingMethod()
                        : BngServiceGrpc.getApplyListingMethod(),
                request.setStep(action.name()).build()));
    }
}
