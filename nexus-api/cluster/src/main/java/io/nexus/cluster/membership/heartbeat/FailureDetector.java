package io.nexus.cluster.membership.heartbeat;

import io.nexus.cluster.common.Warning;
import io.nexus.cluster.common.Warning.Kind;
import io.nexus.cluster.membership.ClusterView.Liveness;
import io.nexus.cluster.membership.ClusterView.State;
import io.nexus.cluster.membership.PeerReport;
import io.nexus.cluster.membership.PeerReports;
import io.nexus.cluster.peer.tls.TlsFailures;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Classifies each peer as UP, SUSPECT or DOWN from its heartbeat replies, and keeps its latest report. Only the cluster
 * thread writes; any thread may read.
 */
public final class FailureDetector implements PeerReports {
    private static final Logger log = LoggerFactory.getLogger(FailureDetector.class);

    private final HeartbeatSettings settings;
    private final LongSupplier nanos;
    private final UnaryOperator<String> names;
    private final Map<String, PeerState> peers = new ConcurrentHashMap<>();

    /**
     * @param names maps a node id to the node's name, for log messages
     */
    public FailureDetector(HeartbeatSettings settings, LongSupplier nanos, UnaryOperator<String> names) {
        this.settings = settings;
        this.nanos = nanos;
        this.names = names;
    }

    /**
     * The heartbeat history of one peer.
     *
     * @param previousReport the report before the latest one
     * @param sinceNanos the time of the latest reply, or of the first heartbeat if there has been no reply
     * @param failure the reason why the latest heartbeat failed; empty if it succeeded
     * @param loggedState the state that was last logged
     */
    private record PeerState(
            @Nullable PeerReport report,
            @Nullable PeerReport previousReport,
            int consecutiveFailures,
            long sinceNanos,
            String failure,
            State loggedState) {}

    /** Sets the peers to track and forgets all other nodes. */
    public void setPeers(Collection<String> nodeIds) {
        peers.keySet().retainAll(nodeIds);
        for (String nodeId : nodeIds) {
            peers.computeIfAbsent(nodeId, id -> new PeerState(null, null, 0, nanos.getAsLong(), "", State.SUSPECT));
        }
    }

    public void recordReply(PeerReport report) {
        peers.computeIfPresent(
                report.nodeId(),
                (nodeId, before) -> logStateChange(
                        nodeId,
                        new PeerState(report, before.report, 0, report.receivedNanos(), "", before.loggedState)));
    }

    public void recordFailure(String nodeId, String failure) {
        peers.computeIfPresent(
                nodeId,
                (id, before) -> logStateChange(
                        id,
                        new PeerState(
                                before.report,
                                before.previousReport,
                                before.consecutiveFailures + 1,
                                before.sinceNanos,
                                failure,
                                before.loggedState)));
    }

    boolean tracks(String nodeId) {
        return peers.containsKey(nodeId);
    }

    public Liveness liveness(String nodeId) {
        PeerState peer = peers.get(nodeId);
        return peer == null ? new Liveness(State.DOWN, -1) : liveness(peer);
    }

    /** Returns whether the peer's latest heartbeats have failed. Unlike SUSPECT, this is false before the first attempts end. */
    public boolean isFailing(String nodeId) {
        PeerState peer = peers.get(nodeId);
        return peer != null && peer.consecutiveFailures >= settings.suspectAfter();
    }

    @Override
    public @Nullable PeerReport report(String nodeId) {
        PeerState peer = peers.get(nodeId);
        return peer == null ? null : peer.report;
    }

    @Override
    public List<PeerReport> reports() {
        List<PeerReport> reports = new ArrayList<>();
        for (PeerState peer : peers.values()) {
            PeerReport report = peer.report();
            if (report != null) {
                reports.add(report);
            }
        }
        return reports;
    }

    /**
     * Returns, by segment, a term that the peer must have persisted: the lower of the terms in its last two reports.
     * The latest report alone is not proof, because a node can crash between raising its term and persisting it. This
     * method assumes that persisting takes less than one heartbeat interval.
     */
    public Map<Integer, Long> persistedTerms(String nodeId) {
        PeerState peer = peers.get(nodeId);
        PeerReport last = peer == null ? null : peer.report;
        PeerReport previousReport = peer == null ? null : peer.previousReport;
        Map<Integer, Long> terms = new TreeMap<>();
        if (last != null && previousReport != null) {
            last.hosted().forEach(segment -> {
                PeerReport.Replica latestReplica = last.replicas().get(segment);
                PeerReport.Replica previousReplica = previousReport.replicas().get(segment);
                if (latestReplica != null && previousReplica != null) {
                    terms.put(segment, Math.min(latestReplica.term(), previousReplica.term()));
                }
            });
        }
        return terms;
    }

    /** Returns the failure text of each peer whose latest heartbeat failed. */
    public List<String> failures() {
        return peers.values().stream()
                .map(PeerState::failure)
                .filter(failure -> !failure.isEmpty())
                .toList();
    }

    /** Describes each peer whose latest heartbeat failed because of a certificate or a TLS setting. */
    public List<Warning> tlsFailures() {
        return peers.entrySet().stream()
                .filter(peer -> TlsFailures.isTlsFailure(peer.getValue().failure))
                .map(peer -> Kind.PEER_TLS_FAILED.about(
                        peer.getKey(),
                        "cannot call node " + names.apply(peer.getKey()) + ": " + peer.getValue().failure))
                .sorted(Comparator.comparing(Warning::message))
                .toList();
    }

    /** Describes each peer that refused its latest heartbeat because its disk is stalled. */
    public List<Warning> stalledDisks() {
        return peers.entrySet().stream()
                .filter(peer -> peer.getValue().failure.endsWith(HeartbeatResponder.DISK_STALLED))
                .map(peer -> Kind.DISK_STALLED.about(
                        peer.getKey(), "the disk of node " + names.apply(peer.getKey()) + " is stalled"))
                .sorted(Comparator.comparing(Warning::message))
                .toList();
    }

    private Liveness liveness(PeerState peer) {
        long age = nanos.getAsLong() - peer.sinceNanos;
        State state = age > settings.ttl().toNanos()
                ? State.DOWN
                : peer.report == null || peer.consecutiveFailures >= settings.suspectAfter() ? State.SUSPECT : State.UP;
        return new Liveness(state, peer.report == null ? -1 : TimeUnit.NANOSECONDS.toMillis(age));
    }

    private PeerState logStateChange(String nodeId, PeerState peer) {
        State state = liveness(peer).state();
        if (state == peer.loggedState) {
            return peer;
        }
        log.atInfo()
                .addKeyValue("name", names.apply(nodeId))
                .addKeyValue("node", nodeId)
                .addKeyValue("state", state)
                .addKeyValue("because", peer.failure)
                .log("A peer's state changed");
        return new PeerState(
                peer.report, peer.previousReport, peer.consecutiveFailures, peer.sinceNanos, peer.failure, state);
    }
}
