package io.nexus.cli.command.option;

import io.nexus.api.client.NexusClient;
import io.nexus.api.v1.NodeStatus;
import io.nexus.api.v1.StatusResponse;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;

/**
 * Maps the node ids in responses to the names that the operator configured.
 *
 * @param byId the names that the responding node knows
 */
public record NodeNames(Map<String, String> byId) {
    public static NodeNames of(StatusResponse status) {
        return new NodeNames(status.getNodesList().stream()
                .collect(Collectors.toMap(NodeStatus::getNodeId, NodeStatus::getName, (name, duplicate) -> name)));
    }

    /** Fetches the names from a node, and returns an empty mapping if that fails. Blocks. */
    public static NodeNames fetch(NexusClient client) {
        try {
            return of(client.status().join());
        } catch (CompletionException unknown) {
            return new NodeNames(Map.of());
        }
    }

    /** Returns the node's name, or its id if the name is unknown. */
    public String of(String nodeId) {
        return byId.getOrDefault(nodeId, nodeId);
    }
}
