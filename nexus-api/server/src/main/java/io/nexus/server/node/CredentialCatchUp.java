package io.nexus.server.node;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.cluster.membership.ClusterView;
import io.nexus.server.service.access.CredentialDirectory;
import io.nexus.server.service.access.CredentialReplica;
import io.nexus.server.service.read.ReplicaFreshness;
import io.nexus.statemachine.model.Credential;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Tracks the catch-up of the credentials after this node's start. The catch-up counts as failed after a short wait if
 * the node reaches no majority of the meta group, and after a long wait in any case. The node keeps trying afterwards.
 * Thread-safe; never blocks.
 */
final class CredentialCatchUp implements CredentialReplica {
    static final Duration WAIT_WITHOUT_QUORUM = Duration.ofSeconds(10);
    static final Duration WAIT_MAX = Duration.ofSeconds(30);

    private final CredentialDirectory directory;
    private final ClusterView cluster;
    private final LongSupplier nanos;
    private final long startNanos;
    private final boolean startedEmpty;

    private volatile long joinNanos;
    private volatile boolean hasJoined;
    private volatile boolean hasFailed;
    private volatile boolean isComplete;

    /** Call it before the directory receives a change set. */
    CredentialCatchUp(CredentialDirectory directory, ClusterView cluster, LongSupplier nanos) {
        this.directory = directory;
        this.cluster = cluster;
        this.nanos = nanos;
        this.startNanos = nanos.getAsLong();
        this.startedEmpty = !directory.isLoaded();
    }

    /** Starts the wait. Call it once the node runs its Raft groups and heartbeats. */
    void onJoined() {
        joinNanos = nanos.getAsLong();
        hasJoined = true;
    }

    @Override
    public List<Credential> credentials() {
        return directory.credentials();
    }

    @Override
    public State state() {
        if (isComplete) {
            return State.CAUGHT_UP;
        }
        if (!hasJoined) {
            // The operator needs the status of a node that cannot find its cluster or start its Raft groups.
            return hasPassed(startNanos, startedEmpty ? WAIT_WITHOUT_QUORUM : WAIT_MAX)
                    ? State.EMPTY
                    : State.CATCHING_UP;
        }
        if (hasChangesFromBeforeStart()) {
            isComplete = true;
            return State.CAUGHT_UP;
        }
        // The failure is remembered, so that lookups do not stop again when the peers return.
        if (!hasFailed && hasPassed(joinNanos, reachesMetaQuorum() ? WAIT_MAX : WAIT_WITHOUT_QUORUM)) {
            hasFailed = true;
        }
        return !hasFailed ? State.CATCHING_UP : startedEmpty ? State.EMPTY : State.OUTDATED;
    }

    @Override
    public boolean isRecent() {
        return !ReplicaFreshness.isCatalogueStale(cluster);
    }

    /** Returns false while this node would mistake what it has not received yet for a cluster without pools. */
    boolean hasCatalogue() {
        return isComplete || (hasJoined && (!startedEmpty || (state() != State.CATCHING_UP && directory.isLoaded())));
    }

    private boolean hasChangesFromBeforeStart() {
        long uptimeMillis = TimeUnit.NANOSECONDS.toMillis(nanos.getAsLong() - startNanos);
        long stalenessMillis = cluster.stalenessMillis(META_SEGMENT);
        // The staleness describes the store, which applies a change set before the directory does.
        return stalenessMillis >= 0 && stalenessMillis <= uptimeMillis && directory.matchesStore();
    }

    private boolean reachesMetaQuorum() {
        List<String> voters = cluster.plan().voters(META_SEGMENT);
        long up = voters.stream()
                .filter(voter -> cluster.liveness(voter).state() == ClusterView.State.UP)
                .count();
        return up > voters.size() / 2;
    }

    private boolean hasPassed(long sinceNanos, Duration wait) {
        return nanos.getAsLong() - sinceNanos >= wait.toNanos();
    }
}
