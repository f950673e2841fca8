package io.nexus.cli.command.option;

import io.nexus.api.client.ClientSettings;
import io.nexus.api.client.NexusClient;
import java.time.Duration;
import picocli.CommandLine.Option;

/** Connection options for commands that make many calls, such as {@code import}. The timeout applies to each call. */
public final class ClusterOptions extends ConnectionOptions {

    @Option(
            names = "--timeout",
            paramLabel = DurationConverter.LABEL,
            converter = DurationConverter.FractionalSeconds.class,
            defaultValue = "20",
            description = "Timeout for each call, including retries. Default: ${DEFAULT-VALUE}.")
    double timeoutSeconds;

    /** Creates a client that discovers the other nodes and the leader of each pool. The caller closes it. */
    public NexusClient client() {
        return new NexusClient(ClientSettings.of(servers(), Duration.ofMillis(millis(timeoutSeconds)))
                .withSecurity(security()));
    }
}
