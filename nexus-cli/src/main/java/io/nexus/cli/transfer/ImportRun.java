package io.nexus.cli.transfer;

import io.nexus.api.client.NexusClient;
import io.nexus.api.client.NexusClientException;
import io.nexus.api.client.NexusStream;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.AllocateResponse;
import io.nexus.api.v1.Allocation;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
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
 * Asks the cluster for each new row's own address, many at a time. Every row is given as a whole or not at all, and one
 * that was given is found unchanged by the next run: it may be interrupted anywhere and started again.
 */
public final class ImportRun {
    private final NexusClient client;
    private final InstantSource clock;
    private final int underWayMax;
    private final Semaphore free;
    private final AtomicLong done = new AtomicLong();
    private final AtomicReference<@Nullable NexusClientException> stopped = new AtomicReference<>();

    /**
     * @param clock asked for each row, when it is its turn: a lease is given what it has left then
     * @param underWayMax requests at one time
     */
    public ImportRun(NexusClient client, InstantSource clock, int underWayMax) {
        this.client = client;
        this.clock = clock;
        this.underWayMax = underWayMax;
        this.free = new Semaphore(underWayMax);
    }

    /**
     * Blocks until all are answered. Stops at the first that the cluster could not answer.
     *
     * @param progress hears how many are done, on this thread
     */
    public void run(List<ImportRow> rows, LongConsumer progress) {
        try (NexusStream stream = client.stream()) {
            askAll(stream, rows, progress);
        }
        NexusClientException failure = stopped.get();
        if (failure != null) {
            throw new CommandException(
                    ExitCode.of(failure),
                    "stopped after " + done.get() + " rows: " + failure.getMessage()
                            + "; what was given stays: run the same command again to go on");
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
        // The answer marks its row: nobody waits for a single one.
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
            throw new IllegalStateException("the client failed", cause);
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
