package io.nexus.statemachine.command;

import io.nexus.statemachine.model.AddressConflict;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.Credential;
import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.Heartbeat;
import io.nexus.statemachine.model.IspEntry;
import io.nexus.statemachine.model.LeaseMatch;
import io.nexus.statemachine.model.LeftOut;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Prospect;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.model.Restoration;
import io.nexus.statemachine.model.TableToken;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The result of one command. Apply computes it deterministically, so it is the same on every replica. */
public sealed interface Outcome {
    /** The result of a {@link ListingStep}. The next unit is 0 after the last page of a scan. */
    record Compared(TableToken token, List<ListingStep.Finding> findings, long nextUnit) implements Outcome {
        public Compared {
            findings = List.copyOf(findings);
        }
    }

    /**
     * The result of a {@link SegmentListingStep.Survey}.
     *
     * @param used the pool instances in which the BNG has something
     * @param isOptedIn at least one of the pools expects the BNG's tables
     */
    record Surveyed(TableToken token, List<Integer> used, boolean isOptedIn) implements Outcome {
        public Surveyed {
            used = List.copyOf(used);
        }
    }

    /**
     * The command succeeded.
     *
     * @param changed false if its effect was already in place
     * @param allocations the allocations that it created, renewed or ended
     * @param pool the pool's entry for a pool command, otherwise null
     * @param count the number of ended allocations, for commands that end too many to list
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

        /** Returns the outcome of a command that ended {@code count} allocations. */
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
     * The result of the dry run {@link Command.DryRun}.
     *
     * @param prospect the reason why this address would be selected
     * @param prefix the address or prefix that would be allocated now; a real request may get another if other requests
     *     come first
     */
    record Predicted(Prospect prospect, Prefix prefix) implements Outcome {}

    /**
     * The result of one part of a BNG release.
     *
     * @param count the number of allocations that ended
     * @param nextUnit the first unit of the next part; 0 if this was the last part
     */
    record ReleasedPart(long count, long nextUnit) implements Outcome {}

    /**
     * The result of {@link SessionCommand.Report}.
     *
     * @param isLate the session had stopped before this report; with matches, a new session may have reused its id
     * @param refusal why an address in the report is not the session's; the rest of the report was applied all the same
     * @param heartbeat what the report shows to the BNG's other pools; null if it was no Interim-Update on time
     */
    record Reported(
            List<LeaseMatch> matches,
            List<AddressConflict> conflicts,
            boolean isLate,
            @Nullable Rejected refusal,
            @Nullable Heartbeat heartbeat)
            implements Outcome {

        public Reported {
            matches = List.copyOf(matches);
            conflicts = List.copyOf(conflicts);
        }
    }

    /** The result of {@link SessionCommand.FindBngs}. */
    record BngsFound(List<Bng> bngs) implements Outcome {
        public BngsFound {
            bngs = List.copyOf(bngs);
        }
    }

    /** The result of {@link DedupCommand.Pin}. */
    record Pinned(List<Long> targets) implements Outcome {
        public Pinned {
            targets = List.copyOf(targets);
        }
    }

    /**
     * A segment's answer to a {@link SyncCommand.Call}.
     *
     * @param hasBacklog the segment has work left, which the next call continues
     * @param asked the addresses about which the segment is in doubt
     * @param conflicts the listed sessions that this call has found on the address of another subscriber
     * @param details null below feature level 5
     */
    record Synchronized(
            TableToken token,
            boolean wantsTable,
            boolean hasBacklog,
            SyncCommand.PageResult page,
            List<SyncCommand.Ending> endings,
            List<Prefix> asked,
            List<SyncCommand.Ending> conflicts,
            SyncCommand.@Nullable Details details)
            implements Outcome {
        public Synchronized {
            endings = List.copyOf(endings);
            asked = List.copyOf(asked);
            conflicts = List.copyOf(conflicts);
        }
    }

    /**
     * The result of a {@link DedupCommand.Once} that was applied before. Nothing was changed now.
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

    /** A pool group command succeeded. */
    record GroupAccepted(boolean changed, GroupEntry group) implements Outcome {}

    /** An ISP configuration command succeeded. */
    record IspAccepted(boolean changed, IspEntry isp) implements Outcome {}

    /** A credential command succeeded. */
    record CredentialAccepted(boolean changed, Credential credential) implements Outcome {}

    /**
     * The result of a command that restores a pool from a backup.
     *
     * @param restoration the progress of the pool's restore
     * @param leftOut the rows of this command that were not restored
     */
    record Restored(Restoration restoration, List<LeftOut> leftOut) implements Outcome {
        public Restored {
            leftOut = List.copyOf(leftOut);
        }
    }

    /**
     * The command was rejected.
     *
     * <p>The message is replicated state: from feature level 1 on, a receipt stores the rejection of a
     * {@link DedupCommand.Once} together with its text. A released text that a receipt can store never changes,
     * because replicas of two versions would store different rows. A feature level cannot gate a new wording, because a
     * segment does not know the level.
     *
     * @param reason the error code for programs
     * @param field the API's name for the request field at fault, or null
     * @param detail the message for users, which the API passes on unchanged
     */
    record Rejected(Reason reason, @Nullable String field, String detail) implements Outcome {
        public static Rejected because(Reason reason, String format, Object... args) {
            return new Rejected(reason, null, String.format(Locale.ROOT, format, args)); // the same on every replica
        }
    }
}
