package io.nexus.server.service.events;

import io.nexus.api.v1.ClusterEvent;
import io.nexus.cluster.peer.v1.StoredEvent;
import io.nexus.statemachine.model.ClusterPlan;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Combines the events of several nodes. Events with the same kind and subject are one event if different nodes saw them
 * within {@link #WINDOW_MILLIS}; two that one node saw stay two. The leaderships that a node gains in that time are one event.
 */
final class EventMerger {
    /** Covers the five seconds between two surveys of the BNGs, and the offsets of the clocks. */
    private static final long WINDOW_MILLIS = 10_000;

    private EventMerger() {}

    private record Sighting(String observer, StoredEvent stored) {}

    /** Takes the events by node name, and returns them newest first. */
    static List<ClusterEvent> merge(Map<String, List<StoredEvent>> eventsByNode) {
        List<Sighting> sightings = new ArrayList<>();
        eventsByNode.forEach((node, events) -> events.forEach(event -> sightings.add(new Sighting(node, event))));
        sightings.sort(
                Comparator.comparingLong(sighting -> sighting.stored.getEvent().getAtMs()));
        List<ClusterEvent.Builder> merged = new ArrayList<>();
        Map<String, Deque<ClusterEvent.Builder>> recent = new HashMap<>();
        for (Sighting sighting : sightings) {
            ClusterEvent event = sighting.stored.getEvent();
            Deque<ClusterEvent.Builder> candidates = recent.computeIfAbsent(
                    event.getKind() + " " + sighting.stored.getSubject(), added -> new ArrayDeque<>());
            if (!EventKind.ADDRESS_CONFLICT.matches(sighting.stored)) { // its subject includes the day
                candidates.removeIf(earlier -> event.getAtMs() - earlier.getAtMs() > WINDOW_MILLIS);
            }
            ClusterEvent.Builder same = candidates.stream()
                    .filter(earlier -> event.getSegmentsCount() > 0
                            || !earlier.getSeenByList().contains(sighting.observer))
                    .findFirst()
                    .orElse(null);
            if (same == null) {
                same = event.toBuilder();
                candidates.add(same);
                merged.add(same);
            }
            same.addSeenBy(sighting.observer).addAllSegments(event.getSegmentsList());
        }
        Collections.reverse(merged);
        return merged.stream().map(EventMerger::finish).toList();
    }

    private static ClusterEvent finish(ClusterEvent.Builder event) {
        Set<String> observers = new TreeSet<>(event.getSeenByList());
        Set<Integer> segments = new TreeSet<>(event.getSegmentsList());
        if (!segments.isEmpty()) {
            event.setMessage("Node " + event.getNode() + " became the leader of " + describe(segments) + ".");
        }
        return event.clearSeenBy()
                .addAllSeenBy(observers)
                .clearSegments()
                .addAllSegments(segments)
                .build();
    }

    /** Returns a text such as "the meta group and segments 1, 4". */
    private static String describe(Set<Integer> groups) {
        List<String> numbers = groups.stream()
                .filter(group -> group != ClusterPlan.META_SEGMENT)
                .map(String::valueOf)
                .toList();
        String segments = (numbers.size() == 1 ? "segment " : "segments ") + String.join(", ", numbers);
        if (numbers.size() == groups.size()) {
            return segments;
        }
        return numbers.isEmpty() ? "the meta group" : "the meta group and " + segments;
    }
}
