package io.nexus.cli.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.client.NexusClient;
import io.nexus.api.client.ReadAt;
import io.nexus.api.v1.AllocType;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.CreatePoolRequest;
import io.nexus.api.v1.HoldPolicy;
import io.nexus.api.v1.ListAllocationsRequest;
import io.nexus.api.v1.LookupRequest;
import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.ReleaseRequest;
import io.nexus.api.v1.RenewRequest;
import io.nexus.api.v1.ReserveRequest;
import io.nexus.api.v1.UpdatePoolRequest;
import io.nexus.cli.local.EmbeddedNode;
import io.nexus.cli.transfer.ImportRow.State;
import io.nexus.cli.transfer.source.RowPosition;
import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.Prefix;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the import's plan against the allocator of a real node. */
class ImporterTest {
    @SuppressWarnings("TimeInStaticInitializer") // The node uses the real clock, and leases last for hours.
    private static final long NOW = Instant.now().getEpochSecond();

    private static final long HOUR = 3_600;
    private static final int SEEDS = Integer.getInteger("nexus.import.seeds", 20);
    private static final List<String> SUBSCRIBERS =
            List.of("a", "b", "c", "d", "e", "f", "g@ISP", "g@isp", "02:00:00:00:00:0a", "02-00-00-00-00-0A");

    @TempDir
    static Path dir;

    private static EmbeddedNode node;
    private static NexusClient client;

    @BeforeAll
    static void start() throws IOException {
        node = new EmbeddedNode(dir.resolve("data"));
        client = new NexusClient(List.of(node.grpc()), Duration.ofSeconds(20));
    }

    @AfterAll
    static void stop() {
        client.close();
        node.close();
    }

    @Test
    void dryRunPredictsEveryRowForRandomClustersAndFiles() {
        Set<String> seen = new HashSet<>();
        for (int seed = 0; seed < SEEDS; seed++) {
            String pool = "random-" + seed;
            Random random = new Random(new SplittableRandom(seed).nextLong());
            fillRandomly(pool, seed, random);
            long fileSeed = random.nextLong();
            boolean replaces = random.nextBoolean();
            Map<Prefix, Allocation> before = allocations(pool);
            List<ImportRow> predicted = randomRows(pool, fileSeed);
            List<ImportRow> applied = randomRows(pool, fileSeed);

            ImportResult dryRun =
                    importer(false, replaces).run(List.of(), randomReservations(pool, fileSeed), predicted);
            assertThat(allocations(pool)).as(pool).isEqualTo(before);
            ImportResult result = importer(true, replaces).run(List.of(), randomReservations(pool, fileSeed), applied);

            assertThat(outcomes(applied)).as(pool).isEqualTo(outcomes(predicted));
            assertThat(result).as(pool).isEqualTo(dryRun);
            assertClusterMatches(applied, allocations(pool));
            if (!replaces) {
                assertThat(allocations(pool).keySet()).as(pool).containsAll(before.keySet());
                List<ImportRow> again = randomRows(pool, fileSeed);
                importer(false, false).run(List.of(), randomReservations(pool, fileSeed), again);
                for (int i = 0; i < again.size(); i++) {
                    // A hold ends when the import gives its last holder another address.
                    if (ImportRun.isPending(again.get(i))) {
                        assertThat(applied.get(i).reason())
                                .as("%s: %s", pool, outcomes(again))
                                .isEqualTo("ADDRESS_HELD");
                    }
                }
                assertAllocatorRefusesConflicts(again);
            }
            applied.forEach(row -> seen.add(row.reason().isEmpty() ? row.state().name() : row.reason()));
        }
        assertThat(seen)
                .contains("IMPORTED", "UNCHANGED", "EXTENDED", "REPLACED", "ENDED", "INVALID_FIELD", "NOT_ALLOCATABLE")
                .contains("ADDRESS_TAKEN", "ADDRESS_RESERVED", "ADDRESS_HELD", "ADDRESS_DECLINED")
                .contains("ADDRESS_QUARANTINED", "POOL_DRAINING", "SUBSCRIBER_LIMIT");
    }

    private static void fillRandomly(String pool, int seed, Random random) {
        create(spec(pool)
                .setHoldPolicy(seed % 2 == 0 ? HoldPolicy.HOLD_POLICY_STRICT : HoldPolicy.HOLD_POLICY_SOFT)
                .setQuarantineSeconds(seed % 3 == 0 ? HOUR : 0)
                .setSubscriberLimit(random.nextInt(4) == 0 ? 1 : 0)
                .setDefaultTtlSeconds(random.nextInt(4) == 0 ? 0 : HOUR));
        importer(true, false)
                .run(
                        List.of(),
                        noReservations(),
                        randomRows(pool, random.nextLong()).subList(0, 6));
        for (int step = 0; step < 8; step++) {
            AllocateRequest request = AllocateRequest.newBuilder()
                    .setPoolId(pool)
                    .setSubscriberId(SUBSCRIBERS.get(random.nextInt(SUBSCRIBERS.size())))
                    .setIp("10.0.0." + random.nextInt(16))
                    .setAllocType(random.nextInt(4) == 0 ? AllocType.ALLOC_TYPE_STICKY : AllocType.ALLOC_TYPE_SESSION)
                    .setTtlSeconds(HOUR * (1 + random.nextInt(4)))
                    .build();
            ReleaseRequest release = ReleaseRequest.newBuilder()
                    .setPoolId(pool)
                    .setSubscriberId(request.getSubscriberId())
                    .setIp(request.getIp())
                    .build();
            succeeds(
                    switch (random.nextInt(8)) {
                        case 0 ->
                            client.offer(request.toBuilder().clearAllocType().build());
                        case 1 -> reserve(pool, request.getIp(), request.getSubscriberId());
                        case 2 -> client.allocate(request).thenCompose(granted -> client.decline(release));
                        case 3, 4, 5 -> client.allocate(request).thenCompose(granted -> client.release(release));
                        default -> client.allocate(request);
                    });
        }
        if (random.nextInt(8) == 0) {
            client.updatePool(UpdatePoolRequest.newBuilder()
                            .setSpec(spec(pool).setDraining(true))
                            .addFields("draining")
                            .build())
                    .join();
        }
    }

    private static List<ImportRow> randomRows(String pool, long seed) {
        Random random = new Random(seed);
        Map<String, List<ImportRow>> bySubscriber = new HashMap<>();
        List<ImportRow> rows = new ArrayList<>();
        for (int host = 0; host < 16; host++) {
            // Half of the rows have the same holder in every file, so that files agree as well as conflict.
            String subscriber =
                    SUBSCRIBERS.get((random.nextBoolean() ? host : random.nextInt(99)) % SUBSCRIBERS.size());
            Allocation.Builder fields = lease(pool, subscriber, NOW + HOUR * (1 + random.nextInt(4)) + 1_800);
            switch (random.nextInt(14)) {
                case 0 -> fields.setExpiresAt(NOW - HOUR);
                case 1 -> fields.setExpiresAt(NOW + 400_000_000);
                case 2 -> fields.clearExpiresAt().setAllocType(AllocType.ALLOC_TYPE_PERMANENT);
                case 3 -> fields.clearExpiresAt().setAllocType(AllocType.ALLOC_TYPE_STICKY);
                case 4, 5 -> fields.setGatewayId("bng-" + random.nextInt(2));
                default -> {}
            }
            ImportRow row = row(fields, host);
            rows.add(row);
            bySubscriber.computeIfAbsent(subscriber, id -> new ArrayList<>()).add(row);
        }
        bySubscriber.values().stream()
                .filter(lines -> lines.size() > 1)
                .forEach(lines -> lines.forEach(ImportRow::allowAnyIaid));
        Collections.shuffle(rows, random);
        return rows;
    }

    private static ReservationPlan randomReservations(String pool, long seed) {
        Random random = new Random(~seed);
        List<ReservedRow> rows = new ArrayList<>();
        for (int line = 1; line <= 3; line++) {
            int host = random.nextInt(16);
            rows.add(new ReservedRow(
                    RowPosition.ofLine(line),
                    new ImportRow.Unit(pool, address(host)),
                    Claimant.subscriber(SUBSCRIBERS.get(host % SUBSCRIBERS.size())),
                    ""));
        }
        return new ReservationPlan(rows);
    }

    private static List<String> outcomes(List<ImportRow> rows) {
        return rows.stream()
                .map(row -> row.address() + " " + row.holder() + " "
                        + (row.state() == State.IMPORTED ? State.NEW : row.state()) + " " + row.reason())
                .toList();
    }

    private static void assertClusterMatches(List<ImportRow> rows, Map<Prefix, Allocation> cluster) {
        for (ImportRow row : rows) {
            if (row.state() != State.CONFLICTING && row.state() != State.ENDED) {
                Allocation held = cluster.get(row.prefix());
                assertThat(held).as("%s %s", row.holder(), row.state()).isNotNull();
                assertThat(held.getSubscriberId()).isEqualTo(row.subscriberId());
                assertThat(held.getIaid()).isEqualTo(row.iaid());
                assertThat(held.getState()).isEqualTo("ACTIVE");
                assertThat(held.getExpiresAt() == 0 ? Long.MAX_VALUE : held.getExpiresAt())
                        .isGreaterThanOrEqualTo(
                                row.type() == AllocType.ALLOC_TYPE_PERMANENT ? Long.MAX_VALUE : row.expiresAt());
            }
        }
    }

    /** An import never sends a conflicting row, so this shows that the plan refuses nothing that would have worked. */
    private static void assertAllocatorRefusesConflicts(List<ImportRow> rows) {
        for (ImportRow row : rows) {
            if (row.state() == State.CONFLICTING) {
                AllocateRequest request = AllocateRequest.newBuilder()
                        .setPoolId(row.poolId())
                        .setSubscriberId(row.subscriberId())
                        .setIaid(row.iaid())
                        .setIp(row.address())
                        .setAllocType(row.type())
                        .setTtlSeconds(row.expiresAt() == 0 ? 0 : row.expiresAt() - NOW)
                        .build();
                assertThat(succeeds(client.allocate(request)))
                        .as("%s %s: %s", row.holder(), row.address(), row.detail())
                        .isFalse();
            }
        }
    }

    @Test
    void newerFileExtendsLeases_andOlderOrEqualFileChangesNothing() {
        create(spec("extend"));
        Allocation.Builder lease = lease("extend", "a", NOW + HOUR).setGatewayId("bng-1");

        assertThat(apply(false, row(lease, 5))).containsExactly(State.IMPORTED);
        assertThat(apply(false, row(lease, 5))).containsExactly(State.UNCHANGED);
        assertThat(apply(false, row(lease.setExpiresAt(NOW + 2 * HOUR), 5))).containsExactly(State.EXTENDED);
        assertThat(apply(false, row(lease.setExpiresAt(NOW + HOUR), 5))).containsExactly(State.UNCHANGED);
        assertThat(apply(false, row(lease.setGatewayId("bng-2"), 5))).containsExactly(State.EXTENDED);
        assertThat(held("extend", 5).getExpiresAt()).isBetween(NOW + 2 * HOUR, NOW + 2 * HOUR + 60);
        assertThat(held("extend", 5).getGatewayId()).isEqualTo("bng-2");

        lease.clearExpiresAt().setAllocType(AllocType.ALLOC_TYPE_PERMANENT);
        assertThat(apply(false, row(lease, 5))).containsExactly(State.EXTENDED);
        assertThat(held("extend", 5).getExpiresAt()).isZero();
    }

    @Test
    void clientClockThatIsAheadShortensNoLease() {
        create(spec("skew"));
        InstantSource ahead = InstantSource.offset(InstantSource.system(), Duration.ofMinutes(10));

        ImportResult result = new Importer(client, settings(true, false), new PrintWriter(new StringWriter()), ahead)
                .run(List.of(), noReservations(), List.of(row(lease("skew", "a", NOW + HOUR), 5)));

        assertThat(held("skew", 5).getExpiresAt()).isBetween(NOW + HOUR, NOW + HOUR + 60);
        assertThat(result.notes()).singleElement().asString().contains("ahead");
        assertThat(apply(true, row(lease("skew", "b", NOW + HOUR), 5))).containsExactly(State.REPLACED);
    }

    @Test
    void linesOfOneSubscriberKeepTheirIaids() {
        create(spec("lines"));
        assertThat(apply(false, line(5), line(6))).containsOnly(State.IMPORTED);

        assertThat(apply(false, line(7), line(6), line(5)))
                .containsExactly(State.IMPORTED, State.UNCHANGED, State.UNCHANGED);
        assertThat(List.of(5, 6, 7)).map(host -> held("lines", host).getIaid()).containsExactly(0, 1, 2);
        assertThat(apply(false, row(lease("lines", "a", NOW + HOUR), 6))).containsExactly(State.UNCHANGED);
    }

    @Test
    void requestsOfAClientFindItsPrimaryRow() {
        create(spec("newer"));
        apply(false, clientLease("newer", 5, 1, 9), clientLease("newer", 6, 2, 1), clientLease("newer", 7, 1, 2));
        assertClientUses("newer", 6);

        create(spec("fixed"));
        ImportRow fixed = row(lease("fixed", "a", 0).setAllocType(AllocType.ALLOC_TYPE_PERMANENT), 6);
        fixed.allowAnyIaid();
        apply(false, clientLease("fixed", 5, 1, 1), fixed);
        assertClientUses("fixed", 6);

        create(spec("one-each").setSubscriberLimit(1));
        apply(false, clientLease("one-each", 5, 0, 1), clientLease("one-each", 6, 0, 2));
        assertClientUses("one-each", 6);
    }

    @Test
    void newerLeaseKeepsTheIaidOfTheFile() {
        create(spec("iaid"));
        List<ImportRow> rows = List.of(5, 6).stream()
                .map(host -> row(
                        lease("iaid", "a", NOW + host * HOUR)
                                .setDuid("0003000102000000000a")
                                .setIaid(7),
                        host))
                .toList();
        rows.forEach(ImportRow::allowAnyIaid);
        apply(false, rows.toArray(ImportRow[]::new));
        assertThat(List.of(5, 6)).map(host -> held("iaid", host).getIaid()).containsExactly(0, 7);
    }

    @Test
    void secondImportPrefersTheNewerLeaseOnlyWithReplace_andOnlyIfTheOlderIsUnused() {
        for (String pool : List.of("later", "rerun", "used")) {
            create(spec(pool).setHoldPolicy(HoldPolicy.HOLD_POLICY_STRICT));
            apply(false, clientLease(pool, 5, 1, 1));
        }
        assertThat(apply(true, clientLease("later", 5, 1, 1), clientLease("later", 6, 2, 2)))
                .containsOnly(State.REPLACED);
        assertThat(apply(true, clientLease("later", 5, 1, 1), clientLease("later", 6, 2, 2)))
                .containsOnly(State.UNCHANGED);
        assertThat(held("later", 5).getIaid()).isEqualTo(1);
        assertClientUses("later", 6);

        ImportResult result = importer(true, false)
                .run(
                        List.of(),
                        noReservations(),
                        List.of(clientLease("rerun", 5, 1, 1), clientLease("rerun", 6, 2, 2)));
        assertThat(result.notes()).singleElement().asString().contains("older of two leases", "--replace");
        apply(true, clientLease("rerun", 5, 1, 1), clientLease("rerun", 6, 2, 2));
        assertThat(held("rerun", 5).getIaid()).isEqualTo(1);
        assertClientUses("rerun", 6);

        client.renew(RenewRequest.newBuilder()
                        .setPoolId("used")
                        .setSubscriberId("a")
                        .setTtlSeconds(9 * HOUR)
                        .build())
                .join();
        assertThat(apply(true, clientLease("used", 5, 1, 1), clientLease("used", 6, 2, 2)))
                .containsExactly(State.UNCHANGED, State.IMPORTED);
        assertClientUses("used", 5);
    }

    private static ImportRow clientLease(String pool, int host, long grantedAt, int hours) {
        ImportRow row = row(lease(pool, "a", NOW + hours * HOUR).setAllocatedAt(grantedAt), host);
        row.allowAnyIaid();
        return row;
    }

    private static void assertClientUses(String pool, int host) {
        LookupRequest lookup =
                LookupRequest.newBuilder().setPoolId(pool).setSubscriberId("a").build();
        AllocateRequest allocate = AllocateRequest.newBuilder()
                .setPoolId(pool)
                .setSubscriberId("a")
                .build();
        RenewRequest renew =
                RenewRequest.newBuilder().setPoolId(pool).setSubscriberId("a").build();
        assertThat(List.of(
                        client.lookupBySubscriber(lookup).join().getAllocations(0),
                        client.allocate(allocate).join().getAllocation(),
                        client.renew(renew).join().getAllocation()))
                .map(ImportPlan::prefixOf)
                .containsOnly(address(host));
    }

    private static ImportRow line(int host) {
        ImportRow row = row(lease("lines", "a", NOW + HOUR), host);
        row.allowAnyIaid();
        return row;
    }

    @Test
    void replaceSwapsImportedLeases_butLeavesEveryLeaseThatNexusHasServed() {
        String pool = "replace";
        create(spec(pool).setHoldPolicy(HoldPolicy.HOLD_POLICY_STRICT));
        apply(
                false,
                row(lease(pool, "a", NOW + HOUR), 2),
                row(lease(pool, "b", NOW + HOUR), 3),
                row(lease(pool, "renewed", NOW + HOUR), 4));
        AllocateRequest.Builder session = AllocateRequest.newBuilder()
                .setPoolId(pool)
                .setTtlSeconds(2 * HOUR)
                .setGatewayId("live");
        client.allocate(session.setSubscriberId("renewed").build()).join();
        client.allocate(session.setSubscriberId("fresh").setIp("10.0.0.5").build())
                .join();
        // An extension by an import must neither move a used lease nor make it look unused.
        assertThat(apply(false, row(lease(pool, "renewed", NOW + 3 * HOUR).setGatewayId("old"), 4)))
                .containsExactly(State.EXTENDED);
        assertThat(held(pool, 4).getGatewayId()).isEqualTo("live");
        List<ImportRow> newer = List.of(
                row(lease(pool, "b", NOW + HOUR), 2),
                row(lease(pool, "a", NOW + HOUR), 3),
                row(lease(pool, "c", NOW + HOUR), 4),
                row(lease(pool, "d", NOW + HOUR), 5));

        ImportResult without = importer(true, false).run(List.of(), noReservations(), newer);
        assertThat(without.allocations().conflicting()).isEqualTo(4);
        assertThat(without.notes()).singleElement().asString().contains("--replace", "2 conflicting rows");

        assertThat(apply(true, newer.toArray(ImportRow[]::new)))
                .containsExactly(State.REPLACED, State.REPLACED, State.CONFLICTING, State.CONFLICTING);
        assertThat(List.of(2, 3, 4, 5))
                .map(host -> held(pool, host).getSubscriberId())
                .containsExactly("b", "a", "renewed", "fresh");
        assertThat(client.reservations().list(pool).join().getReservationsList())
                .isEmpty();
    }

    @Test
    void replaceContinuesAfterAnInterruptionAtEachStep() {
        String pool = "resume";
        create(spec(pool).setHoldPolicy(HoldPolicy.HOLD_POLICY_STRICT));
        apply(false, row(lease(pool, "a", NOW + HOUR), 2), row(lease(pool, "b", NOW + HOUR), 3));
        for (String released : List.of("a", "b")) {
            client.release(ReleaseRequest.newBuilder()
                            .setPoolId(pool)
                            .setSubscriberId(released)
                            .build())
                    .join();
        }
        reserve(pool, "10.0.0.3", Replacements.placeholder(address(3))).join();

        assertThat(apply(true, row(lease(pool, "c", NOW + HOUR), 2), row(lease(pool, "d", NOW + HOUR), 3)))
                .containsExactly(State.REPLACED, State.IMPORTED);
        assertThat(client.reservations().list(pool).join().getReservationsList())
                .isEmpty();
    }

    @Test
    void shrinkingPoolRefusesTheRangeThatItLoses() {
        create(spec("shrink"));
        apply(false, row(lease("shrink", "a", NOW + HOUR), 12));
        client.updatePool(UpdatePoolRequest.newBuilder()
                        .setSpec(spec("shrink").setCidr("10.0.0.0/29"))
                        .addFields("cidr")
                        .build())
                .join();
        List<ImportRow> rows = List.of(
                row(lease("shrink", "a", NOW + 2 * HOUR), 12),
                row(lease("shrink", "b", NOW + HOUR), 11),
                row(lease("shrink", "c", NOW + HOUR), 7),
                row(lease("shrink", "d", NOW + HOUR), 6));

        importer(false, false).run(List.of(), noReservations(), rows);

        assertThat(rows)
                .map(ImportRow::state)
                .containsExactly(State.EXTENDED, State.CONFLICTING, State.CONFLICTING, State.NEW);
        assertAllocatorRefusesConflicts(rows);
    }

    @Test
    void poolThatCannotBeCreatedIsAConflictWithItsRows() {
        create(spec("first"));
        List<PoolSpec> pools = List.of(
                spec("overlapping").setSpace("first").setCidr("10.0.0.0/24").build(),
                spec("invalid").setHoldSeconds(-1).build(),
                spec("good").build());
        List<ImportRow> rows = List.of(row(lease("overlapping", "a", 0), 5), row(lease("good", "a", 0), 5));

        ImportResult dryRun = importer(false, false).run(pools, noReservations(), rows);

        assertThat(dryRun.poolConflicts())
                .satisfiesExactly(
                        overlap -> assertThat(overlap).contains("overlaps pool first"),
                        invalid -> assertThat(invalid).contains("hold_seconds"));
        assertThat(importer(true, false).run(pools, noReservations(), rows)).isEqualTo(dryRun);
        assertThat(rows).map(ImportRow::state).containsExactly(State.CONFLICTING, State.IMPORTED);
    }

    @Test
    void fileOfAnotherFormatIsNotUsedForReceipts() throws IOException {
        Path other = Files.writeString(dir.resolve("leases.csv"), "ip,subscriber_id\n");
        ImportReceipts receipts = new ImportReceipts(other);

        receipts.add(Allocation.getDefaultInstance(), false);
        receipts.close();

        assertThat(other).hasContent("ip,subscriber_id\n");
        assertThat(receipts.warning().orElseThrow()).contains("another format", "--receipts");
    }

    /** Each pool has an address space of its own, so that all can use the same addresses. */
    private static PoolSpec.Builder spec(String id) {
        return PoolSpec.newBuilder().setId(id).setSpace(id).setCidr("10.0.0.0/28");
    }

    private static void create(PoolSpec.Builder spec) {
        client.createPool(CreatePoolRequest.newBuilder().setSpec(spec).build()).join();
    }

    private static CompletableFuture<?> reserve(String pool, String ip, String subscriber) {
        return client.reservations()
                .reserve(ReserveRequest.newBuilder()
                        .setPoolId(pool)
                        .setIp(ip)
                        .setSubscriberId(subscriber)
                        .build());
    }

    private static boolean succeeds(CompletableFuture<?> call) {
        return call.handle((response, thrown) -> thrown == null).join();
    }

    private static Prefix address(int host) {
        return AddressText.parsePrefix("10.0.0." + host + "/32").get();
    }

    private static Allocation.Builder lease(String pool, String subscriber, long end) {
        return Allocation.newBuilder()
                .setPoolId(pool)
                .setSubscriberId(subscriber)
                .setExpiresAt(end);
    }

    private static ImportRow row(Allocation.Builder fields, int host) {
        return new ImportRow(RowPosition.ofLine(host + 1), fields, address(host), 0);
    }

    private static ReservationPlan noReservations() {
        return new ReservationPlan(List.of());
    }

    private static Importer.Settings settings(boolean applies, boolean replaces) {
        return new Importer.Settings(applies, false, replaces, 16, dir.resolve("state/receipts"));
    }

    private static Importer importer(boolean applies, boolean replaces) {
        return new Importer(client, settings(applies, replaces), new PrintWriter(new StringWriter()));
    }

    private static List<State> apply(boolean replaces, ImportRow... rows) {
        importer(true, replaces).run(List.of(), noReservations(), List.of(rows));
        return List.of(rows).stream().map(ImportRow::state).toList();
    }

    private static Allocation held(String pool, int host) {
        return allocations(pool).get(address(host));
    }

    private static Map<Prefix, Allocation> allocations(String pool) {
        Map<Prefix, Allocation> all = new HashMap<>();
        ListAllocationsRequest request = ListAllocationsRequest.newBuilder()
                .setPoolId(pool)
                .setConsistency(ReadAt.OWNER.consistency())
                .build();
        new AllocationPages(client).forEach(request, 0, held -> all.put(ImportPlan.prefixOf(held), held));
        return all;
    }
}
