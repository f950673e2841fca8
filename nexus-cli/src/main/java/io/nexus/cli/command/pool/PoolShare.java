package io.nexus.cli.command.pool;

import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.transfer.validation.KnownPool;
import io.nexus.statemachine.model.AddressRange;
import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.Parsed;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.TypedAddresses;
import io.nexus.statemachine.model.UnitRange;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The part of a pool that the old allocator hands out. Nexus hands out the rest.
 *
 * @param range null if the old allocator has nothing
 */
record PoolShare(KnownPool pool, @Nullable AddressRange range) {
    private static final int PERCENT = 100;

    static PoolShare of(KnownPool pool) {
        String stored = pool.spec().getSharedRange();
        return parse(pool, stored.isEmpty() ? "none" : stored);
    }

    /** Parses {@code all}, {@code none}, a range, or a percentage, which counts from the pool's last address. */
    static PoolShare parse(KnownPool pool, String text) {
        if (text.equals("all") || text.equals("none")) {
            return top(pool, text.equals("all") ? PERCENT : 0);
        }
        if (text.matches("(100|[0-9]{1,2})%")) {
            return top(pool, Integer.parseInt(text.replace("%", "")));
        }
        Parsed<AddressRange> range = TypedAddresses.range(text);
        if (!range.isOk() || !pool.addresses().contains(range.get())) {
            throw new CommandException(
                    ExitCode.USAGE,
                    "--old must be all, none, a percentage or a range inside " + pool.addresses() + ".");
        }
        return new PoolShare(pool, range.get());
    }

    private static PoolShare top(KnownPool pool, int percent) {
        UnitRange all = pool.plan().own();
        long count = all.count() * percent / PERCENT;
        return new PoolShare(
                pool,
                count == 0
                        ? null
                        : new AddressRange(
                                pool.plan().prefix(all.last() - count + 1).firstAddress(),
                                pool.addresses().last()));
    }

    boolean contains(PoolShare other) {
        return other.range == null || (range != null && range.contains(other.range));
    }

    boolean contains(String address) {
        return range != null && range.overlaps(unit(address));
    }

    boolean isAllocatable(String address) {
        return !pool.withholds(unit(address));
    }

    private Prefix unit(String address) {
        return pool.unitContaining(AddressText.parseAddress(address).get());
    }

    /** Returns the value of the pool's {@code shared_range}. */
    String text() {
        return range == null ? "" : range.firstToLast();
    }

    /** Returns the allocatable addresses of the old allocator. */
    List<UnitRange> oldUnits() {
        return range == null
                ? List.of()
                : without(pool.plan().units(range), pool.plan().withheld());
    }

    /** Returns the allocatable addresses of Nexus. */
    List<UnitRange> nexusUnits() {
        return without(without(pool.plan().ownUnits(), pool.plan().withheld()), oldUnits());
    }

    /** Subtracts ascending ranges. */
    private static List<UnitRange> without(List<UnitRange> ranges, List<UnitRange> holes) {
        List<UnitRange> rest = new ArrayList<>();
        for (UnitRange range : ranges) {
            long next = range.first();
            for (UnitRange hole : holes) {
                if (hole.last() >= next && hole.first() <= range.last()) {
                    if (hole.first() > next) {
                        rest.add(new UnitRange(next, hole.first() - 1));
                    }
                    next = hole.last() + 1;
                }
            }
            if (next <= range.last()) {
                rest.add(new UnitRange(next, range.last()));
            }
        }
        return rest;
    }

    List<String> addresses(List<UnitRange> units) {
        return units.stream()
                .flatMapToLong(each -> LongStream.rangeClosed(each.first(), each.last()))
                .mapToObj(unit -> pool.plan().prefix(unit).address())
                .toList();
    }

    List<String> ranges(List<UnitRange> units) {
        return units.stream()
                .map(each -> pool.plan().prefix(each.first()).address() + "-"
                        + pool.plan().prefix(each.last()).address())
                .toList();
    }
}
