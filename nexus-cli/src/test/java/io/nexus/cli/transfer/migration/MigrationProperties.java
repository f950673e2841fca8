package io.nexus.cli.transfer.migration;

import static io.nexus.cli.transfer.migration.InventedIsp.Feature.AAA;
import static io.nexus.cli.transfer.migration.InventedIsp.Feature.BNG;
import static io.nexus.cli.transfer.migration.InventedIsp.Feature.DELEGATED_64;
import static io.nexus.cli.transfer.migration.InventedIsp.Feature.NAMES;
import static io.nexus.cli.transfer.migration.InventedIsp.Feature.PREFIX_SESSIONS;
import static io.nexus.cli.transfer.migration.InventedIsp.Feature.ROUTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cli.local.EmbeddedNode;
import io.nexus.cli.transfer.migration.InventedIsp.Customer;
import io.nexus.cli.transfer.migration.InventedIsp.Feature;
import io.nexus.cli.transfer.migration.Migration.Line;
import io.nexus.crdt.BaseSeed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * An import reproduces the old system if the files with the ranges come first: each customer keeps the address, newcomers get exactly
 * the free addresses, and a Stop frees only a dynamic address.
 * No newcomer gets a released fixed address from outside the ranges.
 *
 * <p>{@code -Dseed=N} sets the first seed, {@code -Dnexus.seeds=N} their number, and {@code -Dnexus.system=REGEX} selects old systems.
 */
class MigrationProperties {
    /** @param rangeFiles how many of the files, counted from the first, state the ranges */
    private record OldSystem(
            String name, int rangeFiles, Set<Feature> features, Function<IspFiles, List<String>> files) {}

    private static final List<OldSystem> SYSTEMS = List.of(
            new OldSystem(
                    "sqlippool",
                    1,
                    Set.of(NAMES, AAA, ROUTES, BNG, PREFIX_SESSIONS),
                    f -> List.of(f.radippool(), f.users(), f.radacct())),
            new OldSystem("dump", 1, Set.of(NAMES, AAA, ROUTES, BNG, PREFIX_SESSIONS), f -> List.of(f.databaseDump())),
            new OldSystem(
                    "spreadsheet",
                    1,
                    Set.of(NAMES, BNG, PREFIX_SESSIONS),
                    f -> List.of(f.radippool(), f.spreadsheet())),
            new OldSystem(
                    "routeros",
                    1,
                    Set.of(NAMES, ROUTES, DELEGATED_64),
                    f -> List.of(f.routerOsExport(), f.routerOsSessions())),
            new OldSystem(
                    "radacct",
                    1,
                    Set.of(Feature.values()),
                    f -> List.of(f.routerOsBounds(), f.radreply(), f.radacct())),
            new OldSystem(
                    "accel-ppp",
                    1,
                    Set.of(NAMES, AAA, ROUTES, PREFIX_SESSIONS, DELEGATED_64),
                    f -> List.of(f.routerOsBounds(), f.users(), f.accelPppSessions())),
            new OldSystem(
                    "user-manager",
                    1,
                    Set.of(NAMES, AAA, DELEGATED_64),
                    f -> List.of(f.routerOsPools() + f.routerOsProfile(), f.userManager(), f.routerOsSessions())),
            new OldSystem("kea", 2, Set.of(DELEGATED_64), f -> List.of(f.keaDhcp4(), f.keaDhcp6(), f.keaLeases())),
            new OldSystem(
                    "dhcpd", 2, Set.of(DELEGATED_64), f -> List.of(f.dhcpdConf(), f.dhcpd6Conf(), f.dhcpdLeases())));

    /** A fresh node keeps the exports short. */
    private static final int ISPS_PER_NODE = 16;

    @TempDir
    Path dir;

    private EmbeddedNode node;
    private Path nodeDir;
    private int isps;

    @AfterEach
    void stopNode() {
        if (node != null) {
            node.close();
        }
    }

    @TestFactory
    Stream<DynamicTest> import_reproducesTheOldSystem() {
        long first = Long.getLong("seed", BaseSeed.get());
        return LongStream.range(first, first + Integer.getInteger("nexus.seeds", 1))
                .boxed()
                .flatMap(seed -> SYSTEMS.stream()
                        .filter(system -> system.name().matches(System.getProperty("nexus.system", ".*")))
                        .map(system -> DynamicTest.dynamicTest(system.name() + " " + seed, () -> check(system, seed))));
    }

    private void check(OldSystem system, long seed) throws IOException {
        Random random =
                new Random(new SplittableRandom(seed).nextLong() * system.name().hashCode());
        InventedIsp isp = new InventedIsp(random, system.features());
        Migration migration = nextMigration();
        try {
            importTwice(
                    migration, new ArrayList<>(system.files().apply(new IspFiles(isp))), system.rangeFiles(), random);
            checkLogins(migration, isp, system.features(), random);
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError(
                    "failed with -Dseed=%d -Dnexus.system=%s: %s%s"
                            .formatted(seed, system.name(), e.getMessage(), migration.transcript()),
                    e);
        }
    }

    private Migration nextMigration() throws IOException {
        int index = isps++ % ISPS_PER_NODE;
        if (index == 0) {
            stopNode();
            nodeDir = Files.createDirectory(dir.resolve("node-" + isps));
            node = new EmbeddedNode(nodeDir.resolve("data"));
        }
        return new Migration(node, nodeDir, index + 1);
    }

    private static void importTwice(Migration migration, List<String> files, int rangeFiles, Random random) {
        Collections.shuffle(files.subList(0, rangeFiles), random);
        Collections.shuffle(files.subList(rangeFiles, files.size()), random);
        files.forEach(migration::importFile);
        List<String> state = migration.state();
        Collections.shuffle(files, random);
        files.forEach(migration::importFile);
        assertThat(migration.state()).as("the state after a second import").containsExactlyInAnyOrderElementsOf(state);
    }

    private static void checkLogins(Migration migration, InventedIsp isp, Set<Feature> features, Random random) {
        boolean named = features.contains(NAMES);
        // Newcomers who come first find every address that the import has left unprotected.
        boolean newcomersFirst = random.nextBoolean();
        if (newcomersFirst) {
            checkNewcomers(migration, named, "before the customers", isp.free);
        }
        Map<Line, String> online = new LinkedHashMap<>();
        for (Customer customer : isp.fixed) {
            checkLogin(migration, named, customer, customer.line(), named ? reply(customer) : Map.of());
            online.put(customer.line(), customer.address());
        }
        Map<String, List<String>> released = new LinkedHashMap<>();
        isp.free.keySet().forEach(pool -> released.put(pool, new ArrayList<>()));
        for (Customer customer : isp.sessions) {
            boolean reports = random.nextBoolean();
            // A DHCP lease is no RADIUS session yet, so it cannot begin with a Stop.
            boolean redials = random.nextBoolean() || !(named || reports);
            Line line = redials ? customer.line().redialled() : customer.line();
            if (reports) {
                migration.report("Interim-Update", customer.line(), customer.address());
            }
            if (reports || redials) {
                checkLogin(migration, named, customer, line, Map.of());
            }
            if (redials) {
                migration.report("Stop", customer.line(), customer.address());
            }
            online.put(line, customer.address());
            // The imported session has no id. Beside a newer session, no Stop proves its end, so the lease must expire.
            if (reports || !redials || !features.contains(BNG)) {
                released.get(customer.pool()).add(customer.address());
            }
        }
        if (!newcomersFirst) {
            checkNewcomers(migration, named, "after the customers", isp.free);
        }

        online.forEach((line, address) -> migration.report("Stop", line, address));
        migration.release(isp.unpooled().address());
        checkNewcomers(migration, named, "after the Stops", released);
    }

    private static Map<String, String> reply(Customer customer) {
        String attribute = Migration.attributeOf(customer.address());
        return customer.route().isEmpty()
                ? Map.of(attribute, customer.address())
                : Map.of(attribute, customer.address(), "Framed-Route", customer.route());
    }

    private static void checkLogin(
            Migration migration, boolean named, Customer customer, Line line, Map<String, String> reply) {
        String pool = named ? customer.pool() : migration.poolOf(customer.address());
        assertThat(migration.login(line, pool, reply)).as("%s", customer).isEqualTo(customer.address());
    }

    /** Fills each named pool or, if the files have no names, every created pool. */
    private static void checkNewcomers(
            Migration migration, boolean named, String when, Map<String, List<String>> expected) {
        if (named) {
            expected.forEach((pool, addresses) -> assertThat(migration.fill(pool))
                    .as("the newcomers of %s %s", pool, when)
                    .containsExactlyInAnyOrderElementsOf(addresses));
        } else {
            assertThat(migration.pools().stream().flatMap(pool -> migration.fill(pool).stream()))
                    .as("the newcomers %s", when)
                    .containsExactlyInAnyOrderElementsOf(
                            expected.values().stream().flatMap(List::stream).toList());
        }
    }
}
