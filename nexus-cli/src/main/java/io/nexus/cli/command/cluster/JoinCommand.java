package io.nexus.cli.command.cluster;

import io.nexus.api.cluster.identity.JoinInstruction;
import io.nexus.api.cluster.identity.JoinInstructionFile;
import io.nexus.api.config.NodeConfig;
import io.nexus.cli.command.option.NodeAddress;
import io.nexus.cli.common.ExitCode;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "join",
        description = {
            "Run a new node that joins a running cluster, in the foreground like serve.",
            "It copies every segment, then gets its share of the seats, one at a time. A node that is in a cluster already"
                    + " just runs: use serve from then on."
        })
public final class JoinCommand implements Callable<Integer> {
    @Parameters(
            paramLabel = "HOST:PORT",
            converter = NodeAddress.class,
            description = "gRPC address of any node of the cluster")
    String address = "";

    @Option(
            names = "--token",
            paramLabel = "TOKEN",
            required = true,
            defaultValue = "${env:NEXUS_JOIN_TOKEN}",
            description = "from: nexus token create. Good for one node. Default: $NEXUS_JOIN_TOKEN")
    String token = "";

    @Option(
            names = {"-c", "--config"},
            paramLabel = "FILE",
            description = "YAML configuration of the new node; default: $NEXUS_CONFIG, or none")
    @Nullable
    Path file;

    @Option(names = "--prepare", description = "only leave the order in the data directory: serve carries it out")
    boolean prepareOnly;

    @Override
    public Integer call() throws InterruptedException {
        NodeConfig config = ServeCommand.configuration(file);
        Path directory = config.node().dataDir().toAbsolutePath();
        new JoinInstructionFile(directory).write(new JoinInstruction(address, token.strip()));
        return prepareOnly ? ExitCode.OK.code() : ServeCommand.serve(config);
    }
}
