package io.nexus.server.admin.recovery;

import io.nexus.api.v1.LogTail;
import io.nexus.api.v1.RecoverEvent;
import io.nexus.api.v1.SegmentSurvey;
import io.nexus.api.v1.SurveyedCopy;
import io.nexus.cluster.membership.TopologyTracker;
import io.nexus.crdt.Position;
import io.nexus.statemachine.model.NodeEntry;
import java.util.List;
import java.util.Objects;

/** Converts a {@link RebuildPlan} to the event that shows it to the operator. */
final class RecoveryMapper {
    private RecoveryMapper() {}

    static RecoverEvent surveyEvent(RebuildPlan plan, RecoveryPeerClient peerClient, TopologyTracker topology) {
        SegmentSurvey.Builder message = SegmentSurvey.newBuilder()
                .setSegment(plan.segment())
                .setVerdict(plan.verdict().name())
                .setReason(plan.reason())
                .addAllLosses(plan.losses());
        ReplicaReport source = plan.source();
        if (source != null) {
            message.setSource(source.name());
        }
        plan.members().forEach(member -> message.addMembers(NodeEntry.nameOf(member, peerClient.nodes())));
        List<String> voters = topology.current().voters(plan.segment());
        plan.replicas().forEach(replica -> message.addCopies(replicaMessage(replica, plan, voters)));
        TailPlan tails = plan.tails();
        if (tails.replayed() != null) {
            message.addTails(tailMessage(tails.replayed()));
        }
        if (plan.segment() != 0) {
            tails.conflicting()
                    .forEach(tail -> message.addTails(tailMessage(tail).setConflicting(true)));
        }
        return RecoverEvent.newBuilder().setSurvey(message).build();
    }

    private static LogTail.Builder tailMessage(TailPlan.Tail tail) {
        return LogTail.newBuilder()
                .setName(tail.node().name())
                .setFirstIndex(tail.firstIndex())
                .setLastIndex(tail.log().lastIndex());
    }

    private static SurveyedCopy replicaMessage(ReplicaReport replica, RebuildPlan plan, List<String> voters) {
        SurveyedCopy.Builder message = SurveyedCopy.newBuilder()
                .setNodeId(replica.nodeId())
                .setName(replica.name())
                .setReachable(replica.reachable())
                .setMember(voters.contains(replica.nodeId()))
                .setLogEnd(replica.logEnd())
                .setStanding(Objects.requireNonNull(plan.statuses().get(replica.nodeId()))
                        .name());
        Position position = replica.position();
        if (position != null) {
            message.setIncarnation(position.incarnation())
                    .setSeq(position.seq())
                    .setLogIndex(position.index())
                    .setAllocations(position.live());
        }
        return message.build();
    }
}
