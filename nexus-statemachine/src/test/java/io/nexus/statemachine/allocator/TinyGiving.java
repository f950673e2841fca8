package io.nexus.statemachine.allocator;

import static io.nexus.statemachine.allocator.TinySegment.is;
import static io.nexus.statemachine.allocator.TinySegment.require;

import io.nexus.statemachine.allocator.TinyPool.Held;
import io.nexus.statemachine.allocator.TinyPool.Kept;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.Outcome.Accepted;
import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.PoolTerms;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Stage;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** What {@link TinySegment} says of giving addresses and leaving them to their owners for longer. */
final class TinyGiving {
    private final TinySegment segment;

    TinyGiving(TinySegment segment) {
        this.segment = segment;
    }

    void give(
            int instance,
            Identity owner,
            byte[] mac,
            @Nullable Prefix requested,
            @Nullable AllocType type,
            long ttl,
            boolean offers,
            Attachment where,
            Outcome outcome) {
        TinyPool pool = segment.pools.get(instance);
        if (!(outcome instanceof Accepted accepted)) {
            refused(pool, owner, mac, requested, outcome);
            return;
        }
        Allocation given = accepted.allocations().get(0);
        long unit = given.unit();
        long poolTtl = pool.entry.spec().defaultTtlSeconds();
        long seconds = ttl > 0 ? ttl : offers ? pool.terms().offerSeconds() : poolTtl;
        boolean permanent = type == AllocType.PERMANENT || (type == null && seconds == 0);
        long until = permanent ? 0 : segment.clock + seconds * 1_000;
        Held mine = pool.held.get(unit);
        require(given.holder().equals(owner), "given to somebody else");
        require(requested == null || given.prefix().equals(requested), "another address than the one asked for");
        if (accepted.changed()) {
            if (isOver(mine, fullSecond())) {
                segment.ends(pool, unit, segment.left(pool, unit));
                mine = null;
            }
            require(mine == null, "an address that somebody has was given");
            require(pool.unitOf(owner) == null, "a second address for one owner");
            mayHave(pool, owner, mac, requested, unit);
            Kept before = pool.kept.get(unit);
            boolean keptForIt = offers && isHis(before, owner) && before.strict();
            require(keptForIt == (given.stage() == Stage.OFFERED_KEPT), "an offer that forgets what was kept, or not");
            move(pool, owner, unit);
            pool.held.put(
                    unit,
                    new Held(
                            owner,
                            mac,
                            until,
                            segment.clock,
                            type == AllocType.STICKY,
                            given.stage(),
                            segment.clock,
                            where));
        } else {
            require(mine != null && mine.owner().equals(owner), "what the owner has is something else");
            boolean stays = !mine.stage().isOffer()
                    && (offers || (type == null && seconds == 0 && !isOver(mine, segment.clock)));
            Attachment told = offers ? Attachment.NONE : where;
            pool.held.put(
                    unit, stays ? used(mine, told) : extended(mine, until, type, offers ? mine.stage() : Stage.ACTIVE));
        }
        require(given.expiresAtMillis() == pool.held.get(unit).until(), "another deadline");
    }

    private void mayHave(TinyPool pool, Identity owner, byte[] mac, @Nullable Prefix requested, long unit) {
        PoolTerms terms = pool.terms();
        Claimant claimant = pool.reserved.get(unit);
        Kept kept = pool.kept.get(unit);
        Long reserved = pool.reservedFor(owner, mac);
        require(!pool.sealed && !terms.draining(), "given by a pool that gives nothing");
        require(unit < pool.plan.unitCount() && !pool.plan.isWithheld(unit), "never to be handed out");
        require(claimant == null || claimant.is(owner, mac), "reserved for somebody else");
        Held other = reserved == null ? null : pool.held.get(reserved);
        boolean isInUse = other != null && other.owner().subscriber().equals(owner.subscriber());
        Kept resting = reserved == null ? null : pool.kept.get(reserved);
        boolean isUsable = !isInUse && (resting == null || resting.free() <= segment.clock);
        require(requested != null || reserved == null || reserved == unit || !isUsable, "not the reserved one");
        long count = pool.held.values().stream()
                .filter(held -> held.owner().subscriber().equals(owner.subscriber()))
                .count();
        require(terms.subscriberLimit() == 0 || count < terms.subscriberLimit(), "more than the limit");
        boolean isHis = isHis(kept, owner);
        if (kept != null && !isHis && kept.free() > segment.clock) {
            boolean yields = (kept.mayReturn() || kept.held() == 0)
                    && !kept.strict()
                    && kept.ended() + kept.rest() <= segment.clock;
            require(yields, "kept for somebody else, or resting");
            boolean needed = LongStream.range(0, pool.plan.unitCount()).noneMatch(pool::isFree);
            require(requested != null || needed, "taken from its last owner without need");
        }
        if (requested == null && reserved == null && !isHis) {
            pool.kept.forEach((old, right) -> require(
                    !isHis(right, owner) || right.ended() + right.held() <= segment.clock || pool.plan.isWithheld(old),
                    "not the one that was kept for it"));
        }
    }

    /** Who takes one has no right to another any more, which rests all the same. */
    private void move(TinyPool pool, Identity owner, long unit) {
        pool.kept.remove(unit);
        pool.kept.values().removeIf(kept -> isHis(kept, owner) && kept.ended() + kept.rest() <= segment.clock);
        pool.kept.replaceAll(
                (old, kept) -> isHis(kept, owner) ? new Kept(owner, false, false, kept.ended(), 0, kept.rest()) : kept);
    }

    private static boolean isOver(@Nullable Held held, long clock) {
        return held != null && held.until() != 0 && held.until() <= clock;
    }

    /** Owners are told the end of their leases in whole seconds, rounded up: until then nobody else gets the address. */
    private long fullSecond() {
        return segment.clock / 1_000 * 1_000;
    }

    private static boolean isHis(@Nullable Kept kept, Identity owner) {
        return kept != null && kept.mayReturn() && kept.owner().equals(owner);
    }

    private Held extended(Held held, long until, @Nullable AllocType type, Stage stage) {
        boolean forGood = until == 0 || held.until() == 0;
        boolean sticky = held.sticky() || type == AllocType.STICKY;
        long last = forGood ? 0 : Math.max(held.until(), until);
        return new Held(
                held.owner(),
                held.mac(),
                last,
                last == held.until() ? held.toldAt() : segment.clock,
                sticky,
                stage,
                held.since(),
                held.where());
    }

    /** A lease runs, and nobody says how long. Who comes through a gateway has it for as long again. */
    private Held used(Held held, Attachment told) {
        long again = segment.clock + held.until() - held.toldAt();
        return told.gateway().isEmpty() ? held : extended(held, again, null, held.stage());
    }

    private void refused(
            @Nullable TinyPool pool, Identity owner, byte[] mac, @Nullable Prefix requested, Outcome outcome) {
        long unit = pool == null ? -1 : wanted(pool, owner, mac, requested);
        boolean over = pool != null && isOver(pool.held.get(unit), fullSecond());
        Kept kept = pool == null ? null : over ? segment.left(pool, unit) : pool.kept.get(unit);
        boolean justified = switch (((Rejected) outcome).reason()) {
            case NO_SUCH_POOL -> pool == null;
            case POOL_SEALED -> pool != null && pool.sealed;
            case POOL_DRAINING -> pool != null && pool.terms().draining();
            case SUBSCRIBER_LIMIT ->
                pool != null
                        && pool.held.values().stream()
                                        .filter(held ->
                                                held.owner().subscriber().equals(owner.subscriber()))
                                        .count()
                                >= Math.max(1, pool.terms().subscriberLimit());
            case POOL_EXHAUSTED ->
                pool != null && LongStream.range(0, pool.plan.unitCount()).noneMatch(pool::isFree);
            case ADDRESS_TAKEN ->
                pool != null && unit >= 0 && (pool.held.containsKey(unit) || pool.unitOf(owner) != null);
            case ADDRESS_RESERVED ->
                pool != null
                        && pool.reserved.containsKey(unit)
                        && !pool.reserved.get(unit).is(owner, mac);
            case ADDRESS_HELD, ADDRESS_QUARANTINED, ADDRESS_DECLINED ->
                requested != null && kept != null && kept.free() > segment.clock;
            case NOT_ALLOCATABLE -> pool != null && unit >= 0 && pool.plan.isWithheld(unit);
            case INVALID_FIELD -> true;
            default -> false;
        };
        require(justified, "refused without a reason: " + outcome);
    }

    /** The one that was asked for, else the one that is reserved; -1: none in particular. */
    private static long wanted(TinyPool pool, Identity owner, byte[] mac, @Nullable Prefix requested) {
        if (requested != null) {
            return pool.plan.unit(requested).orElse(-1);
        }
        Long reserved = pool.reservedFor(owner, mac);
        return reserved == null ? -1 : reserved;
    }

    /** Who has a lease and renews it gets more time, whatever the pool gives by now: as much as last if nobody says how much. */
    void renew(@Nullable TinyPool pool, Command.Renew command, Outcome outcome) {
        Long unit = pool == null ? null : pool.unitOf(command.holder());
        Held held = unit == null ? null : pool.held.get(unit);
        boolean isLease = held != null && held.until() != 0 && !held.stage().isOffer();
        boolean isTold =
                command.ttlSeconds() > 0 || pool == null || pool.entry.spec().defaultTtlSeconds() > 0;
        require(!is(outcome, "INVALID_FIELD"), "a renewal needs no time");
        if (isLease && !isTold && outcome instanceof Accepted accepted) {
            Held next = extended(held, segment.clock + held.until() - held.toldAt(), null, Stage.ACTIVE);
            pool.held.put(unit, next);
            require(accepted.allocations().get(0).expiresAtMillis() == next.until(), "renewed otherwise");
        } else {
            extend(
                    pool,
                    command.holder(),
                    null,
                    command.generation(),
                    null,
                    command.ttlSeconds(),
                    command.attachment(),
                    outcome);
        }
    }

    void extend(
            @Nullable TinyPool pool,
            Identity owner,
            @Nullable Prefix prefix,
            int generation,
            @Nullable AllocType type,
            long ttl,
            Attachment told,
            Outcome outcome) {
        Long unit = pool == null ? null : pool.unitOf(owner);
        if (pool != null && unit != null && outcome instanceof Accepted accepted) {
            Allocation now = accepted.allocations().get(0);
            Held held = pool.held.get(unit);
            long seconds = ttl > 0 ? ttl : pool.entry.spec().defaultTtlSeconds();
            boolean permanent = type == AllocType.PERMANENT || seconds == 0;
            boolean stays = type == null && seconds == 0 && !held.stage().isOffer() && !isOver(held, segment.clock);
            Held next = stays
                    ? used(held, told)
                    : extended(held, permanent ? 0 : segment.clock + seconds * 1_000, type, Stage.ACTIVE);
            pool.held.put(unit, next);
            require(now.unit() == unit && now.expiresAtMillis() == next.until(), "extended otherwise");
            require(generation == 0 || generation == now.generation(), "of another generation");
        } else if (is(outcome, "NO_SUCH_ALLOCATION")) {
            require(unit == null || prefix != null, "what the owner has was not found");
        } else {
            require(outcome instanceof Rejected, "extended what nobody has");
        }
    }
}
