package io.nexus.cli.command.cluster;

import io.nexus.api.client.NexusClient;
import io.nexus.api.v1.ClusterServiceGrpc;
import io.nexus.api.v1.CreateJoinTokenRequest;
import io.nexus.api.v1.CreateJoinTokenResponse;
import io.nexus.api.v1.NodeStatus;
import io.nexus.api.v1.StatusResponse;
import io.nexus.cli.command.option.DurationConverter;
import io.nexus.cli.command.option.ServerOptions;
import io.nexus.cli.common.ExitCode;
import java.time.Instant;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Implements {@code nexus token create}, which prints a join token and the matching {@code nexus join} command. */
@Command(
        name = "token",
        description = "Create join tokens for new nodes.",
        subcommands = TokenCommand.Create.class,
        footerHeading = "%nExamples:%n",
        footer = {"  nexus token create"})
public final class TokenCommand {
    @Command(
            name = "create",
            description = {
                "Create a join token for one new node.",
                "The token is shown once and cannot be retrieved later."
            },
            footerHeading = "%nExamples:%n",
            footer = {"  nexus token create --ttl 600"})
    public static final class Create implements Callable<Integer> {
        private static final Pattern LOCAL_ADDRESS = Pattern.compile("127\\.|localhost:|\\[::1]|0\\.0\\.0\\.0:|\\[::]");

        @Mixin
        ServerOptions server = new ServerOptions();

        @Option(
                names = "--ttl",
                paramLabel = DurationConverter.LABEL,
                converter = DurationConverter.Seconds.class,
                defaultValue = "3600",
                description = "Lifetime of the token. Default: ${DEFAULT-VALUE}.")
        long ttlSeconds;

        @Override
        public Integer call() {
            String address = server.json() ? "" : joinAddress(server.call(NexusClient::status));
            CreateJoinTokenResponse created = server.call(client -> client.ask(
                    ClusterServiceGrpc.getCreateJoinTokenMethod(),
                    CreateJoinTokenRequest.newBuilder()
                            .setTtlSeconds(ttlSeconds)
                            .build()));
            if (server.json()) {
                server.show(created);
            } else {
                server.print(created.getToken());
                server.err()
                        .println("The token admits one node until " + Instant.ofEpochMilli(created.getExpiresAtMs())
                                + ". On the new node, run `nexus join " + address + " --token TOKEN --config FILE`.");
                server.err().flush();
            }
            return ExitCode.OK.code();
        }

        /**
         * Returns the address at which another machine reaches the responding node. A loopback or wildcard host is
         * replaced with the placeholder {@code HOST}.
         */
        public static String joinAddress(StatusResponse status) {
            String address = status.getNodesList().stream()
                    .filter(node -> node.getNodeId().equals(status.getNodeId()))
                    .map(NodeStatus::getGrpcAddr)
                    .findFirst()
                    .orElse("");
            return address.isEmpty() || LOCAL_ADDRESS.matcher(address).lookingAt()
                    ? "HOST:" + (address.isEmpty() ? "9000" : address.substring(address.lastIndexOf(':') + 1))
                    : address;
        }
    }
}
