package io.nexus.server.service.read;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.cluster.membership.BrokenLink;
import io.nexus.cluster.membership.ClusterView;
import io.nexus.server.service.directory.PoolDirectory;
import io.nexus.statemachine.model.ClusterChanges;
import io.nexus.statemachine.model.ClusterPlan;
import java.time.Duration;
import java.util.List;

/**
 * The view of the cluster from which lookups, watches and backups take the staleness that they report. In this view, an
 * {@linkplain PoolDirectory#isUnused unused} segment that has lost its leader is as fresh as the catalogue.
 *
 * <p>A pool enters the catalogue before its first allocation and leaves it after its last. If the catalogue as of one
 * second ago lists no pool in a segment, that segment therefore had no allocation one second ago. Thread-safe.
 */
public record UnusedSegmentView(ClusterView cluster, PoolDirectory pools) implements ClusterView {
    /** Heartbeats keep a replica fresher than this, so a healthy cluster never pays for the search of the pools. */
    private static final long HEALTHY_STALENESS_MILLIS = 2_000;

    @Override
    public long stalenessMillis(int segment) {
        long own = cluster.stalenessMillis(segment);
        if (own >= 0 && own <= HEALTHY_STALENESS_MILLIS) {
            return own;
        }
        long catalogue = cluster.stalenessMillis(META_SEGMENT); // before the pools, so that they are at least this new
        return catalogue >= 0 && (own < 0 || catalogue < own) && pools.isUnused(segment) ? catalogue : own;
    }

    @Override
    public String selfId() {
        return cluster.selfId();
    }

    @Override
    public ClusterPlan plan() {
        return cluster.plan();
    }

    @Override
    public ClusterChanges changes() {
        return cluster.changes();
    }

    @Override
    public boolean lostMemberWithin(Duration time) {
        return cluster.lostMemberWithin(time);
    }

    @Override
    public Liveness liveness(String nodeId) {
        return cluster.liveness(nodeId);
    }

    @Override
    public List<BrokenLink> brokenLinks() {
        return cluster.brokenLinks();
    }
}
