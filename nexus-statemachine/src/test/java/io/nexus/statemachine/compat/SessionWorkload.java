package io.nexus.statemachine.compat;

import io.nexus.statemachine.allocator.SegmentWorkload;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.ExpiryCommand;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.SeatCommand;
import io.nexus.statemachine.command.SessionCommand;
import io.nexus.statemachine.model.AccessLine;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.ExpiryLimits;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.storage.IndexRule;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;

/**
 * Applies a short, seeded sequence of logins and accounting reports whose sessions differ in few attributes.
 *
 * <p>Each seed selects only a few of the variations and events, and repeats them. A rule that needs several conditions,
 * such as an equal MAC address at another BNG while the first BNG is silent, is then reached far more often than with
 * independent random attributes.
 */
final class SessionWorkload {
    private static final int STEPS = 24;
    private static final int POOL = 1;
    private static final int OTHER_POOL = 2;

    private final CommandScript script;
    private final Choices choose;
    private final PoolEntry pool;
    private final List<Consumer<RadiusSession>> variations;
    private final List<RadiusSession> sessions = new ArrayList<>();
    private PoolBackup backup;

    SessionWorkload(CommandScript script, long seed) {
        this.script = script;
        choose = new Choices(seed);
        pool = new PoolEntry(
                PoolSpecs.pool("p", "10.0.0.0/26", "default", 32, 180, choose.poolTerms()),
                POOL,
                SegmentWorkload.SEGMENT);
        variations = choose.some(choose.of(2, 3, 5, 8), new SessionVariations(choose).all());
    }

    void run() {
        script.accept(new Command.OpenPool(pool));
        RadiusSession first = new RadiusSession(script, POOL, "jane", "s1");
        new SessionVariations(choose).initialise(first);
        first.addresses = List.of(PoolSpecs.prefix("10.0.0.50"));
        sessions.add(first);
        if (choose.oneIn(10)) {
            first.addLeasesOfName(IndexRule.CROWDED_ROWS - choose.below(3));
        }
        switch (choose.below(8)) {
            case 0, 1 -> allocateWithoutLogin(first);
            case 2 -> first.start();
            default -> first.logIn();
        }
        if (choose.oneIn(6)) {
            reserve(first);
        }

        List<Consumer<RadiusSession>> events = new ArrayList<>(List.of(this::redial, this::update));
        events.addAll(choose.some(5, frequentEvents()));
        events.addAll(choose.some(choose.below(3), rareEvents()));
        List<Integer> pauses = choose.some(3, List.of(0, 0, 1, 1, 2, 5, 6, 10, 29, 30, 60, 60, 121, 180));
        for (int step = 0; step < STEPS; step++) {
            script.advanceClock(1_000L * choose.of(pauses));
            choose.of(events).accept(choose.of(sessions.subList(Math.max(0, sessions.size() - 4), sessions.size())));
        }
    }

    private List<Consumer<RadiusSession>> frequentEvents() {
        return List.of(
                this::redial,
                session -> logIn(varied(session)),
                session -> next(session).start(),
                session -> packet(session).start(),
                this::update,
                this::update,
                session -> packet(session).stop(),
                session -> packet(session).stop());
    }

    private List<Consumer<RadiusSession>> rareEvents() {
        return List.of(
                RadiusSession::rollBack,
                session -> packet(session).restartBng(choose.oneIn(4)),
                session -> script.apply(new SessionCommand.FindBngs(POOL, varied(session).bng)),
                session -> allocateWithoutLogin(next(session)),
                session -> logInToGroup(next(session)),
                session -> reserve(varied(session)),
                session -> script.apply(new Command.Release(POOL, session.holder, null)),
                session -> script.apply(new Command.Decline(POOL, session.holder, null)),
                session -> script.apply(new Command.Renew(POOL, session.holder, 200, 0, new Attachment("bng-2", ""))),
                session -> script.apply(new Command.ReleaseGateway(POOL, "bng-1")),
                session -> script.apply(new ExpiryCommand.SetLimits(new ExpiryLimits(choose.of(0, 60_000), 0))),
                session -> script.applyDue(),
                session -> script.repeatLast(),
                this::reportWithoutName,
                this::backUpOrRestore);
    }

    private void update(RadiusSession session) {
        packet(session).update();
    }

    private void redial(RadiusSession earlier) {
        RadiusSession session = next(earlier);
        logIn(session);
        if (choose.oneIn(3)) {
            session.start();
        }
    }

    /** Tries another identity after a rejection, as a node does. A node with a lagging replica may begin with any. */
    private void logIn(RadiusSession session) {
        if (choose.oneIn(4)) {
            session.useIaid(choose.of(0, RadiusSession.SECOND_LINE));
        }
        if (session.logIn() instanceof Outcome.Rejected && !choose.oneIn(3)) {
            session.useIaid(RadiusSession.SECOND_LINE + choose.below(3));
            session.logIn();
        }
    }

    private void logInToGroup(RadiusSession session) {
        script.accept(new Command.OpenPool(
                new PoolEntry(PoolSpecs.pool("q", "10.0.1.0/29"), OTHER_POOL, SegmentWorkload.SEGMENT)));
        SeatCommand.GroupView group = new SeatCommand.GroupView(9, 0, List.of(POOL, OTHER_POOL));
        Identity holder = session.holder;
        byte[] mac = session.mac();
        Attachment attachment = session.attachment();
        session.logIn(
                switch (choose.below(3)) {
                    case 0 -> new Command.Offer(POOL, holder, mac, null, 30, attachment);
                    case 1 ->
                        new SeatCommand.KeepSeat(
                                POOL, 1, true, -script.lastCommandId(), false, holder, mac, null, 180, attachment);
                    default ->
                        new SeatCommand.TakeSeat(
                                group, choose.of(POOL, OTHER_POOL), false, holder, mac, null, null, 180, attachment);
                });
    }

    /** Creates a lease as the API or an import does. */
    private void allocateWithoutLogin(RadiusSession session) {
        String duid = choose.of("", "", "", "", "00030001000000000001", "0001000100000009000000000002", "0002");
        session.holder =
                new Identity(session.holder.subscriber(), HexFormat.of().parseHex(duid), choose.of(0, 0, 1));
        RadiusSession request = session.copy();
        request.bng = choose.oneIn(3) ? Bng.named("") : session.bng;
        request.line = choose.oneIn(3) ? AccessLine.UNKNOWN : session.line;
        session.acquire(request.allocation(choose.oneIn(3) ? AllocType.PERMANENT : AllocType.SESSION));
    }

    private void reserve(RadiusSession session) {
        script.apply(
                new Command.Reserve(POOL, session.addresses.get(0), Claimant.subscriber(session.holder.subscriber())));
    }

    private void reportWithoutName(RadiusSession session) {
        RadiusSession packet = packet(session);
        packet.holder = Identity.of("");
        packet.update();
    }

    private void backUpOrRestore(RadiusSession session) {
        if (backup == null) {
            backup = new PoolBackup(script, pool);
            script.apply(new Command.Release(POOL, session.holder, null));
        } else if (choose.oneIn(2)) {
            backup.restore(POOL, () -> update(session));
        } else {
            backup.recover(POOL, () -> update(session));
        }
    }

    /** Returns a new session that resembles an earlier one. */
    private RadiusSession next(RadiusSession earlier) {
        RadiusSession session = earlier.next("s" + (sessions.size() + 1));
        session.login = earlier.login == 0 ? 0 : sessions.size() + 1;
        RadiusSession varied = varied(session);
        sessions.add(varied);
        return varied;
    }

    private RadiusSession packet(RadiusSession session) {
        return choose.oneIn(2) ? varied(session) : session.copy();
    }

    private RadiusSession varied(RadiusSession session) {
        RadiusSession copy = session.copy();
        choose.some(choose.of(0, 1, 1, 2), variations).forEach(variation -> variation.accept(copy));
        return copy;
    }
}
