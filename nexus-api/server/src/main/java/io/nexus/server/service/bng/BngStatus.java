package io.nexus.server.service.bng;

import io.nexus.statemachine.command.SyncCommand;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.RadiusAttribute;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One BNG, summed over its pools and identities. An identity is the exact set of attributes by which RADIUS packets name
 * a BNG, or its gateway id on the API, where each call counts as a report.
 *
 * @param identities not empty; the first one names the BNG
 * @param pools ordered by id; empty for a BNG that synchronizes and has no lease
 */
public record BngStatus(
        List<Bng> identities, State state, List<InPool> pools, BngEvidence evidence, SyncStatus sync, ApiUse api) {
    /** The state of a BNG's accounting, most urgent first. */
    public enum State {
        /** No report has arrived for two intervals. */
        SILENT,
        /** Reports arrive, but no Interim-Update did for three intervals, so the BNG's leases cannot expire. */
        NO_INTERIM_UPDATES,
        REPORTING
    }

    /** The BNG's figures in one pool, as {@link io.nexus.statemachine.rows.BngRow} defines them. */
    public record InPool(
            PoolEntry pool,
            long leases,
            long kept,
            long conflicts,
            long reportedAtMillis,
            long requestedMillis,
            long observedMillis) {
        /** Adds the figures of another identity in the same pool. */
        InPool plus(InPool other) {
            InPool later = other.reportedAtMillis > reportedAtMillis ? other : this;
            return new InPool(
                    pool,
                    leases + other.leases,
                    kept + other.kept,
                    conflicts + other.conflicts,
                    later.reportedAtMillis,
                    later.requestedMillis,
                    later.observedMillis > 0 ? later.observedMillis : Math.max(observedMillis, other.observedMillis));
        }
    }

    /** True if the BNG calls the API and has no RADIUS session. */
    public boolean isOnApi() {
        return identities.get(0).isOnApi();
    }

    public boolean synchronizes() {
        return api.synchronizes();
    }

    /**
     * True if the BNG may have leases without a deadline although no {@code SyncGateway} call is recorded, because its
     * requests set {@code synchronizes}, or a restore has lost the record. Such leases show only by their interval, which
     * a lease of one minute has too.
     */
    public boolean mayHaveSynchronizedLeases() {
        return pools.stream().anyMatch(part -> part.requestedMillis == SyncCommand.OUTAGE_MILLIS);
    }

    /** True if another process or another scope has the BNG's gateway id, so that a table frees nothing in some pools. */
    public boolean hasDuplicateId() {
        return sync.hasRival() || !api.duplicateIdPools().isEmpty();
    }

    /** Returns the BNG's figures in the pool, or null if it has none. */
    public @Nullable InPool in(PoolEntry pool) {
        return pools.stream()
                .filter(part -> part.pool.instance() == pool.instance())
                .findFirst()
                .orElse(null);
    }

    /** Counts the addresses that the BNG keeps from other subscribers although it has no lease of them. */
    public long kept() {
        return pools.stream().mapToLong(InPool::kept).sum();
    }

    /** Says what the BNG's silence does to its leases. */
    public String effectOfSilence() {
        return isOnApi() && !synchronizes() ? "its addresses become suspect" : "it keeps its leases";
    }

    public long leases() {
        return pools.stream().mapToLong(InPool::leases).sum();
    }

    /** Estimates the sessions. A session has at most one lease for each RADIUS attribute, such as Framed-IP-Address. */
    public long sessions() {
        return pools.isEmpty()
                ? 0
                : Collections.max(pools.stream()
                        .collect(Collectors.groupingBy(
                                part -> RadiusAttribute.of(part.pool.spec()), Collectors.summingLong(InPool::leases)))
                        .values());
    }

    public long conflicts() {
        return pools.stream().mapToLong(InPool::conflicts).sum();
    }

    /** Returns when the latest report arrived in any pool, or 0 if none has. */
    public long reportedAtMillis() {
        return pools.stream().mapToLong(InPool::reportedAtMillis).reduce(sync.calledAtMillis(), Math::max);
    }

    /** A BNG is {@link State#SILENT} as soon as the pool with the shortest interval misses its reports. */
    public boolean isSilentInAllPools(long nowMillis) {
        long silenceMillis = nowMillis - reportedAtMillis();
        return state == State.SILENT
                && pools.stream()
                        .allMatch(part -> silenceMillis > 2 * Math.max(part.requestedMillis, part.observedMillis));
    }

    /** Returns the pool whose intervals stand for the BNG: the one whose reports are latest for what it requests. Needs a pool. */
    public InPool slowestPool() {
        return Collections.max(
                pools,
                Comparator.comparingDouble(
                                (InPool part) -> (double) part.observedMillis / Math.max(1, part.requestedMillis))
                        .thenComparing(part -> part.requestedMillis > 0)
                        .thenComparingLong(part -> -part.requestedMillis));
    }

    /** True if the BNG ignores Acct-Interim-Interval, as RFC 2869, section 2.1 allows. Jitter stays below the factor 1.5. */
    public boolean isIntervalTooLong() {
        if (pools.isEmpty()) {
            return false;
        }
        InPool slowest = slowestPool();
        return 2 * slowest.observedMillis > 3 * slowest.requestedMillis;
    }

    /** Returns the silent paths of a BNG that reports. Any other state already explains why its leases stay. */
    public List<BngEvidence.Path> silentPaths() {
        return evidence.paths().stream()
                .filter(path -> path.isSilent() && state == State.REPORTING)
                .toList();
    }
}
