package io.nexus.server.service.history;

import io.nexus.statemachine.rows.Doubt;
import java.time.Instant;

/**
 * Says that a pool's history of the queried address may be wrong or incomplete for a period.
 *
 * <p>A period is MISDATED if the time in the segment's log differed from the real time, all nodes were off, an entry from a backup
 * ends after the restore, or a session without a lease sent an Event-Timestamp more than 30 seconds older than its Acct-Delay-Time
 * implies. It is SUSPECT while a suspect address had no sign that its session had ended, around a collision, for {@code
 * leases.silent_bng_max} after a session without a lease has stopped its accounting, while the silent API BNG of an earlier holder
 * may use the address, and while a session table protects it for another session. Neither a collision nor a table says when the
 * session began, so those periods begin at the end of the previous entry. A pool stores up to 64 periods that concern all its
 * addresses, and beyond that merges the closest.
 */
public record HistoryWarning(String poolId, Doubt doubt) {

    public String message() {
        String from = doubt.fromMillis() == 0
                ? "the beginning"
                : Instant.ofEpochMilli(doubt.fromMillis()).toString();
        String to = doubt.toMillis() == Doubt.OPEN
                ? "now"
                : Instant.ofEpochMilli(doubt.toMillis()).toString();
        String cause = switch (doubt.kind()) {
            case LOST_WRITES -> "a restore or recovery may have lost sessions and their ends";
            case MISDATED ->
                "the cluster was off, a clock was wrong or an accounting packet was replayed, so entries may be misdated";
            case SUSPECT -> "no Stop or release proved the end of an earlier session, which may have kept the address";
            case RESTORING -> "a restore has not loaded all entries yet";
        };
        return "The history of pool " + poolId + " may be wrong from " + from + " until " + to + ": " + cause
                + ". Check the accounting records of the BNGs.";
    }
}
