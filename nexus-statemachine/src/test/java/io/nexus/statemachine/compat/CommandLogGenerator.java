package io.nexus.statemachine.compat;

import static io.nexus.statemachine.allocator.SegmentWorkload.SEGMENT;
import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.model.FeatureLevel;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Writes the command log fixture. {@code scripts/pin-release} runs it with the release's jars on the class path. The logs
 * of earlier releases stay in the repository, so the generator concentrates on the newest feature level.
 *
 * <p>The logs of 0.5.0 cover 92 % of the branches in {@code io.nexus.statemachine.allocator} and its subpackages (11,648 of 12,602). The
 * figure is the branch count of the JaCoCo 0.8.12 agent during a replay of those logs on the classes of 0.5.0. The replay also fails if
 * any one of the 21 methods that {@code Level4SegmentRules} overrides gets its result of level 4.
 */
public final class CommandLogGenerator {
    static final String FILE = "commands.txt.gz";

    private CommandLogGenerator() {}

    /** Takes one argument: the fixture directory. */
    public static void main(String[] args) throws IOException {
        CommandLog.write(Path.of(args[0], FILE), logs());
    }

    static List<CommandLog> logs() {
        List<CommandLog> logs = new ArrayList<>();
        SeededWorkload.ALL.stream().flatMap(SeededWorkload::logs).forEach(logs::add);
        SeededWorkload.WITH_CLAIMS.stream().flatMap(SeededWorkload::logs).forEach(logs::add);
        LoginScenarios.logs().forEach(logs::add);
        ReportScenarios.logs().forEach(logs::add);
        TimingScenarios.logs().forEach(logs::add);
        SuspectScenarios.logs().forEach(logs::add);
        WithholdingScenarios.logs().forEach(logs::add);
        StaticScenarios.logs().forEach(logs::add);
        ManagedReservationScenarios.logs().forEach(logs::add);
        LearningScenarios.logs().forEach(logs::add);
        RestoreScenarios.logs().forEach(logs::add);
        SimilarLineScenarios.logs().forEach(logs::add);
        logs.addAll(claimAndTableLogs());
        logs.addAll(scriptedLogs());
        logs.addAll(rejectionLogs());
        return logs;
    }

    /** Returns the scenarios and scripts for claims, session tables and listings. */
    private static List<CommandLog> claimAndTableLogs() {
        List<CommandLog> logs = new ArrayList<>();
        ClaimGrantScenarios.logs().forEach(logs::add);
        ClaimReleaseScenarios.logs().forEach(logs::add);
        ClaimLapseScenarios.logs().forEach(logs::add);
        ReclaimScenarios.logs().forEach(logs::add);
        SyncCallScenarios.logs().forEach(logs::add);
        TableCheckScenarios.logs().forEach(logs::add);
        ReuseScenarios.logs().forEach(logs::add);
        WaitingAddressScenarios.logs().forEach(logs::add);
        LostLeaseScenarios.logs().forEach(logs::add);
        ReplacedClaimScenarios.logs().forEach(logs::add);
        TableScenarios.logs().forEach(logs::add);
        LostTableScenarios.logs().forEach(logs::add);
        ListingScenarios.logs().forEach(logs::add);
        MarkScenarios.logs().forEach(logs::add);
        LostReportScenarios.logs().forEach(logs::add);
        logs.add(segmentScript("long-sweep", script -> new SyncLimitScript(script).runLongSweep()));
        logs.add(segmentScript("many-open-claims", script -> new SyncLimitScript(script).runManyOpenClaims()));
        logs.add(segmentScript("syncing-bng-limit", script -> new SyncLimitScript(script).runBngLimit()));
        return logs;
    }

    private static List<CommandLog> scriptedLogs() {
        return List.of(
                segmentScript("full-session-list", script -> new SessionLimitScript(script).runFullSessionList()),
                segmentScript("relay-limit", script -> new SessionLimitScript(script).runRelayLimit()),
                segmentScript("large-restart", script -> new SessionLimitScript(script).runLargeRestart()),
                segmentScript("failover", script -> new SessionLimitScript(script).runFailover()),
                segmentScript("many-paths", script -> new SessionLimitScript(script).runManyPaths()),
                segmentScript("full-restart-queue", script -> new SessionLimitScript(script).runFullRestartQueue()),
                segmentScript("many-clock-steps", script -> new SessionLimitScript(script).runManyClockSteps()),
                segmentScript("unfinished-release", script -> new SessionLimitScript(script).runUnfinishedRelease()),
                segmentScript("line-limit", script -> new SessionLimitScript(script).runLineLimit()),
                segmentScript("missing-pool", script -> new SessionLimitScript(script).runMissingPool()),
                segmentScript("block-release-limit", script -> new BlockScript(script).runReleaseLimit()),
                catalogueScript("catalogue-features", CatalogueScript::run),
                catalogueScript("four-voters", script -> script.bootstrap(4, HighestLevels.CLUSTER)),
                catalogueScript("five-voters-at-level-2", script -> script.bootstrap(5, FeatureLevel.LEVEL_2)),
                metaScript("block-pools", script -> new BlockScript(script).runCatalogue()));
    }

    /** Returns logs that store every rejection text, except those of size limits that a released log has reached. */
    static List<CommandLog> rejectionLogs() {
        return List.of(
                segmentScript("segment-rejections", script -> new SegmentRejections(script).run()),
                blockLog(),
                metaScript("membership-rejections", script -> new MembershipRejections(script).run()),
                metaScript("catalogue-rejections", script -> new CatalogueRejections(script).run()),
                metaScript("exposed-gateways", script -> new CatalogueRejections(script).exposeGateways()),
                metaScript("credential-rejections", script -> new CredentialRejections(script).run()),
                metaScript("grants", script -> new GrantScript(script).run()),
                segmentScript("claim-rejections", script -> new ClaimRejections(script).run()),
                metaScript("bound-credentials", script -> new GrantScript(script).bindToGateways()));
    }

    static CommandLog blockLog() {
        return segmentScript("blocks", script -> new BlockScript(script).run());
    }

    private static CommandLog segmentScript(String name, Consumer<CommandScript> steps) {
        return log(name, SEGMENT, replica -> steps.accept(new CommandScript(replica)));
    }

    private static CommandLog metaScript(String name, Consumer<CommandScript> steps) {
        return log(name, META_SEGMENT, replica -> {
            CommandScript script = new CommandScript(replica);
            script.accept(new Command.FoundCluster(CatalogueWorkload.FIRST_PLAN));
            steps.accept(script);
        });
    }

    private static CommandLog catalogueScript(String name, Consumer<CatalogueScript> steps) {
        return log(name, META_SEGMENT, replica -> steps.accept(new CatalogueScript(new CommandScript(replica))));
    }

    private static CommandLog log(String name, int segment, Consumer<Replica> workload) {
        Replica replica = new Replica(segment);
        workload.accept(replica);
        return replica.log(name);
    }
}
