package io.nexus.server.node;

import io.nexus.cluster.membership.ClusterThreads;
import io.nexus.cluster.membership.bootstrap.BootstrapService;
import io.nexus.cluster.membership.bootstrap.PlaintextCallerCheck;
import io.nexus.cluster.membership.identity.NodeIdentity;
import io.nexus.cluster.membership.ring.ReplicationFactor;
import io.nexus.cluster.metrics.Meters;
import io.nexus.cluster.peer.tls.PeerTls;
import io.nexus.cluster.replication.records.RecordScrubber;
import io.nexus.cluster.replication.records.Records;
import io.nexus.cluster.tls.NodeTls;
import io.nexus.server.access.AuditLog;
import io.nexus.server.admin.recovery.RecoveryEndpoint;
import io.nexus.server.admin.verify.AuditEndpoint;
import io.nexus.server.config.RadiusClientsReloader;
import io.nexus.server.radius.DroppedReports;
import io.nexus.server.service.CommandIds;
import io.nexus.server.service.access.CallContextFactory;
import io.nexus.server.service.access.CredentialDirectory;
import io.nexus.server.service.access.RevocationFence;
import io.nexus.server.service.directory.StorePoolDirectory;
import io.nexus.server.service.search.SearchIndex;
import io.nexus.server.watch.WatchHub;
import io.nexus.server.watch.Watches;
import io.nexus.server.watch.keyspace.Subtree;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.storage.NodeStore;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The components that a node creates before it joins a cluster, and keeps until it shuts down.
 *
 * @param extraSubtrees key space subtrees in addition to the built-in ones
 * @param tls null if the node has no certificate
 * @param peerTls null if {@code tls} is
 * @param plaintextCheck null if the operator has opened this node to everybody
 */
record NodeBase(
        NodeSetup setup,
        NodeIdentity identity,
        StartupGate gate,
        NodeStore store,
        StorePoolDirectory pools,
        CommandIds ids,
        CallContextFactory contexts,
        CredentialDirectory credentials,
        RevocationFence fence,
        Records records,
        RecordScrubber recordScrubber,
        SearchIndex searchIndex,
        WatchHub changes,
        List<Subtree> extraSubtrees,
        Watches watches,
        AuditEndpoint audits,
        BootstrapService bootstrap,
        ClusterThreads threads,
        Meters meters,
        RecoveryEndpoint recovery,
        AuditLog auditLog,
        RadiusClientsReloader radiusClients,
        @Nullable NodeTls tls,
        @Nullable PeerTls peerTls,
        @Nullable PlaintextCallerCheck plaintextCheck,
        DroppedReports droppedReports) {

    ReplicationFactor newReplicationFactor() {
        return new ReplicationFactor(
                setup().config().hashring().configuredReplication(),
                store().segment(ClusterPlan.META_SEGMENT),
                identity()::plan);
    }
}
