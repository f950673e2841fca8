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
    private final int underWayMax;
    private final Semaphore free;
    private final AtomicLong done = new AtomicLong();
    private final AtomicReference<@Nullable NexusClientException> stopped = new AtomicReference<>();

    /**
     * Prepares an import.
     *
     * @param clock read just before each request, so that a lease gets the time it has left then
     * @param underWayMax the maximum number of requests in flight
     */
    public ImportRun(NexusClient client, InstantSource clock, int underWayMax) {
        this.client = client;
        this.clock = clock;
        this.underWayMax = underWayMax;
        this.free = new Semaphore(underWayMax);
    }

    /**
     * Blocks until every request has completed. Stops at the first request that the cluster could not serve.
     *
     * @param progress receives the number of completed rows, on the calling thread
     */
    public void run(List<ImportRow> rows, LongConsumer progress) {
        try (NexusStream stream = client.stream()) {
            askAll(stream, rows, progress);
        }
        NexusClientException failure = stopped.get();
        if (failure != null) {
            throw new CommandException(
                    ExitCode.of(failure),
                    "The import stopped after " + Plurals.count(done.get(), "row") + ": " + failure.getMessage()
                            + System.lineSeparator()
                            + "Imported rows are kept. Run the same command again to continue.");
        }
    }

    private void askAll(NexusStream stream, List<ImportRow> rows, LongConsumer progress) {
        for (ImportRow row : rows) {
            if (row.state() != State.NEW || stopped.get() != null) {
                continue;
            }
            free.acquireUninterruptibly();
            Long ttl = row.ttl(clock.instant().getEpochSecond());
            if (ttl == null) {
                free.release();
                row.become(State.ENDED);
            } else {
                ask(stream, row, ttl);
            }
            progress.accept(done.get());
        }
        free.acquireUninterruptibly(underWayMax);
        progress.accept(done.get());
    }

    private void ask(NexusStream stream, ImportRow row, long ttlSeconds) {
        Allocation wanted = row.wanted();
        AllocateRequest request = AllocateRequest.newBuilder()
                .setPoolId(wanted.getPoolId())
                .setSubscriberId(wanted.getSubscriberId())
                .setIp(row.address())
                .setAllocType(wanted.getAllocType())
                .setTtlSeconds(ttlSeconds)
                .setMac(wanted.getMac())
                .setDuid(wanted.getDuid())
                .setIaid(wanted.getIaid())
                .setGatewayId(wanted.getGatewayId())
                .setCircuitId(wanted.getCircuitId())
                .build();
        // The callback records the outcome in the row, so the future is not needed.
        var unused = stream.allocate(request).handle((answer, thrown) -> {
            try {
                if (answer != null) {
                    given(row, answer);
                } else if (thrown != null) {
                    refused(row, thrown);
                }
            } finally {
                free.release();
            }
            return null;
        });
    }

    private void given(ImportRow row, AllocateResponse answer) {
        row.become(answer.getCreated() ? State.IMPORTED : State.UNCHANGED);
        done.incrementAndGet();
    }

    private void refused(ImportRow row, Throwable thrown) {
        Throwable cause =
                thrown instanceof CompletionException && thrown.getCause() != null ? thrown.getCause() : thrown;
        if (!(cause instanceof NexusClientException failure)) {
            throw new IllegalStateException("The client failed unexpectedly.", cause);
        }
        switch (ExitCode.of(failure)) {
            case REFUSED, NOT_FOUND, USAGE -> {
                row.conflicts(failure.reason(), String.valueOf(failure.getMessage()));
                done.incrementAndGet();
            }
            default -> stopped.compareAndSet(null, failure);
        }
    }
}
