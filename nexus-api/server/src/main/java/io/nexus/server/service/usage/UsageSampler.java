package io.nexus.server.service.usage;

import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.nexus.api.v1.UsageSample;
import io.nexus.cluster.common.concurrent.Threads;
import io.nexus.cluster.peer.v1.ReadSamplesRequest;
import io.nexus.cluster.peer.v1.ReadSamplesResponse;
import io.nexus.cluster.peer.v1.UsageHistoryServiceGrpc;
import io.nexus.server.service.directory.PoolDirectory;
import io.nexus.server.service.directory.PoolDirectory.PoolUsage;
import io.nexus.statemachine.model.PoolEntry;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.IntToLongFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Samples the counters of every pool once a minute on every node, and keeps each hour's peak in {@link UsageFiles}.
 *
 * <p>A node misses samples while it is down, while its replica is stale, and before it joins. After each of those it
 * copies the missing hours from the other nodes, so the history outlives the replacement of every node.
 */
public final class UsageSampler extends UsageHistoryServiceGrpc.UsageHistoryServiceImplBase implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(UsageSampler.class);
    private static final long FIRST_ROUND_SECONDS = 15;
    private static final long INTERVAL_SECONDS = 60;
    private static final long STALENESS_MAX_MILLIS = 60_000;
    private static final long PEER_TIMEOUT_SECONDS = 2;
    /** A pool can be absent from the directory for a moment, so its file is not deleted at once. */
    private static final Duration DELETION_DELAY = Duration.ofHours(1);

    private final UsageFiles files;
    private final PoolDirectory directory;
    private final IntToLongFunction stalenessMillis;
    private final Supplier<List<Channel>> peers;
    private final InstantSource clock;
    private final ScheduledExecutorService scheduler =
            Threads.named("usage-sampler").scheduler();

    /** The pool instances that have been sampled in every round since their missing hours were copied. */
    private Set<Integer> caughtUp = Set.of();

    /**
     * Creates the sampler.
     *
     * @param stalenessMillis returns the staleness of a segment's local replica, or -1 if it is unknown
     * @param peers returns the channels to the other nodes
     */
    public UsageSampler(
            UsageFiles files,
            PoolDirectory directory,
            IntToLongFunction stalenessMillis,
            Supplier<List<Channel>> peers,
            InstantSource clock) {
        this.files = files;
        this.directory = directory;
        this.stalenessMillis = stalenessMillis;
        this.peers = peers;
        this.clock = clock;
    }

    /** Starts the rounds, which do nothing while the node has not joined a cluster. */
    public void start(BooleanSupplier isRunning) {
        Runnable round = () -> {
            try {
                if (isRunning.getAsBoolean()) {
                    sample();
                }
            } catch (IOException | RuntimeException e) {
                if (!scheduler.isShutdown()) {
                    LOG.atWarn().setCause(e).log("Failed to record pool utilization; the next round will retry");
                }
            }
        };
        ScheduledFuture<?> unused =
                scheduler.scheduleWithFixedDelay(round, FIRST_ROUND_SECONDS, INTERVAL_SECONDS, TimeUnit.SECONDS);
    }

    /** Runs one round. Blocks on disk and on the other nodes. */
    synchronized void sample() throws IOException {
        Instant now = clock.instant();
        List<PoolEntry> pools = directory.all();
        List<Channel> responsive = new ArrayList<>(peers.get());
        boolean isAlone = responsive.isEmpty();
        Set<Integer> stillCaughtUp = new HashSet<>();
        for (PoolEntry pool : pools) {
            PoolUsage usage = directory.usage(pool.instance());
            long staleness = stalenessMillis.applyAsLong(pool.segment());
            if (usage == null || directory.isRestoring(pool) || staleness < 0 || staleness > STALENESS_MAX_MILLIS) {
                continue;
            }
            files.merge(pool.spec().id(), pool.instance(), List.of(sampleOf(usage, now)));
            if (caughtUp.contains(pool.instance()) || (!isAlone && copyMissingHours(pool, responsive, now))) {
                stillCaughtUp.add(pool.instance());
            }
        }
        caughtUp = stillCaughtUp;
        files.deleteExcept(
                pools.stream().map(PoolEntry::instance).collect(Collectors.toSet()), now.minus(DELETION_DELAY));
    }

    /** The allocations that a shrinking pool waits for do not count, as in {@link PoolUsage#utilization}. */
    static UsageSample sampleOf(PoolUsage usage, Instant now) {
        return UsageSample.newBuilder()
                .setTime(UsageFiles.hourOf(now))
                .setAllocated(Math.max(0, usage.allocated() - usage.toVacate()))
                .setHeld(usage.onHold())
                .setSize(usage.size())
                .build();
    }

    /**
     * Returns true if no hour is missing or a node has answered.
     *
     * @param responsive loses each node that fails, so that a round waits for it only once
     */
    private boolean copyMissingHours(PoolEntry pool, List<Channel> responsive, Instant now) throws IOException {
        String id = pool.spec().id();
        ReadSamplesRequest request = ReadSamplesRequest.newBuilder()
                .setPoolId(id)
                .setInstance(pool.instance())
                .build();
        for (Channel peer : List.copyOf(responsive)) {
            Set<Long> known = files.read(id, pool.instance(), now).stream()
                    .map(UsageSample::getTime)
                    .collect(Collectors.toSet());
            if (known.size() == UsageFiles.HOURS) {
                return true;
            }
            try {
                List<UsageSample> missing = UsageHistoryServiceGrpc.newBlockingStub(peer)
                        .withDeadlineAfter(PEER_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                        .readSamples(request)
                        .getSamplesList()
                        .stream()
                        .filter(sample -> !known.contains(sample.getTime()))
                        .toList();
                files.merge(id, pool.instance(), missing);
            } catch (StatusRuntimeException e) {
                LOG.atDebug().setCause(e).log("Cannot copy utilization samples from a node");
                responsive.remove(peer);
            }
        }
        return !responsive.isEmpty();
    }

    @Override
    public void readSamples(ReadSamplesRequest request, StreamObserver<ReadSamplesResponse> observer) {
        try {
            observer.onNext(ReadSamplesResponse.newBuilder()
                    .addAllSamples(files.read(request.getPoolId(), request.getInstance(), clock.instant()))
                    .build());
            observer.onCompleted();
        } catch (IOException e) {
            observer.onError(Status.INTERNAL.withDescription(e.toString()).asRuntimeException());
        }
    }

    @Override
    public void close() {
        scheduler.shutdownNow();
    }
}
