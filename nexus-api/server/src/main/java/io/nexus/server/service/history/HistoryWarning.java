package io.nexus.server.service.history;

import io.nexus.statemachine.rows.Doubt;
import java.time.Instant;

/** Says that a pool's history of the queried address may be wrong or incomplete for a period. */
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
                "the cluster was off, a clock was wrong or a report was replayed, so entries may be misdated";
            case SUSPECT -> "no Stop or release proved the end of an earlier session, which may have kept the address";
            case RESTORING -> "a restore has not loaded all entries yet";
        };
        return "The history of pool " + poolId + " may be wrong from " + from + " until " + to + ": " + cause
                + ". Check the accounting records of the BNGs.";
    }
}
