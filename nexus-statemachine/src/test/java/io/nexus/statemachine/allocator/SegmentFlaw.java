package io.nexus.statemachine.allocator;

import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.EndReason;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.PoolSpecBuilder;
import io.nexus.statemachine.model.PoolTerms;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Thresholds;
import io.nexus.statemachine.rows.CountersRow;
import io.nexus.statemachine.rows.HistoryRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.storage.RowUpdate;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A segment that is built wrong: each of these must be found by random sequences, or they prove nothing. */
enum SegmentFlaw {
    /** Does not write some rows of allocations. */
    LOSES_ROWS,
    /** Does not write who had an address. */
    LOSES_HISTORY,
    /** Does not write for whom an address was reserved. */
    LOSES_RESERVATIONS_OF_THE_PAST,
    /** Counts one too many. */
    MISCOUNTS,
    /** The subscriber index does not find some subscribers. */
    LOSES_INDEX_ENTRIES,
    /** Does not know after a restart what was answered. */
    FORGETS_ANSWERS,
    /** Does not know after a restart what is reserved. */
    FORGETS_RESERVATIONS,
    /** Begins with another clock after a restart. */
    FORGETS_THE_CLOCK,
    /** Installs a snapshot that is a step behind. */
    OLD_SNAPSHOTS,
    /** Members do not get the same time. */
    OWN_CLOCKS,
    /** Names a repeated command anew. */
    RENAMES_REPETITIONS,
    NO_HOLDS,
    NO_EXCLUSIONS,
    NO_LIMITS,
    /** Ends leases a minute early. */
    EXPIRES_EARLY,
    NEVER_EXPIRES,
    /** A release ends what there is, whatever it names. */
    RELEASES_WHATEVER,
    /** A renewal may shorten a lease. */
    RENEWS_FOR_A_SECOND,
    GIVES_ANY_ADDRESS,
    OFFERS_FOR_GOOD,
    CONFIRMS_NOTHING,
    DECLINES_LIKE_A_RELEASE,
    IGNORES_REVISIONS,
    RESERVES_FOR_NOBODY,
    NEVER_FORGETS_HISTORY,
    /** A pool that shrinks goes on giving what it gives up. */
    GIVES_WHAT_IT_GIVES_UP,
    /** Does not hear where who renews is attached. */
    RENEWS_WHERE_IT_WAS,
    /** Notes with the end where the subscriber was last, as if it had always been there. */
    MOVES_WITHOUT_A_TRACE,
    RELEASES_NO_GATEWAY;

    /** True if the row is never written. */
    boolean drops(byte[] key, long number) {
        return switch (this) {
            case LOSES_ROWS -> RowKeys.isAllocation(key) && number % 4 == 0;
            case LOSES_HISTORY -> RowKeys.kind(key) == RowKeys.HISTORY;
            case LOSES_RESERVATIONS_OF_THE_PAST -> RowKeys.kind(key) == RowKeys.PAST_RESERVATION;
            default -> false;
        };
    }

    /** The row as it is written. */
    RowUpdate written(RowUpdate update) {
        byte[] after = update.after();
        boolean isMove = this == MOVES_WITHOUT_A_TRACE
                && after != null
                && RowKeys.kind(update.key()) == RowKeys.HISTORY
                && HistoryRow.decode(after).reason() == EndReason.MOVED;
        if (isMove) {
            return new RowUpdate(update.key(), null, null);
        }
        if (this != MISCOUNTS || after == null || RowKeys.kind(update.key()) != RowKeys.COUNTERS) {
            return update;
        }
        CountersRow row = CountersRow.decode(after);
        byte[] wrong =
                new CountersRow(row.floor(), row.cursor(), row.allocated() + 1, row.size(), row.resting()).encode();
        return new RowUpdate(update.key(), update.before(), wrong);
    }

    /** True if a restart does not see the row. */
    boolean hides(byte[] key) {
        return switch (this) {
            case FORGETS_ANSWERS -> RowKeys.kind(key) == RowKeys.RECENT;
            case FORGETS_RESERVATIONS -> RowKeys.kind(key) == RowKeys.RESERVATION;
            default -> false;
        };
    }

    /** What is decided instead; null: nothing at all. */
    @Nullable
    Command decided(Command command) {
        if (command instanceof Command.OpenPool open) {
            return new Command.OpenPool(pool(open.pool()));
        } else if (command instanceof Command.Expire expire && this == NEVER_EXPIRES) {
            return new Command.Expire(expire.instance(), new long[0]);
        } else if (command instanceof Command.Release release && this == RELEASES_WHATEVER) {
            return new Command.Release(release.instance(), release.holder(), null, 0, "");
        } else if (command instanceof Command.Renew renew && this == RENEWS_FOR_A_SECOND) {
            return new Command.Renew(renew.instance(), renew.holder(), 1, renew.generation(), renew.attachment());
        } else if (command instanceof Command.Renew renew && this == RENEWS_WHERE_IT_WAS) {
            return new Command.Renew(
                    renew.instance(), renew.holder(), renew.ttlSeconds(), renew.generation(), Attachment.NONE);
        } else if (command instanceof Command.ReleaseGateway && this == RELEASES_NO_GATEWAY) {
            return new Command.Tick();
        } else if (command instanceof Command.Allocate a && this == GIVES_ANY_ADDRESS) {
            return new Command.Allocate(
                    a.instance(), a.holder(), a.mac(), null, a.type(), a.ttlSeconds(), a.attachment());
        } else if (command instanceof Command.Offer o && this == OFFERS_FOR_GOOD) {
            return new Command.Allocate(
                    o.instance(), o.holder(), o.mac(), o.requested(), AllocType.PERMANENT, 0, Attachment.NONE);
        } else if (command instanceof Command.Confirm c && this == CONFIRMS_NOTHING) {
            return new Command.Renew(c.instance(), c.holder(), 1, 0, Attachment.NONE);
        } else if (command instanceof Command.Decline d && this == DECLINES_LIKE_A_RELEASE) {
            return new Command.Release(d.instance(), d.holder(), d.prefix(), d.generation(), d.gateway());
        } else if (command instanceof Command.Reserve && this == RESERVES_FOR_NOBODY) {
            return new Command.Tick();
        } else if (command instanceof Command.ForgetHistory && this == NEVER_FORGETS_HISTORY) {
            return new Command.Tick();
        }
        return command;
    }

    private PoolEntry pool(PoolEntry entry) {
        PoolSpec spec = entry.spec();
        PoolTerms t = spec.terms();
        boolean holds = this != NO_HOLDS;
        PoolTerms terms = new PoolTerms(
                t.policy(),
                t.holdPolicy(),
                holds ? t.holdSeconds() : 0,
                holds ? t.quarantineSeconds() : 0,
                holds ? t.declineSeconds() : 0,
                t.offerSeconds(),
                this == NO_LIMITS ? 0 : t.subscriberLimit(),
                t.historySeconds(),
                t.draining(),
                Thresholds.NONE);
        PoolSpec other = new PoolSpecBuilder(
                        spec.id(),
                        spec.space(),
                        spec.cidr(),
                        spec.unitLength(),
                        spec.gateway(),
                        this == NO_EXCLUSIONS ? List.of() : spec.exclusions(),
                        spec.dns(),
                        spec.defaultTtlSeconds(),
                        spec.metadata())
                .terms(terms)
                .origin(spec.origin())
                .build();
        Prefix part = this == GIVES_WHAT_IT_GIVES_UP ? null : spec.extent().shrinksTo();
        return new PoolEntry(
                other.after(spec).shrinkingTo(part),
                entry.instance(),
                entry.segment(),
                this == IGNORES_REVISIONS ? 0 : entry.revision(),
                false);
    }
}
