package io.nexus.statemachine.compat;

import io.nexus.statemachine.allocator.SegmentWorkload;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Writes the command log fixture. {@code scripts/pin-release} runs it with the release's jars on the class path. */
public final class CommandLogGenerator {
    static final String FILE = "commands.txt.gz";

    private static final int SEGMENT_LOGS = 12;
    private static final int CATALOGUE_LOGS = 4;

    private CommandLogGenerator() {}

    /** Takes one argument: the fixture directory. */
    public static void main(String[] args) throws IOException {
        List<CommandLog> logs = new ArrayList<>();
        for (int seed = 1; seed <= SEGMENT_LOGS; seed++) {
            Replica replica = new Replica(SegmentWorkload.SEGMENT);
            new SegmentWorkload(replica, seed).runMixed();
            logs.add(replica.log("segment-" + seed));
        }
        Replica large = new Replica(SegmentWorkload.SEGMENT);
        new SegmentWorkload(large, 0).runLargeGatewayRelease();
        logs.add(large.log("gateway-release"));
        for (int seed = 1; seed <= CATALOGUE_LOGS; seed++) {
            Replica replica = new Replica(0);
            new CatalogueWorkload(replica, seed).run();
            logs.add(replica.log("catalogue-" + seed));
        }
        CommandLog.write(Path.of(args[0], FILE), logs);
    }
}
