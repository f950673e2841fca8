package io.nexus.server.node;

import io.nexus.cluster.membership.identity.DataDirectoryException;
import io.nexus.server.access.RemoteAccessAdvice;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.Credential;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.NodeEntry;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Stops the upgrade of a cluster without security settings at its first node. Up to feature level 5, such a cluster has
 * served every machine, so its BNGs have no credentials, and each upgraded node would refuse them.
 */
final class UnsecuredUpgradeCheck {
    private UnsecuredUpgradeCheck() {}

    /**
     * Checks the data of a node that has no security settings. Only a network credential counts as a remedy, because
     * the earlier releases ignored the keys of such a cluster, so nothing shows that the BNGs send one.
     *
     * @throws DataDirectoryException if the node must not start
     */
    static void check(
            ClusterPlan plan, String selfId, List<Credential> credentials, long nowMillis, RemoteAccessAdvice advice) {
        String remoteMembers = plan.nodes().stream()
                .filter(node -> !node.nodeId().equals(selfId) && !node.onLoopback())
                .map(NodeEntry::name)
                .collect(Collectors.joining(", "));
        boolean admitsNetwork = credentials.stream()
                .anyMatch(credential -> credential.kind() == Credential.Kind.NETWORK
                        && !credential.isRevoked()
                        && !credential.isExpired(nowMillis));
        if (plan.featureLevel() < FeatureLevel.LEVEL_6 && !remoteMembers.isEmpty() && !admitsNetwork) {
            throw DataDirectoryException.configurationMismatch("This node has no security settings, and its cluster"
                    + " has members on other machines (" + remoteMembers + "). Earlier versions served every caller of"
                    + " such a cluster, but this version would refuse the BNGs, because they have no credential. To"
                    + " keep serving everybody, start the node with NEXUS_AUTH=off. To serve only the BNGs, start it"
                    + " with that setting too, " + advice.grant("CIDR") + ", and then restart it without the setting.");
        }
    }
}
