package io.nexus.server.service.bng;

import io.nexus.statemachine.command.SyncCommand;
import io.nexus.statemachine.rows.SyncRow;
import io.nexus.statemachine.rows.TableChecks.Shrinkage;
import java.util.concurrent.TimeUnit;

/**
 * What the segments know of a BNG that <em>synchronizes</em>, which means that it calls {@code SyncGateway}.
 *
 * @param hasRival two processes keep calling under the BNG's id and scope
 * @param overdueSinceMillis when Nexus first asked for a table that is overdue; 0 if none is
 * @param shrinkage the last table that lacked most of the sessions of a process which had not restarted
 */
public record SyncStatus(
        long calledAtMillis,
        boolean isCalling,
        TableSummary table,
        boolean hasRival,
        long overdueSinceMillis,
        Shrinkage shrinkage) {
    public static final SyncStatus NONE = new SyncStatus(0, false, TableSummary.NONE, false, 0, Shrinkage.NONE);

    public static final long SILENCE_MILLIS = 2 * SyncCommand.OUTAGE_MILLIS;

    private static final long OVERDUE_MILLIS = TimeUnit.MINUTES.toMillis(2);

    /** @param asOfMillis the replica has every call up to this time */
    static SyncStatus of(SyncRow row, long asOfMillis) {
        SyncRow.Caller caller = row.caller();
        boolean isCalling = asOfMillis - caller.calledAtMillis() <= SILENCE_MILLIS;
        long askedAtMillis = row.checks().askedAtMillis();
        return new SyncStatus(
                caller.calledAtMillis(),
                isCalling,
                TableSummary.of(row.complete()),
                caller.hasRival() && !caller.isAloneAt(asOfMillis),
                isCalling && caller.calledAtMillis() - askedAtMillis >= OVERDUE_MILLIS ? askedAtMillis : 0,
                row.checks().shrinkage());
    }

    /** True if the BNG has kept calling for two minutes after Nexus asked for its table, without completing one. */
    public boolean isTableOverdue() {
        return overdueSinceMillis != 0;
    }

    /** True if a table has removed most of the BNG's leases since the earlier status. */
    public boolean hasShrunkSince(SyncStatus earlier) {
        return shrinkage.atMillis() > earlier.shrinkage.atMillis() && !isOneTable(shrinkage, earlier.shrinkage);
    }

    /** The segments complete one table at slightly different times. */
    private static boolean isOneTable(Shrinkage one, Shrinkage other) {
        return Math.abs(one.atMillis() - other.atMillis()) < SyncCommand.CALL_INTERVAL_MILLIS;
    }

    /** Adds another segment. One that the calls no longer reach, as after a change of the BNG's pools, does not count. */
    SyncStatus plus(SyncStatus other) {
        SyncStatus later = other.calledAtMillis > calledAtMillis ? other : this;
        if (Math.abs(calledAtMillis - other.calledAtMillis) > SILENCE_MILLIS) {
            return later;
        }
        Shrinkage latest = other.shrinkage.atMillis() > shrinkage.atMillis() ? other.shrinkage : shrinkage;
        return new SyncStatus(
                later.calledAtMillis,
                later.isCalling,
                table.plus(other.table),
                hasRival || other.hasRival,
                Math.max(overdueSinceMillis, other.overdueSinceMillis),
                isOneTable(shrinkage, other.shrinkage)
                        ? new Shrinkage(latest.atMillis(), shrinkage.removed() + other.shrinkage.removed())
                        : latest);
    }
}
