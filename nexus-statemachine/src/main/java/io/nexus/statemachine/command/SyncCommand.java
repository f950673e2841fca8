package io.nexus.statemachine.command;

import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.TableToken;
import io.nexus.statemachine.model.UnplacedSessions;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Commands for BNGs that <em>synchronize</em>: they call regularly, and state their session table when asked. */
public sealed interface SyncCommand extends Command.Extension
        permits SyncCommand.Call,
                SyncCommand.OpenPoolAwaiting,
                SyncCommand.BeginRelease,
                SyncCommand.RequestTable,
                SyncCommand.Waive,
                ListingStep,
                SegmentListingStep {
    /** The words that tell the rejection of a pool whose new addresses wait from the others with its reason. */
    String TABLE_WAIT_REFUSAL = "wait for the session table of a BNG";

    long CALL_INTERVAL_MILLIS = 10_000;

    /** A BNG or process that has not called for this long has had an outage. */
    long OUTAGE_MILLIS = 3 * CALL_INTERVAL_MILLIS;

    int PAGES_MAX = 512;
    int PAGE_ENTRIES_MAX = 2_000;
    int ASKED_MAX = 500;

    @Override
    default int requiredFeatureLevel() {
        return FeatureLevel.LEVEL_4;
    }

    /**
     * One call of a BNG to one segment. A duplicate is harmless. Returns {@link Outcome.Synchronized}.
     *
     * @param tenant tells apart callers with different scopes, whose gateway ids may be equal; 0 for an unlimited one
     * @param pools the caller's pools
     * @param featureLevel 4 or 5, as in {@link ClaimCommand.Caller}, or 6, which allows ranges of several pools
     */
    record Call(
            String gateway,
            long tenant,
            long process,
            PoolRanges pools,
            @Nullable Page page,
            int featureLevel) implements SyncCommand {
        public Call {
            if (gateway.isEmpty() || !new Attachment(gateway, "").isPossible()) {
                throw new IllegalArgumentException("The gateway id of a call is empty or too long");
            }
            boolean needsLevel5 = page != null && !page.outside.equals(Outside.NONE);
            int lowest = !pools.isListing()
                    ? FeatureLevel.LEVEL_6
                    : needsLevel5 ? FeatureLevel.LEVEL_5 : FeatureLevel.LEVEL_4;
            if (featureLevel < lowest || featureLevel > FeatureLevel.LEVEL_6) {
                throw new IllegalArgumentException("This call cannot have feature level " + featureLevel);
            }
        }

        public Call(
                String gateway, long tenant, long process, List<Integer> pools, @Nullable Page page, int featureLevel) {
            this(gateway, tenant, process, PoolRanges.listing(pools), page, featureLevel);
        }

        @Override
        public int requiredFeatureLevel() {
            return featureLevel;
        }
    }

    /**
     * One segment's part of a page.
     *
     * @param table identifies one reading of the BNG's sessions
     * @param digest of the whole page, to tell a retry from another page with this number
     * @param pending the hash codes of the subscriber ids whose claims must stay
     * @param asked if not empty, the page speaks only for the units that begin at these addresses
     */
    record Page(
            TableToken token,
            long table,
            int number,
            boolean isLast,
            int digest,
            List<Reclaim> sessions,
            List<Integer> pending,
            List<Prefix> asked,
            Outside outside) {
        public Page {
            sessions = List.copyOf(sessions);
            pending = List.copyOf(pending);
            asked = List.copyOf(asked);
            if (number < 0 || number >= PAGES_MAX || sessions.size() > PAGE_ENTRIES_MAX || asked.size() > ASKED_MAX) {
                throw new IllegalArgumentException("The number or size of a page is out of range");
            }
        }
    }

    /**
     * The sessions of a page that the node could give to no pool. Every segment gets all of them. Needs feature level 5.
     *
     * @param revisions the revision by which the node has judged each pool instance of the segment; empty if there are no ranges
     */
    record Outside(UnplacedSessions sessions, Map<Integer, Integer> revisions) {
        public static final Outside NONE = new Outside(UnplacedSessions.NONE, Map.of());

        public Outside {
            revisions = Collections.unmodifiableMap(new TreeMap<>(revisions));
        }
    }

    /**
     * Like {@link Command.OpenPool}, if BNGs have listed unplaced sessions in the pool's range. The segment knows only the BNGs
     * that call it, and a BNG does not call a segment before that has one of its pools.
     *
     * @param isAfterLoss some pool of the cluster still distrusts its rows, which a segment cannot see for itself; needs feature level 6
     */
    record OpenPoolAwaiting(PoolEntry pool, List<Lister> listers, boolean isAfterLoss) implements SyncCommand {
        /** This many fit into one log entry. */
        public static final int LISTERS_MAX = 512;

        public OpenPoolAwaiting {
            listers = List.copyOf(listers);
        }

        public OpenPoolAwaiting(PoolEntry pool, List<Lister> listers) {
            this(pool, listers, false);
        }

        @Override
        public int requiredFeatureLevel() {
            return isAfterLoss ? FeatureLevel.LEVEL_6 : FeatureLevel.LEVEL_5;
        }
    }

    /** A BNG whose table has unplaced sessions in these prefixes. */
    record Lister(String gateway, long tenant, List<Prefix> prefixes) {
        public Lister {
            prefixes = List.copyOf(prefixes);
        }
    }

    /**
     * What a segment at feature level 5 adds to its answer.
     *
     * @param waitsForTurn the BNG's table is due, but other BNGs are sending theirs
     * @param agreed the sessions of the page that the segment knew
     * @param added those that have got a lease or a claim
     * @param excluded the positions in {@link Page#sessions} of those on an address that their pool cannot give out
     * @param skipped the positions of those whose pool does not take this table. All remaining sessions are conflicts.
     */
    record Details(boolean waitsForTurn, int agreed, int added, List<Integer> excluded, List<Integer> skipped) {
        public Details {
            excluded = List.copyOf(excluded);
            skipped = List.copyOf(skipped);
        }
    }

    /**
     * Begins the release of a BNG in these pools. It completes the release in those in which the BNG has at most an idle opt-in,
     * and returns the others in {@link Outcome.Surveyed}, so that only they need a {@link Command.ReleaseGateway}.
     */
    record BeginRelease(String gateway, long tenant, PoolRanges pools) implements SyncCommand {

        @Override
        public int requiredFeatureLevel() {
            return FeatureLevel.LEVEL_6;
        }
    }

    /** Has the BNG asked for its table at its next call. Changes nothing unless it synchronizes with the segment. */
    record RequestTable(String gateway, long tenant) implements SyncCommand {}

    /** Stops a pool from waiting for the BNG with this name or address. */
    record Waive(int instance, String bng) implements SyncCommand {}

    /** A session that its BNG has to end. */
    record Ending(int instance, Prefix address, Identity holder, Why why) {}

    /** The order is part of the peer protocol. */
    enum Why {
        MOVED,
        OPERATOR,
        CONFLICT
    }

    /** What a segment has made of a page. The order is part of the peer protocol. */
    enum PageResult {
        TAKEN,
        /** The page is the last, and an earlier one is missing. */
        INCOMPLETE,
        /** The token is too old, or a restore, a recovery or a later table has followed it. */
        OUTDATED,
        /** The table has another page with this number or beyond its last, and is void. */
        REPEATED
    }
}
