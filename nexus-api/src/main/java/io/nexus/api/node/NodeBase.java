package io.nexus.api.node;

import io.nexus.api.access.AuditLog;
import io.nexus.api.admin.recovery.RecoveryEndpoint;
import io.nexus.api.admin.verify.AuditEndpoint;
import io.nexus.api.cluster.ClusterThreads;
import io.nexus.api.cluster.bootstrap.BootstrapService;
import io.nexus.api.cluster.identity.NodeIdentity;
import io.nexus.api.cluster.ring.ReplicationFactor;
import io.nexus.api.config.RadiusClientsReloader;
import io.nexus.api.metrics.Meters;
import io.nexus.api.peer.tls.PeerTls;
import io.nexus.api.replication.records.RecordScrubber;
import io.nexus.api.replication.records.Records;
import io.nexus.api.service.CommandIds;
import io.nexus.api.service.access.CallContextFactory;
import io.nexus.api.service.access.CredentialDirectory;
import io.nexus.api.service.access.RevocationFence;
import io.nexus.api.service.directory.StorePoolDirectory;
import io.nexus.api.service.radius.DroppedReports;
import io.nexus.api.service.search.SearchIndex;
import io.nexus.api.tls.NodeTls;
import io.nexus.api.watch.WatchHub;
import io.nexus.api.watch.Watches;
import io.nexus.api.watch.keyspace.Subtree;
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
        DroppedReports droppedReports) {

    ReplicationFactor newReplicationFactor() {
        return new ReplicationFactor(
                setup().config().hashring().configuredReplication(),
                store().segment(ClusterPlan.META_SEGMENT),
                identity()::plan);
    }
}
