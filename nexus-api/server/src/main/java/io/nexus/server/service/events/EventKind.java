package io.nexus.server.service.events;

import io.nexus.api.v1.ClusterEvent;
import io.nexus.cluster.peer.v1.StoredEvent;
import io.nexus.cluster.peer.v1.StoredEventOrBuilder;
import io.nexus.statemachine.model.Bng;
import java.util.List;
import java.util.stream.Stream;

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
    BNG_REPORTING,
    BNG_RESTARTED,
    BNG_TABLE_SHRANK,
    STATIC_ADDRESS_MOVED;

    /** Starts an event of this kind. The subject is what all nodes that see the same event agree on, such as a node id. */
    StoredEvent.Builder about(String subject, String message) {
        return StoredEvent.newBuilder()
                .setSubject(subject)
                .setEvent(ClusterEvent.newBuilder().setKind(name()).setMessage(message));
    }

    /** Starts an event whose message is the BNG's name followed by the predicate. */
    StoredEvent.Builder aboutBng(Bng bng, String predicate) {
        List<String> names = Stream.of(bng.name(), bng.ipv4(), bng.ipv6(), bng.source())
                .filter(name -> !name.isEmpty())
                .toList();
        String label = names.isEmpty() ? "" : names.get(0);
        StoredEvent.Builder event =
                about(bng.describe(), "BNG " + label + predicate).addAllBngNames(names);
        event.getEventBuilder().setBng(label);
        return event;
    }

    boolean matches(StoredEventOrBuilder stored) {
        return stored.getEvent().getKind().equals(name());
    }
}
