package io.nexus.cli.command.option;

import io.nexus.api.client.ClientSettings;
import io.nexus.api.client.NexusClient;
import io.nexus.cli.common.ServerAddresses;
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

    /**
     * Creates a client that discovers the other nodes and the leader of each pool. The caller closes it. A client that
     * calls loopback without TLS keeps to the given nodes, because nodes without security settings would refuse it at
     * their advertised addresses.
     */
    public NexusClient client() {
        Duration timeout = Duration.ofMillis(millis(timeoutSeconds));
        boolean isLocal = security().isPlaintext() && servers().stream().allMatch(ServerAddresses::isLoopback);
        ClientSettings settings =
                isLocal ? ClientSettings.only(servers(), timeout) : ClientSettings.of(servers(), timeout);
        return new NexusClient(settings.withSecurity(security()));
    }
}
