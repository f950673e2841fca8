package io.nexus.server.rules.sync;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.SessionEnd;
import io.nexus.api.v1.SyncGatewayResponse;
import io.nexus.api.v1.TablePage;
import io.nexus.server.local.LocalCluster;
import io.nexus.server.rules.claims.ClaimFixture;
import io.nexus.statemachine.command.ClaimCommand;
import io.nexus.statemachine.model.ExpiryLimits;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.Suspicion;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks what the calls and tables of a BNG do to its leases. */
final class SyncCasesTest {
    private final ClaimFixture node = new ClaimFixture();
    private final SyncCaller bng = new SyncCaller(node.cluster, "bng-1", "first");

    @AfterEach
    void close() {
        node.close();
    }

    /** An import of version 0.5.0 splits a pool only after such a release of each lease, so the BNG's pool ids stay valid. */
    @Test
    void conditionalRelease_sparesAnImportedLeaseAfterTheOptIn() {
        node.create(ClaimFixture.Layout.POOL);
        Allocation ann =
                node.first.allocate(node.first.request("ann").setIp("10.0.0.2").setImported(true));
        bng.call();

        assertThat(node.anonymous.release(node.anonymous.end(ann).setUnusedSince(ann.getLastRenewed())))
                .isEqualTo("GENERATION_CHANGED");
        assertLeased(ann);
    }

    @ParameterizedTest
    @EnumSource(ClaimFixture.Layout.class)
    void cutOffBng_keepsItsAddressesInAFullPool(ClaimFixture.Layout layout) {
        node.create(layout);

        Allocation ann = node.first.allocate("ann");
        assertThat(bng.call().getTableWanted()).isTrue();
        Allocation bob = node.first.allocate("bob");
        assertThat(bob.getExpiresAt()).isZero();

        node.pass(10 * ClaimFixture.TTL);

        assertThat(node.fill(16)).isNotEmpty().doesNotContain(ann.getIp(), bob.getIp());
        assertLeased(ann, bob);
        assertThat(bng.call().getTableWanted()).isTrue();
        SyncGatewayResponse response = bng.list(ann, bob);
        assertThat(response.getEndList()).isEmpty();
        assertThat(response.getTableWanted()).isFalse();
    }

    @ParameterizedTest
    @EnumSource(ClaimFixture.Layout.class)
    void disconnect_isRepeatedUntilTheRelease(ClaimFixture.Layout layout) {
        node.create(layout);
        bng.list();
        Allocation ann = node.first.allocate("ann");
        node.cluster
                .router
                .submit(
                        node.entry().segment(),
                        77,
                        new ClaimCommand.Disconnect(node.entry().instance(), Identity.of("ann"), 0),
                        LocalCluster.deadlineNanos())
                .join();
        SessionEnd end = SessionEnd.newBuilder()
                .setSubscriberId("ann")
                .setPoolId(node.pool)
                .setIp(ann.getIp())
                .setReason("OPERATOR")
                .build();

        assertThat(bng.call().getEndList()).containsExactly(end);
        assertThat(bng.list(ann).getEndList()).containsExactly(end);
        assertLeased(ann);
        assertThat(node.first.release(ann)).isEqualTo(ClaimFixture.OK);
        assertThat(bng.call().getEndList()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(ClaimFixture.Layout.class)
    void unchangedTable_writesNoLeaseRow(ClaimFixture.Layout layout) {
        node.create(layout);
        bng.call();
        Allocation ann = node.first.allocate("ann");
        Set<Byte> kinds = ConcurrentHashMap.newKeySet();
        node.cluster.router.log(entry -> entry.applied().updates().forEach(row -> kinds.add(RowKeys.kind(row.key()))));

        bng.keepCalling(3 * ClaimFixture.TTL);
        bng.list(ann);

        assertThat(kinds).contains(RowKeys.SYNC).doesNotContain(RowKeys.ALLOCATION, RowKeys.HISTORY);
    }

    @Test
    void table_freesTheAddressesOfLostReleases_inAPoolWithoutALeaseTime() {
        node.create(ClaimFixture.Layout.POOL);
        node.http.delete("/api/v1/pools/p");
        node.http.pool("p", "10.0.0.0/28");
        List<Allocation> all = IntStream.range(0, 13)
                .mapToObj(i -> node.first.allocate("s" + i))
                .toList();
        assertThat(node.fill(1)).isEmpty();

        bng.list(all.get(0), all.get(1), all.get(2));
        bng.send(bng.newTable().setLast(true).addAllAsked(bng.call().getAskedList()));

        assertThat(node.fill(13))
                .containsExactlyInAnyOrderElementsOf(
                        all.stream().skip(3).map(Allocation::getIp).toList());
    }

    @Test
    void table_sparesPendingSubscribersAndLaterGrants() {
        node.create(ClaimFixture.Layout.POOL);
        Allocation pending = node.first.allocate("pending");
        Allocation gone = node.first.allocate("gone");
        TablePage.Builder table = bng.newTable().setLast(true).addPending("pending");
        Allocation later = node.first.allocate("later");

        bng.send(table);

        assertLeased(pending, later);
        assertThat(node.row(gone).suspicion().cause()).isEqualTo(Suspicion.Cause.UNLISTED);
    }

    @Test
    void twoProcesses_freeNothingUntilOneHasStopped() {
        node.create(ClaimFixture.Layout.POOL);
        SyncCaller rival = new SyncCaller(node.cluster, "bng-1", "second");
        Allocation ann = node.first.allocate("ann");
        Allocation bob = node.first.allocate("bob");
        rival.call();
        for (int round = 0; round < 10; round++) {
            bng.list(ann);
            assertLeased(ann, bob);
            rival.list(bob);
            assertLeased(ann, bob);
            node.pass(10);
        }

        bng.call();
        bng.keepCalling(30);
        assertThat(bng.call().getTableWanted()).isTrue();
        bng.list(ann);

        assertLeased(ann);
        assertThat(node.row(bob)).isInstanceOf(FormerRow.class);
    }

    @Test
    void silenceBeyondAConfiguredLimit_makesAddressesSuspect_andATableRestoresThem() {
        node.create(ClaimFixture.Layout.POOL);
        node.cluster.router.expiryLimits(new ExpiryLimits(900_000, 0, FeatureLevel.HIGHEST, false, true));
        bng.call();
        Allocation ann = node.first.allocate("ann");
        Allocation bob = node.first.allocate("bob");

        SyncCaller other = new SyncCaller(node.cluster, "bng-2", "first");
        other.keepCalling(890);
        assertLeased(ann, bob);
        other.keepCalling(30);
        assertThat(List.of(ann, bob)).allMatch(node::isSuspect);

        bng.list(ann);
        bng.list(ann);
        assertThat(node.fill(16)).contains(bob.getIp()).doesNotContain(ann.getIp());
        assertLeased(ann);
    }

    private void assertLeased(Allocation... leases) {
        for (Allocation lease : leases) {
            assertThat(node.row(lease)).isInstanceOf(AllocationRow.class);
            assertThat(node.row(lease).holder().subscriber()).isEqualTo(lease.getSubscriberId());
        }
    }
}
