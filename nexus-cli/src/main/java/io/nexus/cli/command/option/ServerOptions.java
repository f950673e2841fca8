package io.nexus.cli.command.option;

import com.google.protobuf.Message;
import io.nexus.api.client.ClientSettings;
import io.nexus.api.client.NexusClient;
import io.nexus.cli.common.Responses;
import io.nexus.cli.output.JsonOutput;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import picocli.CommandLine.Option;

/** Connection and output options for commands that make one call or a few. */
public final class ServerOptions extends ConnectionOptions {
    enum Format {
        table,
        json
    }

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FORMAT",
            defaultValue = "table",
            description = "Output format: table or json. Default: ${DEFAULT-VALUE}.")
    Format output = Format.table;

    @Option(
            names = "--timeout",
            paramLabel = DurationConverter.LABEL,
            converter = DurationConverter.FractionalSeconds.class,
            defaultValue = "5",
            description = "Timeout for the request, including retries. Default: ${DEFAULT-VALUE}.")
    public double timeoutSeconds;

    /** Makes one call and waits for its response. A failed call throws the client's exception. */
    public <R> R call(Function<NexusClient, CompletableFuture<R>> request) {
        return call(servers(), request);
    }

    /** Makes the call to the given nodes instead of those of {@code --server}. */
    public <R> R call(List<String> nodes, Function<NexusClient, CompletableFuture<R>> request) {
        try (NexusClient client = client(nodes)) {
            return Responses.await(request.apply(client));
        }
    }

    /** Makes a call whose response the node may delay on purpose. The delay extends the call and each attempt. */
    public <R> R call(List<String> nodes, Duration delay, Function<NexusClient, CompletableFuture<R>> request) {
        try (NexusClient client = client(nodes, delay)) {
            return Responses.await(request.apply(client));
        }
    }

    /** Opens a client for calls whose responses the node may delay on purpose. The caller closes it. */
    public NexusClient client(List<String> nodes, Duration delay) {
        Duration timeout = Duration.ofMillis(timeoutMillis());
        ClientSettings settings = ClientSettings.only(nodes, timeout.plus(delay))
                .withAttemptTimeout(
                        ClientSettings.only(nodes, timeout).attemptTimeout().plus(delay));
        return new NexusClient(settings.withSecurity(security()));
    }

    /** Fetches the node names. This costs an extra call, so JSON output does not use it. */
    public NodeNames names() {
        try (NexusClient client = client(servers())) {
            return NodeNames.fetch(client);
        }
    }

    private NexusClient client(List<String> nodes) {
        return new NexusClient(
                ClientSettings.only(nodes, Duration.ofMillis(timeoutMillis())).withSecurity(security()));
    }

    public long timeoutMillis() {
        return millis(timeoutSeconds);
    }

    public boolean json() {
        return output == Format.json;
    }

    public void show(Message message) {
        print(JsonOutput.print(message));
    }
}
