package io.nexus.server.watch;

import io.nexus.crdt.Cursor;
import io.nexus.server.watch.WatchEvent.Cause;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One watcher's cursor in one segment: the seq that it has seen, and the later change sets that may match its filter.
 * While none match, the cursor advances with the dispatch cursor at no cost. Serving thread only.
 */
final class SegmentWatchCursor implements WatchCursor {
    /**
     * The number of matching seqs that are tracked one by one. Beyond that they collapse into a range, the sweep, in
     * which every change set is examined.
     */
    private static final int MAX_MATCHED_SEQS = 64;

    private final DispatchCursor dispatch;
    private final WatchHub hub;
    private final WatchFilter filter;
    private final Deque<Long> matchedSeqs = new ArrayDeque<>();
    private long sweepFrom = 1;
    private long sweepTo;
    /** Every change up to this seq has been sent or is in the snapshot. */
    private long sentSeq;
    /** The position from the resume token, until this node has reached it. */
    private WatchToken.@Nullable SegmentPosition resumePosition;

    private @Nullable SegmentScan scan;

    SegmentWatchCursor(DispatchCursor dispatch, WatchHub hub, WatchFilter filter) {
        this.dispatch = dispatch;
        this.hub = hub;
        this.filter = filter;
    }

    /** Starts after the last dispatched change set. */
    void startAtHead() {
        sentSeq = dispatch.dispatchedSeq;
    }

    /** Starts after the position from a resume token. */
    void resume(WatchToken.SegmentPosition position) throws ResyncRequiredException {
        resumePosition = position;
        sentSeq = position.seq();
        if (position.equals(WatchToken.SegmentPosition.NONE)) {
            sweepAll(1);
        }
        isPositioned();
    }

    /** Records that a dispatched change set may match this watcher's filter. */
    void addMatch(long seq) {
        if (matchedSeqs.size() == MAX_MATCHED_SEQS) {
            sweepFrom = sweepTo < sweepFrom ? matchedSeqs.getFirst() : sweepFrom;
            sweepTo = seq;
            matchedSeqs.clear();
        } else if (sweepTo >= sweepFrom && matchedSeqs.isEmpty() && seq <= sweepTo + 1) {
            sweepTo = Math.max(sweepTo, seq);
        } else {
            matchedSeqs.addLast(seq);
        }
    }

    @Override
    public void startSnapshot() {
        close();
        resumePosition = null;
        matchedSeqs.clear();
        sweepFrom = 1;
        sweepTo = 0;
        sentSeq = 0;
        scan = new SegmentScan(hub.store(dispatch.stream), filter);
    }

    @Override
    public @Nullable Scan scan() {
        return scan;
    }

    @Override
    public void onScanFinished(long seq) {
        sentSeq = seq;
        close();
    }

    @Override
    public List<WatchChange> changes(int max) throws ResyncRequiredException {
        List<WatchChange> changes = new ArrayList<>();
        while (changes.size() < max && isPositioned()) {
            long seq = nextSeq();
            if (seq == 0) {
                break;
            }
            collectChanges(seq, changes);
            sentSeq = seq;
        }
        return changes;
    }

    private void collectChanges(long seq, List<WatchChange> changes) throws ResyncRequiredException {
        ChangeRing.Slot slot = dispatch.ring.get(seq);
        if (slot == null) {
            throw new ResyncRequiredException(
                    Cause.TOO_OLD,
                    "The watcher read too slowly, and this node no longer has the changes after its position.");
        }
        for (WatchChange change : hub.decode(slot)) {
            WatchChange seen = change.seenBy(filter);
            if (seen != null) {
                changes.add(filter.scope().redact(seen));
            }
        }
    }

    /** Returns the next seq to examine, or 0 if there is none. It is never beyond the dispatch cursor. */
    private long nextSeq() {
        sweepFrom = Math.max(sweepFrom, sentSeq + 1);
        if (sweepFrom <= sweepTo) {
            return sweepFrom;
        }
        while (!matchedSeqs.isEmpty() && matchedSeqs.getFirst() <= sentSeq) {
            matchedSeqs.removeFirst();
        }
        return matchedSeqs.isEmpty() ? 0 : matchedSeqs.getFirst();
    }

    @Override
    public boolean isPositioned() throws ResyncRequiredException {
        if (scan != null) {
            return false;
        }
        WatchToken.SegmentPosition position = resumePosition;
        Cursor branch = dispatch.branch;
        if (position == null) {
            return true;
        }
        if (branch == null || position.incarnation() > branch.incarnation()) {
            return false;
        }
        if (!position.sameBranch(branch)) {
            throw new ResyncRequiredException(
                    Cause.LOST_BRANCH,
                    "Segment " + dispatch.stream + " was rebuilt and may lack changes that this watcher has seen.");
        }
        if (dispatch.dispatchedSeq < position.seq()) {
            return false;
        }
        sweepAll(position.seq() + 1);
        return true;
    }

    /** Schedules every change set from the given seq up to the dispatch cursor for examination. */
    private void sweepAll(long from) throws ResyncRequiredException {
        resumePosition = null;
        sweepFrom = from;
        sweepTo = dispatch.dispatchedSeq;
        if (sweepFrom <= sweepTo && dispatch.ring.get(sweepFrom) == null) {
            throw new ResyncRequiredException(
                    Cause.TOO_OLD, "This node no longer has the changes after the resume token.");
        }
    }

    /** Handles a gap in the segment's changes. Only a watcher that still waits for its resume position can continue. */
    void onGap(Cause cause) throws ResyncRequiredException {
        if (resumePosition == null) {
            throw new ResyncRequiredException(
                    cause,
                    cause == Cause.TOO_OLD
                            ? "This node fell behind and no longer has all changes of segment " + dispatch.stream + "."
                            : "This node's replica of segment " + dispatch.stream + " was replaced.");
        }
    }

    private long seenSeq() {
        long next = nextSeq();
        return next == 0 ? Math.max(sentSeq, dispatch.dispatchedSeq) : next - 1;
    }

    @Override
    public void addPositionTo(WatchTokenBuilder token) {
        WatchToken.SegmentPosition position = resumePosition;
        Cursor branch = dispatch.branch;
        if (position != null) {
            token.setSegmentPosition(dispatch.stream, position);
        } else if (branch != null) {
            token.setSegmentPosition(dispatch.stream, WatchToken.SegmentPosition.of(branch, seenSeq()));
        }
    }

    @Override
    public long lag() {
        return scan != null || resumePosition != null ? 0 : Math.max(0, dispatch.dispatchedSeq - seenSeq());
    }

    @Override
    public void close() {
        SegmentScan open = scan;
        scan = null;
        if (open != null) {
            open.close();
        }
    }
}
