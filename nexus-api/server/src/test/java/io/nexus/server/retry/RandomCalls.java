package io.nexus.server.retry;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import io.nexus.server.local.LocalCluster;
import io.nexus.server.service.record.RecordKind;
import io.nexus.server.service.record.RecordService;
import io.nexus.statemachine.codec.CredentialCodec;
import io.nexus.statemachine.codec.GroupEntryCodec;
import io.nexus.statemachine.codec.IspEntryCodec;
import io.nexus.statemachine.codec.PoolEntryCodec;
import io.nexus.statemachine.model.Credential;
import io.nexus.statemachine.model.Family;
import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.IspEntry;
import io.nexus.statemachine.model.IspSpec;
import io.nexus.statemachine.model.LoginPolicy;
import io.nexus.statemachine.model.Role;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Generates requests for every mutating RPC, over so few names that the calls keep changing the same objects. */
final class RandomCalls {
    /** Pools a, b and c make up group g and lie in more than one segment. Pool r comes from a backup. */
    private static final List<String> POOLS = List.of("a", "b", "c", "d");

    private final RetryCluster nexus;
    private final Random random;
    private final Map<String, Supplier<String>> requests = new LinkedHashMap<>();
    private final List<String> weighted = new ArrayList<>();
    private byte[] backedPool;
    private String releaseOfLastImport;

    RandomCalls(RetryCluster nexus, Random random) {
        this.nexus = nexus;
        this.random = random;
        add("Allocate", 14, () -> (isImport() ? importedLease() : holder()) + gateway() + ttl());
        add("Offer", 6, () -> holder() + gateway());
        add("Confirm", 6, () -> holder() + gateway() + ttl());
        add("Renew", 6, () -> holder() + gateway() + ttl());
        add("Release", 10, () -> isImport() && releaseOfLastImport != null ? releaseOfLastImport : holder());
        add("Decline", 2, this::holder);
        add("ReleaseAll", 3, () -> subscriber() + scope());
        add("RenewAll", 2, () -> subscriber() + scope() + ttl());
        add("ReleaseGateway", 3, () -> bng() + scope());
        add("Reserve", 2, () -> address() + subscriber() + (isImport() ? " static_origin: 'file'" : ""));
        add("Unreserve", 3, this::address);
        add(
                "BindBlock",
                2,
                () -> "pool_id: 'b' prefix: '%s%d/30'".formatted(network("b"), 4 * random.nextInt(2)) + bng());
        add("ReleaseBlocks", 1, () -> "pool_id: 'b'" + bng());
        add(
                "RepairPool",
                2,
                () -> random.nextInt(6) == 0
                        ? "pool_id: 'b' action: 'waive'" + bng()
                        : "pool_id: 'b' action: '"
                                + any(List.of("learn", "resume", "complete", "release_suspects", "release_declined"))
                                + "'");
        add("CreatePool", 4, () -> createPool(any(POOLS)));
        add("UpdatePool", 2, this::updatePool);
        add("DeletePool", 3, () -> "id: '" + any(List.of("c", "d", "d", "r")) + "'");
        add("CreateGroup", 4, () -> "id: 'g' pools: ['a', 'b'" + any(List.of("", ", 'c'")) + "]");
        add("UpdateGroup", 2, () -> "id: 'g' pools: [" + members() + "]");
        add("DeleteGroup", 1, () -> "id: '" + any(List.of("g", "restored")) + "'");
        add("PutIsp", 1, () -> {
            int variant = random.nextInt(3);
            String policies = variant == 0 ? "second_line: 'allow' partial_login: 'reject'" : "";
            return "isp { id: 'i' name: 'n" + variant + "' " + policies + " }";
        });
        add("DeleteIsp", 1, () -> "id: '" + any(List.of("i", "restored")) + "'");
        add("CreateCredential", 2, () -> "name: 'k' role: 'bng' kind: 'certificate' common_name: 'k'");
        add("ExpireCredential", 1, () -> credential() + " expires_in_ms: " + random.nextInt(100_000));
        add("RevokeCredential", 1, this::credential);
        add("DismissCollisions", 1, () -> "pool_id: 'a' all: true");
        add("CreateJoinToken", 1, () -> "");
        add("DrainNode", 1, () -> "node: 'n1' undo: " + random.nextBoolean());
        add("LeaveNode", 1, () -> "node: 'n1' undo: " + random.nextBoolean());
        add("RemoveNode", 1, () -> "node: 'n2'");
        add("RestorePool", 1, () -> "origin: 1 backup: 1 pool: " + quoted(backedPool));
        add("RestoreCatalogue", 2, () -> random.nextBoolean() ? restoreCatalogue() : restoreCredential());
        for (RecordKind kind : RecordKind.values()) {
            String field = kind.name().toLowerCase(Locale.ROOT);
            String name = kind.name().charAt(0) + field.substring(1);
            add("Put" + name, 1, () -> field + " { id: 'x' }" + ifMatch(kind));
            add("Delete" + name, 1, () -> "id: 'x'" + ifMatch(kind));
        }
    }

    private void add(String rpc, int weight, Supplier<String> request) {
        requests.put(rpc, request);
        weighted.addAll(Collections.nCopies(weight, rpc));
    }

    /** Creates the pools and the group. */
    void setUp() {
        nexus.succeed("CreatePool", "spec { id: 'r' cidr: '10.0.9.0/30' }");
        backedPool = PoolEntryCodec.encode(nexus.cluster.directory.byId("r"));
        nexus.succeed("DeletePool", "id: 'r'");
        POOLS.forEach(pool -> nexus.succeed("CreatePool", createPool(pool)));
        nexus.succeed("CreateGroup", "id: 'g' pools: ['a', 'b', 'c']");
    }

    String nextRpc() {
        return any(weighted);
    }

    /** In protobuf text format, without a request id. */
    String request(String rpc) {
        return requests.get(rpc).get();
    }

    /** Decides whether the next request has the fields that an import sets. */
    private boolean isImport() {
        return random.nextInt(4) == 0;
    }

    private String importedLease() {
        String lease = address() + subscriber();
        releaseOfLastImport = lease + " unused_since: " + nexus.cluster.clockMillis.get() / 1_000;
        return lease + " imported: true";
    }

    private String holder() {
        return subscriber() + " pool_id: '" + (random.nextInt(3) == 0 ? any(POOLS) : "g") + "'";
    }

    private String subscriber() {
        return " subscriber_id: 's" + random.nextInt(3) + "'";
    }

    private String scope() {
        return " pool_id: '" + any(List.of("", "", "g", any(POOLS))) + "'";
    }

    private String gateway() {
        return any(List.of("", " gateway_id: 'bng-0'", " gateway_id: 'bng-1'"));
    }

    private String ttl() {
        return " ttl_seconds: " + any(List.of(40, 300, 2_000));
    }

    private String address() {
        String pool = any(POOLS);
        return "pool_id: '" + pool + "' ip: '" + network(pool) + "2'";
    }

    private String bng() {
        return " gateway_id: 'bng-" + random.nextInt(2) + "'";
    }

    private static String network(String pool) {
        return "10.0." + POOLS.indexOf(pool) + ".";
    }

    /** Pool a has a single address, so the group often needs its other pools. */
    private String createPool(String pool) {
        boolean hasBlocks = pool.equals("b");
        return "spec { id: '%s' cidr: '%s0/%d' hold_seconds: %d decline_seconds: 5 block_length: %d }"
                .formatted(pool, network(pool), pool.equals("a") ? 30 : 29, any(List.of(0, 60)), hasBlocks ? 30 : 0);
    }

    private String updatePool() {
        return random.nextBoolean()
                ? "spec { id: '%s' hold_seconds: %d } fields: 'hold_seconds'"
                        .formatted(any(POOLS), random.nextInt(3) * 30)
                : "spec { id: 'd' gateway: '%s%d' } fields: ['gateway', 'exclusions']"
                        .formatted(network("d"), 5 + random.nextInt(2));
    }

    private String members() {
        List<String> pools = new ArrayList<>(POOLS.subList(0, 3));
        Collections.shuffle(pools, random);
        return pools.stream()
                .limit(2 + random.nextInt(2))
                .map(pool -> "'" + pool + "'")
                .collect(Collectors.joining(", "));
    }

    private String credential() {
        return "name: '" + any(List.of("k", "k", "restored")) + "'";
    }

    private static String restoreCredential() {
        Credential credential = new Credential(
                "restored",
                Credential.Kind.API_KEY,
                List.of("0".repeat(64)),
                Role.BNG,
                Credential.Limits.NONE,
                0,
                1,
                0,
                0);
        return "credentials: " + quoted(CredentialCodec.encode(credential));
    }

    private static String restoreCatalogue() {
        GroupEntry group = new GroupEntry("restored", "default", Family.IPV4, List.of("b"), 1, 1, 0);
        IspEntry isp =
                new IspEntry(new IspSpec("restored", "", "", List.of(), List.of(), Map.of(), LoginPolicy.DEFAULT), 1);
        return "groups: " + quoted(GroupEntryCodec.encode(group)) + " isps: " + quoted(IspEntryCodec.encode(isp));
    }

    /** A record write has no request id. It is safe to retry if it names the version that it replaces. */
    private String ifMatch(RecordKind kind) {
        RecordService records = nexus.cluster.records;
        RecordService.View view =
                records.read(kind, "x", LocalCluster.deadline()).join().view();
        if (view == null) {
            view = records.put(kind, "x", Map.of(), "", LocalCluster.deadline())
                    .join()
                    .view();
        }
        return " if_match: '" + view.version().text() + "'";
    }

    private static String quoted(byte[] bytes) {
        return '"' + TextFormat.escapeBytes(ByteString.copyFrom(bytes)) + '"';
    }

    private <T> T any(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }
}
