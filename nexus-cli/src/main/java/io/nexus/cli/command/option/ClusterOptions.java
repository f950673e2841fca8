package io.nexus.cli.command.option;

import io.nexus.api.client.ClientSettings;
import io.nexus.api.client.NexusClient;
import io.nexus.cli.output.Colors;
import io.nexus.cli.output.Table;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Connection options for commands that make many calls, such as {@code import}. The timeout applies to each call. */
public final class ClusterOptions {
    @Option(
            names = {"-s", "--server"},
            split = ",",
            converter = NodeAddress.class,
            paramLabel = "HOST:PORT",
            defaultValue = "${env:NEXUS_SERVER:-127.0.0.1:9000}",
            description = "gRPC address of one or more nodes; the next is asked when one cannot answer. "
                    + "Default: $NEXUS_SERVER or 127.0.0.1:9000")
    List<String> servers = List.of();

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            defaultValue = "20",
            description = "Timeout for each call, including retries. Default: ${DEFAULT-VALUE}.")
    double timeoutSeconds;

    @Spec(Spec.Target.MIXEE)
    @Nullable
    CommandSpec spec;

    /** Creates a client that discovers the other nodes and the leader of each pool. The caller closes it. */
    public NexusClient client() {
        return new NexusClient(ClientSettings.of(servers, Duration.ofMillis(ServerOptions.millis(timeoutSeconds))));
    }

    public PrintWriter out() {
        return Objects.requireNonNull(spec).commandLine().getOut();
    }

    public PrintWriter err() {
        return Objects.requireNonNull(spec).commandLine().getErr();
    }

    public void show(Table table) {
        table.print(out(), Colors.detect());
    }

    /** Flushes standard output, and throws if any write to it failed, for example on a full disk. */
    public void flush() throws IOException {
        if (out().checkError()) {
            throw new IOException("Cannot write to standard output. The disk may be full, or the pipe closed.");
        }
    }

    public void print(String line) {
        out().println(line);
        out().flush();
    }
}
