package io.nexus.cluster.membership.bootstrap;

import io.nexus.cluster.membership.PeerAddresses;
import io.nexus.cluster.membership.identity.ImmutableSettings;
import io.nexus.cluster.membership.identity.NodeAddresses;
import io.nexus.cluster.peer.v1.FoundingSettings;
import io.nexus.statemachine.catalogue.DefaultReplication;
import java.util.ArrayList;
import java.util.List;

/**
 * The part of this node's configuration that bootstrap uses.
 *
 * @param self this node's name and advertised addresses
 * @param peers the peer addresses of the initial nodes
 * @param settings the settings that are fixed for the life of the cluster
 * @param replicationFactor the replication factor; a smaller cluster has one voting replica per node
 * @param namespace must be equal on nodes that bootstrap together; see {@link NamespaceCheck}
 * @param autoJoin whether nodes that the peer list omits may join without a token
 * @param mayBootstrap false if this node may only join a cluster that exists
 * @param hasDefaultReplication the replication factor is not configured
 */
public record BootstrapConfig(
        NodeAddresses self,
        PeerAddresses peers,
        ImmutableSettings settings,
        int replicationFactor,
        String namespace,
        boolean autoJoin,
        boolean mayBootstrap,
        boolean hasDefaultReplication) {
    public BootstrapConfig {
        if (!self.peerAddr().equals(peers.self())) {
            throw new IllegalArgumentException("advertised peer address " + self.peerAddr()
                    + " differs from this node's entry in the peer list, " + peers.self());
        }
    }

    BootstrapConfig withSegmentCount(int count) {
        return new BootstrapConfig(
                self,
                peers,
                settings.withSegmentCount(count),
                replicationFactor,
                namespace,
                autoJoin,
                mayBootstrap,
                hasDefaultReplication);
    }

    /** Raises the replication factor to five if five or more nodes bootstrap together, and none of them configures it. */
    BootstrapConfig withReplicationFor(List<FoundingSettings> others) {
        boolean isLarge = hasDefaultReplication
                && others.size() + 1 >= DefaultReplication.LARGE
                && others.stream().allMatch(FoundingSettings::getDefaultMembers);
        return isLarge
                ? new BootstrapConfig(
                        self, peers, settings, DefaultReplication.LARGE, namespace, autoJoin, mayBootstrap, true)
                : this;
    }

    FoundingSettings toMessage() {
        String clusterId = settings.clusterId();
        return FoundingSettings.newBuilder()
                .setSegmentCount(settings.segmentCount())
                .setHashSeed(settings.hashSeed())
                .setFormatVersion(settings.formatVersion())
                .setVirtualNodes(settings.virtualNodes())
                .setMembers(replicationFactor)
                .setDefaultMembers(hasDefaultReplication)
                .setClusterId(clusterId == null ? "" : clusterId)
                .setNamespace(namespace)
                .build();
    }

    /** Describes each setting in which another node's configuration differs from this one. */
    List<String> differences(FoundingSettings other) {
        List<String> descriptions = new ArrayList<>();
        try {
            descriptions.addAll(differences(new ImmutableSettings(
                    other.getClusterId().isEmpty() ? null : other.getClusterId(),
                    other.getSegmentCount(),
                    other.getHashSeed(),
                    other.getFormatVersion(),
                    other.getVirtualNodes())));
        } catch (IllegalArgumentException e) {
            descriptions.add("its settings are invalid: " + e.getMessage());
        }
        if (replicationFactor != other.getMembers()) {
            descriptions.add(describe(
                    "hashring.replication", String.valueOf(other.getMembers()), String.valueOf(replicationFactor)));
        }
        descriptions.addAll(namespaceDifference(other.getNamespace()));
        return descriptions;
    }

    List<String> namespaceDifference(String theirs) {
        return namespace.equals(theirs) ? List.of() : List.of(describe("clset.namespace", theirs, namespace));
    }

    List<String> differences(ImmutableSettings theirs) {
        return settings.differences(theirs).stream()
                .map(difference -> describe(difference.key(), difference.other(), difference.ours()))
                .toList();
    }

    private static String describe(String key, String theirs, String ours) {
        return key + " is " + theirs + " there but " + ours + " here";
    }
}
