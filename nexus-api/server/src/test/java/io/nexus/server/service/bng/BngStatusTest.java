package io.nexus.server.service.bng;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.nexus.api.v1.BngPool;
import io.nexus.api.v1.BngStatus;
import io.nexus.api.v1.ListBngsResponse;
import io.nexus.cluster.metrics.Meters;
import io.nexus.cluster.metrics.MetricNames;
import io.nexus.cluster.metrics.PrometheusText;
import io.nexus.server.local.LocalCluster;
import io.nexus.server.mapping.BngMapper;
import io.nexus.server.service.CommandIds;
import io.nexus.server.service.Idempotency;
import io.nexus.server.service.NewPools;
import io.nexus.server.service.Requests;
import io.nexus.server.service.access.CallContextFactories;
import io.nexus.server.service.access.CallContextFactory;
import io.nexus.server.service.access.Scope;
import io.nexus.server.service.directory.PoolDirectory;
import io.nexus.server.service.read.IdPage;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.rows.BngPaths;
import io.nexus.statemachine.rows.BngRow;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** The list, the metrics and the log for BNG rows that the test builds. The pools request a report every minute. */
final class BngStatusTest {
    private static final long MINUTE = 60_000;
    private static final Bng EDGE = new Bng("edge", "192.0.2.1", "", "192.0.2.1");

    private final LocalCluster cluster = new LocalCluster();
    private final Map<Integer, Map<Bng, BngRow>> rows = new HashMap<>();
    private final Meters meters = new Meters(MetricNames.base());
    private final PoolDirectory directory = (PoolDirectory) Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {PoolDirectory.class},
            (proxy, method, args) -> switch (method.getName()) {
                case "bngsIn" ->
                    List.copyOf(rows.getOrDefault((Integer) args[0], Map.of()).values());
                case "bngLinks" -> InvocationHandler.invokeDefault(proxy, method);
                case "poolsOf" ->
                    rows.entrySet().stream()
                            .filter(pool -> pool.getValue().containsKey((Bng) args[0]))
                            .collect(Collectors.toMap(
                                    Map.Entry::getKey, pool -> pool.getValue().get((Bng) args[0])));
                default -> method.invoke(cluster.directory, args);
            });
    private final CallContextFactory contexts =
            CallContextFactories.of(directory, LocalCluster.deadline().resolver(), new CommandIds());
    private final BngQueryService service = new BngQueryService(
            cluster.catalogue.replicaFreshness(),
            cluster.router::featureLevel,
            () -> Instant.ofEpochMilli(now()),
            Runnable::run);
    private final BngMonitor monitor = new BngMonitor(service, directory, meters, () -> true);
    private final Logger logger = (Logger) LoggerFactory.getLogger(BngMonitor.class);
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();

    @BeforeEach
    void createPools() {
        createPool("a4", "10.0.0.0/24");
        createPool("b4", "10.0.1.0/24");
        createPool("pd", "2001:db8::/48");
        log.start();
        logger.setLevel(Level.INFO);
        logger.setAdditive(false);
        logger.addAppender(log);
    }

    @AfterEach
    void close() {
        logger.detachAppender(log);
        logger.setAdditive(true);
        logger.setLevel(null);
        monitor.close();
        cluster.close();
    }

    @Test
    void dualStackSessions_countOnceAsSessions() {
        put("a4", row(EDGE, null, 3, now(), now(), 0));
        put("b4", row(EDGE, null, 4, now(), now(), 0));
        put("pd", row(EDGE, null, 5, now(), now(), 0));

        assertThat(only().getSessions()).isEqualTo(7);
        assertThat(only().getLeases()).isEqualTo(12);
        assertThat(only().getPoolsList()).isEmpty();
        assertThat(list("edge").getBngs(0).getPoolsList())
                .extracting(BngPool::getPoolId, BngPool::getLeases)
                .containsExactly(tuple("a4", 3L), tuple("b4", 4L), tuple("pd", 5L));
    }

    @Test
    void sharedNameOrAddress_doesNotJoinBngs() {
        report("a4", EDGE);
        report("a4", new Bng("edge", "192.0.2.2", "", "192.0.2.2"));
        report("a4", new Bng("edge", "192.0.2.1", "", "198.51.100.7"));

        assertThat(list("edge").getTotal()).isEqualTo(3);
        assertThat(list("192.0.2.1").getTotal()).isEqualTo(2);
        assertThat(list("198.51.100.7").getTotal()).isEqualTo(1);
        assertThat(list("other").getTotal()).isZero();
    }

    @Test
    void aliases_joinIdentitiesAcrossPools_evenInACycle() {
        Bng proxied = new Bng("edge", "192.0.2.1", "", "198.51.100.7");
        Bng unnamed = new Bng("", "", "2001:db8:ffff::1", "198.51.100.8");
        put("a4", row(EDGE, proxied, 1, 0, now() - 9 * MINUTE, 0));
        put("b4", row(proxied, unnamed, 1, 0, now() - 9 * MINUTE, 0));
        put("b4", row(unnamed, EDGE, 1, now(), now(), 0));

        assertThat(only().getIdentitiesList()).hasSize(3);
        assertThat(only().getIdentities(0).getName()).isEqualTo("edge");
        assertThat(only().getState()).isEqualTo("REPORTING");
        assertThat(list("2001:DB8:FFFF:0::1").getBngs(0).getPools(1).getLeases())
                .isEqualTo(2);
    }

    @Test
    void sourceWithoutSessions_isListedLast() {
        Bng copied = new Bng("edge", "192.0.2.1", "", "10.0.5.1");
        put("a4", row(EDGE, copied, 1, now(), now(), 0));

        assertThat(only().getIdentitiesList())
                .map(identity -> identity.getSource())
                .containsExactly("192.0.2.1", "10.0.5.1");
    }

    @Test
    void bng_isSilentAfterTwoIntervalsWithoutAReportInAnyPool() {
        report("a4", EDGE);
        pass(10 * MINUTE);
        report("b4", EDGE);
        pass(2 * MINUTE);
        assertThat(only().getState()).isEqualTo("REPORTING");

        pass(1);
        assertThat(only().getState()).isEqualTo("SILENT");
    }

    @Test
    void nasWithoutAccounting_becomesSilent_despiteNewLogins() {
        put("a4", row(EDGE, null, 1, 0, now(), 0));
        assertThat(only().getState()).isEqualTo("REPORTING");
        pass(3 * MINUTE);
        put("b4", row(EDGE, null, 1, 0, now(), 0));

        assertThat(only().getState()).isEqualTo("SILENT");
        assertThat(only().getLastReportMs()).isZero();
    }

    @Test
    void startsAndStopsAlone_meanNoInterimUpdates() {
        put("a4", row(EDGE, null, 1, now(), now() - 3 * MINUTE, 0));
        assertThat(only().getState()).isEqualTo("REPORTING");

        pass(1);
        assertThat(only().getState()).isEqualTo("NO_INTERIM_UPDATES");
    }

    @Test
    void staleReplica_provesNoSilence() {
        report("a4", EDGE);
        pass(10 * MINUTE);

        cluster.ageMillis.set(9 * MINUTE);
        assertThat(only().getState()).isEqualTo("REPORTING");
        cluster.ageMillis.set(-1);
        monitor.check();
        assertThat(monitor.warnings()).isEmpty();
    }

    @Test
    void monitor_logsEachChangeOnce() {
        report("a4", EDGE);
        monitor.check();
        pass(3 * MINUTE);
        monitor.check();
        monitor.check();
        assertThat(monitor.warnings())
                .singleElement()
                .hasToString("1 BNG is silent and keeps its leases. Run `nexus bng list`.");
        assertThat(monitor.silentLeases("a4")).isEqualTo(1);

        report("a4", EDGE);
        monitor.check();

        assertThat(monitor.warnings()).isEmpty();
        assertThat(monitor.silentLeases("a4")).isZero();
        assertThat(log.list)
                .extracting(ILoggingEvent::getLevel, ILoggingEvent::getMessage)
                .containsExactly(
                        tuple(Level.WARN, "BNG is silent, so it keeps its leases"),
                        tuple(Level.INFO, "BNG sends accounting again"));
    }

    @Test
    void monitor_logsTheEndOfASilence_alsoWithoutInterimUpdates() {
        report("a4", EDGE);
        pass(4 * MINUTE);
        monitor.check();
        put("a4", row(EDGE, null, 1, now(), now() - 4 * MINUTE, 0));
        monitor.check();

        assertThat(log.list).extracting(ILoggingEvent::getLevel).containsExactly(Level.WARN, Level.INFO, Level.WARN);
    }

    @Test
    void longInterval_causesOneWarning_butJitterDoesNot() {
        put("a4", row(EDGE, null, 1, now(), now(), 90_000));
        monitor.check();
        assertThat(only().getIntervalTooLong()).isFalse();

        put("b4", row(EDGE, null, 1, now(), now(), 60 * MINUTE));
        monitor.check();
        monitor.check();

        assertThat(only().getIntervalTooLong()).isTrue();
        assertThat(only().getObservedIntervalSeconds()).isEqualTo(3_600);
        assertThat(log.list).extracting(ILoggingEvent::getLevel).containsExactly(Level.WARN);
    }

    @Test
    void name_staysTextInLogsAndLabels() {
        report("a4", Bng.named("a\"} 1\n\u001b[2J"));
        pass(3 * MINUTE);
        monitor.check();

        String escaped = String.join("\\", "a", "u0022} 1", "u000a", "u001b[2J");
        assertThat(log.list.get(0).getKeyValuePairs().get(0).value).isEqualTo(escaped);
        assertThat(metrics())
                .contains("nexus_bng_silent{bng=\"" + escaped.replace("\\", "\\\\") + "\",address=\"\",source=\"\"} 1");
    }

    @Test
    void listAndMetrics_areBounded_andKeepTheSilentBngs() {
        report("a4", Bng.named("z"));
        pass(3 * MINUTE);
        for (int i = 0; i < 1_100; i++) {
            report("a4", new Bng("MikroTik", "", "", "10.1." + i / 256 + "." + i % 256));
        }
        monitor.check();

        assertThat(list("").getTotal()).isEqualTo(1_101);
        assertThat(list("").getBngsCount()).isEqualTo(1_000);
        assertThat(list("").getBngs(0).getState()).isEqualTo("SILENT");
        assertThat(list("MikroTik").getBngsCount()).isEqualTo(20);
        assertThat(metrics().lines().filter(line -> line.startsWith("nexus_bng_silent{")))
                .hasSize(200);
        assertThat(metrics()).contains("nexus_bng_silent{bng=\"z\"", "nexus_bngs{state=\"reporting\"} 1100");
    }

    @Test
    void pages_haveEachBngOnce_evenIfItsStateChangesBetweenThem() {
        for (int i = 0; i < 1_100; i++) {
            report("a4", Bng.named("bng-" + i));
        }
        ListBngsResponse first = list("", IdPage.of(1_000, ""));
        pass(3 * MINUTE);
        report("a4", Bng.named("bng-0"));
        ListBngsResponse second = list("", IdPage.of(1_000, first.getNextPageToken()));

        assertThat(first.toBuilder().mergeFrom(second).getBngsList())
                .extracting(bng -> bng.getIdentities(0).getName())
                .hasSize(1_100)
                .isSorted()
                .doesNotHaveDuplicates();
        assertThat(second.getNextPageToken()).isEmpty();
    }

    private void createPool(String id, String cidr) {
        cluster.pools
                .create(
                        NewPools.of(id, cidr, cidr.contains(":") ? 56 : 0, "", List.of(), List.of(), "", 180, Map.of()),
                        "",
                        Idempotency.NONE,
                        LocalCluster.deadline())
                .join();
    }

    private static BngRow row(
            Bng bng, @Nullable Bng alias, long leases, long reportedAt, long heardUntil, long observed) {
        return new BngRow(
                bng,
                alias,
                leases,
                0,
                reportedAt,
                MINUTE,
                observed,
                new BngRow.Heard(0, heardUntil, 0, 0),
                BngPaths.NONE);
    }

    private void report(String pool, Bng bng) {
        put(pool, row(bng, null, 1, now(), now(), 0));
    }

    private void put(String pool, BngRow row) {
        rows.computeIfAbsent(cluster.directory.byId(pool).instance(), instance -> new HashMap<>())
                .put(row.bng(), row);
    }

    private long now() {
        return cluster.clockMillis.get();
    }

    private void pass(long millis) {
        cluster.clockMillis.addAndGet(millis);
    }

    private ListBngsResponse list(String nameOrAddress) {
        return list(nameOrAddress, IdPage.ALL);
    }

    private ListBngsResponse list(String nameOrAddress, IdPage page) {
        return BngMapper.response(service.list(
                        nameOrAddress,
                        page,
                        Requests.Freshness.ANY,
                        contexts.create(Scope.ALL, LocalCluster.deadlineNanos()))
                .join());
    }

    private BngStatus only() {
        assertThat(list("").getBngsList()).hasSize(1);
        return list("").getBngs(0);
    }

    private String metrics() {
        return PrometheusText.write(meters);
    }
}
