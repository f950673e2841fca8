package io.nexus.cluster.raft.election;

import io.grpc.Channel;
import io.grpc.stub.StreamObserver;
import io.nexus.cluster.common.concurrent.Threads;
import io.nexus.cluster.peer.Peers;
import io.nexus.cluster.peer.v1.OwnerGoneReply;
import io.nexus.cluster.peer.v1.OwnerGoneRequest;
import io.nexus.cluster.peer.v1.SuccessionClaim;
import io.nexus.cluster.peer.v1.SuccessionServiceGrpc;
import io.nexus.cluster.raft.HostedGroup;
import io.nexus.cluster.raft.group.RatisGroups;
import io.nexus.cluster.raft.metrics.ConsensusMetrics;
import io.nexus.cluster.raft.transport.RaftPort;
import io.nexus.cluster.raft.workaround.RaftAddressResolver;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import org.apache.ratis.protocol.RaftPeer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts an election as soon as the leader's process has died, instead of after the election timeout.
 *
 * <p>A follower considers the leader dead if the leader's Raft connection has closed and its Raft port refuses new
 * ones. The follower then notifies the other replicas. When all survivors have sent a notice, the one that
 * {@link CandidateSelector} chooses starts an election.
 *
 * <p>Ratis refuses this request once it has seen a later term, so each term has at most one such election, and
 * {@code ForcedElectionLimiter} limits it to one round. Votes are counted as usual, so a false alarm can cause a leader
 * change but never a wrong result. All other failures (a partition, a frozen process, a silent survivor, a candidate
 * that also dies) are left to the Ratis timeouts.
 *
 * <p>Any thread may call {@link #connectionClosed} and the gRPC service. All other work runs on one thread, which may
 * block on a connection attempt. Starting an election waits for the disk, so a separate pool starts several in
 * parallel.
 */
public final class FastFailover extends SuccessionServiceGrpc.SuccessionServiceImplBase implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(FastFailover.class);
    private static final long NOTICE_TIMEOUT_MILLIS = 1_000;
    /** The port is probed repeatedly, because an orderly shutdown closes it slightly later than the connections. */
    private static final int MAX_PORT_PROBES = 10;

    private static final long PORT_PROBE_INTERVAL_MILLIS = 50;
    /** Lets the last entries from the closed connection reach the log, whose end determines the candidate. */
    private static final long LOG_SETTLE_MILLIS = 20;

    private static final int MAX_PARALLEL_ELECTIONS = 8;
    private static final long IDLE_THREAD_TIMEOUT_SECONDS = 10;

    private final RatisGroups groups;
    private final Peers peers;
    private final IntFunction<List<String>> preference;
    private final Predicate<String> mayLead;
    private final ConsensusMetrics metrics;
    private final FailoverNotices notices = new FailoverNotices();
    /** For each segment, the last term in which this replica tried to replace the leader. */
    private final Map<Integer, Long> lastAttemptedTerms = new HashMap<>();

    private final ScheduledThreadPoolExecutor thread =
            Threads.daemons("raft-failover").scheduler();
    private final ThreadPoolExecutor electionPool =
            Threads.daemons("raft-candidate").fixedPool(MAX_PARALLEL_ELECTIONS, new LinkedBlockingQueue<>());

    /**
     * @param preference returns the nodes assigned to a segment, with the preferred leader first
     * @param mayLead returns false for a node that is drained or still loading its segments
     */
    public FastFailover(
            RatisGroups groups,
            Peers peers,
            IntFunction<List<String>> preference,
            Predicate<String> mayLead,
            ConsensusMetrics metrics) {
        this.groups = groups;
        this.peers = peers;
        this.preference = preference;
        this.mayLead = mayLead;
        this.metrics = metrics;
        thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        electionPool.setKeepAliveTime(IDLE_THREAD_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        electionPool.allowCoreThreadTimeOut(true);
        electionPool.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy());
    }

    /** Handles the close of an inbound Raft connection from the given node. */
    public void connectionClosed(String nodeId) {
        schedule(0, () -> probe(nodeId, MAX_PORT_PROBES));
    }

    @Override
    public void ownerGone(OwnerGoneRequest notice, StreamObserver<OwnerGoneReply> observer) {
        schedule(0, () -> {
            notices.add(notice, System.nanoTime());
            if (notices.has(notice.getGone(), groups.nodeId(), System.nanoTime())) {
                startElectionsIfCandidate(notice.getGone());
            }
        });
        observer.onNext(OwnerGoneReply.getDefaultInstance());
        observer.onCompleted();
    }

    @Override
    public void close() {
        thread.shutdownNow();
        electionPool.shutdown();
    }

    /* --------------- on the failover thread --------------- */

    private void probe(String nodeId, int probesLeft) {
        List<HostedGroup> led = ledBy(nodeId);
        if (led.isEmpty() || notices.has(nodeId, groups.nodeId(), System.nanoTime())) {
            return;
        }
        Optional<RaftPeer> formerLeader = led.stream()
                .flatMap(group -> group.peers().stream())
                .filter(peer -> peer.getId().toString().equals(nodeId))
                .map(peer -> RaftAddressResolver.resolve(peer, peers))
                .findFirst();
        if (formerLeader.isPresent()
                && RaftPort.refusesConnections(formerLeader.get().getAddress())) {
            schedule(LOG_SETTLE_MILLIS, () -> reportDeadLeader(nodeId));
        } else if (probesLeft > 1) {
            schedule(PORT_PROBE_INTERVAL_MILLIS, () -> probe(nodeId, probesLeft - 1));
        } else {
            metrics.failover("alive");
        }
    }

    private void reportDeadLeader(String deadNode) {
        List<HostedGroup> led = ledBy(deadNode);
        if (!led.isEmpty() && !notices.has(deadNode, groups.nodeId(), System.nanoTime())) {
            notifySurvivors(deadNode, led);
            startElectionsIfCandidate(deadNode);
        }
    }

    private void notifySurvivors(String deadNode, List<HostedGroup> led) {
        OwnerGoneRequest notice = OwnerGoneRequest.newBuilder()
                .setFrom(groups.nodeId())
                .setGone(deadNode)
                .addAllClaims(led.stream().map(this::claim).toList())
                .build();
        notices.add(notice, System.nanoTime());
        Collection<String> others = new TreeSet<>();
        led.forEach(group -> others.addAll(group.members()));
        others.removeAll(List.of(deadNode, groups.nodeId()));
        for (String other : others) {
            Channel channel = peers.live(other);
            if (channel != null) {
                SuccessionServiceGrpc.newStub(channel)
                        .withDeadlineAfter(NOTICE_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                        .ownerGone(notice, new NoticeObserver(other));
            }
        }
    }

    private SuccessionClaim claim(HostedGroup group) {
        return SuccessionClaim.newBuilder()
                .setSegment(group.segment())
                .setLastTerm(group.lastLogTerm())
                .setLastIndex(Math.max(0, group.lastLogIndex()))
                .setWilling(mayLead.test(groups.nodeId()) && !group.machine().installing())
                .build();
    }

    private void startElectionsIfCandidate(String deadNode) {
        long now = System.nanoTime();
        for (HostedGroup group : ledBy(deadNode)) {
            int segment = group.segment();
            long term = group.currentTerm();
            Collection<String> survivors = new TreeSet<>(group.members());
            survivors.remove(deadNode);
            boolean isCandidate = CandidateSelector.select(
                            survivors, notices.claims(deadNode, segment, now), preference.apply(segment))
                    .filter(groups.nodeId()::equals)
                    .isPresent();
            if (isCandidate && !Objects.equals(lastAttemptedTerms.put(segment, term), term)) {
                electionPool.execute(() -> runAndLogFailure(() -> startElection(group, deadNode)));
            }
        }
    }

    private void startElection(HostedGroup group, String deadNode) {
        boolean started = false;
        try {
            started = group.startElection(deadNode);
        } catch (IOException e) {
            LOG.atInfo().addKeyValue("segment", group.segment()).setCause(e).log("Failed to start an election");
        }
        metrics.failover(started ? "stood" : "refused");
        LOG.atInfo()
                .addKeyValue("segment", group.segment())
                .addKeyValue("gone", deadNode)
                .addKeyValue("stands", started)
                .log("The leader's process has died; requested an election");
    }

    private List<HostedGroup> ledBy(String nodeId) {
        return groups.hosted().stream()
                .filter(group -> group.stopReason() == null && nodeId.equals(group.leader()))
                .toList();
    }

    private void schedule(long millis, Runnable task) {
        try {
            var unused = thread.schedule(() -> runAndLogFailure(task), millis, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException closed) {
            LOG.atDebug().log("Dropped a failover task after shutdown");
        }
    }

    private static void runAndLogFailure(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException e) {
            LOG.atError().setCause(e).log("Fast failover failed; falling back to the election timeout");
        }
    }

    /**
     * Logs a notice that could not be delivered. The survivors then cannot agree, and wait for the election timeout.
     */
    private record NoticeObserver(String nodeId) implements StreamObserver<OwnerGoneReply> {
        @Override
        public void onNext(OwnerGoneReply reply) {}

        @Override
        public void onCompleted() {}

        @Override
        public void onError(Throwable failure) {
            LOG.atInfo()
                    .addKeyValue("peer", nodeId)
                    .addKeyValue("why", failure.getMessage())
                    .log("Failed to notify a peer that the leader has died");
        }
    }
}
