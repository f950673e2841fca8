package io.nexus.statemachine.allocator;

import static io.nexus.statemachine.allocator.TinySegment.require;

import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Envelope;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.Outcome.Accepted;
import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Reason;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * What Nexus promises about addresses, and nothing else: so little that it can be believed at sight. It hears what
 * callers hear. {@link TinySegment} knows the rest: holds, reservations, and what may be refused and why.
 */
final class Promises {
    private final Map<Prefix, Allocation> holders = new HashMap<>();
    private final Set<Long> answered = new HashSet<>();
    private final Map<Integer, Integer> limits = new HashMap<>();
    private long clock;

    void follow(long stampMillis, Envelope envelope, Outcome outcome) {
        clock = Math.max(clock, stampMillis);
        Command command = envelope.command();
        boolean expires = command instanceof Command.Expire;
        boolean ends = expires || command instanceof Command.Release || command instanceof Command.Decline;
        boolean gives = command instanceof Command.Allocate || command instanceof Command.Offer;
        boolean isOfGateway = command instanceof Command.ReleaseGateway;
        boolean isRepeated = (gives || isOfGateway || ends && !expires) && answered.contains(envelope.commandId());
        if (command instanceof Command.OpenPool open) {
            limits.put(open.pool().instance(), open.pool().spec().terms().subscriberLimit());
        } else if (command instanceof Command.Allocate a && isLimit(outcome)) {
            require(count(a.instance(), isOf(a.holder())) >= limits.get(a.instance()), "refused below the limit");
        } else if (outcome instanceof Accepted accepted
                && !isRepeated) { // a repetition hears what was, and does nothing
            answered.add(envelope.commandId());
            accepted.allocations().forEach(told -> hear(told, ends, expires));
            if (command instanceof Command.ReleaseGateway release) {
                long before = holders.size();
                holders.values().removeIf(told -> isThrough(release, told));
                require(before - holders.size() == accepted.count(), "another number was given through the gateway");
            }
        }
    }

    private void hear(Allocation told, boolean ends, boolean expires) {
        Allocation before = ends ? holders.remove(told.prefix()) : holders.put(told.prefix(), told);
        if (!ends && before != null && !before.holder().equals(told.holder()) && end(before) <= clock / 1_000 * 1_000) {
            before = null; // its time was over, which it was told in whole seconds
        }
        require(before == null || before.holder().equals(told.holder()), "an address has two holders");
        require(before != null || !ends, "ended what nobody has");
        if (ends) {
            require(!expires || end(before) <= clock, "ended before the time that its holder was told");
        } else {
            require(before == null || end(told) >= end(before), "ends earlier than its holder was told");
            require(count(told.instance(), held -> held.holder().equals(told.holder())) == 1, "one owner has two");
            int limit = limits.get(told.instance());
            require(limit == 0 || count(told.instance(), isOf(told.holder())) <= limit, "more than the limit");
        }
    }

    private static boolean isThrough(Command.ReleaseGateway release, Allocation told) {
        return told.instance() == release.instance()
                && told.attachment().gateway().equals(release.gateway());
    }

    private static boolean isLimit(Outcome outcome) {
        return outcome instanceof Rejected no && no.reason() == Reason.SUBSCRIBER_LIMIT;
    }

    private static Predicate<Allocation> isOf(Identity owner) {
        return held -> held.holder().subscriber().equals(owner.subscriber());
    }

    private static long end(Allocation told) {
        return told.expiresAtMillis() == 0 ? Long.MAX_VALUE : told.expiresAtMillis();
    }

    private long count(int instance, Predicate<Allocation> which) {
        return holders.values().stream()
                .filter(told -> told.instance() == instance && which.test(told))
                .count();
    }

    /** Nobody has a right to come back, and newcomers are refused: so many addresses, so many holders. */
    void full(PoolEntry pool) {
        AddressPlan plan = AddressPlan.of(pool.spec());
        long held = count(pool.instance(), told -> !plan.isWithheld(told.unit()));
        require(held == plan.allocatable(), held + " holders of " + plan.allocatable() + " addresses");
    }
}
