package io.nexus.server.access;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.cluster.membership.PeerReport;
import io.nexus.cluster.raft.Author;
import io.nexus.server.access.AccessControl.Admission;
import io.nexus.server.local.LocalCluster;
import io.nexus.server.service.CommandIds;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.access.CallContextFactory;
import io.nexus.server.service.access.CredentialDirectory;
import io.nexus.server.service.access.RevocationFence;
import io.nexus.server.service.record.RecordKind;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.model.Credential;
import io.nexus.statemachine.model.Role;
import java.net.InetAddress;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Covers a credential that ends after a node with a stale catalogue has admitted its call. */
final class EndedAfterAdmissionTest {
    private final LocalCluster cluster = new LocalCluster();
    private final String key = cluster.access.key("fired", Role.ADMIN, Credential.Limits.NONE);
    private List<PeerReport> reports = List.of();
    private final RevocationFence fence = new RevocationFence(
            new RevocationFence.Sources(
                    cluster.access::credentials, () -> 10_000, () -> reports, InstantSource.system(), System::nanoTime),
            Duration.ofHours(1));

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void deferredRecordWrites_areRefused() {
        CallContext context = admit("POST /api/v1/radius/accounting").context(LocalCluster.deadlineNanos());
        Map<String, Object> fields = Map.of("state", "active");
        cluster.records
                .putDeferred(RecordKind.SESSION, "early", fields, context)
                .join();
        cluster.access.revoke("fired");

        assertThatThrownBy(() -> cluster.records
                        .putDeferred(RecordKind.SESSION, "late", fields, context)
                        .join())
                .hasMessageContaining("revoked");
        assertThatThrownBy(() -> cluster.records
                        .putBehind(RecordKind.SESSION, "late", fields, newer -> false, context)
                        .join())
                .hasMessageContaining("revoked");
        assertThat(cluster.records.fields(RecordKind.SESSION, "late", context).join())
                .isEmpty();
    }

    /** No leader checks a recovery, so the recheck is all that can stop one whose request was held back. */
    @Test
    void recheck_believesAPeer() {
        Admission recovery = admit("nexus.v1.RecoveryService/Recover");
        assertThat(recovery.recheck()).isNull();

        long id = Author.idOf(cluster.access.credentials().get(0));
        reports = List.of(new PeerReport(
                "peer", 0, Set.of(), Map.of(), Map.of(), Set.of(id), false, false, false, false, List.of()));

        assertThat(recovery.recheck()).isNotNull().asString().contains("revoked");
    }

    @Test
    void stalenessOfTheCredentials_isUnknown_untilTheyHaveTheStoresLastChangeSet() {
        CredentialDirectory directory = new CredentialDirectory(cluster.store);
        Command change = new Command.IssueToken("t", cluster.clockMillis.get() + 1_000);
        cluster.router
                .submit(META_SEGMENT, 1, change, LocalCluster.deadlineNanos())
                .join();
        assertThat(directory.stalenessMillis(5)).isEqualTo(-1);

        directory.onInstalled(META_SEGMENT);
        assertThat(directory.stalenessMillis(5)).isEqualTo(5);
    }

    private Admission admit(String operation) {
        CallContextFactory contexts = new CallContextFactory(
                cluster.catalogueDirectory, LocalCluster.deadline().resolver(), new CommandIds(), List::of, fence);
        return cluster.access
                .control(cluster.catalogueDirectory, contexts, cluster.meters)
                .admit(operation, new ClientRequest() {
                    @Override
                    public @Nullable String header(CredentialHeader header) {
                        return header == CredentialHeader.AUTHORIZATION ? "Bearer " + key : null;
                    }

                    @Override
                    public X509Certificate @Nullable [] certificates() {
                        return null;
                    }

                    @Override
                    public String authority() {
                        return "nexus.example";
                    }

                    @Override
                    public boolean isForwarded() {
                        return false;
                    }

                    @Override
                    public InetAddress source() {
                        return InetAddress.getLoopbackAddress();
                    }
                });
    }
}
