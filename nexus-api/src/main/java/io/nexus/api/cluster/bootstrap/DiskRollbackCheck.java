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
 * Finds out whether this node's disk is older than what it said when it ran the last time: a copy of the disk that was put
 * back. Such a member forgot votes of terms that it took part in, and could elect two leaders, and entries that it had
 * confirmed. The others remember the marks of each node's disk, see {@link DiskMarks}, and the terms that it told: they
 * are on disk before a member acts on them, and tell when only the groups' files are old.
 *
 * @param onDisk the term of each group whose files are here, by segment; may block
 */
record DiskRollbackCheck(DiskMarks marks, RolledBackPeers old, Supplier<Map<Integer, Long>> onDisk) {

    /** The same with what the others told of their disks: they run already, and one of them may have an old one. */
    HelloRequest ask(HelloRequest hello) {
        return hello.toBuilder().addAllTold(marks.toldByAll()).setAsks(true).build();
    }

    /** The same for those who must stop because of it. */
    HelloRequest accuse(HelloRequest hello) {
        return ask(hello).toBuilder().setAsks(false).build();
    }

    /** Why this node must not start, be it for its own disk or for those of the others. */
    Optional<DataDirectoryException> judge(Map<String, Answer<HelloReply>> heard, ClusterPlan plan) {
        List<HelloReply> replies = heard.values().stream()
                .flatMap(answer -> Stream.ofNullable(answer.reply()))
                .toList();
        replies.forEach(reply -> old.answered(reply.getNode().getNodeId(), reply.getForgot()));
        return judge(replies).or(() -> old.outnumber(plan));
    }

    /** The addresses of those whose disks are old. */
    List<String> forgetful(Map<String, Answer<HelloReply>> heard) {
        return heard.entrySet().stream()
                .filter(answer -> Stream.ofNullable(answer.getValue().reply()).anyMatch(HelloReply::getForgot))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Why this node's disk is an old one; empty if nothing speaks for it, or nobody remembers. */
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
                    return Optional.of(refused("in segment " + heard.getSegment() + " it had told "
                            + reply.getNode().getName() + " of term "
                            + heard.getTerm() + ", and its disk knows term " + here
                            + " only"));
                }
            }
        }
        return Optional.empty();
    }

    /** @param by who remembers the mark, which this disk does not know */
    static DataDirectoryException refused(DiskMarks marks, DiskMark told, String by) {
        DiskMark last = marks.last();
        return refused("it had told " + by + " of mark " + told.getCount() + " of its run " + told.getRun()
                + ", and its disk does not know that one: it ends with mark " + last.getCount() + " of run "
                + last.getRun());
    }

    private static DataDirectoryException refused(String evidence) {
        return new DataDirectoryException("The data directory is older than this node: " + evidence
                + ". It was restored from an old copy, and forgot how it voted and what it had confirmed. If the other"
                + " nodes serve without it, empty the data directory, with the other nodes in cluster.peers, and the node"
                + " takes its seats as a new one. Never empty more than one node at a time; if others are refused too,"
                + " read \"Rolled-back disks\" in docs/operations/disaster-recovery.md first. If the node has moved to another"
                + " address with a copy of this directory, do not start it here again.");
    }
}
