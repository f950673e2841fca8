package io.nexus.statemachine.compat;

import io.nexus.statemachine.allocator.SegmentWorkload;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.ExpiryCommand;
import io.nexus.statemachine.command.LearningCommand;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.model.AccessLine;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.ExpiryLimits;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.Heartbeat;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.SessionReport.Flag;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/**
 * Lets a few sessions report at regular intervals, with seeded faults: lost Stops, lost reports, BNGs that fall silent,
 * lost writes, and outages of the segment. The log then shows when each lease expires.
 */
final class LivenessWorkload {
    private static final int ROUNDS = 24;
    private static final int RELAY_POOL = 9;
    private static final List<Bng> BNGS =
            List.of(RadiusSession.BNG_1, RadiusSession.BNG_1, RadiusSession.BNG_1_VIA_PROXY, RadiusSession.BNG_2);

    private final CommandScript script;
    private final Choices choose;
    private final List<Reporter> reporters = new ArrayList<>();
    private PoolEntry pool;
    private int featureLevel;

    /** A session with the schedule of its Interim-Updates, in rounds. */
    private static final class Reporter {
        final RadiusSession session;
        int interval;
        int untilNext;

        Reporter(RadiusSession session, int interval) {
            this.session = session;
            this.interval = interval;
            untilNext = interval;
        }
    }

    LivenessWorkload(CommandScript script, long seed) {
        this.script = script;
        choose = new Choices(seed);
    }

    void run() {
        pool = open(1);
        featureLevel =
                choose.oneIn(4) ? FeatureLevel.LEVEL_1 + choose.below(HighestLevels.REPORT) : HighestLevels.CLUSTER;
        if (featureLevel == HighestLevels.CLUSTER && choose.oneIn(2)) {
            setLimits();
        }
        boolean relays = choose.oneIn(3);
        if (relays) {
            session(open(RELAY_POOL)).logIn();
        }
        connect();
        connect();
        allocateWithoutLogin();
        List<Consumer<Reporter>> faults = choose.some(4, faults());
        int roundSeconds = choose.of(15, 30, 30, 30, 38, 45, 60, 75);
        int lossRound = choose.below(2 * ROUNDS);
        int upgradeRound = choose.below(ROUNDS / 2);
        for (int round = 0; round < ROUNDS; round++) {
            script.advanceClock(1_000L * roundSeconds);
            if (round == upgradeRound) {
                featureLevel = HighestLevels.CLUSTER;
            }
            if (round == lossRound) {
                beginLearning();
            }
            if (choose.oneIn(3)) {
                choose.of(faults).accept(choose.of(reporters));
            }
            reporters.forEach(reporter -> reportIfDue(reporter, relays));
            expireAll(relays);
        }
        script.advanceClock(ExpiryLimits.DEFAULT.silenceMillis() - 1_000L * choose.of(0, 300));
        for (int minute = 0; minute < 6; minute++) {
            expireAll(relays);
            script.advanceClock(60_000);
        }
    }

    private List<Consumer<Reporter>> faults() {
        return List.of(
                reporter -> reporter.untilNext = ROUNDS, // its Stop is lost
                reporter -> reporter.untilNext += reporter.interval * choose.of(1, 2, 3),
                reporter -> reporter.interval = choose.of(1, 2, 3, 5, 8),
                reporter -> reporters.stream()
                        .filter(other -> other.session.bng.equals(reporter.session.bng))
                        .forEach(other -> other.untilNext += 8),
                reporter -> reporter.session.bng = choose.of(BNGS),
                reporter -> reporter.session.delayMillis = 1_000L * choose.of(0, 4, 5, 40),
                reporter -> reporter.session.leaseSeconds = choose.of(90, 180, 360),
                reporter -> reporter.session.addresses = choose.of(reporters).session.addresses,
                reporter -> reporter.session.restartBng(false),
                reporter -> reporter.session.start(),
                reporter -> startService(reporter.session),
                reporter -> moveDevice(reporter.session),
                reporter -> script.advanceClock(1_000L * choose.of(1, 5, 6, 60, 61, 400)),
                reporter -> expireAfter(1_000L * choose.of(4, 5, 6)),
                reporter -> connect(),
                reporter -> allocateWithoutLogin(),
                reporter -> setLimits(),
                reporter -> relay(reporter.session),
                reporter -> reporter.session.path = choose.of("n1", "n2"),
                reporter -> reporter.session.isCopy = !reporter.session.isCopy,
                reporter -> reporter.session.stop(),
                reporter -> script.apply(new ExpiryCommand.QueueRestart(reporter.session.bngRestart(false, false), 1)),
                reporter -> script.apply(new ExpiryCommand.SetClockOffset(choose.of(0, 0, 60_000, -60_000), 0)),
                reporter -> beginLearning(),
                this::loseRows);
    }

    private void connect() {
        RadiusSession session = session(pool);
        session.logIn();
        session.bng = choose.oneIn(4) ? choose.of(BNGS) : session.bng;
        session.start();
        reporters.add(new Reporter(session, choose.of(1, 2, 2, 2, 3, 7, ROUNDS)));
    }

    private void allocateWithoutLogin() {
        RadiusSession client = session(pool);
        client.leaseSeconds = choose.of(55, 180, 400);
        script.apply(client.allocation(AllocType.SESSION));
    }

    private RadiusSession session(PoolEntry target) {
        long number = script.lastCommandId();
        RadiusSession session = new RadiusSession(script, target.instance(), "u" + number, "s" + number);
        session.featureLevel = featureLevel;
        session.bng = choose.oneIn(3) ? choose.of(BNGS) : RadiusSession.BNG_1;
        session.line = new AccessLine(number, 0, 0, 0, 0, 0);
        return session;
    }

    private static void startService(RadiusSession parent) {
        RadiusSession service = parent.copy();
        service.id = "service";
        service.parentId = parent.id;
        service.flags = Set.of(Flag.SERVICE);
        service.start();
        service.stop();
    }

    private static void moveDevice(RadiusSession session) {
        session.bng = RadiusSession.BNG_2;
        session.id += "m";
        session.logIn();
    }

    private void reportIfDue(Reporter reporter, boolean relays) {
        if (--reporter.untilNext > 0) {
            return;
        }
        reporter.untilNext = reporter.interval;
        reporter.session.featureLevel = featureLevel;
        if (reporter.session.update() instanceof Outcome.Reported reported && reported.heartbeat() != null && relays) {
            reporter.session.relayHeartbeat(RELAY_POOL, reported.heartbeat());
        }
    }

    private void beginLearning() {
        script.apply(new LearningCommand.Begin(pool.instance(), script.lastCommandId(), choose.of(0, 0, 90_000), 0, 0));
    }

    private void relay(RadiusSession session) {
        Heartbeat heartbeat = new Heartbeat(
                choose.of(0, 5_000, 70_000),
                choose.of(60_000, 75_000, 76_000, 300_000),
                choose.oneIn(2),
                choose.oneIn(2));
        session.relayHeartbeat(choose.of(pool.instance(), RELAY_POOL), heartbeat);
    }

    private void setLimits() {
        script.accept(new ExpiryCommand.SetLimits(
                new ExpiryLimits(choose.of(0, 120_000, 600_000), choose.of(0, 20_000, 60_000, 300_000))
                        .at(Math.min(featureLevel, HighestLevels.EXPIRY), choose.oneIn(4))));
    }

    /** Continues in an empty pool instance, which gets the leases from a backup or a recovery after a pause. */
    private void loseRows(Reporter reporter) {
        PoolBackup backup = new PoolBackup(script, pool);
        int instance = pool.instance() + 10;
        reporters.forEach(each -> each.session.pool = instance);
        script.advanceClock(1_000L * choose.of(0, 90, 400));
        if (choose.oneIn(2)) {
            pool = new PoolEntry(pool.spec(), instance, pool.segment());
            backup.restore(instance, reporter.session::update);
        } else {
            pool = open(instance);
            reporter.session.logIn();
            backup.recover(instance, () -> reporter.session.restartBng(false));
        }
    }

    private void expireAfter(long millis) {
        expireAll(false);
        script.advanceClock(millis);
    }

    /** Names every unit, and not only those that are due, so that a rule that would end a lease earlier shows too. */
    private void expireAll(boolean relays) {
        script.applyMany(
                relays ? 2 : 1,
                i -> new Command.Expire(
                        i == 0 ? pool.instance() : RELAY_POOL,
                        LongStream.range(0, 8).toArray()));
    }

    private PoolEntry open(int instance) {
        PoolSpec spec = PoolSpecs.pool("p" + instance, "10.0.0.0/29", "s" + instance, 32, 180, choose.poolTerms());
        PoolEntry entry = new PoolEntry(spec, instance, SegmentWorkload.SEGMENT);
        script.accept(new Command.OpenPool(entry));
        return entry;
    }
}
