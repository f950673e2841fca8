package io.nexus.cluster.membership;

import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.NodeEntry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Three members and a follower of one segment, on one thread and in one time, of which each node's own clock is a shift.
 * Heartbeats, proofs and ages are the real ones; the log between the members is a Raft of whole logs, small enough to be
 * seen right: a member votes once in a term and for no shorter log, and an entry is acknowledged when a majority has it.
 */
final class StalenessWorld {
    static final int SEGMENT = 1;
    static final int MEMBERS = 3;
    private static final int NODES = 4;

    enum Mutation {
        NONE,
        /** What a leader sends to its members counts as its head at the moment of arrival. */
        UNPROVEN_LEADER,
        /** A majority's agreement counts from when it came. */
        AS_OF_THE_ANSWER
    }

    /** How often something happened that a test wants to have happened. */
    static final class Tally {
        long claims;
        long staleClaims;
        long deposedClaims;
        long fresh;
    }

    final Random random;
    final Mutation mutation;
    private final Tally tally;
    final ClusterPlan plan;
    final List<StalenessNode> nodes = new ArrayList<>();
    final List<Message> network = new ArrayList<>();
    private final Set<String> cuts = new HashSet<>();
    /** When each write was acknowledged, in true time. */
    final Map<Integer, Long> acknowledged = new HashMap<>();

    long now = 1_000_000_000L;
    int newestTerm;
    private @Nullable String violation;

    record Message(StalenessNode from, StalenessNode to, Runnable arrival) {}

    StalenessWorld(long seed, Mutation mutation, Tally tally) {
        this.random = new Random(seed);
        this.mutation = mutation;
        this.tally = tally;
        List<NodeEntry> entries = new ArrayList<>();
        for (int i = 0; i < NODES; i++) {
            entries.add(new NodeEntry(id(i), "n" + i, "", "", "", ""));
        }
        List<String> members =
                entries.subList(0, MEMBERS).stream().map(NodeEntry::nodeId).toList();
        this.plan = new ClusterPlan(1, "cluster", entries, 1, 0, 1, 1, List.of(members, members));
        for (int i = 0; i < NODES; i++) {
            nodes.add(new StalenessNode(this, id(i), i < MEMBERS, members));
        }
        nodes.forEach(node -> node.heartbeats.start());
    }

    private static String id(int number) {
        return "00000000-0000-0000-0000-00000000000" + number;
    }

    /** Null if all claims were right. */
    @Nullable
    String run(int steps) {
        for (int i = 0; i < steps && violation == null; i++) {
            now += random.nextInt(10_000_000);
            act(nodes.get(random.nextInt(NODES)), random.nextInt(20));
            for (int message = random.nextInt(12); message > 0; message--) {
                deliver();
                nodes.forEach(StalenessNode::work);
            }
            nodes.forEach(this::check);
        }
        return violation;
    }

    private void act(StalenessNode node, int what) {
        switch (what) {
            case 0 -> node.stand();
            case 1, 2, 3, 4 -> nodes.forEach(StalenessNode::write);
            case 5, 6 -> nodes.forEach(StalenessNode::replicate);
            case 7 -> cutOrHeal();
            case 8 -> node.pauseOrGoOn();
            case 9, 10 -> follow(nodes.get(random.nextInt(MEMBERS)), nodes.get(MEMBERS));
            default -> node.timer();
        }
    }

    private void cutOrHeal() {
        if (random.nextInt(2) == 0) {
            cuts.clear();
        } else if (random.nextInt(3) == 0) {
            StalenessNode alone = nodes.get(random.nextInt(NODES));
            nodes.forEach(other -> {
                cuts.add(alone.id + other.id);
                cuts.add(other.id + alone.id);
            });
        } else {
            cuts.add(nodes.get(random.nextInt(NODES)).id + nodes.get(random.nextInt(NODES)).id);
        }
    }

    private void deliver() {
        if (network.isEmpty()) {
            return;
        }
        // Mostly what was sent last, so that some messages are very late.
        int newest = network.size() - 1;
        boolean any = random.nextInt(4) == 0;
        Message message = network.get(any ? random.nextInt(newest + 1) : Math.max(0, newest - random.nextInt(4)));
        if (cuts.contains(message.from.id + message.to.id)) {
            if (random.nextInt(4) == 0) {
                network.remove(message);
            }
        } else if (!message.to.paused) {
            network.remove(message);
            message.arrival.run();
        }
    }

    /** The follower's copy takes over what another copy has applied, at some later time. */
    private void follow(StalenessNode from, StalenessNode to) {
        int seq = from.applied;
        network.add(new Message(from, to, () -> to.apply(Math.max(to.applied, seq))));
    }

    private void check(StalenessNode node) {
        if (node.paused) {
            return;
        }
        long claimed = node.view.stalenessMillis(SEGMENT);
        Long missing = acknowledged.get(node.applied + 1);
        long truth = missing == null ? 0 : now - missing;
        if (claimed < 0) {
            return;
        }
        tally.claims++;
        tally.staleClaims += truth > 0 ? 1 : 0;
        tally.fresh += claimed < 1_000 ? 1 : 0;
        tally.deposedClaims += node.leads() && node.term < newestTerm ? 1 : 0;
        if (TimeUnit.MILLISECONDS.toNanos(claimed) < truth) {
            violation = node.id + " says at most " + claimed + " ms, and is " + truth + " ns behind";
        }
    }
}
