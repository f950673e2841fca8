package io.nexus.api.cluster.bootstrap;

import io.nexus.api.cluster.bootstrap.BootstrapPolicy.Answer;
import io.nexus.api.cluster.heartbeat.RolledBackPeers;
import io.nexus.api.cluster.identity.DataDirectoryException;
import io.nexus.api.cluster.identity.DiskMarks;
import io.nexus.api.peer.v1.DiskMark;
import io.nexus.api.peer.v1.HeardTerm;
import io.nexus.api.peer.v1.HelloReply;
import io.nexus.api.peer.v1.HelloRequest;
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
 * @param onDisk reads the persisted term of each local Raft group, by segment; may block
 */
record DiskRollbackCheck(DiskMarks marks, RolledBackPeers old, Supplier<Map<Integer, Long>> onDisk) {

    /**
     * Adds the marks that this node has from its peers, so that each peer reports whether its own disk was rolled back.
     */
    HelloRequest ask(HelloRequest hello) {
        return hello.toBuilder().addAllTold(marks.toldByAll()).setAsks(true).build();
    }

    /** Like {@link #ask}, but a receiver with a rolled-back disk must stop. */
    HelloRequest accuse(HelloRequest hello) {
        return ask(hello).toBuilder().setAsks(false).build();
    }

    /**
     * Returns the reason why this node must not start: its own disk was rolled back, or a Raft group's majority was.
     */
    Optional<DataDirectoryException> judge(Map<String, Answer<HelloReply>> heard, ClusterPlan plan) {
        List<HelloReply> replies = heard.values().stream()
                .flatMap(answer -> Stream.ofNullable(answer.reply()))
                .toList();
        replies.forEach(reply -> old.answered(reply.getNode().getNodeId(), reply.getForgot()));
        return judge(replies).or(() -> old.outnumber(plan));
    }

    /** Returns the addresses of the peers that reported a rolled-back disk. */
    List<String> forgetful(Map<String, Answer<HelloReply>> heard) {
        return heard.entrySet().stream()
                .filter(answer -> Stream.ofNullable(answer.getValue().reply()).anyMatch(HelloReply::getForgot))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Returns the evidence that this node's disk was rolled back; empty if no reply contains any. */
    Optional<DataDirectoryException> judge(Collection<HelloReply> replies) {
        for (HelloReply reply : replies) {
            if (marks.forgot(reply.getTold())) {
                return Optional.of(
                        refused(marks, reply.getTold(), reply.getNode().getName()));
            }
        }
        return judgeTerms(replies);
    }

    private Optional<DataDirectoryException> judgeTerms(Collection<HelloReply> replies) {
        Map<Integer, Long> terms = onDisk.get();
        for (HelloReply reply : replies) {
            for (HeardTerm heard : reply.getHeardList()) {
                Long here = terms.get(heard.getSegment());
                if (here != null && here < heard.getTerm()) {
                    return Optional.of(refused("this node reported term " + heard.getTerm() + " of segment "
                            + heard.getSegment() + " to node " + reply.getNode().getName()
                            + ", but its disk has only term " + here));
                }
            }
        }
        return Optional.empty();
    }

    /**
     * @param by the peer that holds the mark which this disk lacks
     */
    static DataDirectoryException refused(DiskMarks marks, DiskMark told, String by) {
        DiskMark last = marks.last();
        return refused("node " + by + " received disk mark " + told.getCount() + " of run " + told.getRun()
                + " from this node, but the disk lacks that mark and ends with mark " + last.getCount() + " of run "
                + last.getRun() + last.getRun());
    }

    private static DataDirectoryException refused(String evidence) {
        return new DataDirectoryException("The data directory was rolled back: " + evidence
                + ". It was restored from an old copy and may lack Raft votes and acknowledged log entries."
                + " If the other nodes are serving without this one, list them in cluster.peers and empty the"
                + " data directory; the node then rejoins as its own replacement. Never empty more than one"
                + " node at a time. If other nodes are refused too, read \"Rolled-back disks\" in"
                + " docs/operations/disaster-recovery.md first. If the node has moved to another address with"
                + " a copy of this directory, do not start it here again.");
    }
}
