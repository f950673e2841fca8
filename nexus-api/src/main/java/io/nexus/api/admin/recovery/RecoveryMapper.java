package io.nexus.api.admin.recovery;

import io.nexus.api.cluster.TopologyTracker;
import io.nexus.api.v1.LogTail;
import io.nexus.api.v1.RecoverEvent;
import io.nexus.api.v1.SegmentSurvey;
import io.nexus.api.v1.SurveyedCopy;
import io.nexus.crdt.Position;
import io.nexus.statemachine.model.NodeEntry;
import java.util.List;
import java.util.Objects;

/** Converts a {@link RebuildPlan} to the event that shows it to the operator. */
final class RecoveryMapper {
    private RecoveryMapper() {}

    static RecoverEvent survey(RebuildPlan plan, Survey survey, TopologyTracker layout) {
        SegmentSurvey.Builder message = SegmentSurvey.newBuilder()
                .setSegment(plan.segment())
                .setVerdict(plan.verdict().name())
                .setReason(plan.reason())
                .addAllLosses(plan.losses());
        ReplicaReport source = plan.source();
        if (source != null) {
            message.setSource(source.name());
        }
        plan.members().forEach(member -> message.addMembers(NodeEntry.nameOf(member, survey.roster())));
        List<String> seats = layout.current().seats().get(plan.segment());
        plan.copies().forEach(copy -> message.addCopies(copy(copy, plan, seats)));
        TailPlan tails = plan.tails();
        if (tails.replayed() != null) {
            message.addTails(tail(tails.replayed()));
        }
        if (plan.segment() != 0) {
            tails.conflicting().forEach(tail -> message.addTails(tail(tail).setConflicting(true)));
        }
        return RecoverEvent.newBuilder().setSurvey(message).build();
    }

    private static LogTail.Builder tail(TailPlan.Tail tail) {
        return LogTail.newBuilder()
                .setName(tail.node().name())
                .setFirstIndex(tail.firstIndex())
                .setLastIndex(tail.log().lastIndex());
    }

    private static SurveyedCopy copy(ReplicaReport copy, RebuildPlan plan, List<String> seats) {
        SurveyedCopy.Builder message = SurveyedCopy.newBuilder()
                .setNodeId(copy.nodeId())
                .setName(copy.name())
                .setReachable(copy.reachable())
                .setMember(seats.contains(copy.nodeId()))
                .setLogEnd(copy.logEnd())
                .setStanding(Objects.requireNonNull(plan.standings().get(copy.nodeId()))
                        .name());
        Position position = copy.position();
        if (position != null) {
            message.setIncarnation(position.incarnation())
                    .setSeq(position.seq())
                    .setLogIndex(position.index())
                    .setAllocations(position.live());
        }
        return message.build();
    }
}
