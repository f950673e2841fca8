package io.nexus.cli.command.cluster;

import io.nexus.cli.command.option.NodeAddressConverter;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.common.TerminalText;
import io.nexus.cli.profile.ServerAddress;
import io.nexus.cluster.common.Remedy;
import io.nexus.cluster.membership.identity.JoinInstruction;
import io.nexus.cluster.membership.identity.JoinInstructionFile;
import io.nexus.server.config.NodeConfig;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Implements {@code nexus join}, which stores a join instruction in the data directory and then runs the node. */
@Command(
        name = "join",
        description = {
            "Run a new node and add it to an existing cluster.",
            "The node runs in the foreground, replicates every segment and then receives its share of"
                    + " voting replicas. A node that is already a member just starts. Use `nexus serve` for later"
                    + " starts."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  nexus join n1.example.net:9000 --token TOKEN --config nexus.yaml"})
public final class JoinCommand implements Callable<Integer> {
    @Parameters(
            paramLabel = "HOST:PORT",
            converter = NodeAddressConverter.class,
            description = "gRPC address of any node in the cluster.")
    ServerAddress address = new ServerAddress("", "");

    @Option(
            names = "--token",
            paramLabel = "TOKEN",
            required = true,
            defaultValue = "${env:NEXUS_JOIN_TOKEN}",
            description = "Single-use join token from `nexus token create`. Default: $NEXUS_JOIN_TOKEN.")
    String token = "";

    @Option(
            names = {"-c", "--config"},
            paramLabel = "FILE",
            description = "YAML configuration of the new node. Default: $NEXUS_CONFIG, or none.")
    @Nullable
    Path file;

    @Option(
            names = "--prepare",
            description = "Only store the join request in the data directory, for `nexus serve` to carry out.")
    boolean prepareOnly;

    @Spec
    @Nullable
    CommandSpec spec;

    @Override
    public Integer call() throws InterruptedException {
        NodeConfig config =
                prepareOnly ? ServeCommand.configuration(file, values -> {}) : ServeCommand.configuration(file);
        if (address.requiresTls() && config.security().tls() == null) {
            throw new CommandException(
                    ExitCode.USAGE,
                    address
                            + " requires TLS, but the configuration has no certificate. Configure TLS in its security section.");
        }
        Path directory = config.node().dataDir().toAbsolutePath();
        new JoinInstructionFile(directory).write(new JoinInstruction(address.hostAndPort(), token.strip()));
        if (!prepareOnly) {
            return ServeCommand.serve(config);
        }
        Remedy serve = Remedy.nexus("serve");
        if (file != null) {
            serve.option("--config", file);
        }
        PrintWriter out =
                TerminalText.escaping(Objects.requireNonNull(spec).commandLine().getOut());
        out.println(
                "Stored the join request in " + directory + ". The token is not checked until you start the node, with"
                        + " `systemctl enable --now nexus` or `" + serve.text() + "`.");
        out.flush();
        return ExitCode.OK.code();
    }
}
