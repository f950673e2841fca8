package io.nexus.statemachine.command;

import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.ExpiryLimits;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.Heartbeat;
import org.jspecify.annotations.Nullable;

/** Commands that decide when a lease that has passed its deadline may end. */
public sealed interface ExpiryCommand extends Command.Extension {
    @Override
    default int requiredFeatureLevel() {
        return FeatureLevel.LEVEL_2;
    }

    /** Sets the segment's limits. Only the leader proposes it, whenever its configuration differs from them. */
    record SetLimits(ExpiryLimits limits) implements ExpiryCommand {
        @Override
        public int requiredFeatureLevel() {
            return limits.featureLevel();
        }
    }

    /** Raises the segment to feature level 6, as any command of that level does, and changes nothing else. */
    record RaiseLevel() implements ExpiryCommand {
        @Override
        public int requiredFeatureLevel() {
            return FeatureLevel.LEVEL_6;
        }
    }

    /**
     * Tells a pool that a session of the BNG has reported on time in another pool. A duplicate does no harm.
     *
     * @param path the path of that report; null at feature level 2
     */
    record RelayHeartbeat(
            int instance,
            Bng bng,
            Heartbeat heartbeat,
            @Nullable String path) implements ExpiryCommand {

        @Override
        public int requiredFeatureLevel() {
            return path == null ? FeatureLevel.LEVEL_2 : FeatureLevel.LEVEL_3;
        }
    }

    /**
     * Reserves the addresses that a restart of the BNG has made suspect for their own lines, because a report has disproved
     * it. Only the logs of released levels contain it.
     */
    record DoubtRestart(int instance, Bng bng) implements ExpiryCommand {
        @Override
        public int requiredFeatureLevel() {
            return FeatureLevel.LEVEL_3;
        }
    }

    /**
     * Like its part, but stores most of the work in the segment, so that a large BNG need not wait for it. The count of its
     * {@link Outcome.ReleasedPart} is then an estimate. If the segment's queue is full, the sender continues as for the part.
     *
     * @param sampleLeases how many leases to end at once, at least one; they show whether the sessions are older than the restart
     */
    record QueueRestart(SessionCommand.EndBngSessions part, int sampleLeases) implements ExpiryCommand {
        @Override
        public int requiredFeatureLevel() {
            return FeatureLevel.LEVEL_3;
        }
    }

    /** Ends the next sessions of the {@linkplain QueueRestart queued restarts}. Only the leader proposes it. */
    record ContinueRestarts(int leasesMax) implements ExpiryCommand {
        @Override
        public int requiredFeatureLevel() {
            return FeatureLevel.LEVEL_3;
        }
    }

    /**
     * Treats the pool's suspect addresses as released. The sender repeats the command until its count is 0.
     *
     * @param onlyOutside only those that a shrink removes; none once the shrink has finished
     */
    record ReleaseSuspects(int instance, boolean onlyOutside) implements ExpiryCommand {
        @Override
        public int requiredFeatureLevel() {
            return FeatureLevel.LEVEL_3;
        }
    }

    /**
     * Says that the log's time steps from this time to the timestamp of the command's own entry. Only the leader adds it to an entry.
     * Leases get that time back before any command of the entry runs, so neither a request nor a change of leader can come between.
     */
    record SkipTime(long fromMillis) implements ExpiryCommand {
        public SkipTime {
            if (fromMillis < 0) {
                throw new IllegalArgumentException("A clock step begins before the epoch");
            }
        }

        @Override
        public int requiredFeatureLevel() {
            return FeatureLevel.LEVEL_4;
        }
    }

    /**
     * Records how far the log's time is from the wall time. Only the leader proposes it.
     *
     * @param offsetMillis the wall time minus the log's time; 0 when the two agree again
     * @param ageMillis for how long the log's time may have been wrong
     */
    record SetClockOffset(long offsetMillis, long ageMillis) implements ExpiryCommand {
        public SetClockOffset {
            if (ageMillis < 0) {
                throw new IllegalArgumentException("The age of a clock offset is negative");
            }
        }

        @Override
        public int requiredFeatureLevel() {
            return FeatureLevel.LEVEL_3;
        }
    }
}
