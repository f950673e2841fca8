package io.nexus.cli.command.option;

import com.google.protobuf.Message;
import io.nexus.api.client.NexusClient;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.output.Colors;
import io.nexus.cli.output.JsonOutput;
import io.nexus.cli.output.Table;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Connection and output options for commands that make one call or a few. */
public final class ServerOptions {
    enum Format {
        table,
        json
    }

    @Option(
            names = {"-s", "--server"},
            split = ",",
            converter = NodeAddress.class,
            paramLabel = "HOST:PORT",
            defaultValue = "${env:NEXUS_SERVER:-127.0.0.1:9000}",
            description = "gRPC address of one or more nodes; the next is tried when one cannot answer. "
                    + "Default: $NEXUS_SERVER or 127.0.0.1:9000")
    public List<String> servers = List.of();

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FORMAT",
            defaultValue = "table",
            description = "Output format: table or json. Default: ${DEFAULT-VALUE}.")
    Format output = Format.table;

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            defaultValue = "5",
            description = "Timeout for the request, including retries. Default: ${DEFAULT-VALUE}.")
    public double timeoutSeconds;

    @Spec(Spec.Target.MIXEE)
    @Nullable
    CommandSpec spec;

    /** Makes one call and waits for its response. A failed call throws the client's exception. */
    public <R> R call(Function<NexusClient, CompletableFuture<R>> request) {
        return call(servers, request);
    }

    /** Makes the call to the given nodes instead of those of {@code --server}. */
    public <R> R call(List<String> nodes, Function<NexusClient, CompletableFuture<R>> request) {
        try (NexusClient client = client(nodes)) {
            return request.apply(client).join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException failure ? failure : e;
        }
    }

    /** Fetches the node names. This costs an extra call, so JSON output does not use it. */
    public NodeNames names() {
        try (NexusClient client = client(servers)) {
            return NodeNames.ask(client);
        }
    }

    private NexusClient client(List<String> nodes) {
        return new NexusClient(nodes, Duration.ofMillis(timeoutMillis()));
    }

    public long timeoutMillis() {
        return millis(timeoutSeconds);
    }

    static long millis(double timeoutSeconds) {
        long millis = (long) (timeoutSeconds * 1000);
        if (millis < 1) {
            throw new CommandException(ExitCode.USAGE, "--timeout must be more than 0 seconds.");
        }
        return millis;
    }

    public boolean json() {
        return output == Format.json;
    }

    public PrintWriter out() {
        CommandSpec command = java.util.Objects.requireNonNull(spec);
        return command.commandLine().getOut();
    }

    public PrintWriter err() {
        CommandSpec command = java.util.Objects.requireNonNull(spec);
        return command.commandLine().getErr();
    }

    public void show(Message message) {
        print(JsonOutput.print(message));
    }

    public void show(Table table) {
        table.print(out(), Colors.detect());
    }

    public void print(String line) {
        out().println(line);
        out().flush();
    }
}
