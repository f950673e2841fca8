package io.nexus.api.raft.election;

import io.grpc.Channel;
import io.grpc.stub.StreamObserver;
import io.nexus.api.common.concurrent.Threads;
import io.nexus.api.peer.Peers;
import io.nexus.api.peer.v1.OwnerGoneReply;
import io.nexus.api.peer.v1.OwnerGoneRequest;
import io.nexus.api.peer.v1.SuccessionClaim;
import io.nexus.api.peer.v1.SuccessionServiceGrpc;
import io.nexus.api.raft.HostedGroup;
import io.nexus.api.raft.group.RatisGroups;
import io.nexus.api.raft.metrics.ConsensusMetrics;
import io.nexus.api.raft.transport.RaftPort;
import io.nexus.api.raft.workaround.RaftAddressResolver;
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
 * Starts an election as soon as the leader's process has died, instead of after the Ratis election timeout of one to
 * two seconds.
 *
 * <p>A follower considers the leader dead if the leader's Raft connection has closed and its Raft port refuses new
 * ones. The follower then notifies the other replicas. When all survivors have sent a notice, the one that
 * {@link CandidateSelector} chooses starts an election.
 *
 * <p>Ratis refuses this request once it has seen a later term, so each term has at most one such election, and
 * {@link ForcedElectionLimiter} limits it to one round. Votes are counted as usual, so a false alarm can cause a leader
 * change but never a wrong result. All other failures (a partition, a frozen process, a silent survivor, a candidate
 * that also dies) are left to the Ratis timeouts.
 *
 * <p>Any thread may call {@link #ended} and the gRPC service. All other work runs on one thread, which may block on a
 * connection attempt. Starting an election waits for the disk, so a separate pool starts several in parallel.
 */
public final class FastFailover extends SuccessionServiceGrpc.SuccessionServiceImplBase implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(FastFailover.class);
    private static final long TELL_MILLIS = 1_000;
    /** The port is probed repeatedly, because an orderly shutdown closes it slightly later than the connections. */
    private static final int LOOKS = 10;

    private static final long LOOK_MILLIS = 50;
    /** Lets the last entries from the closed connection reach the log, whose end determines the candidate. */
    private static final long ARRIVE_MILLIS = 20;

    private static final int STANDING_MAX = 8;
    private static final long IDLE_SECONDS = 10;

    private final RatisGroups groups;
    private final Peers peers;
    private final IntFunction<List<String>> preference;
    private final Predicate<String> mayLead;
    private final ConsensusMetrics metrics;
    private final FailoverNotices notices = new FailoverNotices();
    /** For each segment, the last term in which this replica tried to replace the leader. */
    private final Map<Integer, Long> claimed = new HashMap<>();

    private final ScheduledThreadPoolExecutor thread =
            Threads.daemons("raft-failover").scheduler();
    private final ThreadPoolExecutor standing =
            Threads.daemons("raft-candidate").fixedPool(STANDING_MAX, new LinkedBlockingQueue<>());

    /**
     * Creates the service.
     *
     * @param preference returns the nodes assigned to a segment, with the preferred leader first
     * @param mayLead returns false for a drained node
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
        standing.setKeepAliveTime(IDLE_SECONDS, TimeUnit.SECONDS);
        standing.allowCoreThreadTimeOut(true);
        standing.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy());
    }

    /** Handles the close of an inbound Raft connection from the given node. */
    public void ended(String nodeId) {
        after(0, () -> look(nodeId, LOOKS));
    }

    @Override
    public void ownerGone(OwnerGoneRequest notice, StreamObserver<OwnerGoneReply> observer) {
        after(0, () -> {
            notices.add(notice, System.nanoTime());
            if (notices.has(notice.getGone(), groups.nodeId(), System.nanoTime())) {
                decide(notice.getGone());
            }
        });
        observer.onNext(OwnerGoneReply.getDefaultInstance());
        observer.onCompleted();
    }

    @Override
    public void close() {
        thread.shutdownNow();
        standing.shutdown();
    }

    /* --------------- on the failover thread --------------- */

    private void look(String nodeId, int looks) {
        List<HostedGroup> led = ledBy(nodeId);
        if (led.isEmpty() || notices.has(nodeId, groups.nodeId(), System.nanoTime())) {
            return;
        }
        Optional<RaftPeer> former = led.stream()
                .flatMap(group -> group.peers().stream())
                .filter(peer -> peer.getId().toString().equals(nodeId))
                .map(peer -> RaftAddressResolver.resolve(peer, peers))
                .findFirst();
        if (former.isPresent() && RaftPort.refuses(former.get().getAddress())) {
            after(ARRIVE_MILLIS, () -> report(nodeId));
        } else if (looks > 1) {
            after(LOOK_MILLIS, () -> look(nodeId, looks - 1));
        } else {
            metrics.succession("alive");
        }
    }

    private void report(String gone) {
        List<HostedGroup> led = ledBy(gone);
        if (!led.isEmpty() && !notices.has(gone, groups.nodeId(), System.nanoTime())) {
            tell(gone, led);
            decide(gone);
        }
    }

    private void tell(String gone, List<HostedGroup> led) {
        OwnerGoneRequest notice = OwnerGoneRequest.newBuilder()
                .setFrom(groups.nodeId())
                .setGone(gone)
                .addAllClaims(led.stream().map(this::claim).toList())
                .build();
        notices.add(notice, System.nanoTime());
        Collection<String> others = new TreeSet<>();
        led.forEach(group -> others.addAll(group.members()));
        others.removeAll(List.of(gone, groups.nodeId()));
        for (String other : others) {
            Channel channel = peers.live(other);
            if (channel != null) {
                SuccessionServiceGrpc.newStub(channel)
                        .withDeadlineAfter(TELL_MILLIS, TimeUnit.MILLISECONDS)
                        .ownerGone(notice, new Told(other));
            }
        }
    }

    private SuccessionClaim claim(HostedGroup group) {
        return SuccessionClaim.newBuilder()
                .setSegment(group.segment())
                .setLastTerm(group.logEndTerm())
                .setLastIndex(Math.max(0, group.logEnd()))
                .setWilling(mayLead.test(groups.nodeId()) && !group.machine().installing())
                .build();
    }

    private void decide(String gone) {
        long now = System.nanoTime();
        for (HostedGroup group : ledBy(gone)) {
            int segment = group.segment();
            long term = group.heardTerm();
            Collection<String> left = new TreeSet<>(group.members());
            left.remove(gone);
            boolean isHeir = CandidateSelector.heir(left, notices.claims(gone, segment, now), preference.apply(segment))
                    .filter(groups.nodeId()::equals)
                    .isPresent();
            if (isHeir && !Objects.equals(claimed.put(segment, term), term)) {
                standing.execute(() -> guarded(() -> stand(group, gone)));
            }
        }
    }

    private void stand(HostedGroup group, String gone) {
        boolean stands = false;
        try {
            stands = group.stand(gone);
        } catch (IOException e) {
            LOG.atInfo().addKeyValue("segment", group.segment()).setCause(e).log("Failed to start an election");
        }
        metrics.succession(stands ? "stood" : "refused");
        LOG.atInfo()
                .addKeyValue("segment", group.segment())
                .addKeyValue("gone", gone)
                .addKeyValue("stands", stands)
                .log("The leader's process has died; starting an election");
    }

    private List<HostedGroup> ledBy(String nodeId) {
        return groups.hosted().stream()
                .filter(group -> group.stoppedBecause() == null && nodeId.equals(group.leader()))
                .toList();
    }

    private void after(long millis, Runnable task) {
        try {
            var unused = thread.schedule(() -> guarded(task), millis, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException closed) {
            LOG.atDebug().log("Dropped a failover task after shutdown");
        }
    }

    private static void guarded(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException e) {
            LOG.atError().setCause(e).log("Fast failover failed; falling back to the election timeout");
        }
    }

    /**
     * Logs a notice that could not be delivered. The survivors then cannot agree, and wait for the election timeout.
     */
    private record Told(String nodeId) implements StreamObserver<OwnerGoneReply> {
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
