package io.nexus.server.watch;

import java.util.List;

/** An event for a watcher. {@code nexus/v1/watch.proto} describes how a client handles each kind. */
public sealed interface WatchEvent {
    record Snapshot(List<Watched> entries) implements WatchEvent {
        public Snapshot {
            entries = List.copyOf(entries);
        }
    }

    record SnapshotEnd() implements WatchEvent {}

    record Changes(List<WatchChange> changes) implements WatchEvent {
        public Changes {
            changes = List.copyOf(changes);
        }
    }

    /** Carries a current resume token and the staleness of the watched data, which is -1 if it is unknown. */
    record Progress(long stalenessMillis) implements WatchEvent {}

    record Resync(Cause cause, String message, boolean snapshotFollows) implements WatchEvent {}

    /** The reason why a watch cannot continue from its position. */
    enum Cause {
        TOO_OLD,
        LOST_BRANCH,
        REPLACED,
        NODE_BEHIND,
        OTHER_FILTER,
        OTHER_CLUSTER
    }
}
