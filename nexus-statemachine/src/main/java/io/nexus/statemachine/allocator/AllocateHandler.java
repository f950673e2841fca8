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
 * Allocate and offer. Whatever shows that the owner uses what it was offered, a confirm, an allocate or a renew, makes it
 * an allocation. Lives for one batch.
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

    /** What an allocate or an offer asks for, once its terms are known to be possible. */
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
        String problem = command.ttlSeconds() < 0 ? "must not be negative: " + command.ttlSeconds() : null;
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

    /** @param ttlProblem null: the terms are possible */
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
            return answered(held, wish); // what was answered once is not checked again: the pool may be another since
        }
        Rejected invalid = problem(wish, ttlProblem, pool);
        return invalid != null ? invalid : fresh(commandId, wish, held, pool);
    }

    private static Outcome answered(UnitChange held, Wish wish) {
        long wanted = unit(wish, held.pool());
        return wanted != UnitBitmap.NONE && wanted != held.unit()
                ? Refusals.idReused("an allocate that named another address")
                : Accepted.of(true, held.allocation());
    }

    private Outcome fresh(long commandId, Wish wish, @Nullable UnitChange held, PoolState pool) {
        AddressSelector.Asker asker = asker(wish, held, pool, commandId);
        AddressSelector.Verdict verdict = choice.decide(pool, asker);
        if (verdict instanceof AddressSelector.Refused refused && refused.isFull() && releases.goOn(pool)) {
            // What a gateway's release ended is given to others when its rows say so: earlier only if nothing else is
            // left.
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
            endings.expire(over); // chosen because its time is over
        }
        AllocationRow row = row(commandId, wish, pool.nextCausalLength(), wish.isOffer ? offered(left) : Stage.ACTIVE);
        boolean inTurn = given.prospect() == Prospect.NEXT_FREE;
        return Accepted.of(true, draft.give(pool, given.unit(), row, inTurn).allocation());
    }

    /** What the command would be answered if it came now, for the first time. */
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

    /** Of the address that is asked for; {@link UnitBitmap#NONE}: any will do. */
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

    /** @param left what its last owner, to whom it is offered, had of it; null: nothing */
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

    /** The owner holds what it asks for already. */
    private Outcome repeat(long commandId, UnitChange held, Wish wish) {
        if (!wish.isOffer) {
            renewals.extend(held, wish.terms, Stage.ACTIVE, wish.attachment);
        } else if (held.row().stage().isOffer()) {
            renewals.extend(held, wish.terms, held.row().stage(), wish.attachment);
        }
        replays.remember(new RecentRow.Repeated(commandId, held.row().commandId()));
        return Accepted.of(false, held.allocation());
    }

    /* --------------- the same id again --------------- */

    /** An allocate whose id is remembered: its allocation is over, or was there before it. */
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
        // Only a lease that ended on time can be forgotten before its last repetition.
        return ended == null
                ? Rejected.because(Reason.NO_SUCH_ALLOCATION, "what this request was answered with has ended since")
                : answer(false, ended, command, pool);
    }

    /** The allocation that the command had made and that is over; null if the entry is about another command. */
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
            return Refusals.idReused("another allocate");
        }
        Allocation first = ended.row().toAllocation(pool.entry(), ended.unit());
        boolean isSame = command.requested() == null || command.requested().equals(first.prefix());
        return isSame ? Accepted.of(changed, first) : Refusals.idReused("an allocate that named another address");
    }

    static long poolTtl(PoolState pool) {
        return pool.entry().spec().defaultTtlSeconds();
    }
}
