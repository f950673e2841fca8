package io.nexus.statemachine.compat;

import static io.nexus.statemachine.compat.LineComponent.BEARER;
import static io.nexus.statemachine.compat.LineComponent.CALLER;
import static io.nexus.statemachine.compat.LineComponent.CIRCUIT;
import static io.nexus.statemachine.compat.LineComponent.IMSI;
import static io.nexus.statemachine.compat.LineComponent.MAC;
import static io.nexus.statemachine.compat.LineComponent.NAS_PORT;
import static io.nexus.statemachine.compat.LineComponent.PORT_ID;
import static io.nexus.statemachine.compat.LineComponent.REMOTE;
import static io.nexus.statemachine.compat.RadiusSession.BNG_1;
import static io.nexus.statemachine.compat.RadiusSession.BNG_1_VIA_PROXY;
import static io.nexus.statemachine.compat.RadiusSession.BNG_2;
import static io.nexus.statemachine.compat.RadiusSession.SECOND_LINE;
import static io.nexus.statemachine.compat.Scenario.POOL;
import static io.nexus.statemachine.model.FeatureLevel.LEVEL_1;

import io.nexus.statemachine.allocator.SegmentWorkload;
import io.nexus.statemachine.command.BindingCommand;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Envelope;
import io.nexus.statemachine.command.ImportAllocation;
import io.nexus.statemachine.command.ReleaseUnused;
import io.nexus.statemachine.model.AccessLine;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.storage.IndexRule;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** The {@link Scenario}s for the login rules that {@link SessionWorkload} rarely reaches. */
final class LoginScenarios {
    private LoginScenarios() {}

    static Stream<CommandLog> logs() {
        return Stream.of(
                        Scenario.logs("redial-after-shadow-mode", LoginScenarios::redialAfterShadowMode),
                        Scenario.logs("late-duplicate", s -> lateDuplicate(s, false)),
                        Scenario.logs("late-duplicate-on-other-port", s -> lateDuplicate(s, true)),
                        Scenario.logs("two-matching-leases", LoginScenarios::twoMatchingLeases),
                        Scenario.logs("login-to-imported-lease", s -> loginToUnboundLease(s, "", 2)),
                        Scenario.logs("login-to-api-lease", s -> loginToUnboundLease(s, "bng-1", 1)),
                        Scenario.logs("changed-dsl-line", s -> changedLine(s, MAC, CIRCUIT, REMOTE)),
                        Scenario.logs("changed-ethernet-line", s -> changedLine(s, MAC, REMOTE, PORT_ID)),
                        Scenario.logs("changed-mobile-line", s -> changedLine(s, IMSI, BEARER)),
                        Scenario.logs("changed-port", s -> changedLine(s, CALLER, PORT_ID, NAS_PORT)),
                        Scenario.logs("request-via-other-proxy", LoginScenarios::requestViaOtherProxy),
                        Scenario.logs("release-of-unused-import", LoginScenarios::releaseOfUnusedImport),
                        Scenario.logs("moved-device", LoginScenarios::movedDevice),
                        Scenario.logs("login-without-line", LoginScenarios::loginWithoutLine),
                        Scenario.logs("renewal", LoginScenarios::renewal),
                        Scenario.logs("doubtful-renewal", LoginScenarios::doubtfulRenewal),
                        Scenario.logs("repeated-login", LoginScenarios::repeatedLogin),
                        Scenario.logs("lease-in-other-segment", LoginScenarios::leaseInOtherSegment),
                        Scenario.logs("redial-at-lower-level", LoginScenarios::redialAtLowerLevel),
                        Scenario.logs("redial-after-rollback", LoginScenarios::redialAfterRollback))
                .flatMap(Function.identity());
    }

    /** An AAA server has copied the session's reports, and the redial comes from the BNG itself. */
    private static void redialAfterShadowMode(Scenario s) {
        String address = s.oneOf(List.of("192.0.2.1", "127.0.0.1", "2001:db8::2", "::1"));
        String ipv4 = address.contains(":") ? "" : address;
        String ipv6 = address.contains(":") ? address : "";
        RadiusSession first = s.session(MAC);
        first.bng = new Bng("bng-1", ipv4, ipv6, "192.0.2.8");
        s.maybe(first::logIn, () -> first.links = 2);
        first.parentId = first.links == 0 ? "" : "bundle";
        first.start();
        s.maybe(first::stop);

        RadiusSession redial = first.next("s2");
        redial.bng = s.oneOf(List.of(
                new Bng("bng-1", ipv4, ipv6, address),
                new Bng("bng-1", ipv4, ipv6, "192.0.2.9"),
                new Bng("bng-2", ipv4, ipv6, address)));
        redial.logIn();
    }

    /** A login arrives again after a redial. Its remote id differs, so only its session id can prove the line. */
    private static void lateDuplicate(Scenario s, boolean isOnOtherPort) {
        RadiusSession first = s.session(MAC, CIRCUIT, REMOTE, PORT_ID, NAS_PORT);
        s.maybe(() -> first.set(MAC, 0), () -> first.set(CIRCUIT, 0));
        first.logIn();
        s.pause(10);
        RadiusSession redial = first.next(s.oneOf(List.of("s2", "s1", "")));
        s.maybe(() -> redial.bng = BNG_2);
        redial.logIn();
        s.pause(10, 0);
        s.usually(first::update);

        first.set(REMOTE, 2);
        first.set(NAS_PORT, isOnOtherPort ? 2 : 1);
        s.maybe(() -> first.set(PORT_ID, 2));
        first.logIn();
    }

    /** A login fits two leases of its name, and asks for the one that does not list its session. */
    private static void twoMatchingLeases(Scenario s) {
        RadiusSession first = s.session(MAC, CIRCUIT, REMOTE);
        first.leaseSeconds = 60;
        first.logIn();
        RadiusSession second = first.next(s.oneOf(List.of("s2", "")));
        second.set(REMOTE, 2);
        second.useIaid(SECOND_LINE);
        s.maybe(() -> second.bng = BNG_2, () -> second.set(MAC, 2), () -> s.pause(60));
        second.logIn();

        RadiusSession again = first.next(second.id);
        again.set(REMOTE, 0);
        s.maybe(
                () -> again.featureLevel = LEVEL_1,
                () -> again.requested = first.addresses.get(0),
                () -> again.rejectsSecondLine = true,
                () -> s.script().apply(HighestLevels.setLimits(0, 0, false)));
        again.logIn();
    }

    /** The name has two leases that were made without RADIUS. */
    private static void loginToUnboundLease(Scenario s, String gateway, int loginMac) {
        RadiusSession client = s.session(MAC);
        client.bng = Bng.named(gateway);
        client.circuit = s.oneOf(List.of("c1", ""));
        s.maybe(() -> client.set(MAC, 0), () -> client.holder = new Identity("jane", new byte[] {0, 2}, 0));
        client.acquire(client.allocation(s.oneOf(List.of(AllocType.SESSION, AllocType.PERMANENT))));
        s.usually(() -> client.addLeasesOfName(1));

        client.bng = BNG_1;
        client.set(MAC, s.oneOf(List.of(loginMac, 3 - loginMac, 0)));
        client.circuit = s.oneOf(List.of("c1", "c2", ""));
        client.logIn();
    }

    /** A device logs in from elsewhere after its BNG has fallen silent. */
    private static void movedDevice(Scenario s) {
        RadiusSession first = s.session(MAC, CALLER, PORT_ID);
        first.logIn();
        first.start();
        s.maybe(() -> first.addLeasesOfName(IndexRule.CROWDED_ROWS));
        s.pause(121, 120);

        RadiusSession moved = first.next("s2");
        moved.bng = s.oneOf(List.of(BNG_1_VIA_PROXY, BNG_2));
        s.maybe(
                () -> moved.set(PORT_ID, 2),
                () -> moved.set(CALLER, 2),
                () -> moved.featureLevel = LEVEL_1,
                () -> moved.rejectsSecondLine = true,
                () -> moved.useIaid(SECOND_LINE),
                () -> {
                    moved.requested = first.addresses.get(0);
                    moved.ofOtherUser().start();
                });
        moved.logIn();
    }

    /** A login that identifies no line takes over the fixed address of a login that never started. */
    private static void loginWithoutLine(Scenario s) {
        RadiusSession first = s.session(MAC);
        first.requested = first.addresses.get(0);
        first.leaseSeconds = 60;
        first.logIn();
        s.maybe(() -> s.script().apply(HighestLevels.setLimits(0, 0, false)));
        s.pause(30, 29, 60);
        RadiusSession second = first.next(s.oneOf(List.of("s1", "s2", "")));
        second.line = AccessLine.UNKNOWN;
        s.maybe(() -> second.bng = BNG_2);
        second.logIn();
    }

    /** A request names the address of a running session, which then reports, stops, or is ended by a restart. */
    private static void renewal(Scenario s) {
        RadiusSession session = s.session(CALLER, PORT_ID, NAS_PORT);
        session.loginHasId = false;
        s.maybe(() -> session.echoClass(7));
        s.usually(session::logIn);
        session.start();
        s.pause(60);
        session.renew();
        s.pause(s.oneOf(List.of(1, 40)));
        s.maybe(session::update);
        s.maybe(() -> session.delayMillis = 50_000);
        s.oneOf(List.<Runnable>of(session::stop, () -> session.restartBng(false)))
                .run();
    }

    /** A renewal does not fit the lease's session, or overtakes the Stop of the session that it seems to renew. */
    private static void doubtfulRenewal(Scenario s) {
        RadiusSession session = s.session(CALLER, PORT_ID, NAS_PORT);
        s.maybe(() -> session.echoClass(7), () -> session.loginHasId = false);
        session.logIn();
        s.usually(session::start);
        s.pause(60, 1_000);
        RadiusSession renewing = session.copy();
        s.maybeOneOf(
                () -> renewing.set(NAS_PORT, 2),
                () -> renewing.bng = RadiusSession.BNG_2,
                () -> renewing.id = "s2",
                session::stop,
                () -> session.next("s2").start());
        renewing.renew();
        s.pause(1, 200);
        s.maybeOneOf(() -> session.next("s3").start(), () -> {
            session.delayMillis = 5_000;
            session.update();
        });
        session.stop();
    }

    /** A new leader applies a command again, although its lease may have ended or been allocated anew. */
    private static void repeatedLogin(Scenario s) {
        RadiusSession session = s.session(MAC);
        s.oneOf(List.<Runnable>of(session::logIn, session::start)).run();
        List<Envelope> first = s.script().lastCommands();
        s.pause(1);
        s.usually(() -> s.script().apply(new Command.Release(POOL, session.holder, null, 0, "")));
        s.maybe(session::logIn);
        s.script().repeat(first);
    }

    /** The pool group's home segment answers a login with the lease that another segment holds. */
    private static void leaseInOtherSegment(Scenario s) {
        RadiusSession session = s.session(MAC);
        BindingCommand.GroupView group = new BindingCommand.GroupView(9, 0, List.of(POOL));
        s.script()
                .accept(new BindingCommand.ClaimBinding(
                        group, session.holder, null, SegmentWorkload.remote(session.holder), false));
        session.logIn(new BindingCommand.TakeBinding(
                group, POOL, false, session.holder, session.mac(), null, null, 180, session.attachment()));
    }

    /** A node that has not yet learned of feature level 2 proposes the redial of a line without a MAC address. */
    private static void redialAtLowerLevel(Scenario s) {
        s.script().accept(HighestLevels.setLimits(0, 0, false));
        RadiusSession first = s.session(CALLER, NAS_PORT);
        first.logIn();
        RadiusSession redial = first.next("s2");
        redial.set(NAS_PORT, 2);
        redial.useIaid(SECOND_LINE);
        redial.leaseSeconds = 60;
        s.maybe(() -> first.addLeasesOfName(IndexRule.CROWDED_ROWS), () -> redial.bng = BNG_2);
        s.maybe(() -> redial.ofOtherUser().start(), () -> {
            redial.next(first.id).update();
            s.pause(60);
        });
        s.usually(() -> redial.featureLevel = LEVEL_1);
        redial.logIn();
    }

    /** The lease's only session is an unrecorded one, whose gateway id is the BNG's address. */
    private static void redialAfterRollback(Scenario s) {
        RadiusSession session = s.session(CALLER);
        s.usually(() -> session.set(MAC, 1));
        session.bng = new Bng("", "192.0.2.1", "", "192.0.2.1");
        session.acquire(session.allocation(AllocType.SESSION));
        session.logIn();
        session.rollBack();
        s.maybe(() -> session.featureLevel = LEVEL_1);
        session.next("s2").logIn();
    }

    /** A login for a static address differs from the running session in single attributes, or lacks them. */
    private static void changedLine(Scenario s, LineComponent... known) {
        RadiusSession first = s.session(known);
        s.usually(() -> first.requested = first.addresses.get(0));
        first.logIn();
        RadiusSession redial = first.next(s.oneOf(List.of("s2", "s1")));
        for (LineComponent component : known) {
            redial.set(component, s.oneOf(List.of(1, 2, 0)));
        }
        s.maybe(() -> redial.bng = BNG_2);
        redial.logIn();
        redial.namesAddresses = false;
        redial.update();
    }

    /** FreeRADIUS has filled in the missing NAS address of each copy with the address of its proxy. */
    private static void requestViaOtherProxy(Scenario s) {
        RadiusSession session = s.session(CALLER);
        session.requested = session.addresses.get(0);
        String name = s.oneOf(List.of("bng-1", ""));
        session.bng = new Bng(name, s.oneOf(List.of("192.0.2.8", "192.0.2.1")), "", "192.0.2.8");
        session.logIn();
        s.maybe(session::start, () -> session.id = "s2", () -> session.set(CALLER, 2));
        session.bng =
                new Bng(s.oneOf(List.of(name, "bng-2")), s.oneOf(List.of("192.0.2.9", "192.0.2.2")), "", "192.0.2.9");
        session.logIn();
    }

    /** An import takes its lease back, unless a login, a report or the holder has used it. */
    private static void releaseOfUnusedImport(Scenario s) {
        RadiusSession session = s.session(MAC);
        long importedAt = s.script().nowMillis() / 1_000;
        session.acquire(new ImportAllocation(
                session.allocation(s.oneOf(List.of(AllocType.PERMANENT, AllocType.SESSION))),
                s.oneOf(List.of(false, true))));
        s.maybe(session::logIn, session::allocate, () -> {
            session.set(MAC, 2);
            session.ofOtherUser().start();
        });
        s.script()
                .apply(new ReleaseUnused(
                        new Command.Release(POOL, session.holder, null, 0, ""), importedAt - s.oneOf(List.of(0, 1))));
        s.script().repeatLast();
    }
}
