package io.nexus.statemachine.allocator;

import io.nexus.statemachine.allocator.TinyPool.Held;
import io.nexus.statemachine.allocator.TinyPool.Kept;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.Outcome.Accepted;
import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.command.ShrinkPool;
import io.nexus.statemachine.model.AllocPolicy;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.HoldPolicy;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolTerms;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Stage;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What a segment promises, as simply as it can be said: who has what until when, what is kept for whom, what is reserved,
 * what was answered. It does not choose addresses; it says whether an answer was allowed.
 */
final class TinySegment {
    final Map<Integer, TinyPool> pools = new TreeMap<>();
    private final Map<Long, Outcome> answers = new HashMap<>();
    private final Set<Long> refusedSeals = new HashSet<>();
    private final FirstPlaces places = new FirstPlaces();
    private final TinyGiving giving = new TinyGiving(this);
    long clock;

    void follow(long stamp, long id, Command told, Outcome outcome) {
        clock = Math.max(clock, stamp);
        Command command = places.counted(id, told, outcome);
        Outcome first = answers.get(id);
        if (first != null) {
            repeated(first, outcome);
        } else if (command instanceof Command.Allocate c) {
            giving.give(
                    c.instance(),
                    c.holder(),
                    c.mac(),
                    c.requested(),
                    c.type(),
                    c.ttlSeconds(),
                    false,
                    c.attachment(),
                    outcome);
            moves(pools.get(c.instance()), c.holder(), c.attachment(), false, outcome);
            remember(id, outcome);
        } else if (command instanceof Command.Offer c) {
            giving.give(
                    c.instance(),
                    c.holder(),
                    c.mac(),
                    c.requested(),
                    AllocType.SESSION,
                    c.ttlSeconds(),
                    true,
                    c.attachment(),
                    outcome);
            moves(pools.get(c.instance()), c.holder(), c.attachment(), true, outcome);
            remember(id, outcome);
        } else if (command instanceof Command.Release c) {
            end(pools.get(c.instance()), c.holder(), c.prefix(), c.generation(), c.gateway(), false, outcome);
            remember(id, outcome);
        } else if (command instanceof Command.Decline c) {
            end(pools.get(c.instance()), c.holder(), c.prefix(), c.generation(), c.gateway(), true, outcome);
            remember(id, outcome);
        } else if (command instanceof Command.Renew c) {
            giving.renew(pools.get(c.instance()), c, outcome);
            moves(pools.get(c.instance()), c.holder(), c.attachment(), false, outcome);
        } else if (command instanceof Command.Confirm c) {
            giving.extend(
                    pools.get(c.instance()),
                    c.holder(),
                    c.prefix(),
                    0,
                    c.type(),
                    c.ttlSeconds(),
                    c.attachment(),
                    outcome);
            moves(pools.get(c.instance()), c.holder(), c.attachment(), false, outcome);
        } else if (command instanceof Command.ReleaseGateway c) {
            releaseGateway(pools.get(c.instance()), c.gateway(), outcome);
            remember(id, outcome);
        } else if (command instanceof Command.Expire c) {
            expire(pools.get(c.instance()), c.units(), (Accepted) outcome);
        } else if (command instanceof Command.OpenPool c) {
            open(c.pool(), outcome);
        } else if (command instanceof Command.SealPool c) {
            seal(id, pools.get(c.instance()), outcome);
        } else if (command instanceof Command.Reserve c) {
            reserve(pools.get(c.instance()), c.prefix(), c.claimant(), outcome);
        } else if (command instanceof Command.Unreserve c && outcome instanceof Accepted) {
            TinyPool pool = pools.get(c.instance());
            unreserve(pool, pool.plan.unit(c.prefix()).orElseThrow());
        } else if (command instanceof ShrinkPool c) {
            shrink(pools.get(c.instance()), c.revision(), outcome);
        } else if (command instanceof Command.ForgetHistory c) {
            forget(pools.get(c.instance()), c);
        }
    }

    /* --------------- the same id --------------- */

    private void remember(long id, Outcome outcome) {
        boolean keeps =
                outcome instanceof Accepted || is(outcome, "NO_SUCH_ALLOCATION") || is(outcome, "GENERATION_CHANGED");
        if (keeps) {
            answers.put(id, outcome);
        }
    }

    private static void repeated(Outcome first, Outcome again) {
        if (first instanceof Accepted accepted) {
            boolean hasEnded = !accepted.changed() && is(again, "NO_SUCH_ALLOCATION");
            require(hasEnded || unit(first) == unit(again), "a repetition was answered with another address");
        } else {
            require(first.equals(again), "a repetition was answered otherwise");
        }
    }

    /* --------------- ending --------------- */

    private void end(
            @Nullable TinyPool pool,
            Identity owner,
            @Nullable Prefix prefix,
            int generation,
            String gateway,
            boolean declines,
            Outcome outcome) {
        Long unit = pool == null ? null : pool.unitOf(owner);
        if (outcome instanceof Accepted accepted) {
            Allocation ended = accepted.allocations().get(0);
            require(pool != null && unit != null && ended.unit() == unit, "ended what the owner does not have");
            require(prefix == null || prefix.equals(ended.prefix()), "ended another address");
            require(generation == 0 || generation == ended.generation(), "ended another generation");
            String at = pool.held.get(unit).where().gateway();
            require(List.of("", at).contains(gateway) || at.isEmpty(), "ended what is used at another gateway");
            long rest = pool.terms().declineSeconds() * 1_000;
            ends(
                    pool,
                    unit,
                    declines ? rest == 0 ? null : new Kept(owner, false, true, clock, 0, rest) : left(pool, unit));
        } else if (is(outcome, "NO_SUCH_ALLOCATION")) {
            require(unit == null || prefix != null || !gateway.isEmpty(), "what the owner has was not found");
        }
    }

    @Nullable
    Kept left(TinyPool pool, long unit) {
        PoolTerms terms = pool.terms();
        Held held = pool.held.get(unit);
        boolean forgets = terms.holdSeconds() == 0 && terms.quarantineSeconds() == 0;
        if (pool.reserved.containsKey(unit)
                || held.stage() == Stage.OFFERED
                || (forgets && terms.policy() != AllocPolicy.LRU)) {
            return null;
        }
        boolean strict = (held.sticky() && held.until() != 0)
                || held.stage() == Stage.OFFERED_KEPT
                || terms.holdPolicy() == HoldPolicy.STRICT;
        return new Kept(
                held.owner(), true, strict, clock, terms.holdSeconds() * 1_000, terms.quarantineSeconds() * 1_000);
    }

    /** Who is attached elsewhere from now on. An offer to somebody who has an allocation leaves that as it is. */
    private void moves(@Nullable TinyPool pool, Identity owner, Attachment told, boolean offers, Outcome outcome) {
        Long unit = pool == null ? null : pool.unitOf(owner);
        Held held = unit == null ? null : pool.held.get(unit);
        boolean asksOnly = offers && held != null && !held.stage().isOffer();
        if (held == null || asksOnly || !(outcome instanceof Accepted) || isKnown(held.where(), told)) {
            return;
        }
        pool.note(unit, held, clock);
        pool.held.put(unit, held.at(told, clock));
    }

    private static boolean isKnown(Attachment known, Attachment told) {
        return (told.gateway().isEmpty() || told.gateway().equals(known.gateway()))
                && (told.circuit().isEmpty() || told.circuit().equals(known.circuit()));
    }

    private void releaseGateway(@Nullable TinyPool pool, String gateway, Outcome outcome) {
        if (outcome instanceof Accepted accepted) {
            List<Long> units = pool.held.entrySet().stream()
                    .filter(each -> each.getValue().where().gateway().equals(gateway))
                    .map(Map.Entry::getKey)
                    .toList();
            require(accepted.count() == units.size(), "another number was given through the gateway");
            units.forEach(unit -> ends(pool, unit, left(pool, unit)));
        } else {
            require(pool == null || pool.sealed, "a gateway's sessions were not released");
        }
    }

    void ends(TinyPool pool, long unit, @Nullable Kept left) {
        pool.note(unit, pool.held.remove(unit), clock);
        if (left != null) {
            pool.kept.put(unit, left);
        }
    }

    private void expire(@Nullable TinyPool pool, long[] units, Accepted outcome) {
        Set<Long> ended = new HashSet<>();
        outcome.allocations().forEach(allocation -> ended.add(allocation.unit()));
        for (long unit : units) {
            Held held = pool == null ? null : pool.held.get(unit);
            boolean isDue = held != null && held.until() != 0 && held.until() <= clock;
            require(isDue == ended.contains(unit), "a lease ended early, or not at all: unit " + unit);
            Kept kept = pool == null ? null : pool.kept.get(unit);
            if (isDue) {
                ends(pool, unit, left(pool, unit));
            } else if (kept != null && (pool.sealed || (kept.free() <= clock && !isOrdered(pool, unit)))) {
                pool.kept.remove(unit);
            } else if (kept != null && kept.free() <= clock && !kept.mayReturn()) {
                pool.kept.put(unit, new Kept(kept.owner(), false, false, kept.ended(), 0, kept.rest()));
            }
        }
    }

    /** A pool that gives what was released longest ago remembers when that was, of what anybody may get. */
    private static boolean isOrdered(TinyPool pool, long unit) {
        boolean isForAll = !pool.reserved.containsKey(unit) && !pool.plan.isGivenUp(unit);
        return pool.terms().policy() == AllocPolicy.LRU && isForAll;
    }

    /* --------------- pools, reservations, history --------------- */

    private void open(PoolEntry entry, Outcome outcome) {
        TinyPool known = pools.get(entry.instance());
        if (known == null) {
            require(outcome.equals(Accepted.of(true, entry)), "a new pool was not opened");
            pools.put(entry.instance(), new TinyPool(entry));
        } else if (known.sealed) {
            require(is(outcome, "POOL_SEALED"), "a pool that is gone was opened");
        } else if (entry.revision() > known.entry.revision()) {
            require(outcome.equals(Accepted.of(true, entry)), "a later revision was not taken");
            known.become(entry);
            require(known.held.keySet().stream().noneMatch(known.plan::isGivenUp), "gave up what somebody has");
            List<Long> reserved = List.copyOf(known.reserved.keySet());
            reserved.stream().filter(known.plan::isGivenUp).forEach(unit -> known.unreserve(unit, clock));
        } else {
            require(outcome.equals(Accepted.of(false, known.entry)), "an older revision was taken");
        }
    }

    /** Nobody has anything in what it gives up, and nobody will. */
    private static void shrink(@Nullable TinyPool pool, int revision, Outcome outcome) {
        boolean may = pool != null
                && !pool.sealed
                && pool.entry.revision() == revision
                && pool.held.keySet().stream()
                        .allMatch(unit -> pool.entry.spec().staying().contains(pool.plan.prefix(unit)));
        require(may == outcome instanceof Accepted, "a pool shrinks, or not, against the rules");
        if (may) {
            pool.become(pool.entry.shrunk());
        }
    }

    /** Refused once, it is refused for ever: the pool stays until its end is asked for anew. */
    private void seal(long id, @Nullable TinyPool pool, Outcome outcome) {
        boolean mayEnd = pool != null && (pool.sealed || (pool.held.isEmpty() && !refusedSeals.contains(id)));
        require(mayEnd == outcome instanceof Accepted, "a pool ended, or not, against the rules");
        if (mayEnd) {
            List.copyOf(pool.reserved.keySet()).forEach(unit -> pool.unreserve(unit, clock));
            pool.sealed = true;
        } else {
            refusedSeals.add(id);
        }
    }

    private void reserve(@Nullable TinyPool pool, Prefix prefix, Claimant claimant, Outcome outcome) {
        if (!(outcome instanceof Accepted accepted)) {
            return;
        }
        long unit = pool.plan.unit(prefix).orElseThrow();
        if (!accepted.changed()) {
            require(claimant.equals(pool.reserved.get(unit)), "not reserved");
            return;
        }
        Held held = pool.held.get(unit);
        require(held == null || claimant.is(held.owner(), held.mac()), "reserved what somebody else has");
        require(!pool.reserved.containsKey(unit) && !pool.reserved.containsValue(claimant), "reserved twice");
        pool.reserve(unit, claimant, clock);
        Kept kept = pool.kept.remove(unit);
        boolean isHis = kept != null && kept.mayReturn() && claimant.is(kept.owner(), new byte[0]);
        boolean isDeclined = kept != null && !kept.mayReturn() && kept.strict();
        if (kept != null && !isHis && (kept.ended() + kept.rest() > clock || isDeclined)) {
            pool.kept.put(unit, new Kept(kept.owner(), false, true, kept.ended(), 0, kept.rest()));
        }
    }

    /** Others get it as long after its claimant as any other address; what is not remembered may have been just before that. */
    private void unreserve(TinyPool pool, long unit) {
        Claimant claimant = pool.reserved.get(unit);
        pool.unreserve(unit, clock);
        if (claimant != null && !pool.held.containsKey(unit) && !pool.kept.containsKey(unit)) {
            long forgotten = clock - pool.terms().historySeconds() * 1_000;
            Kept used = pool.used.get(unit);
            boolean isKnown = used != null && used.ended() > forgotten;
            Identity owner = isKnown ? used.owner() : Identity.of(claimant.shownName());
            long rest = pool.terms().quarantineSeconds() * 1_000;
            Kept kept = new Kept(owner, false, false, isKnown ? used.ended() : forgotten, 0, rest);
            if (kept.free() > clock) {
                pool.kept.put(unit, kept);
            }
        }
    }

    private void forget(@Nullable TinyPool pool, Command.ForgetHistory command) {
        for (int i = 0; pool != null && i < command.units().length; i++) {
            long ended = command.ended()[i];
            if (ended < clock && clock - ended >= pool.terms().historySeconds() * 1_000) {
                String past = command.units()[i] + "@" + ended;
                (pool.history.containsKey(past) ? pool.history : pool.unreserved).remove(past);
            }
        }
    }

    /* --------------- checks --------------- */

    private static long unit(Outcome outcome) {
        return outcome instanceof Accepted accepted && !accepted.allocations().isEmpty()
                ? accepted.allocations().get(0).unit()
                : -1;
    }

    static boolean is(Outcome outcome, String reason) {
        return outcome instanceof Rejected rejected && rejected.reason().name().equals(reason);
    }

    static void require(boolean holds, String what) {
        if (!holds) {
            throw new AssertionError(what);
        }
    }
}
