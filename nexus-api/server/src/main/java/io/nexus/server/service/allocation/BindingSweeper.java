package io.nexus.server.service.allocation;

import io.nexus.cluster.common.concurrent.Threads;
import io.nexus.cluster.raft.CommandResult;
import io.nexus.cluster.raft.CommandRouter;
import io.nexus.cluster.raft.RaftGroupView;
import io.nexus.crdt.Branches.Coverage;
import io.nexus.crdt.Position;
import io.nexus.crdt.Token;
import io.nexus.server.service.CommandIds;
import io.nexus.server.service.directory.StorePoolDirectory;
import io.nexus.server.service.read.PositionWaiters;
import io.nexus.statemachine.command.BindingCommand.ForgetClaim;
import io.nexus.statemachine.command.BindingCommand.Holding;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.BindingKeys;
import io.nexus.statemachine.rows.BindingRow;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.UnitRow;
import io.nexus.statemachine.storage.NodeStore;
import io.nexus.statemachine.storage.SegmentStore;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes obsolete claims. A claim is the row in a pool group's home segment that binds a holder to an allocation in
 * another segment. It is obsolete if its pool group was deleted. It is also obsolete if its allocation has ended, the
 * address is neither on hold nor suspect for the holder, and the deduplication window has passed.
 *
 * <p>The leader of each segment scans a slice of the claims per round. The delete is a compare-and-set, so it never
 * drops a claim that has changed. A claim that stays too long only costs a row, and one more command in the holder's
 * next allocate. Runs on its own thread, which blocks on disk.
 */
public final class BindingSweeper implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BindingSweeper.class);
    private static final long INTERVAL_SECONDS = 10;
    static final int ROWS_PER_SLICE = 512;
    /** How long a claim outlives its allocation. This is as long as the state machine remembers commands. */
    static final long RETENTION_NANOS = TimeUnit.MINUTES.toNanos(10);

    private static final int TRACKED_CLAIMS_MAX = 100_000;
    private static final byte[] CLAIMS_PREFIX = RowKeys.allOf(RowKeys.GROUP_BINDING);

    private final NodeStore store;
    private final StorePoolDirectory directory;
    private final RaftGroupView raftGroups;
    private final CommandRouter router;
    private final CommandIds ids;
    private final String selfId;
    private final Map<Integer, byte[]> cursors = new HashMap<>();
    private final Map<ByteBuffer, Long> obsoleteSinceNanos = new HashMap<>();
    private final ScheduledExecutorService scheduler =
            Threads.named("claim-sweep").scheduler();

    public BindingSweeper(
            NodeStore store,
            StorePoolDirectory directory,
            RaftGroupView raftGroups,
            CommandRouter router,
            CommandIds ids,
            String selfId) {
        this.store = store;
        this.directory = directory;
        this.raftGroups = raftGroups;
        this.router = router;
        this.ids = ids;
        this.selfId = selfId;
    }

    /**
     * Starts the periodic sweep.
     *
     * @param segments the number of segments, without the meta group
     */
    public void start(int segments) {
        ScheduledFuture<?> unused = scheduler.scheduleWithFixedDelay(
                () -> {
                    for (int segment = 1; segment <= segments; segment++) {
                        sweepIfLeader(segment);
                    }
                },
                INTERVAL_SECONDS,
                INTERVAL_SECONDS,
                TimeUnit.SECONDS);
    }

    private void sweepIfLeader(int segment) {
        try {
            if (selfId.equals(raftGroups.leader(segment))) {
                sweepSlice(segment, System.nanoTime());
            }
        } catch (RuntimeException e) {
            LOG.atWarn().addKeyValue("segment", segment).setCause(e).log("Failed to scan pool group claims");
        }
    }

    /** Scans the next slice of the segment's claims, and starts over after the last one. */
    void sweepSlice(int segment, long nowNanos) {
        byte[][] lastKey = {CLAIMS_PREFIX};
        int[] scanned = {0};
        store.segment(segment).scan(CLAIMS_PREFIX, cursors.getOrDefault(segment, CLAIMS_PREFIX), (key, value) -> {
            if (BindingKeys.isBinding(key)) {
                deleteIfObsolete(segment, key, BindingRow.decode(value).claimed(), nowNanos);
            }
            lastKey[0] = key.clone();
            return ++scanned[0] < ROWS_PER_SLICE;
        });
        cursors.put(segment, scanned[0] < ROWS_PER_SLICE ? CLAIMS_PREFIX : lastKey[0]);
    }

    private void deleteIfObsolete(int segment, byte[] key, Allocation claimed, long nowNanos) {
        ByteBuffer claimKey = ByteBuffer.wrap(key.clone());
        int group = BindingKeys.group(key);
        if (!directory.catalogueDirectory().isGroupDeleted(group)) {
            if (!hasEnded(claimed)) {
                obsoleteSinceNanos.remove(claimKey);
                return;
            }
            if (obsoleteSinceNanos.size() >= TRACKED_CLAIMS_MAX) {
                obsoleteSinceNanos.clear(); // bounds memory; the retention time restarts for these claims
            }
            Long since = obsoleteSinceNanos.putIfAbsent(claimKey, nowNanos);
            if (since == null || nowNanos - since < RETENTION_NANOS) {
                return;
            }
        }
        obsoleteSinceNanos.remove(claimKey);
        ForgetClaim command = new ForgetClaim(group, claimed.holder(), Holding.of(claimed));
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(INTERVAL_SECONDS);
        CompletableFuture<CommandResult> unused = router.submit(segment, ids.next(), command, deadline)
                .whenComplete((result, thrown) -> {
                    if (thrown != null) {
                        LOG.atDebug()
                                .addKeyValue("segment", segment)
                                .log("Failed to delete a pool group claim; a later sweep will retry");
                    }
                });
    }

    /** Returns true if the local replica shows that the allocation has ended and its holder cannot return to it. */
    private boolean hasEnded(Allocation claimed) {
        PoolEntry pool = directory.byInstance(claimed.instance());
        if (pool == null) {
            return false;
        }
        SegmentStore rows = store.segment(pool.segment());
        Position position = rows.position();
        Token createdAt = new Token(pool.segment(), claimed.incarnation(), claimed.seq());
        if (position == null || PositionWaiters.coverage(rows, position, createdAt) != Coverage.SATISFIED) {
            return false;
        }
        byte[] value = rows.get(RowKeys.allocation(claimed.instance(), claimed.unit()));
        return !belongsToHolder(claimed, value == null ? null : UnitRow.decode(value));
    }

    private static boolean belongsToHolder(Allocation claimed, @Nullable UnitRow row) {
        if (row instanceof AllocationRow allocation) {
            return allocation.holder().equals(claimed.holder());
        }
        return row instanceof FormerRow former
                && (former.kind().isForItsOwner() || !former.claims().all().isEmpty())
                && former.holder().equals(claimed.holder());
    }

    @Override
    public void close() {
        scheduler.shutdownNow();
    }
}
