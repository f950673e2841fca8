package io.nexus.cli.transfer.listing;

import io.nexus.api.v1.ListingEntry;
import io.nexus.api.v1.ListingFinding;
import io.nexus.api.v1.ListingRequest;
import io.nexus.api.v1.ListingResponse;
import io.nexus.cli.transfer.validation.KnownPool;
import io.nexus.statemachine.command.ListingStep;
import io.nexus.statemachine.command.ListingStep.Action;
import io.nexus.statemachine.command.ListingStep.Verdict;
import io.nexus.statemachine.model.RadiusAttribute;
import io.nexus.statemachine.model.UserNames;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/** Sends the steps of one listing to one pool, in pages. Every method blocks. */
class PoolListing {

    final KnownPool pool;
    private final ListingClient client;
    private final ListingRequest base;
    private final Map<String, ListingFinding> scanned = new LinkedHashMap<>();
    private boolean hasScanned;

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

    /** Returns the addresses that the BNG may use according to Nexus. Only the first call asks the pool. */
    Collection<ListingFinding> scan() {
        if (!hasScanned) {
            scanPages(Action.SCAN, finding -> scanned.put(finding.getIp(), finding));
            hasScanned = true;
        }
        return scanned.values();
    }

    /** Returns the addresses without a lease that wait for tables, each with the subscriber who had it. */
    List<ListingFinding> scanWaiting() {
        List<ListingFinding> waiting = new ArrayList<>();
        scanPages(Action.SCAN_WAITING, waiting::add);
        return waiting;
    }

    private void scanPages(Action action, Consumer<ListingFinding> found) {
        int cursor = 0;
        do {
            ListingResponse page = call(action, base.toBuilder().setCursor(cursor));
            page.getFindingsList().forEach(found);
            isOptedIn |= page.getOptedIn();
            cursor = page.getNextCursor();
        } while (cursor != 0);
    }

    /** Judges the listed addresses, in their order. The scan has answered for the unchanged ones. */
    List<ListingFinding> compare(List<ListingEntry> entries) {
        Map<String, ListingFinding> judged = new HashMap<>();
        send(Action.COMPARE, withoutUnchanged(entries)).forEach(finding -> judged.put(finding.getIp(), finding));
        return entries.stream()
                .map(entry -> isUnchanged(entry)
                        ? Objects.requireNonNull(scanned.get(entry.getIp())).toBuilder()
                                .setVerdict(Verdict.AGREED.name())
                                .build()
                        : judged.get(entry.getIp()))
                .filter(Objects::nonNull)
                .toList();
    }

    /** Protects the listed addresses. Unless the period is 0, that opts the BNG in. */
    void protect(List<ListingEntry> entries, int periodSeconds) {
        send(Action.PROTECT, withoutUnchanged(entries), periodSeconds);
    }

    private List<ListingEntry> withoutUnchanged(List<ListingEntry> entries) {
        scan();
        return entries.stream().filter(entry -> !isUnchanged(entry)).toList();
    }

    private boolean isUnchanged(ListingEntry entry) {
        ListingFinding known = scanned.get(entry.getIp());
        return known != null
                && known.getUnchanged()
                && UserNames.areRelated(known.getSubscriberId(), entry.getSubscriberId());
    }

    List<ListingFinding> send(Action action, List<ListingEntry> entries) {
        return send(action, entries, 0);
    }

    private List<ListingFinding> send(Action action, List<ListingEntry> entries, int periodSeconds) {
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
        return action.isReadOnly() ? client.compare(request) : client.apply(request);
    }
}
