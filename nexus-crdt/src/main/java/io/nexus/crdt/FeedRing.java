package io.nexus.crdt;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A ring buffer of one stream's recent change sets ({@link Step}), bounded by bytes and count. Readers keep their own
 * cursors, so a slow reader costs nothing here. Change sets are stored encoded, once for all readers: as objects they
 * would dominate the survivors of a young GC.
 *
 * <p>A full transfer needs the change sets that follow its snapshot. The ring retains these beyond its bounds while the
 * {@link SpareBytes} budget lasts.
 *
 * <p>One writer appends and any thread may read. The lock is held only to copy references.
 */
public final class FeedRing {
    public static final long DEFAULT_BYTES = 8L << 20;
    public static final int DEFAULT_STEPS = 16_384;

    /** The memory overhead of a change set beyond its encoded bytes. */
    private static final long SLOT_OVERHEAD_BYTES = 100;

    private long bytesMax;
    private final int stepsMax;
    private final SpareBytes spare;
    /** Change sets after these seqs are retained; one entry per running transfer. */
    private final List<Long> pinnedSeqs = new ArrayList<>();

    private Slot[] slots;
    private long borrowedBytes;
    private @Nullable Cursor head;
    private Branches branches = Branches.NONE;
    private long count;
    private long bytes;

    /**
     * @param bytesMax the limit on encoded bytes; the newest change set is retained whatever its size
     * @param stepsMax the limit on the number of change sets
     * @param spare the overflow budget shared with other rings
     */
    public FeedRing(long bytesMax, int stepsMax, SpareBytes spare) {
        this.bytesMax = bytesMax;
        this.stepsMax = stepsMax;
        this.spare = spare;
        this.slots = new Slot[stepsMax];
    }

    /**
     * Returns the cursor of the last appended change set, or the cursor that the ring was opened or reset at. Returns
     * null until one of these has happened.
     */
    public synchronized @Nullable Cursor head() {
        return head;
    }

    /** Returns the encoded size of the buffered change sets. */
    public synchronized long bytes() {
        return bytes;
    }

    /** Changes the limit on encoded bytes, which the next append enforces. */
    public synchronized void setMaxBytes(long limit) {
        bytesMax = limit;
    }

    /** Empties the ring after the store has jumped to a new position without applying change sets. */
    public synchronized void reset(Cursor newHead) {
        while (count > 0) {
            evictOldest();
        }
        makeRoom(0, 0);
        head = newHead;
    }

    /** Sets the head to the store's position at startup, unless the ring already has a head. */
    public synchronized void open(Cursor at) {
        if (head == null) {
            head = at;
        }
    }

    /** Sets the fork table, which decides whether a reader on an older branch can continue on this one. */
    public synchronized void forked(Branches table) {
        branches = table;
    }

    /** Retains the change sets after {@code seq} for a transfer, until {@link #letGo} is called with the same seq. */
    public synchronized void keepAfter(long seq) {
        pinnedSeqs.add(seq);
    }

    public synchronized void letGo(long seq) {
        pinnedSeqs.remove(Long.valueOf(seq));
        makeRoom(0, 0);
    }

    /**
     * Appends the change set after the head. One that does not follow the head empties the ring first. The first change
     * set of a new incarnation follows its fork point; call {@link #forked} before appending it.
     */
    public void append(Step step) {
        append(Cursor.at(step.after()), StepCodec.encode(step));
    }

    private synchronized void append(Cursor at, byte[] encoded) {
        if (head == null || !branches.leads(head, at) || head.seq() + 1 != at.seq()) {
            reset(at.atSeq(at.seq() - 1));
        }
        makeRoom(1, encoded.length);
        slots[index(at.seq())] = new Slot(at, encoded);
        head = at;
        count++;
        bytes += encoded.length;
    }

    /** Reads the change sets after the cursor: at least one if any exists, then as many as fit in the limit. */
    public Window read(Cursor after, int bytesLimit) {
        List<Slot> picked = new ArrayList<>();
        synchronized (this) {
            Verdict verdict = checkCursor(after);
            if (verdict != Verdict.STEPS) {
                return new Window(verdict, List.of(), after);
            }
            long size = 0;
            for (long seq = after.seq() + 1; head != null && seq <= head.seq(); seq++) {
                Slot slot = slots[index(seq)];
                size += slot.encoded.length;
                if (!picked.isEmpty() && size > bytesLimit) {
                    break;
                }
                picked.add(slot);
            }
        }
        List<byte[]> steps = picked.stream().map(Slot::encoded).toList();
        return new Window(Verdict.STEPS, steps, picked.isEmpty() ? after : picked.get(picked.size() - 1).at);
    }

    private Verdict checkCursor(Cursor after) {
        if (head == null) {
            return Verdict.NOT_HERE;
        }
        boolean isAhead = head.sameBranch(after) && after.seq() > head.seq();
        if (isAhead || after.incarnation() > head.incarnation()) {
            return Verdict.BEHIND;
        }
        if (!branches.leads(after, head)) {
            return Verdict.FORK;
        }
        return after.seq() < head.seq() - count ? Verdict.TOO_OLD : Verdict.STEPS;
    }

    private void makeRoom(int steps, long size) {
        while (!hasRoom(steps, size)) {
            evictOldest();
        }
        if (count + steps > slots.length) {
            resize(2 * slots.length);
        } else if (borrowedBytes == 0 && slots.length > stepsMax) {
            resize(stepsMax);
        }
    }

    /**
     * Returns true if the addition fits within the ring's bounds, or if the oldest change set is pinned and the excess
     * can be borrowed from the shared budget.
     */
    private boolean hasRoom(int steps, long size) {
        long excessBytes = count == 0
                ? 0
                : Math.max(0, bytes + size - bytesMax) + SLOT_OVERHEAD_BYTES * Math.max(0, count + steps - stepsMax);
        boolean oldestIsPinned = head != null && pinnedSeqs.contains(head.seq() - count);
        if ((excessBytes > 0 && !oldestIsPinned) || !spare.tryResize(borrowedBytes, excessBytes)) {
            return false;
        }
        borrowedBytes = excessBytes;
        return true;
    }

    private void resize(int length) {
        Slot[] moved = new Slot[length];
        for (long seq = head == null ? 0 : head.seq(), left = count; left > 0; seq--, left--) {
            moved[(int) (seq % length)] = slots[index(seq)];
        }
        slots = moved;
    }

    private void evictOldest() {
        if (head == null) {
            return;
        }
        int oldest = index(head.seq() - count + 1);
        bytes -= slots[oldest].encoded.length;
        slots[oldest] = Slot.NONE;
        count--;
    }

    private int index(long seq) {
        return (int) (seq % slots.length);
    }

    /**
     * The result of a read.
     *
     * @param steps change sets encoded by {@link StepCodec}; shared between readers and not to be modified
     * @param next the cursor for the next read
     */
    public record Window(Verdict verdict, List<byte[]> steps, Cursor next) {}

    @SuppressWarnings("ArrayRecordComponent")
    private record Slot(Cursor at, byte[] encoded) {
        static final Slot NONE = new Slot(new Cursor(0, 0, 0, 0), new byte[0]);
    }
}
