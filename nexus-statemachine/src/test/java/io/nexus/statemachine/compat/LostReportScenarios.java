package io.nexus.statemachine.compat;

import static io.nexus.statemachine.compat.LineComponent.MAC;
import static io.nexus.statemachine.compat.ScenarioPool.OTHER_ADDRESS;

import io.nexus.statemachine.model.AllocType;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** The {@link Scenario}s for the accounting report of a session whose lease the pool has lost with its writes. */
final class LostReportScenarios {
    private LostReportScenarios() {}

    static Stream<CommandLog> logs() {
        return Stream.of(
                        Scenario.logs("lost-lease-in-class", LostReportScenarios::leaseInClass),
                        Scenario.logs("lost-lease-in-report", LostReportScenarios::leaseInReport),
                        Scenario.logs("held-address-in-class", LostReportScenarios::heldAddressInClass),
                        Scenario.logs("service-on-other-port", LostReportScenarios::serviceOnOtherPort))
                .flatMap(Function.identity());
    }

    /** Only the Class attribute shows the address of john's session. The restored rows give that address to jane. */
    private static void leaseInClass(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s);
        RadiusSession restored = pool.radiusSession();
        restored.logIn();
        s.maybe(restored::stop);
        s.pause(1, 0);
        RadiusSession lost = restored.ofOtherUser();
        lost.set(MAC, 2);
        lost.login = 7;
        lost.echoesClass = true;
        s.maybe(() -> lost.links = 2, () -> {
            RadiusSession elsewhere = lost.copy();
            elsewhere.requested = OTHER_ADDRESS;
            elsewhere.logIn();
            elsewhere.start();
        });
        s.pause(10);
        pool.beginLearning();
        s.pause(20);
        s.maybeOneOf(restored::update, () -> {
            restored.update();
            lost.update();
        });
        lost.namesAddresses = false;
        lost.beganAtMillis += s.oneOf(List.of(0, 15_000, 15_001, 25_000));
        lost.delayMillis = s.oneOf(List.of(0, 20_000, 20_001));
        s.oneStepOf(lost::update, lost::start, lost::stop);
    }

    /** The report names the address of jane's restored lease, and replaces that lease unless something speaks for it. */
    private static void leaseInReport(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s);
        RadiusSession restored = pool.radiusSession();
        s.pause(10);
        restored.logIn(restored.allocation(s.oneOf(List.of(AllocType.SESSION, AllocType.PERMANENT))));
        restored.start();
        RadiusSession lost = restored.ofOtherUser();
        s.maybe(() -> lost.holder = restored.holder, () -> lost.echoClass(7));
        lost.set(s.oneOf(List.of(MAC, LineComponent.PORT_ID)), 2);
        s.maybeOneOf(lost::update, lost::stop, () -> lost.next("third").update(), () -> pool.reserveFor("jane"));
        s.pause(10);
        pool.beginLearning();
        s.pause(10, 200);
        lost.delayMillis = s.oneOf(List.of(0, 20_000, 20_001, 181_000));
        s.oneStepOf(lost::update, lost::stop);
    }

    /** John's Class names an address that jane has used and given back since the loss, so his session cannot have it. */
    private static void heldAddressInClass(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s);
        RadiusSession restored = pool.radiusSession();
        restored.login = 5;
        restored.echoesClass = true;
        restored.logIn();
        restored.start();
        RadiusSession lost = restored.ofOtherUser();
        lost.set(MAC, 2);
        lost.login = 7;
        lost.namesAddresses = false;
        s.pause(10);
        pool.beginLearning();
        s.pause(20);
        restored.update();
        pool.endLearning();
        restored.stop();
        s.pause(1);
        lost.update();
    }

    /** A report under jane's name has her restored address and another port. Without a Class, it may be that of her service. */
    private static void serviceOnOtherPort(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s);
        RadiusSession restored = pool.radiusSession();
        restored.requested = null;
        restored.set(LineComponent.PORT_ID, 1);
        restored.logIn();
        restored.start();
        s.pause(10);
        RadiusSession service = restored.next("service");
        service.set(LineComponent.PORT_ID, 2);
        s.maybe(() -> service.echoClass(7));
        s.pause(10);
        pool.beginLearning();
        s.pause(10);
        service.update();
    }
}
