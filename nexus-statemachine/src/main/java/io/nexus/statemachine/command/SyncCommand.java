package io.nexus.statemachine.command;

import io.nexus.crdt.Internal;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.TableToken;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Commands for BNGs that <em>synchronize</em>: they call regularly, and state their session table when asked. */
@Internal
public sealed interface SyncCommand extends Command.Further
        permits SyncCommand.Call, SyncCommand.RequestTable, SyncCommand.Waive, ListingStep {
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
     * @param pools the instances of the caller's pools in the segment
     */
    record Call(
            String gateway,
            long tenant,
            long process,
            List<Integer> pools,
            @Nullable Page page) implements SyncCommand {
        public Call {
            pools = List.copyOf(pools);
            if (gateway.isEmpty() || !new Attachment(gateway, "").isPossible()) {
                throw new IllegalArgumentException("The gateway id of a call is empty or too long");
            }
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
            List<Prefix> asked) {
        public Page {
            sessions = List.copyOf(sessions);
            pending = List.copyOf(pending);
            asked = List.copyOf(asked);
            if (number < 0 || number >= PAGES_MAX || sessions.size() > PAGE_ENTRIES_MAX || asked.size() > ASKED_MAX) {
                throw new IllegalArgumentException("The number or size of a page is out of range");
            }
        }
    }

    /** Has the BNG asked for its table at its next call. Changes nothing unless it synchronizes with the segment. */
    record RequestTable(String gateway, long tenant) implements SyncCommand {}

    /** Stops a learning pool from waiting for the BNG with this name or address. */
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
