package io.nexus.statemachine.command;

import io.nexus.statemachine.model.AddressConflict;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.IspEntry;
import io.nexus.statemachine.model.LeaseMatch;
import io.nexus.statemachine.model.LeftOut;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Prospect;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.model.Restoration;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The domain's answer to one command: a value, decided by apply and the same on every member. */
public sealed interface Outcome {

    /**
     * @param changed false where the command found its effect in place already
     * @param allocations what was given, renewed or freed
     * @param pool for pool commands
     * @param count how many allocations ended, where they are too many to be listed
     */
    record Accepted(
            boolean changed,
            List<Allocation> allocations,
            @Nullable PoolEntry pool,
            long count) implements Outcome {
        public static final Accepted UNCHANGED = new Accepted(false, List.of(), null);
        public static final Accepted CHANGED = new Accepted(true, List.of(), null);

        public Accepted {
            allocations = List.copyOf(allocations);
        }

        public Accepted(boolean changed, List<Allocation> allocations, @Nullable PoolEntry pool) {
            this(changed, allocations, pool, 0);
        }

        /** So many allocations ended. */
        public static Accepted counted(long count) {
            return new Accepted(count > 0, List.of(), null, count);
        }

        public static Accepted of(boolean changed, Allocation allocation) {
            return new Accepted(changed, List.of(allocation), null);
        }

        public static Accepted of(boolean changed, PoolEntry pool) {
            return new Accepted(changed, List.of(), pool);
        }
    }

    /**
     * What somebody would be given now.
     *
     * @param prefix the next request may get another one, if others come before it
     */
    record Foreseen(Prospect prospect, Prefix prefix) implements Outcome {}

    /**
     * For a part of a gateway's release.
     *
     * @param count how many allocations ended
     * @param nextUnit where the next part begins; 0: this was the last
     */
    record ReleasedPart(long count, long nextUnit) implements Outcome {}

    /**
     * The answer to {@link SessionCommand.Report}.
     *
     * @param isLate the session had stopped before this report
     * @param refusal why an address in the report is not the session's; the rest of the report was applied all the same
     */
    record Reported(
            List<LeaseMatch> matches,
            List<AddressConflict> conflicts,
            boolean isLate,
            @Nullable Rejected refusal) implements Outcome {
        public Reported {
            matches = List.copyOf(matches);
            conflicts = List.copyOf(conflicts);
        }
    }

    /** The answer to {@link SessionCommand.FindBngs}. */
    record BngsFound(List<Bng> bngs) implements Outcome {
        public BngsFound {
            bngs = List.copyOf(bngs);
        }
    }

    /** The answer to {@link DedupCommand.Pin}. */
    record Pinned(List<Long> targets) implements Outcome {
        public Pinned {
            targets = List.copyOf(targets);
        }
    }

    /**
     * The answer to a {@link DedupCommand.Once} that was applied before. Nothing was changed now.
     *
     * @param first the remembered outcome; the state may have changed since
     */
    record Replayed(Outcome first) implements Outcome {
        public Replayed {
            if (first instanceof Replayed) {
                throw new IllegalArgumentException("Replayed cannot wrap another Replayed");
            }
        }

        /** The remembered outcome of a replay; any other outcome as it is. */
        public static Outcome unwrap(Outcome outcome) {
            return outcome instanceof Replayed replayed ? replayed.first : outcome;
        }
    }

    /** For group commands. */
    record GroupAccepted(boolean changed, GroupEntry group) implements Outcome {}

    /** For ISP commands. */
    record IspAccepted(boolean changed, IspEntry isp) implements Outcome {}

    /**
     * For commands that enter rows of a backup.
     *
     * @param leftOut of the rows of this command
     */
    record Restored(Restoration restoration, List<LeftOut> leftOut) implements Outcome {
        public Restored {
            leftOut = List.copyOf(leftOut);
        }
    }

    /** @param field name of the request's field that the reason is about, as the API spells it; null if none */
    record Rejected(Reason reason, @Nullable String field, String detail) implements Outcome {
        public static Rejected because(Reason reason, String format, Object... args) {
            return new Rejected(reason, null, String.format(Locale.ROOT, format, args)); // the same on every member
        }
    }
}
