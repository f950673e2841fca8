package io.nexus.api.client.watch;

import io.nexus.api.v1.KeyValue;
import org.jspecify.annotations.Nullable;

/**
 * Receives the events of a {@link WatchFeed}. Calls never overlap and must not block. They run on network threads or
 * the client's timer, except that the first can run on the thread that starts the watch. An exception goes to the
 * thread's uncaught exception handler, and the watch continues. An event can be delivered twice, but the events of one
 * key are never reordered.
 */
public interface WatchListener {
    /**
     * Starts a snapshot: every existing key is delivered before {@link #snapshotEnds}. A watch that cannot resume
     * starts another snapshot.
     */
    void snapshotBegins();

    /** Ends a snapshot. Discard every cached key that was not delivered since {@link #snapshotBegins}. */
    void snapshotEnds();

    /**
     * Reports a key's current value.
     *
     * @param previous the previous value if an address changed its holder, or else null
     */
    void put(KeyValue entry, @Nullable KeyValue previous);

    /**
     * Reports that a key was deleted.
     *
     * @param previous the deleted value, or null if the node did not send it
     */
    void delete(String key, @Nullable KeyValue previous);

    /**
     * Reports every few seconds that the watch is alive.
     *
     * @param stalenessMillis an upper bound on the staleness of the events delivered so far, or -1 if unknown
     */
    void progress(long stalenessMillis);

    /**
     * Reports that the stream to the current node has ended. The watch tries another node automatically.
     *
     * @param reason a description for people
     */
    void interrupted(String reason);

    /**
     * Follows {@link #interrupted} if the node refused the watch with PERMISSION_DENIED, for example because a watched
     * pool has left the credential's scope. If this call changes the watch's filter, the watch restarts at once.
     */
    default void permissionDenied() {}

    /** Precedes the snapshot of another cluster, such as one that replaces a lost cluster and may still await its restore. */
    default void clusterChanged() {}
}
