package io.nexus.api.watch;

import io.nexus.api.error.Problem;
import io.nexus.api.watch.WatchEvent.Cause;
import io.nexus.api.watch.WatchPart.Fallen;
import io.nexus.statemachine.model.Reason;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One open watch. It has a cursor in each segment and watched subtree, queues nothing, and sends events while the
 * transport is ready. Serving thread only.
 */
final class WatchSession {
    private static final int CHANGES_MAX = 256;
    /** After this many events, the other watchers get a turn. */
    private static final int EVENTS_MAX = 16;

    private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(3);
    private static final long AWAIT_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long SNAPSHOT_STALL_NANOS = TimeUnit.SECONDS.toNanos(30);
    /** A watcher that accepts nothing for this long is probably gone. */
    private static final long STALL_NANOS = TimeUnit.MINUTES.toNanos(3);

    private static final long SNAPSHOT_NANOS = TimeUnit.MINUTES.toNanos(10);

    final WatchFilter filter;
    final String transport;
    private final WatchSink sink;
    private final WatchLoop loop;
    private final int cluster;
    private final boolean wantsSnapshot;
    private final List<SegmentTail> tails;
    private final List<SourceTail> sources;
    private final List<WatchPart> parts = new ArrayList<>();
    /** The positions from the resume token for segments that this node does not know yet. */
    private final Deque<WatchToken.Place> unheardOf = new ArrayDeque<>();

    private boolean scanning;
    private boolean settled;
    private boolean fetching;
    private @Nullable WatchPart pageOf;
    private Scan.@Nullable Page page;
    private long progressNanos = System.nanoTime();
    private long phaseNanos = System.nanoTime();
    private long readyNanos = System.nanoTime();
    private boolean ended;

    WatchSession(Setup setup, WatchSink sink, WatchLoop loop, List<SegmentTail> tails, List<SourceTail> sources) {
        this.filter = setup.filter;
        this.transport = setup.transport;
        this.cluster = setup.cluster;
        this.wantsSnapshot = setup.snapshot;
        this.sink = sink;
        this.loop = loop;
        this.tails = tails;
        this.sources = sources;
        parts.addAll(tails);
        parts.addAll(sources);
    }

    /** The parameters of a watch. */
    record Setup(WatchFilter filter, boolean snapshot, String transport, int cluster) {}

    /* --------------- start --------------- */

    /**
     * Starts the watch.
     *
     * @param token the resume token, or null for a new watch
     */
    void begin(@Nullable WatchToken token) {
        try {
            if (token != null) {
                resume(token);
            } else if (wantsSnapshot) {
                snapshot();
            } else {
                tails.forEach(SegmentTail::fromHere);
                settled = true;
                progress(System.nanoTime()); // Gives the client its first resume token.
            }
            pump();
        } catch (Fallen e) {
            fall(e);
        }
    }

    /** Adds a cursor. Call it only before {@link #begin}. */
    void add(SegmentTail tail) {
        tails.add(tail);
        parts.add(tail);
    }

    /** Adds a cursor for a segment that this node learned of after the watch began. */
    void addFromItsBeginning(SegmentTail tail) {
        add(tail);
        try {
            tail.resume(unheardOf.isEmpty() ? WatchToken.Place.NONE : unheardOf.removeFirst());
        } catch (Fallen e) {
            fall(e);
        }
    }

    private void resume(WatchToken token) throws Fallen {
        if (token.cluster() != cluster) {
            throw new Fallen(Cause.OTHER_CLUSTER, "The resume token belongs to another cluster.");
        }
        if (token.filter() != filter.fold()) {
            throw otherFilter();
        }
        for (SourceTail source : sources) {
            String position = token.sources().get(source.name());
            if (position == null) {
                throw otherFilter();
            }
            source.resume(position);
        }
        List<WatchToken.Place> places = token.places();
        for (int i = 0; i < tails.size(); i++) {
            tails.get(i).resume(i < places.size() ? places.get(i) : WatchToken.Place.NONE);
        }
        places.stream().skip(tails.size()).forEach(unheardOf::add);
    }

    private static Fallen otherFilter() {
        return new Fallen(Cause.OTHER_FILTER, "The resume token belongs to a watch with another filter.");
    }

    private void snapshot() {
        scanning = true;
        settled = false;
        phaseNanos = System.nanoTime();
        page = null;
        pageOf = null;
        unheardOf.clear();
        parts.forEach(WatchPart::snapshot);
    }

    /* --------------- notifications --------------- */

    void mark(int stream, long seq) {
        tails.get(stream).addMatch(seq);
    }

    void jumped(int stream, Cause why) {
        try {
            tails.get(stream).jumped(why);
        } catch (Fallen e) {
            fall(e);
        }
    }

    void sourcesWoken() {
        if (!sources.isEmpty()) { // Every record write wakes all sessions.
            sources.forEach(SourceTail::woken);
            pump();
        }
    }

    /* --------------- sending --------------- */

    /** Sends the available events while the transport is ready. */
    void pump() {
        try {
            int events = 0;
            boolean more = !ended;
            while (more && sink.ready() && events < EVENTS_MAX) {
                more = sendNext();
                events += more ? 1 : 0;
            }
            if (events == EVENTS_MAX) {
                loop.later(this);
            }
        } catch (Fallen e) {
            fall(e);
        } catch (RuntimeException e) {
            loop.broken(this, e);
        }
    }

    /** Sends or prepares the next event. Returns false if there is nothing to do now. */
    private boolean sendNext() throws Fallen {
        if (!settled && !scanning) {
            settled = allSettled();
            if (!settled) {
                return false; // No segment may advance until all have reached the resume token.
            }
        }
        List<WatchChange> changes = new ArrayList<>();
        for (WatchPart part : parts) {
            if (changes.size() < CHANGES_MAX) {
                changes.addAll(part.changes(CHANGES_MAX - changes.size()));
            }
        }
        if (!changes.isEmpty()) {
            send(new WatchEvent.Changes(changes), changes.size());
            return true;
        }
        return sendPage();
    }

    private boolean sendPage() throws Fallen {
        Scan.Page read = page;
        WatchPart of = pageOf;
        if (read == null || of == null) {
            return fetchOrFinish();
        }
        page = null;
        if (read.last()) {
            of.scanned(read.seq());
        }
        if (!read.found().isEmpty()) {
            send(new WatchEvent.Snapshot(read.found()), read.found().size());
        }
        return true;
    }

    /**
     * Requests the next page from a bulk thread. If no page is left, sends the end of the snapshot and returns true.
     */
    private boolean fetchOrFinish() throws Fallen {
        if (fetching || page != null) {
            return false;
        }
        for (WatchPart part : parts) {
            Scan scan = part.scan();
            if (scan != null) {
                fetching = true;
                loop.fetch(this, part, scan);
                return false;
            }
        }
        if (!scanning || !allSettled()) {
            return false;
        }
        return finish();
    }

    private boolean finish() {
        scanning = false;
        settled = true;
        send(new WatchEvent.SnapshotEnd(), 1);
        return true;
    }

    /** Receives a page from a bulk thread. The page is null if it could not be read. */
    void fetched(WatchPart part, Scan scan, Scan.@Nullable Page read) {
        fetching = false;
        if (ended) {
            return;
        }
        if (part.scan() == scan) {
            if (read == null) {
                end(Problem.of(Reason.STALE_READ, "A replica on this node is being replaced. Use another node."));
                return;
            }
            page = read;
            pageOf = part;
        }
        pump();
    }

    private boolean allSettled() throws Fallen {
        for (WatchPart part : parts) {
            if (!part.settled()) {
                return false;
            }
        }
        return unheardOf.isEmpty();
    }

    private void send(WatchEvent event, int weight) {
        loop.metrics().sent(weight);
        sink.send(event, settled ? TokenPlaces.of(parts, tails.size()).token(cluster, filter) : "");
    }

    private void progress(long now) {
        progressNanos = now;
        send(new WatchEvent.Progress(loop.stalenessMillis(filter)), 1);
    }

    /* --------------- timeouts --------------- */

    /** Sends a periodic progress event, even on a busy watch, and ends a watch that has timed out. */
    void tick(long now) {
        if (ended) {
            return;
        }
        pump();
        if (ended) {
            return;
        }
        boolean ready = sink.ready();
        readyNanos = ready ? now : readyNanos;
        long stalled = now - readyNanos;
        boolean reads = parts.stream().anyMatch(part -> part.scan() != null);
        if (settled && now - progressNanos > PROGRESS_NANOS && ready && lag() == 0) {
            progress(now);
        } else if (!settled && !scanning && now - phaseNanos > AWAIT_NANOS) {
            WatchEvent behind = new WatchEvent.Resync(
                    Cause.NODE_BEHIND, "This node has not caught up with the resume token. Use another node.", false);
            loop.metrics().resync(Cause.NODE_BEHIND);
            send(behind, 1);
            end(null);
        } else if ((reads && stalled > SNAPSHOT_STALL_NANOS) || (scanning && now - phaseNanos > SNAPSHOT_NANOS)) {
            end(Problem.of(
                    Reason.OVERLOADED,
                    "The snapshot was read too slowly and was holding back this node's store. Read it faster."));
        } else if (stalled > STALL_NANOS) {
            end(Problem.of(Reason.OVERLOADED, "The watcher accepted no events for several minutes."));
        }
    }

    /** Returns the number of change sets that the watcher is behind this node, in its slowest segment. */
    long lag() {
        long most = 0;
        for (WatchPart part : parts) {
            most = Math.max(most, part.lag());
        }
        return most;
    }

    /* --------------- end --------------- */

    private void fall(Fallen fallen) {
        if (ended) {
            return;
        }
        loop.metrics().resync(fallen.why());
        settled = false;
        send(new WatchEvent.Resync(fallen.why(), String.valueOf(fallen.getMessage()), wantsSnapshot), 1);
        if (wantsSnapshot) {
            snapshot();
            loop.later(this);
        } else {
            end(null);
        }
    }

    void end(@Nullable Problem why) {
        if (close()) {
            sink.end(why);
        }
    }

    /** Releases the watch without notifying the sink. Returns false if it had already ended. */
    boolean close() {
        if (ended) {
            return false;
        }
        ended = true;
        parts.forEach(WatchPart::close);
        loop.forget(this);
        return true;
    }
}
