package io.nexus.cluster.membership;

import io.nexus.cluster.common.concurrent.EventThread;
import io.nexus.cluster.membership.clock.ClockGuard;
import io.nexus.cluster.membership.clock.LeaseClock;
import io.nexus.cluster.membership.heartbeat.FailureDetector;
import io.nexus.cluster.membership.heartbeat.FreshnessTracker;
import io.nexus.cluster.membership.heartbeat.HeartbeatResponder;
import io.nexus.cluster.membership.heartbeat.HeartbeatSender;
import io.nexus.cluster.membership.heartbeat.HeartbeatSettings;
import io.nexus.cluster.membership.heartbeat.ObservedCluster;
import io.nexus.cluster.membership.heartbeat.QuorumLeadershipCheck;
import io.nexus.cluster.membership.identity.NodeIdentity;
import io.nexus.cluster.membership.identity.StoredIdentity;
import io.nexus.cluster.peer.v1.HeartbeatReply;
import io.nexus.statemachine.model.NodeEntry;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;

/** A node of a {@link StalenessWorld}: its clock, the real heartbeats, proofs and ages, and its part in the small Raft. */
final class StalenessNode {
    private final StalenessWorld world;
    final String id;
    private final boolean member;
    private final List<String> members;
    private final FakeGroups groups = new FakeGroups();
    private final FakeStore store = new FakeStore();
    private final TurnExecutor thread = new TurnExecutor();
    private final long shift;
    private final FreshnessTracker freshness;
    private final QuorumLeadershipCheck proofs;
    private final HeartbeatResponder answers;
    final HeartbeatSender heartbeats;
    final ClusterView view;
    boolean paused;
    int term;
    int applied;
    private boolean elected;
    private List<Integer> log = new ArrayList<>();
    private final Map<String, Integer> matched = new HashMap<>();
    private final Map<Integer, Integer> votes = new HashMap<>();

    StalenessNode(StalenessWorld world, String id, boolean member, List<String> members) {
        this.world = world;
        this.shift = world.random.nextLong() / 4;
        this.id = id;
        this.member = member;
        this.members = members;
        NodeIdentity identity = new NodeIdentity(StoredIdentity.blank(id), saved -> {}, () -> {});
        identity.joinRunningCluster(world.plan);
        TopologyTracker layout = new TopologyTracker(identity, store.segment(0), Runnable::run);
        LocalState self = new LocalState(id, groups, store, segment -> true, this::nanos);
        ClockGuard guard = new ClockGuard(() -> Instant.EPOCH, this::nanos, ClockGuard.Settings.DEFAULT);
        LeaseClock clock = new LeaseClock(guard, this::nanos, ClockGuard.Settings.DEFAULT.max(), () -> 1);
        FailureDetector watch = new FailureDetector(HeartbeatSettings.DEFAULT, this::nanos, name -> name);
        EventThread events = new EventThread(thread);
        HeartbeatTransport wire = this::send;
        freshness = new FreshnessTracker(self::position, this::nanos);
        proofs = new QuorumLeadershipCheck(self, wire, events, Runnable::run, this::proven);
        answers = new HeartbeatResponder(self, layout, proofs, (segment, ofTerm, owner) -> {}, clock);
        heartbeats = new HeartbeatSender(
                self,
                layout,
                wire,
                HeartbeatSettings.DEFAULT,
                events,
                new HeartbeatSender.Consumers(proofs, watch, freshness, (segment, ofTerm, owner) -> {}, clock));
        view = new ObservedCluster(self, layout, watch, freshness, List::of);
        apply(0);
        if (member) {
            follow(0);
        }
    }

    private long nanos() {
        return world.now + shift;
    }

    private void proven(int segment, QuorumLeadershipCheck.Confirmation proof) {
        long asOf = world.mutation == StalenessWorld.Mutation.AS_OF_THE_ANSWER ? nanos() : proof.asOfNanos();
        freshness.recordLeadership(segment, asOf);
    }

    void work() {
        if (!paused) {
            thread.runAll();
        }
    }

    void timer() {
        if (thread.hasTimer()) {
            thread.fireTimer();
        }
    }

    void pauseOrGoOn() {
        paused = paused ? world.random.nextInt(3) != 0 : world.random.nextInt(4) == 0;
    }

    private void tell(StalenessNode to, Runnable arrival) {
        world.network.add(new StalenessWorld.Message(this, to, arrival));
    }

    private CompletableFuture<HeartbeatReply> send(String to, io.nexus.cluster.peer.v1.HeartbeatRequest request) {
        CompletableFuture<HeartbeatReply> future = new CompletableFuture<>();
        StalenessNode other = world.nodes.get(
                world.plan.nodes().stream().map(NodeEntry::nodeId).toList().indexOf(to));
        tell(other, () -> {
            HeartbeatReply reply = other.answers.respond(request);
            other.tell(this, () -> {
                if (world.random.nextInt(8) == 0) {
                    future.completeExceptionally(new TimeoutException());
                } else {
                    future.complete(reply);
                }
            });
        });
        return future;
    }

    /* --------------- the log --------------- */

    boolean leads() {
        return groups.group(StalenessWorld.SEGMENT).leaderReady();
    }

    private void follow(int newTerm) {
        term = newTerm;
        elected = false;
        groups.follows(StalenessWorld.SEGMENT, newTerm, null, members);
    }

    void apply(int seq) {
        applied = seq;
        store.at(StalenessWorld.SEGMENT, 1, seq);
    }

    void stand() {
        if (!member || paused || elected || world.random.nextInt(5) != 0) {
            return;
        }
        int standing = term + 1;
        follow(standing);
        int length = log.size();
        int lastTerm = lastTerm();
        votes.put(standing, 1);
        for (StalenessNode voter : world.nodes.subList(0, StalenessWorld.MEMBERS)) {
            if (voter != this) {
                tell(voter, () -> voter.askedForVote(this, standing, lastTerm, length));
            }
        }
    }

    private void askedForVote(StalenessNode candidate, int standing, int lastTerm, int length) {
        if (standing <= term) {
            return;
        }
        follow(standing);
        boolean asLong = lastTerm > lastTerm() || (lastTerm == lastTerm() && length >= log.size());
        if (asLong) {
            tell(candidate, () -> candidate.gotVote(standing));
        }
    }

    private void gotVote(int standing) {
        if (votes.merge(standing, 1, Integer::sum) * 2 > StalenessWorld.MEMBERS && term == standing && !elected) {
            elected = true;
            world.newestTerm = Math.max(world.newestTerm, standing);
            matched.clear();
            log.add(standing);
            replicate();
        }
    }

    void write() {
        if (leads() && !paused && log.size() - applied < 5) {
            log.add(term);
            replicate();
        }
    }

    void replicate() {
        if (!elected || paused) {
            return;
        }
        List<Integer> sent = List.copyOf(log);
        int inTerm = term;
        int commit = leads() ? applied : 0;
        for (StalenessNode to : world.nodes.subList(0, StalenessWorld.MEMBERS)) {
            if (to != this) {
                tell(to, () -> to.append(this, inTerm, sent, commit));
            }
        }
    }

    private void append(StalenessNode leader, int inTerm, List<Integer> theirs, int commit) {
        if (inTerm < term) {
            return;
        }
        boolean sameLeader = inTerm == term && lastTerm() == inTerm;
        if (inTerm > term) {
            follow(inTerm);
        }
        if (!sameLeader || theirs.size() > log.size()) {
            log = new ArrayList<>(theirs);
        }
        apply(Math.max(applied, commit));
        if (world.mutation == StalenessWorld.Mutation.UNPROVEN_LEADER) {
            freshness.observe(StalenessWorld.SEGMENT, 1, commit, nanos());
        }
        int length = log.size();
        tell(leader, () -> leader.appended(this, inTerm, length));
    }

    private void appended(StalenessNode from, int inTerm, int length) {
        if (!elected || inTerm != term) {
            return;
        }
        matched.merge(from.id, length, Math::max);
        // With three members one other makes the majority.
        int decided =
                matched.values().stream().mapToInt(Integer::intValue).max().orElse(0);
        if (decided > applied && log.get(decided - 1) == term) {
            apply(decided);
            for (int seq = 1; seq <= decided; seq++) {
                world.acknowledged.putIfAbsent(seq, world.now);
            }
            groups.leads(StalenessWorld.SEGMENT, term, id, members);
        }
    }

    private int lastTerm() {
        return log.isEmpty() ? 0 : log.get(log.size() - 1);
    }
}
