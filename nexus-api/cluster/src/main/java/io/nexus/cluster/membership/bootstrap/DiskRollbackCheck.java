package io.nexus.cluster.membership.bootstrap;

import io.nexus.cluster.membership.bootstrap.BootstrapPolicy.CallResult;
import io.nexus.cluster.membership.heartbeat.RolledBackPeers;
import io.nexus.cluster.membership.identity.DataDirectoryException;
import io.nexus.cluster.membership.identity.DiskMarks;
import io.nexus.cluster.peer.v1.DiskMark;
import io.nexus.cluster.peer.v1.HeardTerm;
import io.nexus.cluster.peer.v1.HelloReply;
import io.nexus.cluster.peer.v1.HelloRequest;
import io.nexus.statemachine.model.ClusterPlan;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Detects at startup that this node's disk, or a peer's, was rolled back to an earlier copy. Raft requires a server's
 * current term, vote and log to survive a restart. A rolled-back replica could vote twice in a term, which allows two
 * leaders, and could lack entries that it has acknowledged, which can lose committed entries.
 *
 * <p>Peers supply two kinds of evidence in their Hello replies. One is the latest {@link DiskMarks mark} that they
 * received from this node. The other is the terms that this node reported to them. Raft persists a term before acting
 * on it, so a lower term on disk reveals a rollback even if only the Raft files were restored.
 *
 * @param persistedTerms reads the persisted term of each local Raft group, by segment; may block
 */
record DiskRollbackCheck(
        DiskMarks marks, RolledBackPeers rolledBackPeers, Supplier<Map<Integer, Long>> persistedTerms) {

    /**
     * Adds the marks that this node has from its peers, so that each peer reports whether its own disk was rolled back.
     */
    HelloRequest withMarkQuery(HelloRequest hello) {
        return hello.toBuilder().addAllTold(marks.peerMarks()).setAsks(true).build();
    }

    /** Like {@link #withMarkQuery}, but a receiver with a rolled-back disk must stop. */
    HelloRequest withStopDemand(HelloRequest hello) {
        return withMarkQuery(hello).toBuilder().setAsks(false).build();
    }

    /** Like {@link #withMarkQuery}, but tells a receiver with a rolled-back disk that its cluster has lost writes. */
    HelloRequest withMajorityNotice(HelloRequest hello) {
        return withMarkQuery(hello).toBuilder().setMajorityRolledBack(true).build();
    }

    /**
     * Returns the reason why this node must not start: its own disk was rolled back, or a Raft group's majority was.
     */
    Optional<DataDirectoryException> evaluate(Map<String, CallResult<HelloReply>> results, ClusterPlan plan) {
        List<HelloReply> replies = results.values().stream()
                .flatMap(result -> Stream.ofNullable(result.reply()))
                .toList();
        replies.forEach(reply -> rolledBackPeers.record(reply.getNode().getNodeId(), reply.getForgot()));
        return evaluate(replies).or(() -> rolledBackPeers.checkMajority(plan));
    }

    /**
     * Returns the peers' refusals of this node's source address. A restarted pod is refused until DNS has its new address.
     * A peer that refuses it may be the only one with an intact disk, so the replies of the others do not suffice.
     */
    static List<String> reasonsToRepeat(Map<String, CallResult<HelloReply>> results) {
        return results.entrySet().stream()
                .filter(result -> result.getValue().failure().contains(PlaintextCallerCheck.MEMBER_AT_UNKNOWN_ADDRESS))
                .map(result -> "peer " + result.getKey() + " refuses this node: "
                        + result.getValue().failure())
                .toList();
    }

    /** Returns the addresses of the peers that reported a rolled-back disk. */
    List<String> rolledBackAddresses(Map<String, CallResult<HelloReply>> results) {
        return results.entrySet().stream()
                .filter(result -> Stream.ofNullable(result.getValue().reply()).anyMatch(HelloReply::getForgot))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Returns the evidence that this node's disk was rolled back; empty if no reply contains any. */
    Optional<DataDirectoryException> evaluate(Collection<HelloReply> replies) {
        for (HelloReply reply : replies) {
            if (marks.lacks(reply.getTold())) {
                return Optional.of(rollbackException(
                        marks, reply.getTold(), reply.getNode().getName()));
            }
        }
        return evaluateTerms(replies);
    }

    private Optional<DataDirectoryException> evaluateTerms(Collection<HelloReply> replies) {
        Map<Integer, Long> terms = persistedTerms.get();
        for (HelloReply reply : replies) {
            for (HeardTerm reported : reply.getHeardList()) {
                Long persisted = terms.get(reported.getSegment());
                if (persisted != null && persisted < reported.getTerm()) {
                    return Optional.of(
                            rollbackException("this node reported term " + reported.getTerm() + " of segment "
                                    + reported.getSegment() + " to node "
                                    + reply.getNode().getName()
                                    + ", but its disk has only term " + persisted));
                }
            }
        }
        return Optional.empty();
    }

    /**
     * @param peer the peer that holds the mark which this disk lacks
     */
    static DataDirectoryException rollbackException(DiskMarks marks, DiskMark missingMark, String peer) {
        DiskMark last = marks.last();
        return rollbackException("node " + peer + " received disk mark " + missingMark.getCount() + " of run "
                + missingMark.getRun()
                + " from this node, but the disk lacks that mark and ends with mark " + last.getCount() + " of run "
                + last.getRun());
    }

    private static DataDirectoryException rollbackException(String evidence) {
        return new DataDirectoryException("The data directory was rolled back: " + evidence
                + ". It was restored from an old copy and may lack Raft votes and acknowledged log entries."
                + " If the other nodes are serving without this one, list them in cluster.peers and empty the"
                + " data directory; the node then rejoins as its own replacement. Never empty more than one"
                + " node at a time. If other nodes are refused too, read \"Rolled-back disks\" in"
                + " docs/operations/disaster-recovery.md first. If the node has moved to another address with"
                + " a copy of this directory, do not start it here again.");
    }
}
