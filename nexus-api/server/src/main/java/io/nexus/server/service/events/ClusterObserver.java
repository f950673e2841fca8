package io.nexus.server.service.events;

import io.nexus.cluster.common.Warning;
import io.nexus.cluster.membership.ClusterView;
import io.nexus.cluster.peer.v1.StoredEvent;
import io.nexus.cluster.raft.RaftGroupView;
import io.nexus.server.service.Readiness;
import io.nexus.server.service.bng.BngStatus;
import io.nexus.server.service.bng.EarlierSurvey;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.NodeEntry;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Records the changes of nodes, leaders, warnings and BNGs by comparing this node's view with the previous one. The first
 * view after a start is only the baseline. Thread-safe; reads only memory.
 */
public final class ClusterObserver {
    /** These warnings describe incidents. The others describe the configuration, or repeat another kind of event. */
    private static final Set<Warning.Kind> INCIDENTS = EnumSet.of(
            Warning.Kind.NO_MAJORITY,
            Warning.Kind.LINK_BROKEN,
            Warning.Kind.DISK_STALLED,
            Warning.Kind.CLOCK_OFFSET,
            Warning.Kind.PEER_TLS_FAILED,
            Warning.Kind.VERIFICATION_FAILED,
            Warning.Kind.RECORDS_CORRUPT,
            Warning.Kind.STORE_REPLACED,
            Warning.Kind.AUDIT_LOG_FAILED,
            Warning.Kind.RADIUS_UPSTREAM_SILENT);

    /** Bounds the size of a BNG's event. The tenants of further pools do not see it. */
    private static final int BNG_POOLS_MAX = 256;

    private final EventTable events;
    private final Sources sources;
    private final Map<Integer, String> leaders = new HashMap<>();
    /** By node id; absent until the node has responded or has been declared down. */
    private final Map<String, Boolean> isUp = new HashMap<>();

    /** The subjects of the BNGs that the previous run left as silent, until this run has surveyed them. */
    private final Set<String> silentBeforeStart = new HashSet<>();

    private List<BngStatus> bngs = List.of();
    private Map<String, String> namesById = Map.of();
    private Map<String, Warning> warnings = Map.of();
    private boolean wasReady;

    /** The components that are observed; {@code bngs} supplies the latest survey. */
    public record Sources(
            ClusterView cluster,
            RaftGroupView groups,
            Readiness readiness,
            Supplier<List<BngStatus>> bngs,
            String version) {}

    public ClusterObserver(EventTable events, Sources sources) {
        this.events = events;
        this.sources = sources;
    }

    /** Call it every second once the node has joined a cluster. */
    synchronized void observe() {
        ClusterPlan topology = sources.cluster.plan();
        observeMembers(topology);
        topology.nodes().forEach(this::observeLiveness);
        wasReady = wasReady || sources.readiness.ready();
        // Until then, the node learns of old leaders, and warns that it has not reached its peers yet.
        if (wasReady) {
            topology.groups().forEach(this::observeLeader);
            observeWarnings();
        }
        if (sources.readiness.writable()) { // on stale replicas, every BNG seems silent
            observeBngs();
        }
    }

    /** Records a clean shutdown, if the start was recorded. */
    synchronized void stopping() {
        if (!namesById.isEmpty()) {
            addAboutNode(EventKind.NODE_STOPPED, sources.cluster.selfId(), "was shut down.");
        }
    }

    private void observeMembers(ClusterPlan topology) {
        Map<String, String> before = namesById;
        Map<String, String> current =
                topology.nodes().stream().collect(Collectors.toMap(NodeEntry::nodeId, NodeEntry::name));
        for (String id : before.keySet()) {
            if (!current.containsKey(id)) {
                addAboutNode(EventKind.NODE_REMOVED, id, "is no longer a member.");
                isUp.remove(id);
            }
        }
        namesById = current;
        if (before.isEmpty()) {
            recallSilentBngs();
            String how = endedUncleanly() ? " after a crash or power failure" : "";
            addAboutNode(
                    EventKind.NODE_STARTED,
                    sources.cluster.selfId(),
                    "started" + how + ", with version " + sources.version + ".");
        } else {
            current.keySet().stream()
                    .filter(id -> !before.containsKey(id))
                    .forEach(id -> addAboutNode(EventKind.NODE_JOINED, id, "joined the cluster."));
        }
    }

    private void recallSilentBngs() {
        for (StoredEvent event : events.all()) {
            if (EventKind.BNG_SILENT.matches(event)) {
                silentBeforeStart.add(event.getSubject());
            } else if (EventKind.BNG_REPORTING.matches(event)) {
                silentBeforeStart.remove(event.getSubject());
            }
        }
    }

    private boolean endedUncleanly() {
        return events.all().stream()
                .filter(event -> EventKind.NODE_STARTED.matches(event) || EventKind.NODE_STOPPED.matches(event))
                .reduce((earlier, later) -> later)
                .filter(EventKind.NODE_STARTED::matches)
                .isPresent();
    }

    private void observeLiveness(NodeEntry node) {
        String id = node.nodeId();
        ClusterView.State state = sources.cluster.liveness(id).state();
        if (state == ClusterView.State.SUSPECT && !isUp.containsKey(id)) {
            return; // a peer is SUSPECT until its first reply
        }
        boolean responds = state == ClusterView.State.UP;
        if (responds != Objects.requireNonNullElse(isUp.put(id, responds), true)) {
            addAboutNode(
                    responds ? EventKind.NODE_UP : EventKind.NODE_DOWN,
                    id,
                    responds ? "responds again." : "stopped responding.");
        }
    }

    /** The message names the segments, so {@link EventMerger} writes it. */
    private void observeLeader(int segment) {
        String leader = sources.groups.leader(segment);
        String before = leader == null ? null : leaders.put(segment, leader);
        if (leader != null && before != null && !before.equals(leader)) {
            StoredEvent.Builder event = EventKind.LEADER_CHANGED.about(leader, "");
            event.getEventBuilder().setNode(name(leader)).addSegments(segment);
            events.add(event);
        }
    }

    private void observeWarnings() {
        String self = sources.cluster.selfId();
        List<Warning> all = new ArrayList<>(sources.readiness.warnings());
        if (sources.groups.diskStalled()) {
            all.add(Warning.Kind.DISK_STALLED.about(self, "the disk of node " + name(self) + " is stalled"));
        }
        Map<String, Warning> current = new TreeMap<>();
        for (Warning warning : all) {
            if (INCIDENTS.contains(warning.kind())) {
                current.put(warning.kind() + " " + (warning.nodeId().isEmpty() ? self : warning.nodeId()), warning);
            }
        }
        addWarnings(EventKind.WARNING_CLEARED, "No longer true: ", warnings, current);
        addWarnings(EventKind.WARNING_RAISED, "Warning: ", current, warnings);
        warnings = current;
    }

    private void addWarnings(EventKind kind, String prefix, Map<String, Warning> present, Map<String, Warning> except) {
        present.forEach((subject, warning) -> {
            if (!except.containsKey(subject)) {
                String node = name(warning.nodeId().isEmpty() ? sources.cluster.selfId() : warning.nodeId());
                StoredEvent.Builder event = kind.about(subject, prefix + warning.message());
                event.getEventBuilder().setNode(node);
                events.add(event);
            }
        });
    }

    private void observeBngs() {
        EarlierSurvey earlier = new EarlierSurvey(bngs);
        bngs = sources.bngs.get();
        for (BngStatus bng : bngs) {
            BngStatus before = earlier.find(bng);
            boolean isSilent = bng.state() == BngStatus.State.SILENT;
            boolean wasSilent = before != null && before.state() == BngStatus.State.SILENT;
            boolean isRecorded = !silentBeforeStart.isEmpty()
                    && silentBeforeStart.remove(bng.identities().get(0).describe());
            if (!isRecorded && isSilent != wasSilent) {
                addAboutBng(
                        isSilent ? EventKind.BNG_SILENT : EventKind.BNG_REPORTING,
                        bng,
                        isSilent ? " is silent, so " + bng.effectOfSilence() + "." : " is no longer silent.");
            }
            if (before != null && bng.sync().hasShrunkSince(before.sync())) {
                // The BNG may have no pool left. The message has no count, because tenants that share the BNG see it
                // too.
                addAboutBng(
                        EventKind.BNG_TABLE_SHRANK,
                        before,
                        " sent a table that lacks most of its sessions, although it has not restarted.");
            }
        }
    }

    private void addAboutBng(EventKind kind, BngStatus bng, String predicate) {
        StoredEvent.Builder event = kind.aboutBng(bng.identities().get(0), predicate)
                .setSpace(
                        bng.pools().isEmpty()
                                ? ""
                                : bng.pools().get(0).pool().spec().space());
        bng.pools().stream()
                .limit(BNG_POOLS_MAX)
                .forEach(part -> event.addPoolInstances(part.pool().instance()));
        events.add(event);
    }

    private void addAboutNode(EventKind kind, String nodeId, String predicate) {
        StoredEvent.Builder event = kind.about(nodeId, "Node " + name(nodeId) + " " + predicate);
        event.getEventBuilder().setNode(name(nodeId));
        events.add(event);
    }

    private String name(String nodeId) {
        return namesById.getOrDefault(nodeId, nodeId);
    }
}
