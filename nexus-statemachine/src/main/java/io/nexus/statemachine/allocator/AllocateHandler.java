package io.nexus.statemachine.allocator;

import io.nexus.statemachine.command.Command.Allocate;
import io.nexus.statemachine.command.Command.Offer;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.Outcome.Accepted;
import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Prospect;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.model.Stage;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.RecentRow;
import org.jspecify.annotations.Nullable;

/**
 * Applies Allocate and Offer commands. An offer becomes an allocation through any command that shows that the
 * subscriber uses the address: Confirm, Allocate or Renew. An instance lives for one batch.
 */
final class AllocateHandler {
    private final BatchTransaction draft;
    private final CommandDeduplicator replays;
    private final GatewayReleases releases;
    private final Renewals renewals;
    private final ReleaseHandler endings;
    private final AddressSelector choice;

    AllocateHandler(
            BatchTransaction draft,
            CommandDeduplicator replays,
            GatewayReleases releases,
            Renewals renewals,
            ReleaseHandler endings) {
        this.draft = draft;
        this.replays = replays;
        this.releases = releases;
        this.renewals = renewals;
        this.endings = endings;
        this.choice = new AddressSelector(draft);
    }

    /** The common fields of an Allocate or Offer command, with its lease time resolved. */
    @SuppressWarnings("ArrayRecordComponent")
    private record Wish(
            int instance,
            Identity owner,
            byte[] mac,
            @Nullable Prefix requested,
            LeaseTerms terms,
            boolean isOffer,
            Attachment attachment) {}

    /* --------------- allocate and offer --------------- */

    Outcome allocate(long commandId, Allocate command, @Nullable PoolState pool) {
        return pool == null
                ? Refusals.unknownPool(command.instance())
                : give(commandId, wish(command, pool), ttlProblem(command, pool), pool);
    }

    private static Wish wish(Allocate command, PoolState pool) {
        long ttl = ttlProblem(command, pool) == null ? command.ttlSeconds() : 0;
        return new Wish(
                command.instance(),
                command.owner(),
                command.mac(),
                command.requested(),
                LeaseTerms.of(command.type(), ttl, poolTtl(pool)),
                false,
                command.attachment());
    }

    private static @Nullable String ttlProblem(Allocate command, PoolState pool) {
        return LeaseTerms.problem(command.type(), command.ttlSeconds(), poolTtl(pool));
    }

    Outcome offer(long commandId, Offer command, @Nullable PoolState pool) {
        if (pool == null) {
            return Refusals.unknownPool(command.instance());
        }
        String problem = command.ttlSeconds() < 0 ? "must not be negative, but is " + command.ttlSeconds() : null;
        LeaseTerms terms = LeaseTerms.ofOffer(command.ttlSeconds(), pool.terms());
        return give(
                commandId,
                new Wish(
                        command.instance(),
                        command.owner(),
                        command.mac(),
                        command.requested(),
                        terms,
                        true,
                        command.attachment()),
                problem,
                pool);
    }

    /**
     * Applies a request, or returns the first outcome of a duplicate.
     *
     * @param ttlProblem the error in the lease time, or null if it is valid
     */
    private Outcome give(long commandId, Wish wish, @Nullable String ttlProblem, PoolState pool) {
        RecentRow.Entry known = replays.find(commandId);
        if (known != null) {
            return again(commandId, known, wish, pool);
        }
        if (pool.isSealed()) {
            return Refusals.sealed(pool);
        }
        UnitChange held = draft.ofOwner(pool, wish.owner);
        if (held != null && held.isAllocated() && held.row().commandId() == commandId) {
            return answered(held, wish); // a duplicate is not validated again: the pool may have changed
        }
        Rejected invalid = problem(wish, ttlProblem, pool);
        return invalid != null ? invalid : fresh(commandId, wish, held, pool);
    }

    private static Outcome answered(UnitChange held, Wish wish) {
        long wanted = unit(wish, held.pool());
        return wanted != UnitBitmap.NONE && wanted != held.unit()
                ? Refusals.idReused("an allocation of another address")
                : Accepted.of(true, held.allocation());
    }

    private Outcome fresh(long commandId, Wish wish, @Nullable UnitChange held, PoolState pool) {
        AddressSelector.Asker asker = asker(wish, held, pool, commandId);
        AddressSelector.Verdict verdict = choice.decide(pool, asker);
        if (verdict instanceof AddressSelector.Refused refused && refused.isFull() && releases.goOn(pool)) {
            // Units of a released BNG become available as their rows are updated. A full pool updates them early.
            verdict = choice.decide(pool, asker);
        }
        if (verdict instanceof AddressSelector.Refused refused) {
            return refused.why();
        }
        AddressSelector.Given given = (AddressSelector.Given) verdict;
        if (held != null && held.isAllocated()) {
            return repeat(commandId, held, wish);
        }
        FormerRow left = held == null || held.unit() != given.unit() ? null : held.former();
        if (held != null && left == null) {
            draft.abandon(held);
        }
        UnitChange over = draft.at(pool, given.unit());
        if (over.isAllocated()) {
            endings.expire(over); // the selector chose an expired lease
        }
        AllocationRow row = row(commandId, wish, pool.nextCausalLength(), wish.isOffer ? offered(left) : Stage.ACTIVE);
        boolean inTurn = given.prospect() == Prospect.NEXT_FREE;
        return Accepted.of(true, draft.give(pool, given.unit(), row, inTurn).allocation());
    }

    /** Returns the outcome that the command would have as a new request, without changing anything. */
    Outcome foresee(Allocate command, @Nullable PoolState pool) {
        if (pool == null || pool.isSealed()) {
            return pool == null ? Refusals.unknownPool(command.instance()) : Refusals.sealed(pool);
        }
        Wish wish = wish(command, pool);
        Rejected invalid = problem(wish, ttlProblem(command, pool), pool);
        if (invalid != null) {
            return invalid;
        }
        AddressSelector.Verdict verdict = choice.decide(pool, asker(wish, draft.ofOwner(pool, wish.owner), pool, 0));
        return verdict instanceof AddressSelector.Given given
                ? new Outcome.Foreseen(given.prospect(), pool.plan().prefix(given.unit()))
                : ((AddressSelector.Refused) verdict).why();
    }

    private static AddressSelector.Asker asker(Wish wish, @Nullable UnitChange held, PoolState pool, long seed) {
        return new AddressSelector.Asker(wish.owner, wish.mac, held, unit(wish, pool), seed);
    }

    /** Returns the unit of the requested address, or {@link UnitBitmap#NONE} if the request names none. */
    private static long unit(Wish wish, PoolState pool) {
        return wish.requested == null
                ? UnitBitmap.NONE
                : pool.plan().unit(wish.requested).orElse(UnitBitmap.NONE);
    }

    private static @Nullable Rejected problem(Wish wish, @Nullable String ttlProblem, PoolState pool) {
        if (ttlProblem != null) {
            return Refusals.invalid("ttl_seconds", ttlProblem);
        }
        Rejected owner = Refusals.ofOwner(wish.owner, wish.mac, wish.attachment);
        if (owner != null || wish.requested == null) {
            return owner;
        }
        return pool.plan().unit(wish.requested).isEmpty() ? Refusals.notOfPool(pool, wish.requested) : null;
    }

    /**
     * Returns the stage of a new offer.
     *
     * @param left the unit's former row if the unit is offered to its last holder, otherwise null
     */
    private static Stage offered(@Nullable FormerRow left) {
        if (left == null) {
            return Stage.OFFERED;
        }
        return left.kind() == FormerRow.Kind.KEPT ? Stage.OFFERED_KEPT : Stage.OFFERED_AGAIN;
    }

    private AllocationRow row(long commandId, Wish wish, int causalLength, Stage stage) {
        long now = draft.clockMillis();
        return new AllocationRow(
                wish.terms.type(),
                causalLength,
                draft.incarnation(),
                draft.seq(),
                commandId,
                wish.owner,
                wish.mac,
                now,
                now,
                wish.terms.deadlineMillis(now),
                stage,
                wish.attachment);
    }

    /** Handles a new request from a subscriber that already holds the unit. */
    private Outcome repeat(long commandId, UnitChange held, Wish wish) {
        if (!wish.isOffer) {
            renewals.extend(held, wish.terms, Stage.ACTIVE, wish.attachment);
        } else if (held.row().stage().isOffer()) {
            renewals.extend(held, wish.terms, held.row().stage(), wish.attachment);
        }
        replays.remember(new RecentRow.Repeated(commandId, held.row().commandId()));
        return Accepted.of(false, held.allocation());
    }

    /* --------------- duplicate command ids --------------- */

    /** Handles a duplicate whose id is recorded: its allocation has ended, or existed before its first attempt. */
    private Outcome again(long commandId, RecentRow.Entry known, Wish command, PoolState pool) {
        if (known instanceof RecentRow.Repeated repeated) {
            return againRepeated(repeated, command, pool);
        }
        RecentRow.Ended ended = endedOf(known, commandId);
        return ended == null ? Refusals.idReused("a release") : answer(true, ended, command, pool);
    }

    private Outcome againRepeated(RecentRow.Repeated known, Wish command, PoolState pool) {
        UnitChange held = draft.find(pool, command.owner());
        if (held != null && held.row().commandId() == known.firstCommandId()) {
            return Accepted.of(false, held.allocation());
        }
        RecentRow.Entry first = replays.find(known.firstCommandId());
        RecentRow.Ended ended = first == null ? null : endedOf(first, known.firstCommandId());
        // Only a lease that expired can be forgotten before the last request that repeated it.
        return ended == null
                ? Rejected.because(
                        Reason.NO_SUCH_ALLOCATION, "The allocation that this request returned earlier has ended.")
                : answer(false, ended, command, pool);
    }

    /** Returns the ended allocation that the command created, or null if the entry describes another command. */
    static RecentRow.@Nullable Ended endedOf(RecentRow.Entry known, long commandId) {
        RecentRow.Ended ended = null;
        if (known instanceof RecentRow.Released released) {
            ended = released.ended();
        } else if (known instanceof RecentRow.Expired expired) {
            ended = expired.ended();
        }
        return ended != null && ended.row().commandId() == commandId ? ended : null;
    }

    private static Outcome answer(boolean changed, RecentRow.Ended ended, Wish command, PoolState pool) {
        if (ended.instance() != command.instance() || !ended.row().owner().equals(command.owner())) {
            return Refusals.idReused("another allocation");
        }
        Allocation first = ended.row().toAllocation(pool.entry(), ended.unit());
        boolean isSame = command.requested() == null || command.requested().equals(first.prefix());
        return isSame ? Accepted.of(changed, first) : Refusals.idReused("an allocation of another address");
    }

    static long poolTtl(PoolState pool) {
        return pool.entry().spec().defaultTtlSeconds();
    }
}
