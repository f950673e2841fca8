package io.nexus.statemachine.allocator;

import static io.nexus.statemachine.allocator.NaiveAnswers.assertRejected;
import static io.nexus.statemachine.allocator.NaiveAnswers.is;
import static io.nexus.statemachine.allocator.NaiveAnswers.only;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Envelope;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.Outcome.Accepted;
import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.Reason;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * What a segment must do, written down as simply as possible: maps, loops, nothing derived, everything remembered for
 * ever. Follows a batch command by command and checks each outcome.
 */
final class NaiveSegment {
    final Map<Integer, NaivePool> pools = new TreeMap<>();
    private final Map<Long, Outcome> firstAnswers = new HashMap<>();
    private final Set<Long> refusedSeals = new HashSet<>();
    private final FirstPlaces places = new FirstPlaces();
    private final NaiveGrants grants = new NaiveGrants(this);
    final NaiveEndings endings = new NaiveEndings(this);
    private final NaiveReserving reserving = new NaiveReserving(this);
    long clock;

    void follow(long stampMillis, List<Envelope> commands, List<Outcome> outcomes) {
        clock = Math.max(clock, stampMillis);
        for (int i = 0; i < commands.size(); i++) {
            follow(commands.get(i), outcomes.get(i));
        }
    }

    private void follow(Envelope envelope, Outcome outcome) {
        Command command = places.counted(envelope.commandId(), envelope.command(), outcome);
        if (command instanceof Command.OpenPool open) {
            openPool(open, outcome);
        } else if (command instanceof Command.SealPool seal) {
            sealPool(pools.get(seal.instance()), refusedSeals.contains(envelope.commandId()), outcome);
            if (outcome instanceof Rejected) {
                refusedSeals.add(envelope.commandId());
            }
        } else if (command instanceof Command.Allocate allocate) {
            if (!isRepetition(envelope, outcome)) {
                grants.allocate(allocate, pools.get(allocate.instance()), outcome);
                keepIfAccepted(envelope, outcome);
            }
        } else if (command instanceof Command.Offer offer) {
            if (!isRepetition(envelope, outcome)) {
                grants.offer(offer, pools.get(offer.instance()), outcome);
                keepIfAccepted(envelope, outcome);
            }
        } else if (command instanceof Command.Confirm confirm) {
            grants.confirm(confirm, pools.get(confirm.instance()), outcome);
        } else if (command instanceof Command.Release release) {
            if (!isRepetition(envelope, outcome)) {
                endings.end(
                        release.holder(),
                        release.prefix(),
                        release.generation(),
                        release.gateway(),
                        false,
                        pools.get(release.instance()),
                        outcome);
                keepIfDecided(envelope, outcome);
            }
        } else if (command instanceof Command.Decline decline) {
            if (!isRepetition(envelope, outcome)) {
                endings.end(
                        decline.holder(),
                        decline.prefix(),
                        decline.generation(),
                        decline.gateway(),
                        true,
                        pools.get(decline.instance()),
                        outcome);
                keepIfDecided(envelope, outcome);
            }
        } else if (command instanceof Command.ReleaseGateway release) {
            if (!isRepetition(envelope, outcome)) {
                endings.releaseGateway(release, pools.get(release.instance()), outcome);
                keepIfAccepted(envelope, outcome);
            }
        } else if (command instanceof Command.Renew renew) {
            grants.renew(renew, pools.get(renew.instance()), outcome);
        } else if (command instanceof Command.Expire expire) {
            endings.expire(expire, pools.get(expire.instance()), outcome);
        } else if (command instanceof Command.Reserve reserve) {
            reserving.reserve(reserve, pools.get(reserve.instance()), outcome);
        } else if (command instanceof Command.Unreserve unreserve) {
            reserving.unreserve(unreserve, pools.get(unreserve.instance()), outcome);
        } else if (command instanceof Command.ForgetHistory forget) {
            endings.forget(forget, pools.get(forget.instance()), outcome);
        }
    }

    private void keepIfAccepted(Envelope envelope, Outcome outcome) {
        if (outcome instanceof Accepted) {
            firstAnswers.put(envelope.commandId(), outcome);
        }
    }

    private void keepIfDecided(Envelope envelope, Outcome outcome) {
        if (outcome instanceof Accepted
                || is(outcome, Reason.NO_SUCH_ALLOCATION)
                || is(outcome, Reason.GENERATION_CHANGED)) {
            firstAnswers.put(envelope.commandId(), outcome);
        }
    }

    /** A command that was answered before gets that answer again and changes nothing. */
    private boolean isRepetition(Envelope envelope, Outcome outcome) {
        Outcome first = firstAnswers.get(envelope.commandId());
        if (first == null) {
            return false;
        }
        if (first instanceof Rejected) {
            assertThat(outcome).isEqualTo(first);
            return true;
        }
        Accepted accepted = (Accepted) first;
        if (accepted.allocations().isEmpty()) {
            assertThat(outcome).isEqualTo(first);
            return true;
        }
        boolean foundWhatHasEnded = !accepted.changed() && is(outcome, Reason.NO_SUCH_ALLOCATION);
        if (!foundWhatHasEnded) {
            Allocation before = accepted.allocations().get(0);
            Allocation now = only(outcome, accepted.changed());
            assertThat(now.prefix()).isEqualTo(before.prefix());
            assertThat(now.holder()).isEqualTo(before.holder());
            assertThat(now.generation()).isEqualTo(before.generation());
        }
        return true;
    }

    private void openPool(Command.OpenPool command, Outcome outcome) {
        NaivePool known = pools.get(command.pool().instance());
        if (known != null && known.sealed) {
            assertRejected(outcome, Reason.POOL_SEALED);
        } else if (known == null) {
            assertThat(outcome).isEqualTo(Accepted.of(true, command.pool()));
            pools.put(command.pool().instance(), new NaivePool(command.pool()));
        } else if (command.pool().revision() > known.entry.revision()) {
            assertThat(outcome).isEqualTo(Accepted.of(true, command.pool()));
            known.become(command.pool());
        } else {
            assertThat(outcome).isEqualTo(Accepted.of(false, known.entry));
        }
    }

    private void sealPool(NaivePool pool, boolean wasRefused, Outcome outcome) {
        if (pool == null) {
            assertRejected(outcome, Reason.NO_SUCH_POOL);
        } else if (!pool.holdings.isEmpty()) {
            assertRejected(outcome, Reason.POOL_IN_USE);
        } else if (pool.releasing && is(outcome, Reason.OVERLOADED)) {
            assertThat(pool.sealed).isFalse();
        } else if (wasRefused && !pool.sealed) {
            assertRejected(outcome, Reason.POOL_IN_USE);
        } else {
            assertThat(outcome).isEqualTo(Accepted.of(!pool.sealed, pool.entry));
            List.copyOf(pool.reservations.keySet()).forEach(unit -> pool.unreserve(unit, clock));
            pool.sealed = true;
        }
    }

    static boolean isUnusable(NaivePool pool, Outcome outcome) {
        if (pool == null || pool.sealed) {
            assertRejected(outcome, pool == null ? Reason.NO_SUCH_POOL : Reason.POOL_SEALED);
            return true;
        }
        return false;
    }
}
