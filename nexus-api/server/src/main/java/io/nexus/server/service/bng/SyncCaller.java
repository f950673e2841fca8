package io.nexus.server.service.bng;

import io.nexus.statemachine.command.SyncCommand;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.rows.SyncRow;
import java.util.Objects;
import java.util.stream.Stream;
import org.roaringbitmap.RoaringBitmap;

/**
 * The {@code SyncGateway} calls with one gateway id and one scope, summed over the segments.
 *
 * @param pools the instances of the pools that a call has reached in the last 30 seconds
 * @param sinceMillis the earliest time at which the rows show a call
 */
record SyncCaller(SyncRow.Key key, SyncStatus status, RoaringBitmap pools, long sinceMillis) {
    /** @param asOfMillis the replica has every call up to this time */
    static SyncCaller of(SyncRow row, long asOfMillis) {
        long sinceMillis = Stream.of(row.current(), row.complete(), row.checks().previous())
                .filter(Objects::nonNull)
                .mapToLong(table -> table.token().atMillis())
                .reduce(row.wantedAtMillis(), Math::min);
        boolean isRecent = asOfMillis - row.caller().calledAtMillis() < SyncCommand.OUTAGE_MILLIS;
        return new SyncCaller(
                row.key(),
                SyncStatus.of(row, asOfMillis),
                isRecent ? row.checks().pools() : new RoaringBitmap(),
                sinceMillis);
    }

    /** Adds another segment. */
    SyncCaller plus(SyncCaller other) {
        return new SyncCaller(
                key,
                status.plus(other.status),
                RoaringBitmap.or(pools, other.pools),
                Math.min(sinceMillis, other.sinceMillis));
    }

    boolean reaches(PoolEntry pool) {
        return pools.contains(pool.instance());
    }

    /** False if one caller stopped before the other began, which is what the replacement of a key looks like. */
    boolean overlaps(SyncCaller other) {
        return status.calledAtMillis() > other.sinceMillis && other.status.calledAtMillis() > sinceMillis;
    }
}
