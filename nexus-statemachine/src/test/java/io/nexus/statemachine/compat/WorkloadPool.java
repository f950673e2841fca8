package io.nexus.statemachine.compat;

import io.nexus.statemachine.allocator.SegmentWorkload;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.rows.RowKeys;
import java.util.stream.LongStream;

/** The pool of a {@link SessionWorkload}. A restore or recovery may replace its instance. */
final class WorkloadPool {
    private final CommandScript script;
    private final Choices choose;
    private PoolEntry entry;

    /** Opens a pool that contains 10.0.0.50. Most pools have so few addresses that they fill up. */
    WorkloadPool(CommandScript script, Choices choose) {
        this.script = script;
        this.choose = choose;
        String addresses = choose.of("10.0.0.0/26", "10.0.0.48/29", "10.0.0.49-10.0.0.52", "10.0.0.50-10.0.0.51");
        PoolSpec spec = PoolSpecs.pool("p", addresses, "default", 32, choose.oneIn(8) ? 0 : 180, choose.poolTerms());
        open(new PoolEntry(spec, 1, SegmentWorkload.SEGMENT));
    }

    PoolEntry entry() {
        return entry;
    }

    int instance() {
        return entry.instance();
    }

    /** Returns one of three addresses, the last of which is outside the smallest pool. */
    Prefix someAddress() {
        return PoolSpecs.prefix("10.0.0." + choose.of(50, 50, 51, 51, 52));
    }

    void revise(PoolSpec spec) {
        open(entry.changed(spec));
    }

    /** Continues with an instance that the segment does not know yet. */
    void replaceInstance() {
        entry = new PoolEntry(entry.spec(), instance() + 10, entry.segment());
    }

    void open(PoolEntry next) {
        entry = next;
        script.apply(new Command.OpenPool(entry));
    }

    /** Names every unit with a row, and not only those that are due, so that the log also shows an early expiry. */
    void expireAll() {
        LongStream.Builder units = LongStream.builder();
        script.rows().scan(RowKeys.allocationsOf(instance()), (key, value) -> units.add(RowKeys.unit(key)));
        script.apply(new Command.Expire(instance(), units.build().toArray()));
    }
}
