package io.nexus.cluster.membership.heartbeat;

import io.nexus.cluster.membership.identity.DiskMarks;
import io.nexus.cluster.peer.v1.TermReport;
import io.nexus.cluster.raft.RaftGroupView;
import io.nexus.cluster.raft.RaftGroupView.GroupState;
import java.util.Collection;

/**
 * Saves the round of a {@link QuorumLeadershipCheck} when a voter asks its leader for a read. The voter sends its terms
 * with the request, and the leader counts them like the reply to a round. In a group of up to three voters, the two
 * nodes are a majority, so the read takes one round trip instead of two.
 *
 * <p><b>Safety.</b> The proof in {@link QuorumLeadershipCheck} needs a majority that reports the leader's term after the
 * read began. It does not matter who asks. The sender reads its term after the reads of its request have begun, and the
 * leader reads its own still later. A term includes the segment's incarnation, so replicas of different incarnations
 * never agree. The leader's configuration decides who votes, and during a change it includes the old and the new voters.
 *
 * <p>The proof also assumes that terms never decrease, which a rolled-back disk violates. A report therefore counts only
 * if the sender's disk has the last {@link DiskMarks mark} that the leader received from it, as a heartbeat reply does.
 *
 * <p>The leader does not know how long a report has travelled. It therefore uses the report only for the reads of that
 * request, and never for a staleness bound. Thread-safe and non-blocking.
 */
public record TermReports(String selfId, RaftGroupView groups, DiskMarks marks) {
    /** Returns this node's current terms. The report is valid only for reads that began before this call. */
    public TermReport report(Collection<Integer> segments) {
        TermReport.Builder report = TermReport.newBuilder().setFrom(selfId).setMark(marks.last());
        for (int segment : segments) {
            GroupState state = groups.group(segment);
            if (state.mayConfirmTerm()) {
                report.putTerms(segment, state.term());
            }
        }
        return report.build();
    }

    /**
     * Returns whether this node leads the segment, and forms a majority in its term with the sender of the report. If
     * not, only a {@link QuorumLeadershipCheck} can confirm the leadership.
     */
    public boolean confirmsLeadership(int segment, TermReport report) {
        if (!report.containsTerms(segment)
                || !DiskMarks.continues(report.getMark(), marks.peerMark(report.getFrom()))) {
            return false;
        }
        GroupState state = groups.group(segment);
        if (report.getTermsOrThrow(segment) != state.term()) {
            return false;
        }
        QuorumRound.Claim claim = new QuorumRound.Claim(state).ack(selfId).ack(report.getFrom());
        // Only a second state shows that this node leads in that term: it may have stepped down while it read the
        // first.
        return claim.hasMajority() && claim.stillHolds(groups.group(segment));
    }
}
