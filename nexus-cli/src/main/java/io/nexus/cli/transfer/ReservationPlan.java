package io.nexus.cli.transfer;

import io.nexus.api.client.NexusClient;
import io.nexus.api.client.NexusClientException;
import io.nexus.api.v1.ReserveResponse;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.common.Plurals;
import io.nexus.cli.common.Responses;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/** Compares the reservations in a file with the cluster, and adds the new ones. It can be interrupted and run again. */
public final class ReservationPlan {
    private static final int MAX_IN_FLIGHT = 256;

    private final List<ReservedRow> pending;
    private final List<String> conflicts = new ArrayList<>();
    private long unchanged;
    private long added;

    public ReservationPlan(List<ReservedRow> requested) {
        this.pending = new ArrayList<>(requested);
    }

    /** Removes the rows that are unchanged or that conflict with the cluster's reservations. Blocks. */
    public void compare(NexusClient client, Set<String> existing) {
        Set<String> pools = new TreeSet<>();
        pending.forEach(row -> pools.add(row.unit().poolId()));
        pools.retainAll(existing);
        List<ReservedRow> current = new ArrayList<>();
        for (String pool : pools) {
            Responses.await(client.reservations().list(pool))
                    .getReservationsList()
                    .forEach(reservation -> current.add(ReservedRow.of(pool, reservation)));
        }
        compare(current);
    }

    /** Compares each row with the given reservations and with the earlier rows of the file. */
    void compare(List<ReservedRow> current) {
        Map<ImportRow.Unit, ReservedRow> byUnit = new HashMap<>();
        Map<ReservedRow.Claim, ReservedRow> byClaim = new HashMap<>();
        for (ReservedRow row : current) {
            byUnit.put(row.unit(), row);
            byClaim.put(row.claim(), row);
        }
        List<ReservedRow> newRows = new ArrayList<>();
        for (ReservedRow row : pending) {
            ReservedRow sameUnit = byUnit.get(row.unit());
            ReservedRow sameClaim = byClaim.get(row.claim());
            if (sameUnit != null && sameUnit.claimant().equals(row.claimant())) {
                unchanged++;
            } else if (sameUnit != null) {
                conflict(row, "is reserved for " + sameUnit.claimant());
            } else if (sameClaim != null) {
                conflict(row, "cannot be reserved: " + row.claimant() + " already has " + sameClaim.address());
            } else {
                byUnit.put(row.unit(), row);
                byClaim.put(row.claim(), row);
                newRows.add(row);
            }
        }
        pending.clear();
        pending.addAll(newRows);
    }

    private void conflict(ReservedRow row, String reason) {
        conflicts.add(
                row.position() + ": " + row.address() + " of pool " + row.unit().poolId() + " " + reason);
    }

    /**
     * Adds the new reservations. Blocks. If the cluster cannot serve a request, it stops and keeps what it has added.
     */
    public void apply(NexusClient client) {
        for (int from = 0; from < pending.size(); from += MAX_IN_FLIGHT) {
            List<ReservedRow> rows = pending.subList(from, Math.min(pending.size(), from + MAX_IN_FLIGHT));
            List<CompletableFuture<ReserveResponse>> responses = rows.stream()
                    .map(row -> client.reservations().reserve(row.request()))
                    .toList();
            for (int i = 0; i < rows.size(); i++) {
                recordOutcome(rows.get(i), responses.get(i));
            }
        }
        pending.clear();
    }

    private void recordOutcome(ReservedRow row, CompletableFuture<ReserveResponse> response) {
        try {
            if (Responses.await(response).getChanged()) {
                added++;
            } else {
                unchanged++;
            }
        } catch (NexusClientException e) {
            switch (ExitCode.of(e)) {
                case REFUSED, NOT_FOUND, USAGE -> conflict(row, "cannot be reserved: " + e.getMessage());
                default ->
                    throw new CommandException(
                            ExitCode.of(e),
                            "The import stopped after " + Plurals.count(added, "reservation") + ": " + e.getMessage()
                                    + System.lineSeparator()
                                    + "Imported reservations are kept. Run the same command again to continue.");
            }
        }
    }

    /** Returns the number of new reservations; after {@link #apply}, the number that were added. */
    public long newCount() {
        return pending.size() + added;
    }

    public long unchanged() {
        return unchanged;
    }

    /** Returns one message for each conflict. */
    public List<String> conflicts() {
        return conflicts;
    }
}
