package io.nexus.server.radius.report;

import io.nexus.cluster.common.concurrent.Futures;
import io.nexus.cluster.metrics.Meters;
import io.nexus.cluster.metrics.MetricNames;
import io.nexus.cluster.peer.v1.BngLogins;
import io.nexus.cluster.peer.v1.NodeCounters;
import io.nexus.cluster.peer.v1.PoolDraws;
import io.nexus.server.radius.packet.AttributeText;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Prefix;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;

/**
 * Records in memory whether Nexus or the old allocator serves each BNG, and from which addresses. A <em>copy</em> is a report
 * that an AAA server has copied to a node in shadow mode; every other report is <em>direct</em>. Thread-safe; does no I/O.
 */
public final class AllocatorCounters {
    private static final int UNITS_MAX = 8;
    private static final int USER_BYTES_MAX = 64;

    private final BoundedTable<String, LoginRow> logins = new BoundedTable<>(LoginRow::new);
    private final BoundedTable<DrawKey, PoolDraws.Builder> draws =
            new BoundedTable<>(PoolDraws::newBuilder, key -> Integer.toString(key.instance));

    private final InstantSource clock;
    private final LongAdder loginsWithoutAddress = new LongAdder();
    private volatile boolean hasCopiedDraws;

    private static final class LoginRow {
        final EventCounter withoutPool = new EventCounter();
        final EventCounter withoutAddress = new EventCounter();
        long directMillis;
        long copiedStartMillis;
        long copyMillis = Long.MIN_VALUE;
        String user = "";
    }

    private record DrawKey(String bng, int instance, int revision) {}

    AllocatorCounters(InstantSource clock) {
        this.clock = clock;
    }

    void reported(Bng bng, boolean isCopy, boolean isStart) {
        long now = clock.millis();
        logins.update(RadiusCounters.name(bng), now, row -> {
            if (isCopy) {
                row.copyMillis = now;
            } else if (isStart || row.directMillis == 0) {
                row.directMillis = now;
            }
        });
    }

    /** Notes that the old allocator gave a session an address of the pool, this long ago. */
    void drawnByOldAllocator(Bng bng, PoolEntry pool, Prefix address, long ageMillis) {
        long now = clock.millis();
        long atMillis = Math.max(1, now - ageMillis);
        hasCopiedDraws = true;
        logins.update(
                RadiusCounters.name(bng),
                now,
                row -> row.copiedStartMillis = Math.max(row.copiedStartMillis, atMillis));
        draws.update(key(bng, pool), now, row -> {
            if (pool.spec().isShared(address)) {
                row.setSharedMs(Math.max(row.getSharedMs(), atMillis));
                return;
            }
            AddressPlan.unitContaining(pool.spec(), address).ifPresent(unit -> row.putCopiedMsByUnit(unit, atMillis));
            if (row.getCopiedMsByUnitCount() > UNITS_MAX) {
                row.removeCopiedMsByUnit(
                        Collections.min(row.getCopiedMsByUnitMap().entrySet(), Map.Entry.comparingByValue())
                                .getKey());
            }
        });
    }

    /** Notes that Nexus has given a login a dynamic address of the pool. */
    public void drawnByNexus(Bng bng, PoolEntry pool) {
        long now = clock.millis();
        logins.update(RadiusCounters.name(bng), now, row -> row.directMillis = now);
        draws.update(
                key(bng, pool),
                now,
                row -> row.setLastLoginMs(now)
                        .setFirstLoginMs(row.getFirstLoginMs() == 0 ? now : row.getFirstLoginMs()));
    }

    /** Counts a copy whose user would get no pool at a login. */
    public void copyWithoutPool(Bng bng, String user) {
        long now = clock.millis();
        logins.update(RadiusCounters.name(bng), now, row -> {
            row.withoutPool.add(now);
            row.user = AttributeText.abbreviate(user, USER_BYTES_MAX);
        });
    }

    /** Counts a login that Nexus has passed without an address, because no pool applies. */
    public void loginWithoutAddress(Bng bng, String user) {
        long now = clock.millis();
        loginsWithoutAddress.increment();
        logins.update(RadiusCounters.name(bng), now, row -> {
            row.withoutAddress.add(now);
            row.directMillis = now;
            row.user = AttributeText.abbreviate(user, USER_BYTES_MAX);
        });
    }

    /** Registers the metrics. A scrape must not wait for other nodes, so it may show the previous scrape's survey. */
    public void register(Meters meters, Supplier<CompletableFuture<CurrentConflicts.Survey>> surveys) {
        meters.family(MetricNames.RADIUS_WITHOUT_ADDRESS, samples -> samples.add(loginsWithoutAddress.doubleValue()));
        AtomicReference<List<TwoAllocators.Overlap>> latest = new AtomicReference<>(List.of());
        meters.family(MetricNames.POOL_TWO_ALLOCATORS, samples -> {
            if (hasCopiedDraws) {
                var unused = Futures.guarded(surveys).thenAccept(survey -> latest.set(survey.overlaps()));
                Objects.requireNonNull(latest.get())
                        .forEach(overlap ->
                                samples.add(1, "pool", overlap.pool().spec().id()));
            }
        });
    }

    void read(long sinceMillis, NodeCounters.Builder result) {
        if (hasCopiedDraws && (logins.hasOverflowedSince(sinceMillis) || draws.hasOverflowedSince(sinceMillis))) {
            result.getNodeBuilder().addOverflowedTables("allocators");
        }
        // A short period must not hide which allocator has served a BNG last.
        long recentMillis = clock.millis() - TwoAllocators.MEMORY.toMillis();
        logins.read(
                Math.min(sinceMillis, recentMillis),
                row -> result.addLogins(BngLogins.newBuilder()
                        .setBng(row.key)
                        .setDirectMs(row.value.directMillis)
                        .setCopiedMs(row.value.copiedStartMillis)
                        .setCopied(row.value.copyMillis >= sinceMillis)
                        .setWithoutPool(row.value.withoutPool.since(sinceMillis))
                        .setWithoutAddress(row.value.withoutAddress.since(sinceMillis))
                        .setUser(row.value.user)));
        draws.read(
                recentMillis,
                row -> result.addDraws(row.value
                        .clone()
                        .setBng(row.key.bng)
                        .setInstance(row.key.instance)
                        .setRevision(row.key.revision)));
    }

    private static DrawKey key(Bng bng, PoolEntry pool) {
        return new DrawKey(RadiusCounters.name(bng), pool.instance(), pool.revision());
    }
}
