package io.nexus.statemachine.compat;

import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.DedupCommand;
import io.nexus.statemachine.command.Envelope;
import io.nexus.statemachine.command.ExpiryCommand;
import io.nexus.statemachine.command.ImportAllocation;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.ReleaseUnused;
import io.nexus.statemachine.command.ShrinkPool;
import io.nexus.statemachine.model.AddressRange;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolSpec;
import java.util.List;
import java.util.function.Consumer;

/** Imports leases, corrects the clock, and shares, shrinks or deletes the pool, as an operator does. */
record OperatorEvents(CommandScript script, Choices choose, WorkloadPool pool) implements EventSource {
    @Override
    public void prepare(RadiusSession first) {
        if (choose.oneIn(2)) {
            share();
        } else {
            setClockOffset();
        }
    }

    @Override
    public List<Consumer<RadiusSession>> events() {
        return List.of(
                this::importLease,
                this::importLease,
                this::releaseUnused,
                this::retryOutOfOrder,
                session -> share(),
                session -> shrink(),
                session -> setClockOffset(),
                session -> setClockOffset(),
                session -> pool.expireAll(),
                session -> script.apply(new Command.Renew(pool.instance(), session.holder, 0, 0, Attachment.NONE)),
                session -> script.apply(new Command.DryRun(session.allocation(AllocType.SESSION))),
                session -> script.apply(
                        choose.oneIn(6)
                                ? new Command.EndPool(pool.instance())
                                : new Command.SealPool(pool.instance())));
    }

    private void importLease(RadiusSession session) {
        session.holder = new Identity(choose.of("jane", "john"), new byte[0], choose.of(0, 0, 1, 4_097));
        session.acquire(
                new ImportAllocation(session.allocation(choose.of(List.of(AllocType.values()))), choose.oneIn(2)));
    }

    private void releaseUnused(RadiusSession session) {
        long readAtMillis = choose.oneIn(2) ? session.beganAtMillis : script.nowMillis();
        script.apply(new ReleaseUnused(
                new Command.Release(pool.instance(), session.holder, null, 0, ""), readAtMillis / 1_000));
    }

    /** Three attempts of one request arrive in any order, and an address may become free between them. */
    private void retryOutOfOrder(RadiusSession session) {
        Command.Allocate allocate = session.ofOtherUser().allocation(AllocType.SESSION);
        Command request = choose.of(List.of(
                allocate,
                new ImportAllocation(allocate, false),
                new Command.Offer(pool.instance(), allocate.holder(), allocate.mac(), null, 30, Attachment.NONE)));
        long commandId = (1L << 20) + script.lastCommandId();
        for (int age : choose.some(3, List.of(0, 100, 200))) {
            script.repeat(List.of(new Envelope(commandId, new DedupCommand.Retry(request, age, age))));
            if (choose.oneIn(3)) {
                session.stop();
            }
        }
    }

    /** Sets or clears the shared range and the addresses on request. */
    private void share() {
        PoolSpec spec = pool.entry().spec();
        AddressRange range = choose.oneIn(3) ? spec.addresses() : AddressRange.of(pool.someAddress());
        if (spec.addresses().contains(range)) {
            pool.revise(spec.withOptions(spec.options()
                    .withSharedRange(choose.oneIn(2) ? range : null)
                    .withOnRequest(choose.oneIn(3) ? List.of(range) : List.of())));
        }
    }

    private void shrink() {
        PoolEntry entry = pool.entry();
        PoolSpec spec = entry.spec();
        if (spec.extent().shrinksTo() != null) {
            if (script.apply(new ShrinkPool(entry.instance(), entry.revision())) instanceof Outcome.Accepted) {
                pool.revise(spec.shrunk());
            }
        } else if (spec.range() == null && spec.cidr().length() == 26) {
            pool.revise(spec.shrinkingTo(PoolSpecs.prefix(choose.of("10.0.0.0/27", "10.0.0.32/27"))));
        }
    }

    private void setClockOffset() {
        long offsetSeconds = choose.of(0, 0, 0, 0, 100, 101, 3_600, -60, -3_600, -5 * 365 * 86_400);
        script.apply(new ExpiryCommand.SetClockOffset(1_000 * offsetSeconds, choose.of(0, 60_000)));
        script.advanceClock(choose.of(0, 0, 90_000, 400_000));
    }
}
