package io.nexus.statemachine.allocator;

import static io.nexus.statemachine.allocator.NaiveAnswers.assertRejected;
import static io.nexus.statemachine.allocator.NaiveAnswers.assertSame;
import static io.nexus.statemachine.allocator.NaiveAnswers.is;
import static io.nexus.statemachine.allocator.NaiveAnswers.only;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.allocator.NaivePool.Former;
import io.nexus.statemachine.allocator.NaivePool.Holding;
import io.nexus.statemachine.allocator.select.AddressSelector;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.model.Stage;
import io.nexus.statemachine.rows.FormerRow.Kind;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.LongStream;

/** Allocate and offer, renew and confirm of {@link NaiveSegment}. */
final class NaiveGrants {
    private final NaiveSegment segment;

    NaiveGrants(NaiveSegment segment) {
        this.segment = segment;
    }

    void allocate(Command.Allocate command, NaivePool pool, Outcome outcome) {
        if (NaiveSegment.isUnusable(pool, outcome)) {
            return;
        }
        long seconds = command.ttlSeconds() > 0
                ? command.ttlSeconds()
                : pool.entry.spec().defaultTtlSeconds();
        AllocType type = command.type();
        if (type == null) {
            type = seconds > 0 ? AllocType.SESSION : AllocType.PERMANENT;
        }
        boolean fits = type == AllocType.PERMANENT ? command.ttlSeconds() == 0 : seconds > 0;
        long expiresAt = type == AllocType.PERMANENT ? 0 : segment.clock + seconds * 1000;
        Holding held = pool.of(command.holder());
        if (!fits) {
            assertRejected(outcome, Reason.INVALID_FIELD);
        } else if (held != null && isHis(held, command.requested(), pool)) {
            if (isKept(held, command.type(), seconds)) {
                use(held, command.attachment());
            } else {
                extend(held, type, expiresAt);
            }
            held.stage = Stage.ACTIVE;
            pool.attach(held, command.attachment(), segment.clock);
            assertSame(only(outcome, false), held);
        } else {
            Wish wish = new Wish(command.holder(), command.mac(), type, expiresAt, false, command.attachment());
            give(wish, command.requested(), pool, outcome);
        }
    }

    void offer(Command.Offer command, NaivePool pool, Outcome outcome) {
        if (NaiveSegment.isUnusable(pool, outcome)) {
            return;
        }
        long seconds = command.ttlSeconds() > 0 ? command.ttlSeconds() : pool.terms.offerSeconds();
        long expiresAt = segment.clock + seconds * 1000;
        Holding held = pool.of(command.holder());
        if (held != null && isHis(held, command.requested(), pool)) {
            if (held.stage.isOffer()) {
                held.endsAt(Math.max(held.expiresAt, expiresAt), segment.clock);
                pool.attach(held, command.attachment(), segment.clock);
            }
            assertSame(only(outcome, false), held);
        } else {
            AllocType session = AllocType.SESSION;
            Wish wish = new Wish(command.holder(), command.mac(), session, expiresAt, true, command.attachment());
            give(wish, command.requested(), pool, outcome);
        }
    }

    static boolean isHis(Holding held, Prefix requested, NaivePool pool) {
        return requested == null || requested.equals(pool.plan.prefix(held.unit));
    }

    private record Wish(
            Identity owner, byte[] mac, AllocType type, long expiresAt, boolean isOffer, Attachment attachment) {}

    private void give(Wish wish, Prefix requested, NaivePool pool, Outcome outcome) {
        Identity owner = wish.owner;
        byte[] mac = wish.mac;
        long wanted = requested == null ? -1 : pool.plan.unit(requested).orElse(-2);
        long count = pool.holdings.values().stream()
                .filter(other -> other.owner.subscriber().equals(owner.subscriber()))
                .count();
        Former had = pool.leftTo(owner);
        if (wanted == -2) {
            assertRejected(outcome, Reason.INVALID_FIELD);
        } else if (wanted >= 0 && pool.plan.isWithheld(wanted)) {
            assertRejected(outcome, Reason.NOT_ALLOCATABLE);
        } else if (pool.of(owner) != null) {
            assertRejected(outcome, Reason.ADDRESS_TAKEN);
        } else if (pool.terms.draining()) {
            assertRejected(outcome, Reason.POOL_DRAINING);
        } else if (pool.terms.subscriberLimit() > 0 && count >= pool.terms.subscriberLimit()) {
            assertRejected(outcome, Reason.SUBSCRIBER_LIMIT);
        } else if (wanted < 0
                && reservedFor(pool, owner, mac) >= 0
                && !isResting(pool, reservedFor(pool, owner, mac))
                && !hasOtherClient(pool, reservedFor(pool, owner, mac), owner)) {
            give(wish, pool.plan.prefix(reservedFor(pool, owner, mac)), pool, outcome);
        } else if (wanted >= 0 && refusal(pool, wanted, owner, mac) != null) {
            assertRejected(outcome, refusal(pool, wanted, owner, mac));
        } else {
            long unit = wanted >= 0
                    ? wanted
                    : had != null && !pool.plan.isWithheld(had.unit()) ? had.unit() : next(wish, pool, outcome);
            if (unit < 0 && pool.releasing && is(outcome, Reason.OVERLOADED)) {
                return;
            }
            if (unit < 0) {
                assertRejected(outcome, Reason.POOL_EXHAUSTED);
                return;
            }
            if (had != null && had.unit() != unit) {
                pool.formers.remove(had.unit());
                if (had.endedAt() + had.rest() > segment.clock) {
                    Former resting = new Former(Kind.RESTING, had.owner(), had.unit(), had.endedAt(), 0, had.rest());
                    pool.formers.put(had.unit(), resting);
                }
            }
            if (pool.holdings.containsKey(unit)) {
                segment.endings.expire(pool, pool.holdings.get(unit));
            }
            pool.formers.remove(unit);
            Stage stage = !wish.isOffer
                    ? Stage.ACTIVE
                    : had == null || had.unit() != unit
                            ? Stage.OFFERED
                            : had.kind() == Kind.KEPT ? Stage.OFFERED_KEPT : Stage.OFFERED_AGAIN;
            Holding given = new Holding(
                    owner,
                    unit,
                    generation(pool, unit, outcome),
                    wish.type,
                    wish.expiresAt,
                    stage,
                    segment.clock,
                    mac,
                    wish.attachment);
            pool.holdings.put(unit, given);
            pool.generations.put(unit, given.causalLength);
            assertSame(only(outcome, true), given);
        }
    }

    /** The floor rises with the rows of a release; what grows in any case is the generation of each address. */
    private static int generation(NaivePool pool, long unit, Outcome outcome) {
        if (!pool.releasing) {
            return pool.floor + 1;
        }
        int given = only(outcome, true).generation();
        assertThat(given & 1).isEqualTo(1);
        assertThat(given).isGreaterThan(pool.generations.getOrDefault(unit, 0)).isLessThanOrEqualTo(pool.floor + 1);
        return given;
    }

    private boolean isResting(NaivePool pool, long unit) {
        return pool.formers.containsKey(unit) && pool.formers.get(unit).freeAt() > segment.clock;
    }

    private boolean hasOtherClient(NaivePool pool, long unit, Identity owner) {
        Holding held = pool.holdings.get(unit);
        return held != null
                && !held.isSeenToBeOver(segment.clock)
                && held.owner.subscriber().equals(owner.subscriber());
    }

    private static long reservedFor(NaivePool pool, Identity owner, byte[] mac) {
        for (Claimant.Kind kind : Claimant.Kind.values()) {
            for (Map.Entry<Long, Claimant> each : pool.reservations.entrySet()) {
                if (each.getValue().kind() == kind && each.getValue().is(owner, mac)) {
                    return pool.plan.isWithheld(each.getKey()) ? -1 : each.getKey();
                }
            }
        }
        return -1;
    }

    private Reason refusal(NaivePool pool, long unit, Identity owner, byte[] mac) {
        Claimant claimant = pool.reservations.get(unit);
        if (claimant != null && !claimant.is(owner, mac)) {
            return Reason.ADDRESS_RESERVED;
        }
        Holding held = pool.holdings.get(unit);
        if (held != null && !held.isSeenToBeOver(segment.clock)) {
            return Reason.ADDRESS_TAKEN;
        }
        Former left = held == null ? pool.formers.get(unit) : segment.endings.left(pool, held);
        if (left == null
                || left.freeAt() <= segment.clock
                || (left.kind().isForItsOwner() && left.owner().equals(owner))
                || (left.kind() == Kind.YIELDING && left.endedAt() + left.rest() <= segment.clock)) {
            return null;
        }
        return switch (left.kind()) {
            case DECLINED -> Reason.ADDRESS_DECLINED;
            case KEPT ->
                left.endedAt() + left.held() > segment.clock ? Reason.ADDRESS_HELD : Reason.ADDRESS_QUARANTINED;
            case RESTING, YIELDING -> Reason.ADDRESS_QUARANTINED;
        };
    }

    /** By policy; else the oldest that is left and may be given; -1: none. */
    private long next(Wish wish, NaivePool pool, Outcome outcome) {
        return pool.releasing ? any(wish, pool, outcome) : inTurn(wish, pool, outcome);
    }

    /** Whatever was given, if it may be; that there is nothing only if that is so, or is not known yet. */
    private long any(Wish wish, NaivePool pool, Outcome outcome) {
        if (is(outcome, Reason.OVERLOADED)) {
            return -1;
        }
        if (is(outcome, Reason.POOL_EXHAUSTED)) {
            return inTurn(wish, pool, outcome);
        }
        long unit = only(outcome, true).unit();
        assertThat(pool.plan.isWithheld(unit)).isFalse();
        assertThat(refusal(pool, unit, wish.owner, wish.mac))
                .as("unit %d", unit)
                .isNull();
        return unit;
    }

    private long inTurn(Wish wish, NaivePool pool, Outcome outcome) {
        List<Long> free = LongStream.range(0, pool.plan.unitCount())
                .filter(pool::isFree)
                .boxed()
                .toList();
        if (!free.isEmpty()) {
            return switch (pool.terms.policy()) {
                case ROTATE -> rotate(pool, free);
                case LOWEST, LRU -> free.get(0);
                case RANDOM -> {
                    long unit = only(outcome, true).unit();
                    assertThat(free).contains(unit);
                    yield unit;
                }
            };
        }
        Former yielding = oldest(pool, left -> left.kind() == Kind.YIELDING || left.kind() == Kind.RESTING);
        if (yielding != null && yielding.endedAt() + yielding.rest() <= segment.clock) {
            return yielding.unit();
        }
        Former kept = oldest(pool, left -> left.kind() == Kind.KEPT);
        return kept != null && kept.freeAt() <= segment.clock ? kept.unit() : over(wish, pool);
    }

    /** Of the first leases that are over and not ended yet, one that anybody may have. */
    private long over(Wish wish, NaivePool pool) {
        return pool.holdings.values().stream()
                .filter(held -> held.expiresAt != 0 && held.expiresAt / 1000 < segment.clock / 1000)
                .sorted(Comparator.comparingLong((Holding held) -> held.expiresAt / 1000)
                        .thenComparingLong(held -> held.unit))
                .limit(AddressSelector.EXPIRED_CANDIDATES_MAX)
                .map(held -> held.unit)
                .filter(unit -> !pool.plan.isWithheld(unit) && !pool.reservations.containsKey(unit))
                .filter(unit -> refusal(pool, unit, wish.owner, wish.mac) == null)
                .findFirst()
                .orElse(-1L);
    }

    /** That comes free first. */
    private static Former oldest(NaivePool pool, Predicate<Former> wanted) {
        return pool.formers.values().stream()
                .filter(wanted)
                .filter(left -> !pool.plan.isWithheld(left.unit()))
                .min(Comparator.comparingLong((Former left) ->
                                (left.kind() == Kind.KEPT ? left.freeAt() : left.endedAt() + left.rest()) / 1000)
                        .thenComparingLong(left -> left.unit()))
                .orElse(null);
    }

    private static long rotate(NaivePool pool, List<Long> free) {
        long unit = free.stream().filter(u -> u >= pool.cursor).findFirst().orElse(free.get(0));
        pool.cursor = (unit + 1) % pool.plan.unitCount();
        return unit;
    }

    private boolean extend(Holding held, AllocType type, long expiresAt) {
        boolean isForGood = type == AllocType.PERMANENT || held.type == AllocType.PERMANENT;
        long until = isForGood ? 0 : Math.max(held.expiresAt, expiresAt);
        AllocType strongest = type.compareTo(held.type) > 0 ? type : held.type;
        long before = held.renewedAt;
        boolean changed = until != held.expiresAt || strongest != held.type || held.stage.isOffer();
        held.endsAt(until, segment.clock);
        changed |= held.renewedAt != before;
        held.type = strongest;
        return changed;
    }

    void renew(Command.Renew command, NaivePool pool, Outcome outcome) {
        if (NaiveSegment.isUnusable(pool, outcome)) {
            return;
        }
        long seconds = command.ttlSeconds() > 0
                ? command.ttlSeconds()
                : pool.entry.spec().defaultTtlSeconds();
        Holding held = pool.of(command.holder());
        if (held == null) {
            assertRejected(outcome, Reason.NO_SUCH_ALLOCATION);
        } else if (NaiveEndings.isOther(held, command.generation())) {
            assertRejected(outcome, Reason.GENERATION_CHANGED);
        } else {
            boolean isForGood = held.stage.isOffer() && seconds == 0;
            long millis = seconds > 0 ? seconds * 1000 : held.lease;
            boolean changed = extend(held, isForGood ? AllocType.PERMANENT : held.type, segment.clock + millis);
            held.stage = Stage.ACTIVE;
            changed |= pool.attach(held, command.attachment(), segment.clock);
            assertSame(only(outcome, changed), held);
        }
    }

    void confirm(Command.Confirm command, NaivePool pool, Outcome outcome) {
        if (NaiveSegment.isUnusable(pool, outcome)) {
            return;
        }
        long seconds = command.ttlSeconds() > 0
                ? command.ttlSeconds()
                : pool.entry.spec().defaultTtlSeconds();
        AllocType type = command.type();
        if (type == null) {
            type = seconds > 0 ? AllocType.SESSION : AllocType.PERMANENT;
        }
        boolean fits = type == AllocType.PERMANENT ? command.ttlSeconds() == 0 : seconds > 0;
        Holding held = pool.of(command.holder());
        if (held == null || !isHis(held, command.prefix(), pool)) {
            assertRejected(outcome, Reason.NO_SUCH_ALLOCATION);
        } else if (!fits) {
            assertRejected(outcome, Reason.INVALID_FIELD);
        } else {
            boolean changed = isKept(held, command.type(), seconds)
                    ? use(held, command.attachment())
                    : extend(held, type, segment.clock + seconds * 1000);
            held.stage = Stage.ACTIVE;
            changed |= pool.attach(held, command.attachment(), segment.clock);
            assertSame(only(outcome, changed), held);
        }
    }

    /** Somebody is there, and goes on for as long as before. False if that changes nothing. */
    private boolean use(Holding held, Attachment told) {
        return !told.gateway().isEmpty() && extend(held, held.type, segment.clock + held.lease);
    }

    /** Nobody says how long, and a lease runs: it goes on running. */
    private boolean isKept(Holding held, AllocType wanted, long seconds) {
        return wanted == null && seconds == 0 && !held.stage.isOffer() && !held.isOver(segment.clock);
    }
}
