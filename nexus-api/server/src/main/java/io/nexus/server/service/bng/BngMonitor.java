package io.nexus.server.service.bng;

import io.nexus.cluster.common.Warning;
import io.nexus.cluster.common.concurrent.Threads;
import io.nexus.cluster.metrics.Meters;
import io.nexus.cluster.metrics.MetricNames;
import io.nexus.server.service.access.Scope;
import io.nexus.server.service.bng.BngStatus.State;
import io.nexus.server.service.directory.PoolDirectory;
import io.nexus.statemachine.model.Bng;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/**
 * Surveys the BNGs every few seconds on every node, and logs each change of a BNG's state. The metrics, the node's warnings
 * and the message of a full pool read the latest survey, so none of them visits the pools. Thread-safe.
 */
public final class BngMonitor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BngMonitor.class);
    private static final long INTERVAL_SECONDS = 5;

    private final BngQueryService queries;
    private final PoolDirectory directory;
    private final BooleanSupplier isRunning;
    private final ScheduledExecutorService scheduler =
            Threads.named("bng-monitor").scheduler();
    private volatile List<BngStatus> bngs = List.of();
    private volatile List<String> labelsWithMissingTables = List.of();
    private volatile boolean isExpirySuspended;
    private volatile Map<String, Long> silentLeasesByPool = Map.of();

    /** @param isRunning false while the node has not joined a cluster */
    public BngMonitor(BngQueryService queries, PoolDirectory directory, Meters meters, BooleanSupplier isRunning) {
        this.isRunning = isRunning;
        this.queries = queries;
        this.directory = directory;
        BngMetrics.register(meters, () -> bngs, () -> labelsWithMissingTables);
        meters.family(MetricNames.EXPIRY_SUSPENDED, samples -> samples.add(isExpirySuspended ? 1 : 0));
    }

    public void start() {
        Runnable round = () -> {
            try {
                if (isRunning.getAsBoolean()) {
                    check();
                }
            } catch (RuntimeException e) {
                LOG.atWarn().setCause(e).log("Failed to check the BNGs; the next round will retry");
            }
        };
        ScheduledFuture<?> unused =
                scheduler.scheduleWithFixedDelay(round, INTERVAL_SECONDS, INTERVAL_SECONDS, TimeUnit.SECONDS);
    }

    /** Runs one survey. */
    public synchronized void check() {
        EarlierSurvey before = new EarlierSurvey(bngs);
        bngs = queries.survey(directory, Scope.ALL);
        silentLeasesByPool = bngs.stream()
                .filter(bng -> bng.state() == State.SILENT)
                .flatMap(bng -> bng.pools().stream())
                .collect(Collectors.toMap(part -> part.pool().spec().id(), BngStatus.InPool::leases, Long::sum));
        bngs.forEach(bng -> logChange(before.find(bng), bng));
        labelsWithMissingTables = queries.labelsWithMissingTables(directory);
        isExpirySuspended = queries.isExpirySuspended(bngs);
    }

    private static void logChange(@Nullable BngStatus before, BngStatus bng) {
        State previous = before == null ? State.REPORTING : before.state();
        if (bng.state() != previous) {
            if (previous == State.SILENT || bng.state() == State.REPORTING) {
                about(bng, LOG.atInfo()).log("BNG sends accounting again");
            }
            if (bng.state() == State.SILENT) {
                about(bng, LOG.atWarn()).log("BNG is silent, so " + bng.effectOfSilence());
            } else if (bng.state() == State.NO_INTERIM_UPDATES) {
                about(bng, LOG.atWarn()).log("BNG sends no regular Interim-Updates, so its leases cannot expire");
            }
        }
        for (BngEvidence.Path path : bng.silentPaths()) {
            if (before == null
                    || before.silentPaths().stream()
                            .noneMatch(known -> known.name().equals(path.name()))) {
                about(bng, LOG.atWarn())
                        .addKeyValue("path", escape(path.name()))
                        .log("A path of the BNG is silent, so its sessions keep their leases");
            }
        }
        if (bng.evidence().isRecentlyDisproved()
                && (before == null || !before.evidence().isRecentlyDisproved())) {
            about(bng, LOG.atWarn()).log("BNG sent accounting for a session that Nexus took for ended");
        }
        logTableChange(before, bng);
        if (bng.isIntervalTooLong() && (before == null || !before.isIntervalTooLong())) {
            BngStatus.InPool slowest = bng.slowestPool();
            about(bng, LOG.atWarn())
                    .addKeyValue("pool", slowest.pool().spec().id())
                    .addKeyValue("requested_seconds", slowest.requestedMillis() / 1_000)
                    .addKeyValue("observed_seconds", Math.round(slowest.observedMillis() / 1e3))
                    .log("BNG sends accounting less often than Acct-Interim-Interval requests");
        }
    }

    private static void logTableChange(@Nullable BngStatus before, BngStatus bng) {
        Predicate<Predicate<BngStatus>> hasBegun = test -> test.test(bng) && (before == null || !test.test(before));
        if (hasBegun.test(each -> each.sync().hasRival())) {
            about(bng, LOG.atWarn()).log("Two processes call under the BNG's id, so its tables free nothing");
        }
        if (hasBegun.test(each -> each.sync().isTableOverdue())) {
            about(bng, LOG.atWarn()).log("BNG calls, but its table is overdue");
        }
        if (before != null && bng.sync().hasShrunkSince(before.sync())) {
            about(bng, LOG.atWarn())
                    .addKeyValue("removed", bng.sync().shrinkage().removed())
                    .log("A table lacks most of the BNG's sessions, although the BNG has not restarted");
        }
    }

    private static LoggingEventBuilder about(BngStatus bng, LoggingEventBuilder event) {
        Bng identity = bng.identities().get(0);
        long reportedAt = bng.reportedAtMillis();
        return event.addKeyValue("bng", escape(identity.name()))
                .addKeyValue("address", addresses(identity))
                .addKeyValue("source", escape(identity.source()))
                .addKeyValue("leases", bng.leases())
                .addKeyValue("last_report", reportedAt == 0 ? "never" : Instant.ofEpochMilli(reportedAt));
    }

    static String addresses(Bng identity) {
        return escape((identity.ipv4() + " " + identity.ipv6()).strip());
    }

    /** Escapes what could end a log field or control a terminal. Different names stay different. */
    static String escape(String text) {
        StringBuilder escaped = new StringBuilder();
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            int type = Character.getType(c);
            boolean isUnsafe = c == '"'
                    || c == '\\'
                    || type == Character.CONTROL
                    || type == Character.FORMAT
                    || type == Character.LINE_SEPARATOR
                    || type == Character.PARAGRAPH_SEPARATOR;
            escaped.append(isUnsafe ? "\\u" + HexFormat.of().toHexDigits(c) : String.valueOf(c));
        }
        return escaped.toString();
    }

    /** Returns the latest survey. A limited caller gets a new one of its own pools, because others must not affect it. */
    public List<BngStatus> recent(Scope scope) {
        return scope.isUnlimited() ? bngs : queries.survey(directory, scope);
    }

    /** Returns the result of the latest survey. */
    public List<BngStatus> latestSurvey() {
        return bngs;
    }

    /** Returns the number of the pool's leases that silent BNGs hold. */
    public long silentLeases(String poolId) {
        return silentLeasesByPool.getOrDefault(poolId, 0L);
    }

    /** Returns the node's warnings. They name no BNG, because {@code /ready} shows them without a credential. */
    public List<Warning> warnings() {
        return Stream.of(
                        warning(
                                bng -> bng.state() == State.SILENT && bng.isOnApi(),
                                "has stopped calling the API",
                                "have stopped calling the API"),
                        warning(
                                bng -> bng.state() == State.SILENT && !bng.isOnApi(),
                                "is silent and keeps its leases",
                                "are silent and keep their leases"),
                        warning(bng -> !bng.silentPaths().isEmpty(), "has a silent path", "have silent paths"),
                        warning(
                                bng -> bng.state() == State.NO_INTERIM_UPDATES,
                                "sends no Interim-Updates",
                                "send no Interim-Updates"),
                        warning(
                                BngStatus::isIntervalTooLong,
                                "sends accounting less often than requested",
                                "send accounting less often than requested"))
                .flatMap(warning -> warning)
                .toList();
    }

    private Stream<Warning> warning(Predicate<BngStatus> applies, String singular, String plural) {
        int count = count(applies);
        return count == 0
                ? Stream.empty()
                : Stream.of(Warning.Kind.BNG_REPORTS
                        .of(count == 1 ? "1 BNG " + singular : count + " BNGs " + plural)
                        .withRemedy("Run `nexus bng list`."));
    }

    private int count(Predicate<BngStatus> applies) {
        return (int) bngs.stream().filter(applies).count();
    }

    @Override
    public void close() {
        scheduler.shutdownNow();
        Threads.awaitTermination(scheduler, INTERVAL_SECONDS, "bng-monitor"); // a survey reads the store
    }
}
