package io.nexus.cli.system.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.client.NexusClient;
import io.nexus.api.v1.MoveStatus;
import io.nexus.api.v1.SegmentStatus;
import io.nexus.api.v1.StatusResponse;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.system.lab.LabNode;
import io.nexus.cli.system.lab.Operator.Typed;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletionException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** What an operator types so that nodes come and go, and what the cluster says of it. One thread. */
record MembershipOperator(Scene scene) {
    private static final Duration SETTLED = Patience.ofSeconds(180);
    private static final Duration MOVING = Patience.ofSeconds(60);
    /** A node that was just killed is refused as long as the others may hear of it. */
    private static final Duration DEAD = Patience.ofSeconds(30);

    private static final Duration CALL = Duration.ofSeconds(10);
    private static final int MEMBERS = 3;

    /** With dice of its own: how often they are thrown depends on how long replicas are on their way. */
    static MembershipOperator of(Scene scene) {
        Random dice = new Random(scene.random().nextLong());
        return new MembershipOperator(new Scene(scene.lab(), scene.load(), scene.pool(), dice, scene.report()));
    }

    /** A new node is on its way into the cluster when this returns. */
    LabNode join() {
        LabNode newcomer = scene.lab().spare();
        LabNode host = beside(newcomer);
        String token = host.operator().token(host.grpcAddress());
        newcomer.operator().succeed("join", host.grpcAddress(), "--token", token, "--prepare");
        newcomer.process().start();
        scene.lab().takeIn(newcomer);
        scene.load().present(newcomer.grpcAddress());
        scene.say("  " + newcomer.name() + " joins through " + host.name());
        return newcomer;
    }

    /** Begins; the node has its replicas still. */
    void leave(LabNode node) {
        scene.say("  " + node.name() + " leaves");
        String[] last = new String[1];
        boolean begun = Scene.await(MOVING, () -> {
            last[0] = typeLeave(node, 0);
            StatusResponse status = statusBeside(node);
            return status != null && !has(status, node, "ACTIVE");
        });
        assertThat(begun).as("%s leaves: %s", node.name(), last[0]).isTrue();
    }

    /** Out of time is no failure: what began goes on. */
    private String typeLeave(LabNode node, long seconds) {
        LabNode other = beside(node);
        return other.operator()
                .type("leave", node.name(), "--wait", "" + seconds, "-s", other.grpcAddress())
                .text();
    }

    /** Waits until a node that leaves is no longer a member; it is asked for a while longer, then its host is emptied. */
    void seeOff(LabNode node) {
        String said = typeLeave(node, SETTLED.toSeconds());
        assertThat(Scene.await(SETTLED, () -> isGone(node)))
                .as("%s leaves: %s", node.name(), said)
                .isTrue();
        scene.letLoadRun(1500);
        empty(node);
    }

    private boolean isGone(LabNode node) {
        StatusResponse status = statusBeside(node);
        return status != null
                && status.getNodesList().stream()
                        .noneMatch(known -> known.getName().equals(node.name()));
    }

    private static boolean has(StatusResponse status, LabNode node, String standing) {
        return status.getNodesList().stream()
                .anyMatch(known -> known.getName().equals(node.name())
                        && known.getStanding().equals(standing));
    }

    /** Of a node that was killed on its way out: it has its last replicas again, or the others need it no more. */
    void awaitBackOrGone(LabNode node) {
        boolean over = Scene.await(SETTLED, () -> Scene.hasItsReplicas(node) || isGone(node));
        assertThat(over).as("%s is back or no longer a member", node.name()).isTrue();
    }

    /** What is lost for good: given up by the others, and its host is free for another node. */
    void bury(LabNode dead) {
        scene.load().absent(dead.grpcAddress());
        dead.process().kill();
        LabNode other = beside(dead);
        Typed[] last = new Typed[1];
        boolean removed = Scene.await(DEAD, () -> {
            last[0] = other.operator().type("remove", "--dead", dead.name(), "-s", other.grpcAddress());
            return last[0].exit() == ExitCode.OK.code();
        });
        assertThat(removed).as("%s is removed: %s", dead.name(), last[0]).isTrue();
        scene.say("  " + dead.name() + " is removed");
        empty(dead);
    }

    private void empty(LabNode node) {
        scene.load().absent(node.grpcAddress());
        assertThat(node.process().stop()).as("%s stops in time", node.name()).isTrue();
        node.wipeDisk();
        scene.lab().letGo(node);
    }

    /**
     * Waits until a replica is on its way, in whatever phase; false if all have arrived before.
     *
     * @param leaving is not asked, because a node that has left keeps its last view of the cluster
     */
    boolean awaitMove(int nodes, @Nullable LabNode leaving) {
        boolean[] settled = new boolean[1];
        Scene.await(MOVING, () -> {
            StatusResponse status = statusBeside(leaving);
            settled[0] = status != null && isSettled(status, nodes);
            return settled[0] || (status != null && status.getMovesCount() > 0);
        });
        if (!settled[0]) {
            scene.letLoadRun(scene.random().nextInt(600)); // into one of the phases
        }
        return !settled[0];
    }

    /** Waits until so many nodes have all the replicas that are theirs. */
    void awaitSettled(int nodes) {
        StatusResponse[] last = new StatusResponse[1];
        boolean settled = Scene.await(SETTLED, () -> {
            StatusResponse status = anyStatus();
            last[0] = status == null ? last[0] : status;
            return status != null && isSettled(status, nodes);
        });
        assertThat(settled)
                .as("%d nodes have their replicas: %s", nodes, last[0])
                .isTrue();
    }

    /**
     * So many nodes, all of them there for good; every group with its members and an owner; no replica on its way, and
     * nobody with more replicas than the bound of placement. Without the last a newcomer that has none yet would do.
     */
    static boolean isSettled(StatusResponse status, int nodes) {
        int members = Math.min(MEMBERS, nodes);
        List<SegmentStatus> segments = status.getSegmentsList();
        int replicasMax = ((segments.size() - 1) * members + nodes - 1) / nodes; // the meta group does not count
        return status.getNodesCount() == nodes
                && status.getMovesCount() == 0
                && status.getNodesList().stream()
                        .allMatch(node -> node.getStanding().equals("ACTIVE")
                                && replicaCount(segments, node.getNodeId()) <= replicasMax)
                && segments.stream()
                        .allMatch(segment -> !segment.getOwner().isEmpty()
                                && segment.getMembersCount() == (segment.getSegment() == 0 ? voters(nodes) : members));
    }

    private static long replicaCount(List<SegmentStatus> segments, String nodeId) {
        return segments.stream()
                .filter(segment ->
                        segment.getSegment() > 0 && segment.getMembersList().contains(nodeId))
                .count();
    }

    private static int voters(int nodes) {
        return nodes < 3 ? 1 : nodes < 5 ? 3 : 5;
    }

    /** The replicas that are on their way, for people. */
    String moves() {
        StatusResponse status = anyStatus();
        List<MoveStatus> moves = status == null ? List.of() : status.getMovesList();
        return String.join(
                ", ",
                moves.stream()
                        .map(move -> "segment " + move.getSegment() + " " + move.getPhase())
                        .toList());
    }

    private @Nullable StatusResponse anyStatus() {
        return statusBeside(null);
    }

    /** What some other node says; null if the one that was asked does not answer or has not joined yet. */
    private @Nullable StatusResponse statusBeside(@Nullable LabNode node) {
        try (NexusClient client = scene.lab().adminClient(List.of(beside(node).grpcAddress()), CALL)) {
            StatusResponse status = client.status().join();
            return status.getClusterId().isEmpty() ? null : status;
        } catch (CompletionException e) {
            return null;
        }
    }

    /** The first other node that runs. */
    private LabNode beside(@Nullable LabNode node) {
        return scene.lab().nodes().stream()
                .filter(other -> other != node && other.process().running())
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("no node runs"));
    }

    /** Drawn. */
    LabNode any(Predicate<LabNode> fitting) {
        return scene.shuffled().stream()
                .filter(fitting)
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("no such node"));
    }
}
