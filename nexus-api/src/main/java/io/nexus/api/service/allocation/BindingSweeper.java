package io.nexus.api.service.allocation;

import io.nexus.api.common.concurrent.Threads;
import io.nexus.api.raft.CommandResult;
import io.nexus.api.raft.CommandRouter;
import io.nexus.api.raft.RaftGroupView;
import io.nexus.api.service.CommandIds;
import io.nexus.api.service.directory.StorePoolDirectory;
import io.nexus.api.service.read.PositionWaiters;
import io.nexus.crdt.Branches.Coverage;
import io.nexus.crdt.Position;
import io.nexus.crdt.Token;
import io.nexus.statemachine.command.SeatCommand.ForgetClaim;
import io.nexus.statemachine.command.SeatCommand.Holding;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.SeatKeys;
import io.nexus.statemachine.rows.SeatRow;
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
 * address is no longer on hold for the holder, and the deduplication window has passed.
 *
 * <p>The leader of each segment scans a slice of the claims per round. The delete is a compare-and-set, so it never
 * drops a claim that has changed. A claim that stays too long only costs a row, and one more command in the holder's
 * next allocate. Runs on its own thread, which blocks on disk.
 */
public final class BindingSweeper implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BindingSweeper.class);
    private static final long PAUSE_SECONDS = 10;
    static final int ROWS_PER_SLICE = 512;
    /** How long a claim outlives its allocation. This is as long as the state machine remembers commands. */
    static final long KEEP_NANOS = TimeUnit.MINUTES.toNanos(10);

    private static final int GONE_MAX = 100_000;
    private static final byte[] START = RowKeys.allOf(RowKeys.SEAT);

    private final NodeStore store;
    private final StorePoolDirectory directory;
    private final RaftGroupView groups;
    private final CommandRouter router;
    private final CommandIds ids;
    private final String selfId;
    private final Map<Integer, byte[]> next = new HashMap<>();
    private final Map<ByteBuffer, Long> goneSince = new HashMap<>();
    private final ScheduledExecutorService thread = Threads.named("claim-sweep").scheduler();

    public BindingSweeper(
            NodeStore store,
            StorePoolDirectory directory,
            RaftGroupView groups,
            CommandRouter router,
            CommandIds ids,
            String selfId) {
        this.store = store;
        this.directory = directory;
        this.groups = groups;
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
        ScheduledFuture<?> unused = thread.scheduleWithFixedDelay(
                () -> {
                    for (int segment = 1; segment <= segments; segment++) {
                        quietly(segment);
                    }
                },
                PAUSE_SECONDS,
                PAUSE_SECONDS,
                TimeUnit.SECONDS);
    }

    private void quietly(int segment) {
        try {
            if (selfId.equals(groups.leader(segment))) {
                slice(segment, System.nanoTime());
            }
        } catch (RuntimeException e) {
            LOG.atWarn().addKeyValue("segment", segment).setCause(e).log("Failed to scan pool group claims");
        }
    }

    /** Scans the next slice of the segment's claims, and starts over after the last one. */
    void slice(int segment, long nowNanos) {
        byte[][] last = {START};
        int[] seen = {0};
        store.segment(segment).scan(START, next.getOrDefault(segment, START), (key, value) -> {
            if (SeatKeys.isSeat(key)) {
                look(segment, key, SeatRow.decode(value).claimed(), nowNanos);
            }
            last[0] = key.clone();
            return ++seen[0] < ROWS_PER_SLICE;
        });
        next.put(segment, seen[0] < ROWS_PER_SLICE ? START : last[0]);
    }

    private void look(int segment, byte[] key, Allocation claimed, long nowNanos) {
        ByteBuffer name = ByteBuffer.wrap(key.clone());
        int group = SeatKeys.group(key);
        if (!directory.further().isGone(group)) {
            if (!isGone(claimed)) {
                goneSince.remove(name);
                return;
            }
            if (goneSince.size() >= GONE_MAX) {
                goneSince.clear(); // bounds memory; the retention time restarts for these claims
            }
            Long since = goneSince.putIfAbsent(name, nowNanos);
            if (since == null || nowNanos - since < KEEP_NANOS) {
                return;
            }
        }
        goneSince.remove(name);
        ForgetClaim command = new ForgetClaim(group, claimed.owner(), Holding.of(claimed));
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(PAUSE_SECONDS);
        CompletableFuture<CommandResult> unused = router.submit(segment, ids.next(), command, deadline)
                .whenComplete((decided, thrown) -> {
                    if (thrown != null) {
                        LOG.atDebug()
                                .addKeyValue("segment", segment)
                                .log("Failed to delete a pool group claim; a later sweep will retry");
                    }
                });
    }

    /** Returns true if the local replica shows that the allocation has ended and is not on hold for its holder. */
    private boolean isGone(Allocation claimed) {
        PoolEntry pool = directory.byInstance(claimed.instance());
        if (pool == null) {
            return false;
        }
        SegmentStore rows = store.segment(pool.segment());
        Position position = rows.position();
        Token made = new Token(pool.segment(), claimed.incarnation(), claimed.seq());
        if (position == null || PositionWaiters.coverage(rows, position, made) != Coverage.SATISFIED) {
            return false;
        }
        byte[] value = rows.get(RowKeys.allocation(claimed.instance(), claimed.unit()));
        return !isOf(claimed, value == null ? null : UnitRow.decode(value));
    }

    private static boolean isOf(Allocation claimed, @Nullable UnitRow row) {
        if (row instanceof AllocationRow allocation) {
            return allocation.owner().equals(claimed.owner());
        }
        return row instanceof FormerRow former
                && former.kind().isForItsOwner()
                && former.owner().equals(claimed.owner());
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
