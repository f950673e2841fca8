package io.nexus.statemachine.compat;

import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.ExpiryCommand;
import io.nexus.statemachine.command.LastResort;
import io.nexus.statemachine.command.SessionCommand;
import io.nexus.statemachine.model.Attachment;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Creates and resolves <em>suspect addresses</em>, whose leases have ended although a session may still use them. */
record SuspectEvents(CommandScript script, Choices choose, WorkloadPool pool) implements EventSource {
    @Override
    public void prepare(RadiusSession first) {
        choose.of(causes()).accept(first);
    }

    @Override
    public List<Consumer<RadiusSession>> events() {
        List<Consumer<RadiusSession>> events = new ArrayList<>(causes());
        events.addAll(List.of(
                this::offer,
                this::offer,
                this::queueRestart,
                RadiusSession::allocate,
                session -> script.apply(new ExpiryCommand.ContinueRestarts(choose.of(1, 1, 100))),
                session -> script.apply(new ExpiryCommand.DoubtRestart(pool.instance(), session.bng)),
                session -> script.apply(new ExpiryCommand.ReleaseSuspects(pool.instance(), choose.oneIn(3))),
                session -> script.apply(HighestLevels.setLimits(choose.of(120_000, 600_000), 0, choose.oneIn(2))),
                session -> pool.expireAll()));
        return events;
    }

    private List<Consumer<RadiusSession>> causes() {
        return List.of(
                session -> script.apply(restart(session)),
                RadiusSession::release,
                this::stopWithoutAddress,
                this::fallSilent);
    }

    private SessionCommand.EndBngSessions restart(RadiusSession session) {
        script.advanceClock(1_000);
        return session.bngRestart(choose.oneIn(6), choose.oneIn(4));
    }

    private void queueRestart(RadiusSession session) {
        script.apply(new ExpiryCommand.QueueRestart(restart(session), choose.of(0, 1, 2)));
    }

    private void stopWithoutAddress(RadiusSession session) {
        RadiusSession packet = session.copy();
        packet.namesAddresses = false;
        packet.stop();
    }

    /** The BNG's other pools receive reports for longer than the lease time, and this pool receives none. */
    private void fallSilent(RadiusSession session) {
        for (int i = 0; i < 3; i++) {
            script.advanceClock(61_000);
            session.relayHeartbeat();
        }
        pool.expireAll();
    }

    private void offer(RadiusSession session) {
        Command offer = new Command.Offer(
                pool.instance(), session.holder, session.mac(), session.requested, 30, session.attachment());
        session.acquire(choose.oneIn(2) ? new LastResort(offer) : offer);
        if (choose.oneIn(3)) {
            script.apply(new Command.Confirm(pool.instance(), session.holder, null, null, 180, Attachment.NONE));
        }
    }
}
