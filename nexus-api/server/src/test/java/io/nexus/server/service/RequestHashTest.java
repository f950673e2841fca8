package io.nexus.server.service;

import static io.nexus.server.local.LocalCluster.deadline;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.v1.ConfirmRequest;
import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.ReleaseRequest;
import io.nexus.cluster.membership.ClusterView;
import io.nexus.cluster.membership.ring.ReplicationFactor;
import io.nexus.server.admin.backup.CatalogueRestorer;
import io.nexus.server.admin.backup.PoolRestorer;
import io.nexus.server.local.LocalCluster;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.access.CatalogueCalls;
import io.nexus.server.service.access.CredentialDirectory;
import io.nexus.server.service.access.CredentialService;
import io.nexus.server.service.access.ReplicationConfirmation;
import io.nexus.server.service.access.Scope;
import io.nexus.server.service.cluster.MembershipService;
import io.nexus.server.service.lookup.PoolGroupReader;
import io.nexus.server.service.pool.IspService;
import io.nexus.server.service.pool.PoolGroupService;
import io.nexus.server.service.pool.SingleReplicaPools;
import io.nexus.statemachine.command.DedupCommand;
import io.nexus.statemachine.model.AllocPolicy;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.Credential;
import io.nexus.statemachine.model.Expiry;
import io.nexus.statemachine.model.Family;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.Grants;
import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.HoldPolicy;
import io.nexus.statemachine.model.IspEntry;
import io.nexus.statemachine.model.IspSpec;
import io.nexus.statemachine.model.LoginPolicy;
import io.nexus.statemachine.model.NodeEntry;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Role;
import io.nexus.statemachine.rows.CountersRow;
import java.time.InstantSource;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * A retry through a node of another version is recognised only if both compute the same command ids and fingerprints.
 * Each vector is the command id, and the fingerprint if there is one, that release 1d9f2702 computed for a request.
 */
class RequestHashTest {
    private static final String REQUEST_ID = "r-1";
    private static final Idempotency ID = Idempotency.of(REQUEST_ID, 0);

    private final LocalCluster cluster = new LocalCluster();
    private final List<String> proposed = new CopyOnWriteArrayList<>();

    RequestHashTest() {
        cluster.router.log(entry -> {
            String id = HexFormat.of().toHexDigits(entry.envelope().commandId());
            proposed.add(id);
            if (entry.envelope().command() instanceof DedupCommand.Once once) {
                proposed.add(id + " " + HexFormat.of().toHexDigits(once.fingerprint()));
            }
        });
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void poolRequests() {
        PoolSpec plain = pool("p", "10.0.0.0/24");
        check(cluster.pools.create(plain, "", ID, deadline()), "4af2f353e1570494 7439b957");
        check(
                cluster.pools.create(withEverySetting("q", AllocPolicy.LRU, HoldPolicy.STRICT), "", ID, deadline()),
                "3f36816fab93e3b6 547c4116");
        check(update(withEverySetting("a", AllocPolicy.ROTATE, HoldPolicy.SOFT)), "5d022efb952a5c77 ab51eb17");
        check(update(withEverySetting("b", AllocPolicy.LOWEST, HoldPolicy.SOFT)), "1c32ea94211d7699 0690e2af");
        check(update(withEverySetting("c", AllocPolicy.RANDOM, HoldPolicy.SOFT)), "664bfc212034fc08 edb84201");
        check(cluster.pools.delete("p", ID, deadline()), "fda2db32fcccdeed 00000000");
    }

    @Test
    void reservations() {
        createPool("p", "10.0.0.0/24");
        check(
                reserve(new Requests.Reserve("p", "10.0.0.9", "jane", "", "", 0, "", false)),
                "4cf0eb9769522a1f a0d7f8f8");
        check(
                reserve(new Requests.Reserve("p", "10.0.0.9", "", "02-00-00-00-0A-FF", "", 0, "", false)),
                "4cf0eb9769522a1f 26ee3148");
        check(
                reserve(new Requests.Reserve("p", "10.0.0.9", "", "", "00:03:00:01:02:00:00:00:0a:ff", -1, "", false)),
                "4cf0eb9769522a1f 4cc1c96d");
        check(cluster.pools.unreserve("p", "10.0.0.9", false, ID, deadline()), "8cb5524093b8b699 1e7daaae");
    }

    @Test
    void allocationsInAPool() {
        createPool("p", "10.0.0.0/24");
        check(offer("p"), "aa1615e1470837ed");
        check(confirm("p"), "df0b589312afa376 00000000");
        check(allocate("p"), "e3cc9c15d68d061d");
        check(renew("p"), "27d92181ad787f7c 00000000");
        check(
                cluster.allocations.renewAll("jane", "p", 60, ID, deadline()),
                "6f93f4b59e6fc4d7 00000000",
                "d699c63462f4215c 00000000");
        check(
                cluster.allocations.releaseAll("jane", null, ID, deadline()),
                "7506c02272555ae1 00000000",
                "d8853cf3e8f2ad3c");
        check(cluster.allocations.release(release("p"), deadline()), "531d1e74899a71c8");
        check(cluster.allocations.decline(release("p"), deadline()), "3723248eb3ba2de0");
        cluster.router.featureLevel(FeatureLevel.LEVEL_5); // from level 6, a pool without a lease gets no command
        check(
                cluster.gateways.release("bng-1", "", REQUEST_ID, 0, deadline()),
                "692ee059e641cd8f 00000000",
                "a27e8029f3fa5bc9");
    }

    /** The home pool is full, so the subscriber's allocation is in another segment. */
    @Test
    void allocationsInAPoolGroup() {
        int home = createPool("full", "10.0.0.0/30").segment();
        assertThat(createPool("p", "10.0.1.0/24").segment()).isNotEqualTo(home);
        cluster.allocations
                .allocate(AllocationRequests.allocate("john", "full").build(), deadline())
                .join();
        cluster.catalogue
                .groups()
                .create("g", List.of("full", "p"), Idempotency.NONE, deadline())
                .join();
        check(offer("g"), "c826b0825dfd16a0 00000000", "c826b0825dfd16a0 a9861e65");
        check(confirm("g"), "3654ff9d6d8592fc 00000000", "d00dd8264fea270b 00000000");
        check(allocate("g"), "bf8f42b28c967d66 00000000", "bf8f42b28c967d66 a9861e65");
        check(renew("g"), "3aa2780f02d65da9 00000000", "cf64af8292862ae1 00000000");
        check(cluster.allocations.release(release("g"), deadline()), "f5b2d201b3951d9c 00000000", "531d1e74899a71c8");
        check(cluster.allocations.decline(release("g"), deadline()), "78e7d5225447b035 00000000", "3723248eb3ba2de0");
        check(
                cluster.gateways.release("bng-1", "g", REQUEST_ID, 0, deadline()),
                "267357b3e7236547 00000000",
                "db87a1b629ff7997",
                "a27e8029f3fa5bc9");
        // The receipt of that release names each pool by a hash.
        assertThat(cluster.router.drainSubmitted())
                .contains(new DedupCommand.Pin(List.of(853322816890939873L, 2161940484874095693L)));
    }

    @Test
    void limitedCaller() {
        createPool("p", "10.0.0.0/24");
        Credential.Limits limits =
                new Credential.Limits(List.of("q", "p"), List.of("vrf"), List.of("i"), Grants.NONE, "");
        Scope scope = Scope.of(limits, cluster.directory, cluster.catalogueDirectory.catalogueDirectory());
        CallContext limited = cluster.contexts.create(scope, LocalCluster.deadlineNanos());
        check(cluster.pools.unreserve("p", "10.0.0.9", false, ID, limited), "60a81f08ad55f7f8 1e7daaae");
        check(
                cluster.allocations.lineLeases().remember(1, 2, new DedupCommand.Pin(List.of(3L)), limited),
                "2c4532758dbbd39c 00000000");
    }

    @Test
    void poolGroupsAndIsps() {
        createPool("p", "10.0.0.0/24");
        createPool("q", "10.0.1.0/24");
        PoolGroupService groups = cluster.catalogue.groups();
        check(groups.create("g", List.of("q", "p"), ID, deadline()), "5b81232095e588f0 a195e6d7");
        check(
                groups.update("g", List.of("p"), 1, ID, deadline()),
                "abde274e0b2ad562 00000000",
                "39cdf176150b7618 002b0da9");
        check(groups.delete("g", ID, deadline()), "4ff8dd186d51af55 00000000", "99100d06f912bf80 00000000");
        IspService isps = cluster.catalogue.isps();
        IspService.Request isp = new IspService.Request(
                "i", "ISP", "a.example", List.of("p"), List.of("192.0.2.1"), Map.of("Filter-Id", "a"), "reject", "");
        check(isps.put(isp, 0, ID, deadline()), "84df49805f441ae4 b5fccde8");
        check(isps.delete("i", 1, ID, deadline()), "798da1dd8be43636 00000031");
        check(isps.delete("j", null, ID, deadline()), "90f9c17651d207b6 0033c587");
    }

    @Test
    void membership() {
        NodeEntry node = LocalCluster.plan().nodes().get(0);
        MembershipService membership = new MembershipService(
                new DeadCluster(), cluster.router, ReplicationFactor.fixed(3), InstantSource.system(), node);
        check(cluster.membership.createToken(60, ID, deadline()), "930ab8aace2e0102");
        check(membership.drain(node.name(), false, true, ID, deadline()), "5003ee4e4d21beef 120e659b");
        check(membership.leave(node.name(), true, true, ID, deadline()), "f767080b78ec55f4 0c79c206");
        check(membership.remove(node.name(), ID, deadline()), "cdc38b6584d5db0d 00654488");
    }

    @Test
    void credentials() {
        CredentialService credentials = new CredentialService(
                new CredentialDirectory(cluster.store),
                List.of(),
                new CatalogueCalls(cluster.router),
                cluster.catalogue.replicaFreshness(),
                new ReplicationConfirmation(new DeadCluster(), cluster.store, node -> null));
        check(credentials.create(key(), Expiry.after(1_000), ID, deadline()), "d288da1d7785343c 126a60f2");
        check(credentials.expire("k", Expiry.NEVER, true, ID, deadline()), "c02668676cef74bb b3cf34fb");
        check(credentials.revoke("k", false, ID, deadline()), "0dd61dca50c75c52 05cb1923");
    }

    @Test
    void restore() {
        PoolEntry pool = createPool("p", "10.0.0.0/24");
        PoolRestorer pools = new PoolRestorer(
                cluster.router, new SingleReplicaPools(new DeadCluster(), ReplicationFactor.fixed(3)), () -> "c");
        PoolRestorer.BackupPool backup = new PoolRestorer.BackupPool(
                5, 6, pool, new CountersRow(0, 0, 0, 253, 0, 0, 0, 0, 0), 0, false, 0, 0, 0);
        check(pools.restorePool(backup, PoolRestorer.Precondition.NONE, ID, deadline()), "5f3526fb4a3ea7fd 00000036");
        CatalogueRestorer catalogue =
                new CatalogueRestorer(cluster.router, new PoolGroupReader(cluster.store, Runnable::run));
        GroupEntry group = new GroupEntry("g", "default", Family.IPV4, List.of("p"), 1, 1, 0);
        IspEntry isp = new IspEntry(new IspSpec("i", "", "", List.of(), List.of(), Map.of(), LoginPolicy.DEFAULT), 1);
        check(
                catalogue.restoreGroupsAndIsps(List.of(group), List.of(isp), ID, deadline()),
                "f2b12b3ba2686097 00000000",
                "dcc91067ffa55e80 00000000");
        check(catalogue.restoreCredentials(List.of(key()), ID, deadline()), "38044b9c5e73cdc4 0000006b");
    }

    /** Waits for the call, which may fail after it has proposed its commands. */
    private void check(CompletableFuture<?> call, String... vectors) {
        Throwable failure = call.handle((result, thrown) -> thrown).join();
        assertThat(proposed)
                .as("the commands of a call that failed with %s", failure)
                .contains(vectors);
        proposed.clear();
    }

    private PoolEntry createPool(String id, String cidr) {
        return cluster.pools
                .create(pool(id, cidr), "", Idempotency.NONE, deadline())
                .join()
                .pool()
                .entry();
    }

    private static PoolSpec pool(String id, String cidr) {
        return NewPools.of(id, cidr, 0, "", List.of(), List.of(), "", 600, Map.of());
    }

    static PoolSpec withEverySetting(String id, AllocPolicy policy, HoldPolicy holdPolicy) {
        return PoolSpec.newBuilder()
                .setId(id)
                .setCidr("10.1.0.0/24")
                .setPrefixLength(32)
                .setGateway("10.1.0.1")
                .addAllExclusions(List.of("10.1.0.11", "10.1.0.12"))
                .addDns("192.0.2.1")
                .setSpace("vrf")
                .setDefaultTtlSeconds(600)
                .putMetadata("site", "Zürich")
                .putMetadata("rack", "7")
                .setPolicyValue(policy.code())
                .setHoldPolicyValue(holdPolicy.code())
                .setHoldSeconds(1)
                .setQuarantineSeconds(2)
                .setDeclineSeconds(3)
                .setOfferSeconds(4)
                .setSubscriberLimit(5)
                .setHistorySeconds(6)
                .setDraining(true)
                .addAllThresholds(List.of(80, 90))
                .setThresholdHysteresis(7)
                .setReplicas(3)
                .setRange("10.1.0.10-10.1.0.99")
                .setAllAddresses(true)
                .setRadiusAttribute("Framed-IP-Address")
                .build();
    }

    private CompletableFuture<?> update(PoolSpec body) {
        return cluster.pools.update(
                new Requests.PoolChange(body, Set.of("policy", "dns", "metadata"), false, null), ID, deadline());
    }

    private CompletableFuture<?> reserve(Requests.Reserve request) {
        // The receipt of the first reservation rejects the others, after they were proposed.
        return cluster.pools.reserve(request, ID, deadline());
    }

    private CompletableFuture<?> offer(String pool) {
        return cluster.allocations.offer(
                AllocationRequests.allocate("jane", pool)
                        .setRequestId(REQUEST_ID)
                        .build(),
                deadline());
    }

    private CompletableFuture<?> allocate(String pool) {
        return cluster.allocations.allocate(
                AllocationRequests.allocate("jane", pool)
                        .setRequestId(REQUEST_ID)
                        .build(),
                deadline());
    }

    private CompletableFuture<?> confirm(String pool) {
        return cluster.allocations.confirm(
                ConfirmRequest.newBuilder()
                        .setSubscriberId("jane")
                        .setPoolId(pool)
                        .setRequestId(REQUEST_ID)
                        .build(),
                deadline());
    }

    private CompletableFuture<?> renew(String pool) {
        return cluster.allocations.renew(
                AllocationRequests.renew("jane", pool).setRequestId(REQUEST_ID).build(), deadline());
    }

    private static ReleaseRequest release(String pool) {
        return AllocationRequests.release("jane", pool).setRequestId(REQUEST_ID).build();
    }

    private static Credential key() {
        return new Credential(
                "k", Credential.Kind.API_KEY, List.of("ab".repeat(32)), Role.BNG, Credential.Limits.NONE, 5, 0, 0, 0);
    }

    /** Sees every node as down, because only such a node can be removed. */
    private static final class DeadCluster implements ClusterView {
        @Override
        public String selfId() {
            return LocalCluster.NODE;
        }

        @Override
        public ClusterPlan plan() {
            return LocalCluster.plan();
        }

        @Override
        public Liveness liveness(String nodeId) {
            return new Liveness(State.DOWN, 0);
        }

        @Override
        public long stalenessMillis(int segment) {
            return 0;
        }
    }
}
