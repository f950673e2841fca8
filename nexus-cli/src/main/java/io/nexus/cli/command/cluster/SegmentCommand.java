package io.nexus.cli.command.cluster;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.nexus.api.v1.ClusterServiceGrpc;
import io.nexus.api.v1.LogTail;
import io.nexus.api.v1.RecoverEvent;
import io.nexus.api.v1.RecoverRequest;
import io.nexus.api.v1.RecoveredAddress;
import io.nexus.api.v1.RecoveryResult;
import io.nexus.api.v1.RecoveryServiceGrpc;
import io.nexus.api.v1.SegmentSurvey;
import io.nexus.api.v1.StatusRequest;
import io.nexus.api.v1.SurveyedCopy;
import io.nexus.cli.command.option.LearningReport;
import io.nexus.cli.command.option.LearningWaitOption;
import io.nexus.cli.command.option.NodeChannel;
import io.nexus.cli.command.option.ServerOptions;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.common.Plurals;
import io.nexus.cli.output.JsonOutput;
import io.nexus.cli.output.Table;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code nexus segment recover}, which plans or runs disaster recovery and prints its events. */
@Command(
        name = "segment",
        description = "Recover segments that have lost their quorum.",
        subcommands = SegmentCommand.Recover.class,
        footerHeading = "%nExamples:%n",
        footer = {"  nexus segment recover"})
public final class SegmentCommand {

    @Command(
            name = "recover",
            description = {
                "Rebuild segments that permanently lost their quorum.",
                "Each segment continues from its best surviving replica. Without --execute, the command"
                        + " only shows the replicas and the plan. Read docs/operations/disaster-recovery.md first."
            },
            footerHeading = "%nExamples:%n",
            footer = {"  nexus segment recover", "  nexus segment recover 3 --execute --accept-data-loss"})
    static final class Recover implements Callable<Integer> {
        private static final long TIMEOUT_MINUTES = 30;

        @Mixin
        ServerOptions server = new ServerOptions();

        @Mixin
        LearningWaitOption wait = new LearningWaitOption();

        @Parameters(
                paramLabel = "SEGMENT",
                arity = "0..*",
                description = "Segment number; 0 is the meta group. Default: all segments that lost their quorum.")
        List<Integer> segments = new ArrayList<>();

        @Option(names = "--execute", description = "Carry out the recovery.")
        boolean execute;

        @Option(
                names = "--accept-data-loss",
                description = "Proceed even if acknowledged writes may be lost. The plan lists the risks.")
        boolean acceptDataLoss;

        @Option(
                names = "--source",
                paramLabel = "NODE",
                description = "Continue from the replica on this node, given by name or id.")
        String source = "";

        private boolean anyLost;
        private boolean anyPoolsRebuilt;
        private boolean anyUnrecoverable;

        @Override
        public Integer call() {
            try {
                recover();
            } catch (StatusRuntimeException e) {
                throw failure(e);
            }
            if (!server.json() && !execute && anyLost) {
                server.print(
                        "\nNothing was changed. To recover, add --execute, and --accept-data-loss if data may be missing.");
            }
            if (!server.json() && anyPoolsRebuilt) {
                LearningReport.print(server);
            }
            return anyUnrecoverable ? ExitCode.REFUSED.code() : ExitCode.OK.code();
        }

        /**
         * Runs the recovery on the first node that responds. It never fails over once started: the operator decides
         * whether another node should continue.
         */
        private void recover() {
            ManagedChannel channel = NodeChannel.open(
                    server,
                    node -> ClusterServiceGrpc.newBlockingStub(node)
                            .withDeadlineAfter(server.timeoutMillis(), TimeUnit.MILLISECONDS)
                            .status(StatusRequest.getDefaultInstance()));
            try {
                Iterator<RecoverEvent> events = RecoveryServiceGrpc.newBlockingStub(channel)
                        .withDeadlineAfter(TIMEOUT_MINUTES, TimeUnit.MINUTES)
                        .recover(request());
                events.forEachRemaining(this::print);
            } finally {
                channel.shutdownNow();
            }
        }

        private RecoverRequest request() {
            return RecoverRequest.newBuilder()
                    .addAllSegments(segments)
                    .setExecute(execute)
                    .setAcceptDataLoss(acceptDataLoss)
                    .setSource(source)
                    .setWaitSeconds(wait.seconds)
                    .build();
        }

        private static CommandException failure(StatusRuntimeException e) {
            ExitCode code = switch (e.getStatus().getCode()) {
                case INVALID_ARGUMENT, FAILED_PRECONDITION -> ExitCode.REFUSED;
                case UNAVAILABLE -> ExitCode.UNAVAILABLE;
                case DEADLINE_EXCEEDED -> ExitCode.UNKNOWN;
                default -> ExitCode.FAILED;
            };
            return CommandException.of(e, code);
        }

        private void print(RecoverEvent event) {
            anyUnrecoverable |= event.getSurvey().getVerdict().equals("HOPELESS");
            anyPoolsRebuilt |= event.getResult().getSegment() != 0;
            anyLost |= event.getSurvey().getVerdict().equals("LOST");
            if (server.json()) {
                server.print(JsonOutput.line(event));
            } else if (event.hasSurvey()) {
                print(event.getSurvey());
            } else if (event.hasProgress()) {
                server.print(name(event.getProgress().getSegment()) + ": "
                        + event.getProgress().getMessage());
            } else if (event.hasAddress()) {
                print(event.getAddress());
            } else if (event.hasResult()) {
                print(event.getResult());
            }
        }

        private static String name(int segment) {
            return segment == 0 ? "meta group" : "segment " + segment;
        }

        private void print(SegmentSurvey survey) {
            boolean healthy = survey.getVerdict().equals("HEALTHY");
            server.print("");
            server.print(name(survey.getSegment()) + ": " + survey.getVerdict() + ", " + survey.getReason());
            if (healthy && segments.isEmpty() && survey.getLossesCount() == 0) {
                return;
            }
            Table table = new Table(
                    "NODE", "REACHABLE", "VOTER", "INCARNATION", "SEQ", "APPLIED", "LOG END", "ALLOCATIONS", "REPLICA");
            for (SurveyedCopy replica : survey.getCopiesList()) {
                table.row(
                        replica.getName(),
                        replica.getReachable() ? "yes" : "no",
                        replica.getMember() ? "yes" : "no",
                        replica.getReachable() ? replica.getIncarnation() : "-",
                        replica.getReachable() ? replica.getSeq() : "-",
                        replica.getReachable() ? replica.getLogIndex() : "-",
                        replica.getLogEnd() < 0 ? "-" : replica.getLogEnd(),
                        replica.getReachable() ? replica.getAllocations() : "-",
                        replica.getStanding());
            }
            server.show(table);
            if (survey.getMembersCount() > 0) {
                server.print("  would continue from " + survey.getSource() + ", with voting replicas on "
                        + String.join(", ", survey.getMembersList()));
            }
            for (LogTail tail : survey.getTailsList()) {
                server.print((tail.getConflicting() ? "  would adopt the allocations in conflicting" : "  would replay")
                        + " entries " + tail.getFirstIndex() + " to " + tail.getLastIndex() + " of the log of "
                        + tail.getName());
            }
            survey.getLossesList().forEach(loss -> server.print("  may be missing: " + loss));
        }

        private void print(RecoveredAddress address) {
            server.print("  " + address.getFate() + "  " + address.getIp() + " of " + address.getSubscriberId()
                    + ", found on " + address.getFoundOn()
                    + (address.getNow().isEmpty() ? "" : ", now " + address.getNow()));
        }

        private void print(RecoveryResult result) {
            server.print(name(result.getSegment()) + ": recovered as incarnation " + result.getIncarnation() + "; "
                    + Plurals.count(result.getKept(), "allocation") + " kept, " + result.getAdopted() + " adopted, "
                    + result.getQuarantined() + " quarantined, " + result.getCollided() + " collided, "
                    + result.getUnplaced() + " unplaced; report on the responding node: " + result.getReport());
        }
    }
}
