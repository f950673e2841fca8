package io.nexus.cli.command.option;

import io.nexus.api.client.NexusClient;
import io.nexus.api.v1.NodeStatus;
import io.nexus.api.v1.StatusResponse;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;

/**
 * Nodes by the names that people gave them. Answers of the cluster have ids.
 *
 * @param byId as far as a node knows them
 */
public record NodeNames(Map<String, String> byId) {
    public static NodeNames of(StatusResponse status) {
        return new NodeNames(status.getNodesList().stream()
                .collect(Collectors.toMap(NodeStatus::getNodeId, NodeStatus::getName, (name, again) -> name)));
    }

    /** Asks a node; where none answers, ids stay what they are. Blocks. */
    public static NodeNames ask(NexusClient client) {
        try {
            return of(client.status().join());
        } catch (CompletionException unknown) {
            return new NodeNames(Map.of());
        }
    }

    /** The id itself if the name is not known. */
    public String of(String nodeId) {
        return byId.getOrDefault(nodeId, nodeId);
    }
}
