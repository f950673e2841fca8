package io.nexus.cli.transfer;

import io.nexus.api.client.NexusClient;
import io.nexus.api.client.NexusClientException;
import io.nexus.api.client.NexusStream;
import io.nexus.api.client.ReadAt;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.LookupRequest;
import io.nexus.api.v1.RenewRequest;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.common.Plurals;
import io.nexus.cli.transfer.ImportRow.State;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Predicate;

/**
 * Requests the address of each row that the plan wants written, with many requests in flight. Each row is applied
 * atomically, and a later run finds it unchanged, so an import can be interrupted at any point and restarted.
 */
public final class ImportRun {
    /** Receives each allocation that the run has written, on a thread of the client. */
    interface Listener {
        /** The allocation is unused if this run created it, or if it was untouched before. */
        void onWritten(ImportRow row, Allocation allocation, boolean isUnused);
    }

    private final NexusClient client;
    private final InstantSource clock;
    private final int maxInFlight;
    private final Predicate<Allocation> isUntouched;
    private final Listener listener;
    private final AtomicLong done = new AtomicLong();

    /**
     * Prepares a run.
     *
     * @param clock read just before each request, so that a lease gets the time it has left then
     * @param maxInFlight the maximum number of requests in flight
     * @param isUntouched whether an allocation is as an import left it
     */
    ImportRun(
            NexusClient client,
            InstantSource clock,
            int maxInFlight,
            Predicate<Allocation> isUntouched,
            Listener listener) {
        this.client = client;
        this.clock = clock;
        this.maxInFlight = maxInFlight;
        this.isUntouched = isUntouched;
        this.listener = listener;
    }

    /** Returns whether a run sends a request for the row. */
    static boolean isPending(ImportRow row) {
        return row.state() == State.NEW || row.state() == State.REPLACED || row.state() == State.EXTENDED;
    }

    /**
     * Writes the pending rows, and blocks until every request has completed. Stops at the first request that the cluster
     * could not serve.
     *
     * @param progress receives the number of completed rows, on the calling thread
     */
    public void run(List<ImportRow> rows, LongConsumer progress) {
        try (NexusStream stream = client.stream()) {
            // A lookup returns the newest allocation first, so a client's secondary rows must be older than its primary
            // one.
            for (boolean isSecondary : List.of(true, false)) {
                sendAll(
                        rows.stream()
                                .filter(row ->
                                        (isPending(row) || row.joinsAllocation()) && row.isSecondary() == isSecondary)
                                .toList(),
                        row -> row.state() == State.EXTENDED || row.joinsAllocation()
                                ? extend(stream, row)
                                : create(stream, row),
                        progress);
            }
        }
    }

    /** Requests the remaining time of rows that were written already. Blocks. */
    void extendAgain(List<ImportRow> rows) {
        try (NexusStream stream = client.stream()) {
            sendAll(rows, row -> extend(stream, row), count -> {});
        }
    }

    private void sendAll(List<ImportRow> rows, Function<ImportRow, CompletableFuture<?>> send, LongConsumer progress) {
        RequestWindow window = new RequestWindow(maxInFlight);
        for (ImportRow row : rows) {
            window.submit(() -> send.apply(row), refusal -> {
                row.markConflict(refusal.reason(), String.valueOf(refusal.getMessage()));
                done.incrementAndGet();
            });
            progress.accept(done.get());
        }
        try {
            window.drain();
        } catch (NexusClientException failure) {
            throw new CommandException(
                    ExitCode.of(failure),
                    "The import stopped after " + Plurals.count(done.get(), "row") + ": " + failure.getMessage()
                            + System.lineSeparator()
                            + "Imported rows are kept. Run the same command again to continue.");
        }
        progress.accept(done.get());
    }

    private CompletableFuture<?> create(NexusStream stream, ImportRow row) {
        return row.reclaims() ? reclaim(stream, row) : allocate(stream, row, request(row), false);
    }

    private CompletableFuture<?> reclaim(NexusStream stream, ImportRow row) {
        RenewRequest request = RenewRequest.newBuilder()
                .setPoolId(row.poolId())
                .setSubscriberId(row.subscriberId())
                .setDuid(row.duid())
                .setIaid(row.iaid())
                .setTtlSeconds(
                        Objects.requireNonNullElse(row.ttl(clock.instant().getEpochSecond()), 0L))
                .setInUse(row.allocation().toBuilder().setIp(row.address()))
                .build();
        return stream.renew(request).thenAccept(response -> {
            if (row.state() == State.NEW) {
                row.setState(State.IMPORTED);
            }
            done.incrementAndGet();
        });
    }

    /** Reads the allocation again, because a session may have begun to use it since the comparison. */
    private CompletableFuture<?> extend(NexusStream stream, ImportRow row) {
        LookupRequest lookup = LookupRequest.newBuilder()
                .setSubscriberId(row.subscriberId())
                .setPoolId(row.poolId())
                .setConsistency(ReadAt.OWNER.consistency())
                .build();
        return stream.lookupBySubscriber(lookup).thenCompose(found -> {
            Optional<Allocation> held = found.getAllocationsList().stream()
                    .filter(allocation -> ImportPlan.prefixOf(allocation).equals(row.prefix()))
                    .findFirst();
            boolean wasUntouched = held.filter(isUntouched).isPresent();
            AllocateRequest.Builder request = request(row);
            if (held.isPresent() && !wasUntouched && ImportPlan.hasAttachment(held.get())) {
                request.clearGatewayId().clearCircuitId();
            }
            return allocate(stream, row, request, wasUntouched);
        });
    }

    private static AllocateRequest.Builder request(ImportRow row) {
        return AllocateRequest.newBuilder()
                .setPoolId(row.poolId())
                .setSubscriberId(row.subscriberId())
                .setIp(row.address())
                .setAllocType(row.type())
                .setMac(row.mac())
                .setDuid(row.duid())
                .setIaid(row.iaid())
                .setGatewayId(row.gatewayId())
                .setCircuitId(row.circuitId())
                .setImported(true)
                .setRunningSession(row.isSession());
    }

    private CompletableFuture<?> allocate(
            NexusStream stream, ImportRow row, AllocateRequest.Builder request, boolean wasUntouched) {
        Long ttl = row.ttl(clock.instant().getEpochSecond());
        if (ttl == null) {
            row.setState(State.ENDED);
            done.incrementAndGet();
            return CompletableFuture.completedFuture(null);
        }
        return stream.allocate(request.setTtlSeconds(ttl).build()).thenAccept(response -> {
            if (row.state() == State.NEW) {
                row.setState(response.getCreated() ? State.IMPORTED : State.UNCHANGED);
            }
            listener.onWritten(row, response.getAllocation(), response.getCreated() || wasUntouched);
            done.incrementAndGet();
        });
    }
}
