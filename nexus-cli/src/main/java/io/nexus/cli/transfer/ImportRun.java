package io.nexus.cli.transfer;

import io.nexus.api.client.NexusClient;
import io.nexus.api.client.NexusClientException;
import io.nexus.api.client.NexusStream;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.AllocateResponse;
import io.nexus.api.v1.Allocation;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.common.Plurals;
import io.nexus.cli.transfer.ImportRow.State;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Requests the address of each new row, with many requests in flight. Each row is applied atomically, and a later run
 * finds it unchanged, so an import can be interrupted at any point and restarted.
 */
public final class ImportRun {
    private final NexusClient client;
    private final InstantSource clock;
    private final int maxInFlight;
    private final Semaphore permits;
    private final AtomicLong done = new AtomicLong();
    private final AtomicReference<@Nullable NexusClientException> firstFailure = new AtomicReference<>();

    /**
     * Prepares an import.
     *
     * @param clock read just before each request, so that a lease gets the time it has left then
     * @param maxInFlight the maximum number of requests in flight
     */
    public ImportRun(NexusClient client, InstantSource clock, int maxInFlight) {
        this.client = client;
        this.clock = clock;
        this.maxInFlight = maxInFlight;
        this.permits = new Semaphore(maxInFlight);
    }

    /**
     * Blocks until every request has completed. Stops at the first request that the cluster could not serve.
     *
     * @param progress receives the number of completed rows, on the calling thread
     */
    public void run(List<ImportRow> rows, LongConsumer progress) {
        try (NexusStream stream = client.stream()) {
            sendAll(stream, rows, progress);
        }
        NexusClientException failure = firstFailure.get();
        if (failure != null) {
            throw new CommandException(
                    ExitCode.of(failure),
                    "The import stopped after " + Plurals.count(done.get(), "row") + ": " + failure.getMessage()
                            + System.lineSeparator()
                            + "Imported rows are kept. Run the same command again to continue.");
        }
    }

    private void sendAll(NexusStream stream, List<ImportRow> rows, LongConsumer progress) {
        for (ImportRow row : rows) {
            if (row.state() != State.NEW || firstFailure.get() != null) {
                continue;
            }
            permits.acquireUninterruptibly();
            Long ttl = row.ttl(clock.instant().getEpochSecond());
            if (ttl == null) {
                permits.release();
                row.setState(State.ENDED);
            } else {
                send(stream, row, ttl);
            }
            progress.accept(done.get());
        }
        permits.acquireUninterruptibly(maxInFlight);
        progress.accept(done.get());
    }

    private void send(NexusStream stream, ImportRow row, long ttlSeconds) {
        Allocation allocation = row.allocation();
        AllocateRequest request = AllocateRequest.newBuilder()
                .setPoolId(allocation.getPoolId())
                .setSubscriberId(allocation.getSubscriberId())
                .setIp(row.address())
                .setAllocType(allocation.getAllocType())
                .setTtlSeconds(ttlSeconds)
                .setMac(allocation.getMac())
                .setDuid(allocation.getDuid())
                .setIaid(allocation.getIaid())
                .setGatewayId(allocation.getGatewayId())
                .setCircuitId(allocation.getCircuitId())
                .build();
        // The callback records the outcome in the row, so the future is not needed.
        var unused = stream.allocate(request).handle((response, thrown) -> {
            try {
                if (response != null) {
                    onSuccess(row, response);
                } else if (thrown != null) {
                    onFailure(row, thrown);
                }
            } finally {
                permits.release();
            }
            return null;
        });
    }

    private void onSuccess(ImportRow row, AllocateResponse response) {
        row.setState(response.getCreated() ? State.IMPORTED : State.UNCHANGED);
        done.incrementAndGet();
    }

    private void onFailure(ImportRow row, Throwable thrown) {
        Throwable cause =
                thrown instanceof CompletionException && thrown.getCause() != null ? thrown.getCause() : thrown;
        if (!(cause instanceof NexusClientException failure)) {
            throw new IllegalStateException("The client failed unexpectedly.", cause);
        }
        switch (ExitCode.of(failure)) {
            case REFUSED, NOT_FOUND, USAGE -> {
                row.markConflict(failure.reason(), String.valueOf(failure.getMessage()));
                done.incrementAndGet();
            }
            default -> firstFailure.compareAndSet(null, failure);
        }
    }
}
