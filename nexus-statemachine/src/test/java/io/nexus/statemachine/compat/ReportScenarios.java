package io.nexus.statemachine.compat;

import static io.nexus.statemachine.compat.LineComponent.CALLER;
import static io.nexus.statemachine.compat.LineComponent.MAC;
import static io.nexus.statemachine.compat.LineComponent.NAS_PORT;
import static io.nexus.statemachine.compat.RadiusSession.BNG_2;
import static io.nexus.statemachine.compat.RadiusSession.SECOND_LINE;
import static io.nexus.statemachine.compat.Scenario.POOL;
import static io.nexus.statemachine.model.FeatureLevel.LEVEL_1;

import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.DedupCommand;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.SessionReport.Flag;
import io.nexus.statemachine.rows.LineKeys;
import io.nexus.statemachine.storage.IndexRule;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/** The {@link Scenario}s for the rarely reached rules that match an accounting report to a lease. */
final class ReportScenarios {
    private ReportScenarios() {}

    static Stream<CommandLog> logs() {
        return Stream.of(
                        Scenario.logs("report-for-two-leases", ReportScenarios::reportForTwoLeases),
                        Scenario.logs("start-under-other-name", ReportScenarios::startUnderOtherName),
                        Scenario.logs("unbound-lease-by-address", ReportScenarios::unboundLeaseByAddress),
                        Scenario.logs("unbound-lease-by-name", s -> unboundLeaseByName(s, Set.of())),
                        Scenario.logs("unbound-lease-resolved", s -> unboundLeaseByName(s, Set.of(Flag.RESOLVED))),
                        Scenario.logs("report-of-crowded-name", ReportScenarios::reportOfCrowdedName),
                        Scenario.logs("reserved-for-other-user", ReportScenarios::reservedForOtherUser),
                        Scenario.logs("disputed-address", ReportScenarios::disputedAddress),
                        Scenario.logs("class-of-earlier-login", ReportScenarios::classOfEarlierLogin),
                        Scenario.logs("bundle", ReportScenarios::bundle),
                        Scenario.logs("claim-without-address", ReportScenarios::claimWithoutAddress),
                        Scenario.logs("stop-of-replaced-address", ReportScenarios::stopOfReplacedAddress),
                        Scenario.logs("second-report-without-login", ReportScenarios::secondReportWithoutLogin),
                        Scenario.logs("changed-nas-address", ReportScenarios::changedNasAddress),
                        Scenario.logs("wide-prefix-on-reservation", ReportScenarios::widePrefixOnReservation))
                .flatMap(Function.identity());
    }

    /** A report without an address fits its own lease, and another in which a login waits. */
    private static void reportForTwoLeases(Scenario s) {
        RadiusSession first = s.session(NAS_PORT);
        s.usually(() -> first.set(MAC, 1));
        first.logIn();
        s.usually(first::start);
        RadiusSession second = first.next(s.oneOf(List.of("", "s1")));
        second.useIaid(SECOND_LINE);
        second.requested = PoolSpecs.prefix("10.0.0.50");
        second.login = 2;
        second.logIn();

        first.namesAddresses = false;
        s.maybe(
                () -> first.featureLevel = LEVEL_1,
                () -> first.id = "s3",
                () -> {
                    first.id = "s3";
                    first.echoesClass = true;
                },
                () -> first.echoesClass = true,
                () -> first.unit = second.unit,
                () -> first.holder = Identity.of("john"));
        first.update();
        first.stop();
    }

    /** The login identified neither its line nor its session, and accounting uses another user name. */
    private static void startUnderOtherName(Scenario s) {
        RadiusSession login = s.session();
        login.id = "";
        s.maybe(() -> login.acquire(login.allocation(AllocType.PERMANENT)));
        login.logIn();
        s.maybe(login::start, login::rollBack);
        RadiusSession session = login.ofOtherUser();
        session.beganAtMillis -= s.millis(5, 6);
        s.maybe(() -> session.featureLevel = LEVEL_1);
        session.start();
    }

    /** An <em>unbound</em> lease was made without RADIUS, so it records no line. */
    private static void unboundLeaseByAddress(Scenario s) {
        RadiusSession session = s.session(MAC);
        session.holder = Identity.of("jane@isp");
        // The last gateway id is the BNG's name as feature level 0 stored it.
        session.bng = Bng.named(s.oneOf(List.of("köln", "", "bng-2", "kÃ¶ln")));
        session.acquire(session.allocation(AllocType.SESSION));
        session.bng = Bng.named("köln");
        session.holder = Identity.of(s.oneOf(List.of("john", "jane", "JANE@ISP", "jane@isp")));
        s.usually(() -> session.set(MAC, 2));
        session.update();
    }

    private static void unboundLeaseByName(Scenario s, Set<Flag> flags) {
        RadiusSession session = s.session(MAC);
        session.circuit = s.oneOf(List.of("c1", ""));
        session.acquire(session.allocation(AllocType.SESSION));
        session.namesAddresses = false;
        session.flags = flags;
        session.circuit = s.oneOf(List.of("c2", "c1", ""));
        session.set(MAC, s.oneOf(List.of(0, 1, 2)));
        s.maybe(() -> session.addLeasesOfName(1), () -> session.echoClass(1));
        session.update();
    }

    /** Only one of the {@link LineKeys} can find the lease among the many of its name. */
    private static void reportOfCrowdedName(Scenario s) {
        RadiusSession session = s.session();
        session.addLeasesOfName(IndexRule.CROWDED_ROWS);
        session.login = 1;
        s.maybe(() -> session.set(MAC, 1), () -> session.circuit = "c1", () -> session.loginHasId = false);
        s.oneOf(List.<Runnable>of(session::logIn, () -> session.acquire(session.allocation(AllocType.SESSION))))
                .run();
        session.namesAddresses = false;
        s.maybe(() -> session.echoClass(1), () -> session.id = "s2");
        session.update();
    }

    /** A report quarantines an address that is reserved for another user, and its Stop shortens the quarantine. */
    private static void reservedForOtherUser(Scenario s) {
        RadiusSession session = s.session(MAC);
        s.script().accept(new Command.Reserve(POOL, session.addresses.get(0), Claimant.mac(new byte[] {0, 0, 0, 0, 0, 2
        })));
        session.start();
        s.pause(10);
        s.maybe(
                () -> session.featureLevel = LEVEL_1,
                () -> session.delayMillis = 200_000,
                () -> session.set(MAC, 2),
                () -> session.ofOtherUser().next(session.id).stop(),
                () -> session.next("s2").stop(),
                () -> {
                    s.script().accept(HighestLevels.setLimits(60_000, 0, false));
                    session.update();
                });
        session.stop();
    }

    /** Another user's session reports the address, and gets it when the holder stops. */
    private static void disputedAddress(Scenario s) {
        RadiusSession holder = s.session(MAC);
        holder.logIn();
        RadiusSession other = holder.ofOtherUser();
        other.set(MAC, 2);
        other.start();
        holder.parentId = s.oneOf(List.of("", other.id, other.holder.subscriber()));
        s.maybe(() -> holder.next("link").start());
        s.usually(holder::stop);
        other.parentId = s.oneOf(List.of("", other.id, other.holder.subscriber()));
        s.maybe(() -> other.next("service").start());
        s.maybe(holder::rollBack, () -> other.id = "", () -> {
            other.namesAddresses = false;
            other.echoesClass = true;
        });
        other.update();
    }

    /** The Class attribute names another login than the one that the lease lists. */
    private static void classOfEarlierLogin(Scenario s) {
        RadiusSession session = s.session(MAC);
        session.login = s.oneOf(List.of(2, 0));
        s.usually(() -> session.loginHasId = false);
        session.logIn();
        session.echoClass(1);
        s.maybe(session::update, () -> session.flags = Set.of(Flag.RESOLVED));
        session.stop();
    }

    /** A link of a multilink bundle stops, and the other link outlasts its entry. */
    private static void bundle(Scenario s) {
        s.script().accept(HighestLevels.setLimits(0, 0, false));
        RadiusSession first = s.session(MAC);
        first.parentId = "bundle";
        first.links = 2;
        first.logIn();
        first.start();
        RadiusSession second = first.next("s2");
        s.maybe(() -> second.parentId = "other");
        s.usually(second::start);
        first.stop();
        s.usually(() -> {
            // The segment forgets the Stop, but the lease still lists the link.
            for (long passed = 0; passed <= DedupCommand.WINDOW_MILLIS_MAX + 170_000; passed += 170_000) {
                s.pause(170);
                second.update();
            }
            first.ofOtherUser().logIn();
            first.update();
        });
        second.stop();
    }

    /** A report without an address may claim a waiting login of the name's only lease. */
    private static void claimWithoutAddress(Scenario s) {
        RadiusSession session = s.session(CALLER, NAS_PORT);
        session.loginHasId = false;
        session.login = 1;
        session.logIn();
        s.maybe(() -> {
            session.start();
            session.logIn();
        });
        session.namesAddresses = false;
        s.maybe(() -> session.set(NAS_PORT, 2), () -> {
            session.addLeasesOfName(1);
            session.echoClass(1);
        });
        session.update();
    }

    /** The Class attribute names the lease, but the Stop names an address elsewhere. */
    private static void stopOfReplacedAddress(Scenario s) {
        RadiusSession session = s.session(MAC);
        session.logIn();
        session.echoesClass = true;
        session.namesAddresses = false;
        s.usually(() -> session.namesOthers = true);
        s.maybe(() -> session.holder = Identity.of("john"));
        session.stop();
    }

    /** A report has created the lease, and the next one has other attributes. */
    private static void secondReportWithoutLogin(Scenario s) {
        RadiusSession session = s.session();
        s.usually(() -> session.set(MAC, 1));
        s.maybe(() -> session.id = "", () -> session.parentId = "parent");
        session.start();
        session.parentId = "";
        session.set(MAC, s.oneOf(List.of(2, 1)));
        s.maybe(() -> session.id = "parent", () -> {
            session.id = "";
            session.bng = BNG_2;
        });
        session.update();
    }

    /** The BNG's IPv6 address is missing from a packet, or FreeRADIUS has filled in the packet's source. */
    private static void changedNasAddress(Scenario s) {
        List<Bng> identities = List.of(BNG_2, Bng.named("bng-2"), new Bng("bng-2", "", "2001:db8::3", BNG_2.source()));
        RadiusSession session = s.session(MAC);
        session.bng = s.oneOf(identities);
        session.logIn();
        session.bng = s.oneOf(identities);
        session.start();
    }

    /** The session reports a /30 whose first address is reserved for another user. */
    private static void widePrefixOnReservation(Scenario s) {
        RadiusSession session = s.session(MAC);
        session.addresses = List.of(PoolSpecs.prefix("10.0.0.8"), PoolSpecs.prefix("10.0.0.8/30"));
        s.script().accept(new Command.Reserve(POOL, session.addresses.get(0), Claimant.subscriber("john")));
        s.maybe(() -> session.featureLevel = LEVEL_1, () -> session.parentId = "bundle");
        session.start();
        session.stop();
    }
}
