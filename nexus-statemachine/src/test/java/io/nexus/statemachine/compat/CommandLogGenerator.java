package io.nexus.statemachine.compat;

import static io.nexus.statemachine.allocator.SegmentWorkload.SEGMENT;
import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.statemachine.allocator.SegmentWorkload;
import io.nexus.statemachine.command.Command;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Writes the command log fixture. {@code scripts/pin-release} runs it with the release's jars on the class path. */
public final class CommandLogGenerator {
    static final String FILE = "commands.txt.gz";

    private static final int SEGMENT_LOGS = 12;
    private static final int CATALOGUE_LOGS = 4;

    private CommandLogGenerator() {}

    /** Takes one argument: the fixture directory. */
    public static void main(String[] args) throws IOException {
        List<CommandLog> logs = new ArrayList<>();
        for (int i = 1; i <= SEGMENT_LOGS; i++) {
            long seed = i;
            logs.add(log("segment-" + seed, SEGMENT, replica -> new SegmentWorkload(replica, seed).runMixed()));
        }
        logs.add(log("gateway-release", SEGMENT, replica -> new SegmentWorkload(replica, 0).runLargeGatewayRelease()));
        logs.add(log("crowded-lease", SEGMENT, replica -> new SegmentWorkload(replica, 0).runCrowdedLease()));
        for (int i = 1; i <= CATALOGUE_LOGS; i++) {
            long seed = i;
            logs.add(log("catalogue-" + seed, META_SEGMENT, replica -> new CatalogueWorkload(replica, seed).run()));
        }
        logs.addAll(rejectionLogs());
        CommandLog.write(Path.of(args[0], FILE), logs);
    }

    /** Returns logs that store every rejection text that a replica can store. */
    static List<CommandLog> rejectionLogs() {
        return List.of(
                segmentScript("segment-rejections", script -> new SegmentRejections(script).run()),
                segmentScript("reservation-limit", script -> new SegmentRejections(script).runReservationLimit()),
                blockLog(),
                metaScript("membership-rejections", script -> new MembershipRejections(script).run()),
                metaScript("catalogue-rejections", script -> new CatalogueRejections(script).run()),
                metaScript("catalogue-limits", script -> new CatalogueRejections(script).runLimits()),
                metaScript("credential-rejections", script -> new CredentialRejections(script).run()),
                metaScript("credential-limits", script -> new CredentialRejections(script).runLimits()));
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

    private static CommandLog log(String name, int segment, Consumer<Replica> workload) {
        Replica replica = new Replica(segment);
        workload.accept(replica);
        return replica.log(name);
    }
}
