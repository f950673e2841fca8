package io.nexus.server.node;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.cluster.common.Warning;
import io.nexus.cluster.common.Warning.Kind;
import io.nexus.cluster.membership.TopologyTracker;
import io.nexus.cluster.membership.identity.NodeIdentity;
import io.nexus.cluster.peer.tls.Members;
import io.nexus.cluster.peer.tls.PeerTls;
import io.nexus.cluster.peer.tls.RefusalListener;
import io.nexus.cluster.peer.tls.RefusalLog;
import io.nexus.cluster.tls.NodeTls;
import io.nexus.server.access.AuditEvent;
import io.nexus.server.access.AuditLog;
import io.nexus.statemachine.model.ClusterChanges;
import io.nexus.statemachine.model.NodeEntry;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.storage.NodeStore;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** Connects the TLS of the peer and Raft ports to the node's membership and status. */
final class PeerTlsSetup {
    private PeerTlsSetup() {}

    /**
     * Creates the TLS of a node that has not started its Raft groups yet.
     *
     * @param self this node with its configured name and addresses
     * @throws io.nexus.cluster.tls.TlsFileException if the other nodes would not accept this node's certificate
     */
    static PeerTls open(
            NodeTls certificates,
            RefusalLog refusals,
            NodeIdentity identity,
            NodeStore store,
            NodeEntry self,
            Path removals) {
        PeerTls tls = new PeerTls(certificates, refusals, storedMembers(identity, store, removals));
        OwnCertificateCheck.check(tls, self).ifPresent(problem -> {
            throw problem;
        });
        return tls;
    }

    /** Reads the store too, because {@code node.json} does not say which of its nodes were removed. */
    private static Supplier<Members> storedMembers(NodeIdentity identity, NodeStore store, Path removals) {
        if (!identity.stage().isCommitted()) {
            return () -> new Members(identity.plan(), ClusterChanges.NONE);
        }
        TopologyTracker stored = new TopologyTracker(identity, store.segment(META_SEGMENT), publication -> {});
        stored.refresh();
        return members(stored, removals, write -> {});
    }

    /** Makes the checks follow the topology. Blocks until the tracker has read the store. */
    static void follow(PeerTls tls, TopologyTracker topology, Path removals, Executor disk) {
        CompletableFuture.runAsync(topology::refresh, disk).join();
        tls.follow(members(topology, removals, disk));
    }

    private static Supplier<Members> members(TopologyTracker topology, Path removals, Executor disk) {
        RemovalFile file = new RemovalFile(removals);
        return () -> {
            TopologyTracker.Snapshot snapshot = topology.snapshot();
            return new Members(snapshot.plan(), file.newest(snapshot.changes(), disk));
        };
    }

    static RefusalListener auditTo(AuditLog log) {
        return (port, subject, source, reason) -> log.record(
                subject.isEmpty() ? AuditLog.Category.ANONYMOUS_REFUSAL : AuditLog.Category.REFUSAL,
                () -> new AuditEvent(
                        subject.isEmpty() ? "anonymous" : subject,
                        "",
                        source,
                        "act as a node",
                        Reason.PERMISSION_DENIED.name(),
                        reason,
                        Map.of("port", port)));
    }

    static List<Warning> warnings(PeerTls tls, NodeEntry self) {
        List<Warning> warnings = new ArrayList<>();
        if (tls.acceptsPlaintext()) {
            warnings.add(Kind.INSECURE_CONFIGURATION.about(
                    self.nodeId(),
                    "The peer and Raft ports accept plaintext, so anyone who reaches them can act as a node. "
                            + (tls.dialsTls()
                                    ? "Once every node has security.peer_tls: dial, set it to require."
                                    : "Once every node has security.peer_tls: accept, set it to dial.")));
        }
        OwnCertificateCheck.check(tls, self)
                .ifPresent(problem ->
                        warnings.add(Kind.TLS_FILES.about(self.nodeId(), String.valueOf(problem.getMessage()))));
        return warnings;
    }
}
