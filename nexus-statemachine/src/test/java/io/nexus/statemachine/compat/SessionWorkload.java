package io.nexus.statemachine.compat;

import io.nexus.statemachine.allocator.SegmentWorkload;
import io.nexus.statemachine.command.BindingCommand;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.ImportAllocation;
import io.nexus.statemachine.command.LastResort;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.SessionCommand;
import io.nexus.statemachine.model.AccessLine;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.Claimant;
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

    private static final int OTHER_POOL = 2;
    private static final int REMOTE_POOL = 3;

    private final CommandScript script;
    private final Choices choose;
    private final WorkloadPool pool;
    private final List<Consumer<RadiusSession>> variations;
    private final List<RadiusSession> sessions = new ArrayList<>();
    private PoolBackup backup;

    SessionWorkload(CommandScript script, long seed) {
        this.script = script;
        choose = new Choices(seed);
        pool = new WorkloadPool(script, choose);
        variations = choose.some(choose.of(2, 3, 5, 8), new SessionVariations(choose).all());
    }

    /** Mixes the events of these sources with the logins and reports. */
    void run(List<EventSource.Factory> factories) {
        List<EventSource> sources = factories.stream()
                .map(factory -> factory.create(script, choose, pool))
                .toList();
        if (choose.oneIn(2)) {
            script.accept(HighestLevels.setLimits(choose.of(60_000, 240_000, 600_000), choose.of(0, 60_000), false));
        }
        RadiusSession first = new RadiusSession(script, pool.instance(), "jane", "s1");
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
        events.addAll(choose.some(sources.isEmpty() ? 5 : 3, frequentEvents()));
        for (EventSource source : sources) {
            if (sources.size() == 1 || choose.oneIn(2)) {
                source.prepare(first);
                events.addAll(choose.some(choose.of(1, 3, 5), source.events()));
            }
        }
        events.addAll(choose.some(choose.below(3), rareEvents()));
        List<Integer> pauses = choose.some(3, List.of(0, 0, 1, 1, 2, 5, 6, 10, 29, 30, 60, 60, 121, 180));
        for (int step = 0; step < STEPS; step++) {
            script.advanceClock(1_000L * choose.of(pauses));
            sessions.forEach(session -> session.pool = pool.instance());
            choose.of(events).accept(choose.of(sessions.subList(Math.max(0, sessions.size() - 4), sessions.size())));
        }
    }

    private List<Consumer<RadiusSession>> frequentEvents() {
        return List.of(
                this::redial,
                session -> logIn(varied(session)),
                session -> next(session).start(),
                this::connectOtherUser,
                session -> packet(session).start(),
                this::update,
                this::update,
                session -> packet(session).stop(),
                session -> packet(session).stop());
    }

    private List<Consumer<RadiusSession>> rareEvents() {
        return List.of(
                RadiusSession::rollBack,
                RadiusSession::relayHeartbeat,
                this::rollBackRedial,
                session -> packet(session).restartBng(choose.oneIn(4)),
                session -> script.apply(new SessionCommand.FindBngs(pool.instance(), varied(session).bng)),
                session -> allocateWithoutLogin(next(session)),
                session -> logInToGroup(next(session)),
                session -> reserve(varied(session)),
                RadiusSession::release,
                session -> script.apply(new Command.Decline(pool.instance(), session.holder, null, 0, "")),
                session -> script.apply(
                        new Command.Renew(pool.instance(), session.holder, 200, 0, new Attachment("bng-2", ""))),
                session -> script.apply(
                        new Command.ReleaseGateway(pool.instance(), "bng-1", 0, Command.ReleaseGateway.UNDIVIDED)),
                session -> script.apply(HighestLevels.setLimits(choose.of(0, 60_000), 0, choose.oneIn(3))),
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

    private void rollBackRedial(RadiusSession earlier) {
        RadiusSession session = next(earlier);
        session.logIn();
        session.rollBack();
    }

    private void connectOtherUser(RadiusSession earlier) {
        RadiusSession session = next(earlier);
        session.holder = Identity.of("u" + sessions.size());
        session.set(LineComponent.MAC, sessions.size());
        session.requested = null;
        if (choose.oneIn(4)) {
            session.update();
        } else {
            session.logIn();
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
        BindingCommand.GroupView group = new BindingCommand.GroupView(9, 0, List.of(pool.instance(), OTHER_POOL));
        Identity holder = session.holder;
        byte[] mac = session.mac();
        Attachment attachment = session.attachment();
        Command login = session.loginCommand(
                switch (choose.below(3)) {
                    case 0 -> new Command.Offer(pool.instance(), holder, mac, null, 30, attachment);
                    case 1 ->
                        new BindingCommand.KeepBinding(
                                pool.instance(),
                                1,
                                true,
                                -script.lastCommandId(),
                                false,
                                holder,
                                mac,
                                null,
                                180,
                                attachment);
                    default ->
                        new BindingCommand.TakeBinding(
                                group,
                                choose.of(pool.instance(), pool.instance(), OTHER_POOL, 0, REMOTE_POOL),
                                false,
                                holder,
                                mac,
                                null,
                                null,
                                180,
                                attachment);
                });
        session.acquire(choose.oneIn(3) ? new LastResort(login) : login);
    }

    /** Creates a lease as the API or an import does. */
    private void allocateWithoutLogin(RadiusSession session) {
        String duid = choose.of("", "", "", "", "00030001000000000001", "0001000100000009000000000002", "0002");
        session.holder =
                new Identity(session.holder.subscriber(), HexFormat.of().parseHex(duid), choose.of(0, 0, 1));
        RadiusSession request = session.copy();
        request.bng = choose.oneIn(3) ? Bng.named("") : session.bng;
        request.line = choose.oneIn(3) ? AccessLine.UNKNOWN : session.line;
        Command.Allocate allocate = request.allocation(choose.oneIn(3) ? AllocType.PERMANENT : AllocType.SESSION);
        session.acquire(choose.oneIn(2) ? new ImportAllocation(allocate, choose.oneIn(2)) : allocate);
    }

    private void reserve(RadiusSession session) {
        script.apply(new Command.Reserve(
                pool.instance(), session.addresses.get(0), Claimant.subscriber(session.holder.subscriber())));
    }

    private void reportWithoutName(RadiusSession session) {
        RadiusSession packet = packet(session);
        packet.holder = Identity.of("");
        packet.update();
    }

    private void backUpOrRestore(RadiusSession session) {
        if (backup == null) {
            backup = new PoolBackup(script, pool.entry());
            script.apply(new Command.Release(pool.instance(), session.holder, null, 0, ""));
        } else if (choose.oneIn(2)) {
            backup.restore(pool.instance(), () -> update(session));
        } else {
            backup.recover(pool.instance(), () -> update(session));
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
