package io.nexus.api.cluster.heartbeat;

import io.nexus.api.cluster.ClusterView.Liveness;
import io.nexus.api.cluster.ClusterView.State;
import io.nexus.api.cluster.PeerReport;
import io.nexus.api.cluster.PeerReports;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
    private final Map<String, Watch> watches = new ConcurrentHashMap<>();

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
     * @param earlier the report before the latest one
     * @param sinceNanos the time of the latest reply, or of the first heartbeat if there has been no reply
     * @param trouble the reason why the latest heartbeat failed; empty if it succeeded
     * @param shown the state that was last logged
     */
    private record Watch(
            @Nullable PeerReport report,
            @Nullable PeerReport earlier,
            int missed,
            long sinceNanos,
            String trouble,
            State shown) {}

    /** Sets the peers to track and forgets all other nodes. */
    public void watch(Collection<String> nodeIds) {
        watches.keySet().retainAll(nodeIds);
        for (String nodeId : nodeIds) {
            watches.computeIfAbsent(nodeId, id -> new Watch(null, null, 0, nanos.getAsLong(), "", State.SUSPECT));
        }
    }

    public void answered(PeerReport report) {
        watches.computeIfPresent(
                report.nodeId(),
                (nodeId, before) ->
                        shown(nodeId, new Watch(report, before.report, 0, report.receivedNanos(), "", before.shown)));
    }

    public void missed(String nodeId, String trouble) {
        watches.computeIfPresent(
                nodeId,
                (id, before) -> shown(
                        id,
                        new Watch(
                                before.report,
                                before.earlier,
                                before.missed + 1,
                                before.sinceNanos,
                                trouble,
                                before.shown)));
    }

    public Liveness liveness(String nodeId) {
        Watch watch = watches.get(nodeId);
        return watch == null ? new Liveness(State.DOWN, -1) : liveness(watch);
    }

    @Override
    public @Nullable PeerReport report(String nodeId) {
        Watch watch = watches.get(nodeId);
        return watch == null ? null : watch.report;
    }

    @Override
    public List<PeerReport> reports() {
        return watches.values().stream()
                .map(Watch::report)
                .filter(Objects::nonNull)
                .toList();
    }

    /**
     * Returns, by segment, a term that the peer must have persisted: the lower of the terms in its last two reports.
     * The latest report alone is not proof, because a node can crash between raising its term and persisting it. This
     * method assumes that persisting takes less than one heartbeat interval.
     */
    public Map<Integer, Long> termsTold(String nodeId) {
        Watch watch = watches.get(nodeId);
        PeerReport last = watch == null ? null : watch.report;
        PeerReport earlier = watch == null ? null : watch.earlier;
        Map<Integer, Long> terms = new TreeMap<>();
        if (last != null && earlier != null) {
            last.hosted().forEach(segment -> {
                PeerReport.Copy now = last.copies().get(segment);
                PeerReport.Copy then = earlier.copies().get(segment);
                if (now != null && then != null) {
                    terms.put(segment, Math.min(now.term(), then.term()));
                }
            });
        }
        return terms;
    }

    /** Returns the failure text of each peer whose latest heartbeat failed. */
    public List<String> troubles() {
        return watches.values().stream()
                .map(Watch::trouble)
                .filter(trouble -> !trouble.isEmpty())
                .toList();
    }

    private Liveness liveness(Watch watch) {
        long age = nanos.getAsLong() - watch.sinceNanos;
        State state = age > settings.ttl().toNanos()
                ? State.DOWN
                : watch.report == null || watch.missed >= settings.suspectAfter() ? State.SUSPECT : State.UP;
        return new Liveness(state, watch.report == null ? -1 : TimeUnit.NANOSECONDS.toMillis(age));
    }

    private Watch shown(String nodeId, Watch watch) {
        State state = liveness(watch).state();
        if (state == watch.shown) {
            return watch;
        }
        log.atInfo()
                .addKeyValue("name", names.apply(nodeId))
                .addKeyValue("node", nodeId)
                .addKeyValue("state", state)
                .addKeyValue("because", watch.trouble)
                .log("A peer's state changed");
        return new Watch(watch.report, watch.earlier, watch.missed, watch.sinceNanos, watch.trouble, state);
    }
}
