package io.nexus.cli.transfer;

import io.nexus.api.client.NexusClient;
import io.nexus.api.client.NexusStream;
import io.nexus.api.client.ReadAt;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.ExplainRequest;
import io.nexus.api.v1.LookupByIPRequest;
import io.nexus.api.v1.ReleaseRequest;
import io.nexus.api.v1.ReserveRequest;
import io.nexus.cli.transfer.ImportPlan.Blocker;
import io.nexus.cli.transfer.ImportRow.State;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Reason;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * Clears the way for the replaced rows of one pool: it releases the allocations that block them and lifts the holds on
 * their addresses. After an interruption, the next run sees a free address, a hold or a placeholder reservation, and
 * continues from there.
 */
final class Replacements {
    private static final int IN_FLIGHT_MAX = 64;

    private final NexusClient client;
    private final TargetPool pool;
    private final Predicate<Allocation> isUntouched;
    private final List<ImportRow> rows = new ArrayList<>();
    /** An allocation can block two rows: one wants its address, and the other its holder. */
    private final Map<Blocker, List<ImportRow>> blockedRows = new HashMap<>();

    Replacements(NexusClient client, TargetPool pool, ImportPlan plan, Predicate<Allocation> isUntouched) {
        this.client = client;
        this.pool = pool;
        this.isUntouched = isUntouched;
        for (ImportRow row : plan.rows()) {
            if (row.state() == State.REPLACED && !row.reclaims()) {
                rows.add(row);
                plan.blockers(row)
                        .forEach(blocker -> blockedRows
                                .computeIfAbsent(blocker, key -> new ArrayList<>(1))
                                .add(row));
            }
        }
    }

    /** Returns the subscriber id for which an address is briefly reserved. No real subscriber has it. */
    static String placeholder(Prefix address) {
        return "nexus-import:" + address;
    }

    /** Blocks. A row whose way cannot be cleared becomes a conflict. */
    void apply(int maxInFlight) {
        if (rows.isEmpty()) {
            return;
        }
        RequestWindow window = new RequestWindow(Math.min(maxInFlight, IN_FLIGHT_MAX));
        try (NexusStream stream = client.stream()) {
            blockedRows.forEach((blocker, blocked) ->
                    window.submit(() -> release(stream, blocker, blocked), refusal -> {
                        if (Reason.GENERATION_CHANGED.name().equals(refusal.reason())) {
                            markInUse(blocker, blocked);
                        } else {
                            blocked.forEach(
                                    row -> row.markConflict(refusal.reason(), String.valueOf(refusal.getMessage())));
                        }
                    }));
            window.drain();
        }
        for (ImportRow row : rows) {
            if (row.state() == State.REPLACED) {
                window.submit(
                        () -> liftHold(row),
                        refusal -> row.markConflict(refusal.reason(), String.valueOf(refusal.getMessage())));
            }
        }
        window.drain();
    }

    /** Reads the allocation again, because a renewal since the comparison does not change the generation. */
    private CompletableFuture<?> release(NexusStream stream, Blocker blocker, List<ImportRow> blocked) {
        LookupByIPRequest lookup = LookupByIPRequest.newBuilder()
                .setIp(blocker.prefix().address())
                .setSpace(pool.spec().space())
                .setConsistency(ReadAt.OWNER.consistency())
                .build();
        return stream.lookupByIp(lookup).thenCompose(found -> {
            if (found.getAllocationsCount() == 0) {
                return CompletableFuture.completedFuture(null);
            }
            if (!isUntouched.test(found.getAllocations(0))) {
                markInUse(blocker, blocked);
                return CompletableFuture.completedFuture(null);
            }
            return stream.release(ReleaseRequest.newBuilder()
                    .setPoolId(pool.spec().id())
                    .setSubscriberId(blocker.subscriber())
                    .setDuid(blocker.duid())
                    .setIaid(blocker.iaid())
                    .setIp(blocker.prefix().toString())
                    .setGeneration(blocker.generation())
                    .setUnusedSince(found.getAllocations(0).getLastRenewed())
                    .build());
        });
    }

    private static void markInUse(Blocker blocker, List<ImportRow> blocked) {
        blocked.forEach(row ->
                row.markConflict(Reason.ADDRESS_TAKEN.name(), blocker.prefix().address() + " has come into use"));
    }

    /** A reservation ends the last holder's right to return, so reserving and unreserving lifts a strict hold. */
    private CompletableFuture<?> liftHold(ImportRow row) {
        ExplainRequest probe = ExplainRequest.newBuilder()
                .setIp(row.address())
                .setSpace(pool.spec().space())
                .build();
        return client.explain(probe).thenCompose(explained -> {
            boolean isHeld = explained.getUnitsList().stream()
                    .anyMatch(unit ->
                            unit.getState().equals("SUSPECT") || unit.getState().equals("HELD"));
            if (!isHeld || pool.spec().terms().quarantineSeconds() > 0) {
                return CompletableFuture.completedFuture(null);
            }
            ReserveRequest reserve = ReserveRequest.newBuilder()
                    .setPoolId(row.poolId())
                    .setIp(row.address())
                    .setSubscriberId(placeholder(row.prefix()))
                    .build();
            return client.reservations()
                    .reserve(reserve)
                    .thenCompose(reserved -> client.reservations().unreserve(row.poolId(), row.address()));
        });
    }
}
