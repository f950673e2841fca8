package io.nexus.cli.transfer;

import io.nexus.api.client.NexusClient;
import io.nexus.api.client.NexusClientException;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.ReserveResponse;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.common.Plurals;
import io.nexus.cli.common.Responses;
import io.nexus.cli.transfer.TargetPool.Refusal;
import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.StaticOrigin;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Compares the reservations in a file with the cluster, and adds the new ones. It can be interrupted and run again. */
public final class ReservationPlan {
    private static final int MAX_IN_FLIGHT = 256;
    /** The allocator's limit for one pool. */
    private static final int RESERVATIONS_MAX = 65_536;

    private final List<ReservedRow> pending;
    /** The cluster's reservations, and those of the file that have no conflict so far. */
    private final Map<ImportRow.Unit, ReservedRow> byUnit = new HashMap<>();
    /** The file's new reservations that have no conflict so far. */
    private final Map<ImportRow.Unit, ReservedRow> accepted = new LinkedHashMap<>();

    private final Map<String, Integer> poolSizes = new HashMap<>();
    private final List<ReservedRow> placeholders = new ArrayList<>();
    private final List<String> conflicts = new ArrayList<>();
    private long unchanged;
    private long added;

    public ReservationPlan(List<ReservedRow> requested) {
        this.pending = new ArrayList<>(requested);
    }

    /** Returns the ids of the pools that the rows name. */
    Set<String> pools() {
        Set<String> pools = new TreeSet<>();
        pending.forEach(row -> pools.add(row.unit().poolId()));
        return pools;
    }

    /** Removes the rows that are unchanged or that conflict with the reservations of these existing pools. Blocks. */
    void compare(ImportPoolReader reader, Set<String> poolIds) {
        List<ReservedRow> current = new ArrayList<>();
        for (String pool : poolIds) {
            reader.reservations(pool).forEach(reservation -> current.add(ReservedRow.of(pool, reservation)));
        }
        compare(current);
    }

    /** Compares each row with the given reservations and with the earlier rows of the file. */
    void compare(List<ReservedRow> current) {
        Map<ReservedRow.Claim, ReservedRow> byClaim = new HashMap<>();
        for (ReservedRow row : current) {
            if (row.claimant()
                    .equals(Claimant.subscriber(
                            Replacements.placeholder(row.unit().prefix())))) {
                placeholders.add(row);
            } else {
                byUnit.put(row.unit(), row);
                if (!row.isStatic()) {
                    byClaim.put(row.claim(), row);
                }
                poolSizes.merge(row.unit().poolId(), 1, Integer::sum);
            }
        }
        for (ReservedRow row : pending) {
            ReservedRow sameUnit = byUnit.get(row.unit());
            if (sameUnit != null
                    && StaticOrigin.ofText(sameUnit.staticOrigin()) == StaticOrigin.REPLY
                    && !row.staticOrigin().equals(sameUnit.staticOrigin())) {
                sameUnit = null; // the file replaces what only a reply has named
            }
            ReservedRow sameClaim = row.isStatic() ? null : byClaim.get(row.claim());
            if (sameUnit != null
                    && (sameUnit.claimant().equals(row.claimant())
                            || sameUnit.isStaticOf(row.claimant().name()))) {
                unchanged++;
            } else if (sameUnit != null) {
                conflict(row, "is reserved for " + sameUnit.claimant());
            } else if (sameClaim != null) {
                conflict(row, "cannot be reserved: " + row.claimant() + " already has " + sameClaim.address());
            } else if (poolSizes.merge(row.unit().poolId(), 1, Integer::sum) > RESERVATIONS_MAX) {
                conflict(row, "cannot be reserved: a pool has at most " + RESERVATIONS_MAX + " reservations");
            } else {
                byUnit.put(row.unit(), row);
                if (!row.isStatic()) {
                    byClaim.put(row.claim(), row);
                }
                accepted.put(row.unit(), row);
            }
        }
        keepAccepted();
    }

    /** Refuses the new reservations that their pool would refuse, or whose pool is not among the given ones. */
    void compare(Map<String, TargetPool> pools) {
        for (ReservedRow row : pending) {
            TargetPool pool = pools.get(row.unit().poolId());
            Refusal refusal =
                    pool == null ? null : pool.addressRefusal(row.unit().prefix());
            if (pool == null || refusal != null) {
                withdraw(row, refusal == null ? "the pool cannot be created" : refusal.detail());
            }
        }
        keepAccepted();
    }

    /** Refuses a new reservation for the allocation's address, unless it is for the holder. */
    void compare(Allocation held) {
        ReservedRow row = accepted.isEmpty()
                ? null
                : accepted.get(new ImportRow.Unit(held.getPoolId(), ImportPlan.prefixOf(held)));
        if (row != null && !row.isFor(held)) {
            withdraw(row, "the address is held by " + held.getSubscriberId());
        }
    }

    private void withdraw(ReservedRow row, String reason) {
        accepted.remove(row.unit());
        byUnit.remove(row.unit());
        conflict(row, "cannot be reserved: " + reason);
    }

    /** Drops the refused rows from those that are to be added. */
    void keepAccepted() {
        pending.clear();
        pending.addAll(accepted.values());
    }

    /** Returns the claimant that the address has after the import, or null. */
    @Nullable
    Claimant claimantOf(ImportRow.Unit unit) {
        ReservedRow row = byUnit.get(unit);
        return row == null ? null : row.claimant();
    }

    /** Returns the reservation that the address has after the import, or null. */
    @Nullable
    ReservedRow at(ImportRow.Unit unit) {
        return byUnit.get(unit);
    }

    /** Returns whether the import adds a reservation for the address. */
    boolean adds(ImportRow.Unit unit) {
        return accepted.containsKey(unit);
    }

    private void conflict(ReservedRow row, String reason) {
        conflicts.add(
                row.position() + ": " + row.address() + " of pool " + row.unit().poolId() + " " + reason);
    }

    /** Removes the reservations that an interrupted {@code --replace} has left behind. Blocks. */
    void removePlaceholders(NexusClient client) {
        placeholders.forEach(row ->
                Responses.await(client.reservations().unreserve(row.unit().poolId(), row.address())));
    }

    /**
     * Adds the new reservations. Blocks. If the cluster cannot serve a request, it stops and keeps what it has added.
     */
    public void apply(NexusClient client) {
        apply(client, unit -> true);
    }

    /** Adds the new reservations for the selected addresses, and leaves the others for a later call. */
    void apply(NexusClient client, Predicate<ImportRow.Unit> selected) {
        List<ReservedRow> due =
                pending.stream().filter(row -> selected.test(row.unit())).toList();
        for (int from = 0; from < due.size(); from += MAX_IN_FLIGHT) {
            List<ReservedRow> rows = due.subList(from, Math.min(due.size(), from + MAX_IN_FLIGHT));
            List<CompletableFuture<ReserveResponse>> responses = rows.stream()
                    .map(row -> client.reservations().reserve(row.request()))
                    .toList();
            for (int i = 0; i < rows.size(); i++) {
                recordOutcome(rows.get(i), responses.get(i));
            }
        }
        pending.removeIf(row -> selected.test(row.unit()));
    }

    private void recordOutcome(ReservedRow row, CompletableFuture<ReserveResponse> response) {
        try {
            if (Responses.await(response).getChanged()) {
                added++;
            } else {
                unchanged++;
            }
        } catch (NexusClientException e) {
            if (!RequestWindow.isRefusal(e)) {
                throw new CommandException(
                        ExitCode.of(e),
                        "The import stopped after " + Plurals.count(added, "reservation") + ": " + e.getMessage()
                                + System.lineSeparator()
                                + "Imported reservations are kept. Run the same command again to continue.");
            }
            conflict(row, "cannot be reserved: " + e.getMessage());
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
