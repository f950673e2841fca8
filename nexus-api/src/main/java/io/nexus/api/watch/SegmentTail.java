package io.nexus.api.watch;

import io.nexus.api.watch.WatchEvent.Cause;
import io.nexus.crdt.Cursor;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One watcher's cursor in one segment: the seq that it has seen, and the later change sets that may match its filter.
 * While none match, the cursor advances with the dispatch cursor at no cost. Serving thread only.
 */
final class SegmentTail implements WatchPart {
    /**
     * The number of matching seqs that are tracked one by one. Beyond that they collapse into a range, the sweep, in
     * which every change set is examined.
     */
    private static final int MARKS_MAX = 64;

    private final Lane lane;
    private final WatchHub hub;
    private final WatchFilter filter;
    private final Deque<Long> marks = new ArrayDeque<>();
    private long sweepFrom = 1;
    private long sweepTo;
    /** Every change up to this seq has been sent or is in the snapshot. */
    private long base;
    /** The position from the resume token, until this node has reached it. */
    private WatchToken.@Nullable Place awaited;

    private @Nullable SegmentScan scan;

    SegmentTail(Lane lane, WatchHub hub, WatchFilter filter) {
        this.lane = lane;
        this.hub = hub;
        this.filter = filter;
    }

    /** Starts after the last dispatched change set. */
    void fromHere() {
        base = lane.dispatched;
    }

    /** Starts after the position from a resume token. */
    void resume(WatchToken.Place place) throws Fallen {
        awaited = place;
        base = place.seq();
        if (place.equals(WatchToken.Place.NONE)) {
            sweepAll(1);
        }
        settled();
    }

    /** Records that a dispatched change set may match this watcher's filter. */
    void addMatch(long seq) {
        if (marks.size() == MARKS_MAX) {
            sweepFrom = sweepTo < sweepFrom ? marks.getFirst() : sweepFrom;
            sweepTo = seq;
            marks.clear();
        } else if (sweepTo >= sweepFrom && marks.isEmpty() && seq <= sweepTo + 1) {
            sweepTo = Math.max(sweepTo, seq);
        } else {
            marks.addLast(seq);
        }
    }

    @Override
    public void snapshot() {
        close();
        awaited = null;
        marks.clear();
        sweepFrom = 1;
        sweepTo = 0;
        base = 0;
        scan = new SegmentScan(hub.store(lane.stream), filter);
    }

    @Override
    public @Nullable Scan scan() {
        return scan;
    }

    @Override
    public void scanned(long seq) {
        base = seq;
        close();
    }

    @Override
    public List<WatchChange> changes(int max) throws Fallen {
        List<WatchChange> told = new ArrayList<>();
        while (told.size() < max && settled()) {
            long seq = next();
            if (seq == 0) {
                break;
            }
            tell(seq, told);
            base = seq;
        }
        return told;
    }

    private void tell(long seq, List<WatchChange> told) throws Fallen {
        ChangeRing.Slot step = lane.ring.at(seq);
        if (step == null) {
            throw new Fallen(
                    Cause.TOO_OLD,
                    "The watcher read too slowly, and this node no longer has the changes after its position.");
        }
        for (WatchChange change : hub.decode(step)) {
            WatchChange seen = change.seenBy(filter);
            if (seen != null) {
                told.add(seen);
            }
        }
    }

    /** Returns the next seq to examine, or 0 if there is none. It is never beyond the dispatch cursor. */
    private long next() {
        sweepFrom = Math.max(sweepFrom, base + 1);
        if (sweepFrom <= sweepTo) {
            return sweepFrom;
        }
        while (!marks.isEmpty() && marks.getFirst() <= base) {
            marks.removeFirst();
        }
        return marks.isEmpty() ? 0 : marks.getFirst();
    }

    @Override
    public boolean settled() throws Fallen {
        if (scan != null) {
            return false;
        }
        WatchToken.Place place = awaited;
        Cursor here = lane.branch;
        if (place == null) {
            return true;
        }
        if (here == null || place.incarnation() > here.incarnation()) {
            return false;
        }
        if (!place.sameBranch(here)) {
            throw new Fallen(
                    Cause.LOST_BRANCH,
                    "Segment " + lane.stream + " was rebuilt and may lack changes that this watcher has seen.");
        }
        if (lane.dispatched < place.seq()) {
            return false;
        }
        sweepAll(place.seq() + 1);
        return true;
    }

    /** Schedules every change set from the given seq up to the dispatch cursor for examination. */
    private void sweepAll(long from) throws Fallen {
        awaited = null;
        sweepFrom = from;
        sweepTo = lane.dispatched;
        if (sweepFrom <= sweepTo && lane.ring.at(sweepFrom) == null) {
            throw new Fallen(Cause.TOO_OLD, "This node no longer has the changes after the resume token.");
        }
    }

    /** Handles a gap in the segment's changes. Only a watcher that still waits for its resume position can continue. */
    void jumped(Cause why) throws Fallen {
        if (awaited == null) {
            throw new Fallen(
                    why,
                    why == Cause.TOO_OLD
                            ? "This node fell behind and no longer has all changes of segment " + lane.stream + "."
                            : "This node's replica of segment " + lane.stream + " was replaced.");
        }
    }

    private long seen() {
        long next = next();
        return next == 0 ? Math.max(base, lane.dispatched) : next - 1;
    }

    @Override
    public void mark(TokenPlaces draft) {
        WatchToken.Place place = awaited;
        Cursor here = lane.branch;
        if (place != null) {
            draft.place(lane.stream, place);
        } else if (here != null) {
            draft.place(lane.stream, WatchToken.Place.of(here, seen()));
        }
    }

    @Override
    public long lag() {
        return scan != null || awaited != null ? 0 : Math.max(0, lane.dispatched - seen());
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
