package io.nexus.api.service.bng;

import io.nexus.statemachine.command.SyncCommand;
import io.nexus.statemachine.rows.SyncRow;
import io.nexus.statemachine.rows.SyncRow.Differences;

/**
 * What the segments know of a BNG that <em>synchronizes</em>, which means that it calls {@code SyncGateway}.
 *
 * @param tableAtMillis every segment has a complete table that was read after this time; 0 if one has none
 * @param differences those of the last complete table
 * @param hasRival two processes keep calling under the BNG's id
 */
public record SyncStatus(
        long calledAtMillis, boolean isCalling, long tableAtMillis, Differences differences, boolean hasRival) {
    public static final SyncStatus NONE = new SyncStatus(0, false, 0, Differences.NONE, false);

    private static final long SILENCE_MILLIS = 2 * SyncCommand.OUTAGE_MILLIS;

    /** @param asOfMillis the replica has every call up to this time */
    static SyncStatus of(SyncRow row, long asOfMillis) {
        SyncRow.Caller caller = row.caller();
        SyncRow.Table table = row.complete();
        return new SyncStatus(
                caller.calledAtMillis(),
                asOfMillis - caller.calledAtMillis() <= SILENCE_MILLIS,
                table == null ? 0 : table.token().atMillis(),
                table == null ? Differences.NONE : table.differences(),
                caller.hasRival() && !caller.isAloneAt(asOfMillis));
    }

    /** Adds another row. A row that the calls no longer reach, as after a change of the BNG's credential, does not count. */
    SyncStatus plus(SyncStatus other) {
        SyncStatus later = other.calledAtMillis > calledAtMillis ? other : this;
        return Math.abs(calledAtMillis - other.calledAtMillis) > SILENCE_MILLIS
                ? later
                : new SyncStatus(
                        later.calledAtMillis,
                        later.isCalling,
                        Math.min(tableAtMillis, other.tableAtMillis),
                        differences.plus(other.differences),
                        hasRival || other.hasRival);
    }
}
