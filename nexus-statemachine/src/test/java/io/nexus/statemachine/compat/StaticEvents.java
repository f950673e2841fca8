package io.nexus.statemachine.compat;

import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.ImportAllocation;
import io.nexus.statemachine.command.StaticCommand;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.StaticOrigin;
import io.nexus.statemachine.rows.ReservationRow;
import io.nexus.statemachine.rows.RowKeys;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/** Adds, uses, moves and ends {@linkplain StaticOrigin static addresses}. */
record StaticEvents(CommandScript script, Choices choose, WorkloadPool pool) implements EventSource {
    @Override
    public void prepare(RadiusSession first) {
        if (choose.oneIn(2)) {
            add(first);
        }
        first.requested = first.addresses.get(0);
        first.takesOver = choose.oneIn(2);
    }

    @Override
    public List<Consumer<RadiusSession>> events() {
        return List.of(
                this::add,
                this::move,
                this::move,
                this::end,
                this::end,
                this::logInToOtherAddress,
                this::importPermanent,
                RadiusSession::rollBack,
                RadiusSession::release,
                session -> script.apply(new Command.Unreserve(pool.instance(), session.addresses.get(0))),
                session -> waitForHours());
    }

    private void add(RadiusSession session) {
        String name = choose.oneIn(4) ? someName() : session.holder.subscriber();
        script.apply(new StaticCommand.Add(
                pool.instance(), session.addresses.get(0), name, choose.of(List.of(StaticOrigin.values()))));
    }

    private void move(RadiusSession session) {
        Prefix address = session.addresses.get(0);
        script.apply(new StaticCommand.Move(
                pool.instance(), address, reservation(address).claimant().name(), someName()));
    }

    private void end(RadiusSession session) {
        Prefix address = session.addresses.get(0);
        ReservationRow row = reservation(address);
        StaticCommand.Cause cause = choose.of(List.of(StaticCommand.Cause.values()));
        script.apply(
                new StaticCommand.End(pool.instance(), address, row.claimant().name(), row.sinceMillis(), cause));
    }

    /** Returns the reservation that a node has read, which is sometimes outdated. */
    private ReservationRow reservation(Prefix address) {
        long unit = address.lo() - pool.entry().spec().cidr().lo();
        byte[] row = unit < 0 ? null : script.rows().get(RowKeys.reservation(pool.instance(), unit));
        return row == null || choose.oneIn(8)
                ? new ReservationRow(Claimant.subscriber(someName()), 1, null, 0)
                : ReservationRow.decode(row);
    }

    private void logInToOtherAddress(RadiusSession session) {
        session.requested = pool.someAddress();
        session.logIn();
        if (choose.oneIn(2)) {
            session.stop();
        }
    }

    private void importPermanent(RadiusSession session) {
        session.acquire(new ImportAllocation(session.allocation(AllocType.PERMANENT), choose.oneIn(2)));
        add(session);
    }

    /** A reservation records its use once an hour, and lapses after 90 days. */
    private void waitForHours() {
        script.advanceClock(
                Duration.ofHours(choose.of(1, 1, 90 * 24, 90 * 24 + 1)).toMillis());
        script.applyDue();
    }

    private String someName() {
        return choose.of("jane", "jane@isp", "john");
    }
}
