package io.nexus.cli.transfer.timer;

import java.time.Duration;
import java.util.List;

/**
 * The contents of the file that {@code nexus bng sync-all} reads.
 *
 * @param period the time from the start of one run to the start of the next
 */
public record TimerConfig(Duration period, List<Bng> bngs) {
    /** {@code TimeoutStartSec} of {@code nexus-bng-sync.service} must be longer than this. */
    private static final Duration RUN_LIMIT_MAX = Duration.ofMinutes(15);

    /**
     * One BNG, and the command that prints its sessions.
     *
     * @param poolIds the pools and pool groups that the listing covers; empty for all pools of the address space
     * @param space empty if the pools or the cluster leave no choice
     * @param endText the text with which a whole listing ends; empty if the command's exit code decides
     */
    public record Bng(
            String name,
            List<String> command,
            List<String> poolIds,
            String space,
            Duration commandTimeout,
            String endText) {
        /** Returns the name with the pools or the address space, which tell several entries of one BNG apart. */
        public String label() {
            String part = poolIds.isEmpty() ? space : String.join(", ", poolIds);
            return part.isEmpty() ? name : name + " (" + part + ")";
        }
    }

    /** Returns the time limit of a run. It ends well within the period, because systemd starts no run while the last one lasts. */
    static Duration runLimit(Duration period) {
        Duration limit = period.multipliedBy(3).dividedBy(4);
        return limit.compareTo(RUN_LIMIT_MAX) < 0 ? limit : RUN_LIMIT_MAX;
    }

    /** Returns the longest time for a BNG's command, which leaves a third of the run for applying its listing. */
    static Duration commandTimeoutMax(Duration period) {
        return Duration.ofSeconds(runLimit(period).multipliedBy(2).dividedBy(3).toSeconds());
    }
}
