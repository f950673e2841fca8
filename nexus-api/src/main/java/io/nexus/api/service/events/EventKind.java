package io.nexus.api.service.events;

import io.nexus.api.peer.v1.StoredEvent;
import io.nexus.api.peer.v1.StoredEventOrBuilder;
import io.nexus.api.v1.ClusterEvent;

/** The kinds of events. The API sends their names, which are stable. */
public enum EventKind {
    LEADER_CHANGED,
    NODE_DOWN,
    NODE_UP,
    NODE_STARTED,
    NODE_STOPPED,
    NODE_JOINED,
    NODE_REMOVED,
    WARNING_RAISED,
    WARNING_CLEARED,
    THRESHOLD_EXCEEDED,
    THRESHOLD_CLEARED,
    ADDRESS_CONFLICT,
    BNG_SILENT,
    BNG_REPORTING;

    /** Starts an event of this kind. The subject is what all nodes that see the same event agree on, such as a node id. */
    StoredEvent.Builder about(String subject, String message) {
        return StoredEvent.newBuilder()
                .setSubject(subject)
                .setEvent(ClusterEvent.newBuilder().setKind(name()).setMessage(message));
    }

    boolean matches(StoredEventOrBuilder stored) {
        return stored.getEvent().getKind().equals(name());
    }
}
