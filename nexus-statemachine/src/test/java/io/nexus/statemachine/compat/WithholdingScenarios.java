package io.nexus.statemachine.compat;

import static io.nexus.statemachine.compat.LineComponent.MAC;
import static io.nexus.statemachine.compat.RadiusSession.BNG_2;
import static io.nexus.statemachine.compat.ScenarioPool.ADDRESS;
import static io.nexus.statemachine.compat.ScenarioPool.OTHER_ADDRESS;

import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.DedupCommand;
import io.nexus.statemachine.command.ExpiryCommand;
import io.nexus.statemachine.command.ListingStep.Action;
import io.nexus.statemachine.model.AllocPolicy;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.ExpiryLimits;
import io.nexus.statemachine.model.HoldPolicy;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.PoolTerms;
import io.nexus.statemachine.model.Thresholds;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The {@link Scenario}s for addresses that are withheld from other user names because their sessions may be running. The pool has
 * two addresses. Jane's session uses the first, and a witness on the second shows whether the accounting of their BNG works.
 */
final class WithholdingScenarios {
    private static final int DAY_SECONDS = 86_400;

    /** A hold would refuse a request that names the address before the wait does. */
    private static final PoolTerms WITHOUT_HOLDS =
            new PoolTerms(AllocPolicy.ROTATE, HoldPolicy.SOFT, 0, 0, 86_400, 60, 0, 86_400, false, Thresholds.NONE);

    private final Scenario s;
    private final CommandScript script;
    private final ScenarioPool pool;
    private final RadiusSession jane;
    private final RadiusSession witness;

    /** @param silenceSeconds the silence limit, which counts as the default, so that a silent BNG keeps its addresses */
    private WithholdingScenarios(Scenario s, String addresses, int silenceSeconds) {
        this.s = s;
        script = s.script();
        pool = new ScenarioPool(
                script,
                Scenario.POOL + 1,
                PoolSpecs.pool("q", addresses, PoolSpec.DEFAULT_SPACE, 32, 180, WITHOUT_HOLDS));
        Command limits = new ExpiryCommand.SetLimits(
                new ExpiryLimits(1_000L * silenceSeconds, 0).at(HighestLevels.EXPIRY, false));
        script.accept(new DedupCommand.Once(limits, 7));
        script.accept(DedupCommand.Retry.of(limits, 1));
        jane = pool.radiusSession();
        witness = jane.next("w1");
        witness.holder = Identity.of("witness");
        witness.requested = OTHER_ADDRESS;
        witness.set(MAC, 9);
    }

    /** Jane's day is ten minutes long, because it never exceeds the silence limit. */
    private WithholdingScenarios(Scenario s) {
        this(s, "10.0.0.50-10.0.0.51", ScenarioPool.SILENCE_SECONDS);
    }

    static Stream<CommandLog> logs() {
        return Stream.of(
                        Scenario.logs("withheld-after-silence", s -> new WithholdingScenarios(s).afterSilence()),
                        Scenario.logs("withheld-overdue-lease", s -> new WithholdingScenarios(s).overdueLease()),
                        Scenario.logs("withheld-static-address", s -> new WithholdingScenarios(s).staticAddress()),
                        Scenario.logs("end-of-withholding", s -> new WithholdingScenarios(s).endOfWait()),
                        Scenario.logs("withheld-after-claim", s -> new WithholdingScenarios(s).afterClaimedEnd()),
                        Scenario.logs("withheld-after-rollback", s -> new WithholdingScenarios(s).afterRollback()),
                        Scenario.logs("withheld-on-api", s -> new WithholdingScenarios(s).afterReleaseOnApi()),
                        Scenario.logs("withheld-on-both", s -> new WithholdingScenarios(s).afterUseOnBothInterfaces()),
                        Scenario.logs("withheld-until-table", s -> new WithholdingScenarios(s).permanentAfterMove()),
                        Scenario.logs("withheld-import", s -> new WithholdingScenarios(s).afterImportedSession()),
                        Scenario.logs("kept-by-silent-bng", s -> new WithholdingScenarios(s).silentBng()),
                        Scenario.logs("kept-by-silent-api-bng", s -> new WithholdingScenarios(s).silentBngOnApi()),
                        Scenario.logs("listed-excluded-wait", s -> new WithholdingScenarios(s).listedWithoutRow()),
                        Scenario.logs(
                                "withheld-without-start",
                                s -> new WithholdingScenarios(s, "10.0.0.50-10.0.0.56", ScenarioPool.SILENCE_SECONDS)
                                        .withoutStart()),
                        Scenario.logs(
                                "withheld-for-a-day",
                                s -> new WithholdingScenarios(s, "10.0.0.50-10.0.0.51", 7 * DAY_SECONDS).forADay()))
                .flatMap(Function.identity());
    }

    /** Jane's lease ends, or is overdue, without proof. Then she or somebody else asks for its address. */
    private void afterSilence() {
        connect(witness);
        s.oneStepOf(() -> connect(jane), jane::logIn, jane::logInWithOffer, () -> {
            connect(jane);
            jane.namesAddresses = false;
            jane.stop();
        });
        report(5, witness);
        s.usually(this::expire);
        RadiusSession next = jane.next("s2");
        s.oneStepOf(
                () -> next.holder = Identity.of("john"),
                () -> next.holder = Identity.of("jane@isp.example"),
                () -> next.set(MAC, 2),
                () -> next.bng = BNG_2);
        s.maybe(() -> next.requested = null);
        s.oneStepOf(
                next::logIn,
                next::allocate,
                () -> pool.renewingSession().of("john").importLease(false));
    }

    /** A newcomer finds the pool full, but for a lease whose Expire command has yet to be applied. */
    private void overdueLease() {
        connect(witness);
        ApiSession session = pool.renewingSession();
        s.oneStepOf(session::allocate, () -> session.importLease(true), () -> connect(jane));
        report(1, witness);
        s.maybe(jane::update);
        report(s.oneOf(List.of(4, 8)), witness);
        ApiSession john = session.of("john").at("bng-2");
        john.namesAddress = s.oneOf(List.of(false, true));
        john.allocate();
    }

    /** Jane's withheld address becomes the static one of another user name, which may differ from hers only by a realm. */
    private void staticAddress() {
        loseJanesReports();
        RadiusSession next = jane.next("s2");
        next.holder = Identity.of(s.oneOf(List.of("john", "jane@isp.example", "jane")));
        next.set(MAC, 2);
        s.maybe(() -> pool.reserveFor(next.holder.subscriber()));
        s.oneStepOf(next::logIn, next::allocate);
    }

    /** An event ends, shortens, prolongs or pauses the wait of Jane's address. */
    private void endOfWait() {
        loseJanesReports();
        s.maybeOneOf(
                jane::stop,
                pool::releaseSuspects,
                () -> script.apply(jane.bngRestart(false, true)),
                () -> {
                    jane.delayMillis = 300_000; // the restart precedes Jane's last report
                    script.apply(jane.bngRestart(false, true));
                },
                () -> sendTable(new Listing(pool)),
                () -> {
                    Listing listing = Listing.optedIn(pool);
                    for (int table = 0; table < 3; table++) {
                        report(3, witness);
                        sendTable(listing);
                        listing.apply(Action.COUNT_TABLE);
                    }
                },
                () -> {
                    report(6, witness);
                    RadiusSession further = jane.next("s2");
                    further.namesAddresses = false;
                    further.update();
                },
                () -> report(5),
                () -> pool.stepClock(900),
                () -> script.accept(HighestLevels.setLimits(600_000, 0, true)),
                () -> pool.setLimits(60, 0),
                pool::restore);
        admitNewcomerAfter(s.oneOf(List.of(2, 0, 11)));
    }

    /** Somebody claims that Jane's session has ended. Her BNG may have been silent, and may send tables. */
    private void afterClaimedEnd() {
        connect(witness);
        connect(jane);
        report(1, jane, witness);
        s.maybe(() -> report(3), () -> Listing.optedIn(pool));
        s.pause(10);
        s.oneStepOf(
                pool.renewingSession()::releaseGateway,
                pool.renewingSession()::releaseByOperator,
                () -> script.apply(jane.bngRestart(false, true)),
                () -> sendTable(new Listing(pool)));
        s.maybeOneOf(pool::seal, jane::update);
        admitNewcomerAfter(s.oneOf(List.of(0, 1, 3)));
    }

    /** The rollback of Jane's next login restores the wait that her address had, or none if it had none. */
    private void afterRollback() {
        s.usually(this::loseJanesReports);
        RadiusSession redial = jane.next("s2");
        s.oneStepOf(redial::logIn, redial::logInWithOffer);
        s.maybe(jane.next("s3")::logIn);
        s.usually(redial::rollBack);
        admitNewcomerAfter(s.oneOf(List.of(4, 12)));
    }

    /** A release ends a lease on the API, whose BNG may serve the session until the lease's deadline or its next table. */
    private void afterReleaseOnApi() {
        ApiSession session = pool.renewingSession();
        s.maybe(
                () -> {
                    session.synchronizes = true;
                    new SyncingBng(pool, "bng-1").sendTable();
                },
                () -> session.type = AllocType.PERMANENT);
        session.allocate();
        s.maybe(() -> report(3));
        s.oneStepOf(session::releaseGateway, session::releaseByOperator);
        s.maybe(
                () -> pool.stepClock(900),
                () -> pool.syncingSession().at("bng-3").allocate().release());
        s.pause(180, 181);
        s.maybe(this::expire);
        session.of("john").at("bng-2").allocate();
    }

    /** The released BNG synchronizes, and its only lease is permanent and has the claim of an earlier session. */
    private void permanentAfterMove() {
        ApiSession session = pool.syncingSession();
        session.type = AllocType.PERMANENT;
        ApiSession earlier = session.at("bng-3").allocate();
        session.allocate();
        SyncingBng left = new SyncingBng(pool, earlier.gateway);
        left.sendTable();
        left.sendTable();
        session.releaseGateway();
        s.pause(59, 62);
        session.of("john").at("bng-2").allocate();
    }

    /** A BNG that synchronizes also sends RADIUS for the lease, whose sessions then have no deadline. */
    private void afterUseOnBothInterfaces() {
        new SyncingBng(pool, "bng-1").sendTable();
        ApiSession session = pool.syncingSession().allocate();
        s.usually(jane::logIn);
        jane.start();
        s.oneStepOf(session::release, session::releaseByOperator);
        s.pause(91, 89);
        session.of("john").at("bng-2").allocate();
    }

    /** The lease of an imported session knows its BNG only by a label, or belongs to a BNG that the pool never hears. */
    private void afterImportedSession() {
        connect(witness);
        pool.renewingSession().at(s.oneOf(List.of("bng-1", "bng-9"))).importLease(true);
        report(5, witness);
        expire();
        admitNewcomerAfter(s.oneOf(List.of(1, 11, 22)));
    }

    /** A BNG sends nothing for longer than the silence limit and the patience with its tables. Then it may return. */
    private void silentBng() {
        connect(witness);
        connect(jane);
        s.maybe(() -> Listing.optedIn(pool).mark(), () -> pool.setLimits(ScenarioPool.SILENCE_SECONDS, 0));
        report(65);
        admitNewcomerAfter(s.oneOf(List.of(0, 2, 65)));
    }

    private void silentBngOnApi() {
        new SyncingBng(pool, "bng-1").sendTable();
        ApiSession session = pool.syncingSession().allocate();
        s.maybe(session::release, () -> pool.setLimits(ScenarioPool.SILENCE_SECONDS, 0));
        SyncingBng other = new SyncingBng(pool, "bng-2");
        for (int minute = 0; minute < 12; minute++) {
            report(1);
            other.call();
        }
        session.of("john").at("bng-2").allocate();
    }

    /** A table lists an excluded address that has a wait, but no row. */
    private void listedWithoutRow() {
        Listing listing = Listing.optedIn(pool);
        jane.echoClass(1);
        connect(jane);
        pool.exclude(ADDRESS);
        s.pause(1);
        jane.stop();
        pool.releaseSuspects();
        pool.expireAfter(2 * DAY_SECONDS);
        listing.mark();
    }

    /** One user name takes five addresses without a Start, which is one more than it may withhold. */
    private void withoutStart() {
        connect(witness);
        for (int line = 1; line <= 5; line++) {
            RadiusSession login = jane.next("s" + line);
            login.requested = null;
            login.set(MAC, line);
            login.useIaid(RadiusSession.SECOND_LINE + line);
            login.logIn();
        }
        report(5, witness);
        expire();
    }

    /** With the default silence limit, the wait lasts for a day. The witness reports, or the pool has never heard an interval. */
    private void forADay() {
        boolean isHeard = s.oneOf(List.of(true, false));
        if (isHeard) {
            loseJanesReports();
        } else {
            connect(jane);
            jane.namesAddresses = false;
            jane.stop();
        }
        for (int hour = 0; hour < 25; hour++) {
            for (int step = 0; step < 40; step++) {
                s.pause(90);
                script.apply(isHeard ? witness.report(true, false) : new Command.Tick());
            }
            script.applyDue();
            if (hour >= 22) {
                jane.ofOtherUser().logIn();
            }
        }
    }

    private void connect(RadiusSession session) {
        session.logIn();
        session.start();
    }

    private void loseJanesReports() {
        connect(witness);
        connect(jane);
        report(1, jane, witness);
        report(4, witness);
        expire();
    }

    /** Lets minutes pass, in each of which these sessions report. The leader ticks, so that the segment sees no outage. */
    private void report(int minutes, RadiusSession... sessions) {
        for (int minute = 0; minute < minutes; minute++) {
            s.tickAfter(60);
            Stream.of(sessions).forEach(RadiusSession::update);
        }
    }

    private void expire() {
        pool.expireAfter(0);
    }

    /** Sends a table that lists only the witness. */
    private void sendTable(Listing listing) {
        listing.address = OTHER_ADDRESS;
        listing.subscriber = "witness";
        listing.mark();
        listing.address = ADDRESS;
        listing.apply(Action.END_MISSING);
    }

    private void admitNewcomerAfter(int minutes) {
        witness.pool = pool.instance(); // a restore changes the instance
        for (int minute = 0; minute < minutes; minute++) {
            report(1, witness);
            script.applyDue();
        }
        RadiusSession john = pool.radiusSession().ofOtherUser();
        john.requested = null;
        john.logIn();
    }
}
