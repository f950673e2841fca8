package io.nexus.statemachine.compat;

import io.nexus.crdt.Position;
import io.nexus.statemachine.codec.PlanCodec;
import io.nexus.statemachine.command.Batch;
import io.nexus.statemachine.command.CatalogueCommand;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.CredentialCommand;
import io.nexus.statemachine.command.Envelope;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.PoolsPage;
import io.nexus.statemachine.command.RestoreCommand;
import io.nexus.statemachine.command.ShrinkPool;
import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.Credential;
import io.nexus.statemachine.model.Expiry;
import io.nexus.statemachine.model.Family;
import io.nexus.statemachine.model.Grants;
import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.Incarnation;
import io.nexus.statemachine.model.IspEntry;
import io.nexus.statemachine.model.IspSpec;
import io.nexus.statemachine.model.LoginPolicy;
import io.nexus.statemachine.model.MembershipState;
import io.nexus.statemachine.model.NodeEntry;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.PoolSpecBuilder;
import io.nexus.statemachine.model.PoolTerms;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.RadiusAttribute;
import io.nexus.statemachine.model.ReplicaMove;
import io.nexus.statemachine.model.Role;
import io.nexus.statemachine.rows.RowKeys;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/** Applies a seeded sequence of every catalogue command to a replica, for the command log fixture. */
final class CatalogueWorkload {
    private static final int BATCHES_PER_PHASE = 90;
    static final ClusterPlan FIRST_PLAN = new ClusterPlan(
            1,
            "c1",
            List.of(node("n1"), node("n2"), node("n3")),
            2,
            42,
            2,
            150,
            List.of(List.of("n1", "n2", "n3"), List.of("n2", "n3", "n1"), List.of("n3", "n1")));

    private final Replica replica;
    private final SplittableRandom random;
    private final RandomRetries retries;
    private final List<Envelope> sent = new ArrayList<>();
    private final List<PoolEntry> pools = new ArrayList<>();
    private final List<GroupEntry> groups = new ArrayList<>();
    private long nowMillis = 1_790_000_000_000L;

    CatalogueWorkload(Replica replica, long seed) {
        this.replica = replica;
        random = new SplittableRandom(seed);
        retries = new RandomRetries(random.split());
    }

    /** Bootstraps a cluster, and runs random traffic around two recoveries of the catalogue. */
    void run() {
        apply(new Command.Tick(), new Command.FoundCluster(FIRST_PLAN), new Command.CreatePool(spec(), List.of()));
        apply(new Command.RaiseFeatureLevel(HighestLevels.CLUSTER, List.of("n1", "n2", "n3")));
        apply(new Command.AddSegment(2, List.of("n3", "n1")));
        traffic();
        apply(new Command.BeginIncarnation(incarnation(0, 2)), new Command.CreatePool(spec(), List.of()));
        apply(new Command.AdoptPools(List.of(new PoolEntry(spec(), 100, 1), recent(pools)), 110));
        traffic();
        apply(new Command.BeginIncarnation(incarnation(0, 3)));
        for (int page = 1; page <= 2; page++) {
            Command.AdoptPools part = new Command.AdoptPools(List.of(new PoolEntry(spec(), 200 + page, page)), 210);
            apply(new PoolsPage(5, page, 2, part));
        }
        traffic();
    }

    private void traffic() {
        for (int i = 0; i < BATCHES_PER_PHASE; i++) {
            nowMillis += random.nextInt(20) == 0 ? 900_000 : random.nextInt(5_000);
            List<Envelope> batch = new ArrayList<>();
            for (int left = random.nextInt(4); left >= 0; left--) {
                boolean isRetry = random.nextInt(8) == 0;
                batch.add(isRetry ? retries.laterAttempt(recent(sent)) : envelope(retries.firstAttempt(next())));
            }
            applyEnvelopes(batch);
        }
    }

    private Command next() {
        return switch (random.nextInt(13)) {
            case 0 -> retries.pin();
            case 1, 2, 3 -> poolCommand();
            case 4, 5, 6 -> groupOrIspCommand();
            case 7, 8, 9 -> credentialCommand();
            default -> membershipCommand();
        };
    }

    private Command poolCommand() {
        PoolEntry pool = recent(pools);
        return switch (random.nextInt(12)) {
            case 0 -> new Command.FindPool("p" + random.nextInt(8));
            case 1 -> new Command.RemovePool(pool.instance());
            case 2, 3 -> new Command.UpdatePool(pool.instance(), pool.revision(), shrinking(pool.spec()));
            case 4 -> new ShrinkPool(pool.instance(), pool.revision());
            case 5 -> new CatalogueCommand.BeginRemoval(pool.instance(), random.nextInt(2));
            case 6 -> new CatalogueCommand.GiveUpRemoval(pool.instance(), random.nextInt(2), random.nextBoolean());
            case 7 ->
                new RestoreCommand.PlacePool(
                        3, new PoolEntry(spec(), 1 + random.nextInt(40), 1), random.nextBoolean(), List.of());
            case 8 -> new RestoreCommand.NoteRecords(random.nextInt(3), random.nextBoolean());
            case 9 -> new Command.CreatePool(spec(), List.of(nodeId()));
            default -> new Command.CreatePool(spec(), List.of());
        };
    }

    private static PoolSpec shrinking(PoolSpec spec) {
        Prefix cidr = spec.cidr();
        if (spec.range() == null) {
            return spec.shrinkingTo(Prefix.masked(cidr.family(), cidr.hi(), cidr.lo(), cidr.length() + 1));
        }
        return PoolSpecs.shrinking(spec, spec.addresses().first().address() + "-100");
    }

    private Command credentialCommand() {
        String name = "k" + random.nextInt(4);
        List<String> configured = random.nextBoolean() ? List.of() : List.of(CredentialRejections.hash(99));
        CredentialCommand.AdminGuard guard = new CredentialCommand.AdminGuard(random.nextInt(4) == 0, configured);
        Expiry expiry = recent(List.of(Expiry.NEVER, Expiry.after(60_000), Expiry.at(nowMillis + 600_000)));
        return switch (random.nextInt(8)) {
            case 0, 1 -> new CredentialCommand.ExpireCredential(name, expiry, guard);
            case 2, 3 -> new CredentialCommand.RevokeCredential(name, guard);
            case 4 ->
                new CredentialCommand.RevokeCredential(
                        Credential.configuredAdmin(CredentialRejections.hash(99))
                                .name(),
                        guard);
            case 5 -> new CredentialCommand.RestoreCredential(credential(name).withTimes(1, 0, random.nextInt(2) * 5L));
            default -> new CredentialCommand.CreateCredential(credential(name), expiry);
        };
    }

    private Credential credential(String name) {
        Credential.Kind kind = recent(List.of(Credential.Kind.values()));
        int number = random.nextInt(8);
        List<String> verifiers = switch (kind) {
            case API_KEY, SIGNING_KEY -> List.of(CredentialRejections.hash(number));
            case CERTIFICATE -> List.of("bng-" + number);
            case NETWORK -> List.of("10." + number + ".0.0/16", "2001:db8:" + (number + 1) + "::/48");
        };
        Credential.Limits limits = random.nextInt(3) > 0
                ? Credential.Limits.NONE
                : new Credential.Limits(List.of("p1", "g1"), List.of("default"), List.of("i1"), Grants.NONE, "");
        return new Credential(name, kind, verifiers, recent(List.of(Role.values())), limits, number * 100, 0, 0, 0);
    }

    private Command groupOrIspCommand() {
        String group = "g" + random.nextInt(3);
        String isp = "i" + random.nextInt(3);
        List<String> members = List.of(
                        recent(pools).spec().id(), recent(pools).spec().id())
                .stream()
                .distinct()
                .toList();
        int instance = groups.isEmpty() ? 1 : recent(groups).instance();
        IspSpec spec = new IspSpec(
                isp,
                "ISP",
                isp + ".example",
                members,
                List.of(),
                Map.of("Filter-Id", "basic"),
                new LoginPolicy(random.nextBoolean(), random.nextBoolean(), false));
        return switch (random.nextInt(11)) {
            case 0 -> new CatalogueCommand.CreateGroup(group, members);
            case 1 -> new CatalogueCommand.UpdateGroup(instance, random.nextInt(3) - 1, members);
            case 2 -> new CatalogueCommand.RemoveGroup(instance);
            case 3 -> new CatalogueCommand.FindGroup(group);
            case 4 -> new CatalogueCommand.PutIsp(spec, random.nextInt(3) - 1);
            case 5 -> new CatalogueCommand.RemoveIsp(isp, random.nextBoolean() ? -1 : 1);
            case 6 -> new CatalogueCommand.FindIsp(isp);
            case 7 -> new RestoreCommand.RestoreIsp(new IspEntry(spec, 1 + random.nextInt(5)));
            case 8, 9 ->
                new CatalogueCommand.MergeIsp(
                        new CatalogueCommand.PutIsp(spec, -1), random.nextBoolean(), random.nextBoolean());
            default ->
                new RestoreCommand.RestoreGroup(new GroupEntry(group, "default", Family.IPV4, members, 30, 1, 2));
        };
    }

    private Command membershipCommand() {
        ClusterPlan plan = plan();
        int segment = random.nextInt(3);
        String member = recent(plan.votersBySegment().get(segment));
        String token = "t" + random.nextInt(3);
        NodeEntry newcomer = node("n" + (4 + random.nextInt(5)));
        return switch (random.nextInt(15)) {
            case 0 -> new Command.IssueToken(token, nowMillis + 600_000);
            case 1 -> new Command.AdmitNode(newcomer, token);
            case 2 -> new Command.MarkNode(nodeId(), null, MembershipState.ACTIVE);
            case 3 -> new Command.MarkNode(nodeId(), MembershipState.ACTIVE, recent(List.of(MembershipState.values())));
            case 4 -> new Command.MarkNode(nodeId(), null, null);
            case 5 -> new Command.BeginMove(plan.version(), segment, member, random.nextBoolean() ? nodeId() : "");
            case 6 -> new Command.BeginMove(plan.version(), segment, "", nodeId());
            case 7 -> new Command.PreferOwner(plan.version(), segment, member);
            case 8 -> new Command.ReplaceNode(nodeId(), newcomer);
            case 9 -> new Command.RecoverSegment(incarnation(1 + random.nextInt(2), 2 + random.nextInt(3)));
            case 10 -> new Command.ChangeNodeAddresses(plan.version(), moved(nodeId()));
            default ->
                new Command.AdvanceMove(
                        1 + random.nextInt(4), recent(List.of(ReplicaMove.Phase.values())), random.nextInt(6) == 0);
        };
    }

    private NodeEntry moved(String nodeId) {
        NodeEntry host = node("h" + random.nextInt(4));
        return new NodeEntry(nodeId, host.name(), host.peerAddr(), host.raftAddr(), host.grpcAddr(), host.httpAddr());
    }

    private Incarnation incarnation(int segment, int number) {
        return new Incarnation(segment, number, 77, Position.start(segment, 1, 9), List.of(nodeId()), true);
    }

    private PoolSpec spec() {
        PoolSpec spec = subnetPool();
        String network = "10." + random.nextInt(12) + ".0.";
        return switch (random.nextInt(6)) {
            case 0 -> PoolSpecs.pool(spec.id(), network + random.nextInt(50) + "-" + network + "200");
            case 1 -> PoolSpecs.withAllAddresses(spec);
            case 2 -> PoolSpecs.withAttribute(spec, RadiusAttribute.of(spec));
            case 3, 4 -> PoolSpecs.withBlocks(spec, spec.cidr().length() + random.nextInt(5));
            default -> spec;
        };
    }

    private PoolSpec subnetPool() {
        boolean isIpv6 = random.nextInt(4) == 0;
        String text = isIpv6 ? "2001:db8:" + random.nextInt(9) + "::/48" : "10." + random.nextInt(12) + ".0.0/20";
        Prefix cidr = AddressText.parsePrefix(text).get();
        return new PoolSpecBuilder(
                        "p" + random.nextInt(8),
                        "default",
                        cidr,
                        isIpv6 ? 56 : 32,
                        null,
                        List.of(),
                        List.of(),
                        600,
                        Map.of("site", "north"))
                .terms(PoolTerms.DEFAULT)
                .origin(cidr)
                .replicas(random.nextInt(5) == 0 ? 1 : 0)
                .build();
    }

    private ClusterPlan plan() {
        return PlanCodec.decode(ByteBuffer.wrap(replica.rows().get(RowKeys.plan())));
    }

    private String nodeId() {
        return recent(plan().nodes()).nodeId();
    }

    static NodeEntry node(String id) {
        return new NodeEntry(id, id, id + ":9002", id + ":9003", id + ":9000", id + ":9001");
    }

    private void apply(Command... batch) {
        applyEnvelopes(List.of(batch).stream().map(this::envelope).toList());
    }

    private void applyEnvelopes(List<Envelope> batch) {
        for (Outcome outcome : replica.apply(new Batch(nowMillis, batch))) {
            if (outcome instanceof Outcome.Accepted accepted && accepted.pool() != null) {
                pools.add(accepted.pool());
            } else if (outcome instanceof Outcome.GroupAccepted accepted) {
                groups.add(accepted.group());
            }
        }
    }

    private Envelope envelope(Command command) {
        Envelope envelope = new Envelope(sent.size() + 1L, command);
        sent.add(envelope);
        return envelope;
    }

    private <T> T recent(List<T> list) {
        return list.get(list.size() - 1 - random.nextInt(Math.min(list.size(), 6)));
    }
}
