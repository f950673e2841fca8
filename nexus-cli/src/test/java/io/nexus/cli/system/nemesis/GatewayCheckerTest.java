package io.nexus.cli.system.nemesis;

import static io.nexus.cli.system.nemesis.GatewaySession.RUNNING;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The checker must find each duplicate and each order without cause, and must accept redials and moves. */
class GatewayCheckerTest {
    private static final String ADDRESS = "10.28.0.2";
    private static final long LOGIN_NANOS = 5;

    @Test
    void addressThatPassesOnAfterItsSessionEnded_isAccepted() {
        assertThat(check(session("a", "bob", 21, RUNNING), session("a", "ann", 10, 20)))
                .isEmpty();
    }

    @Test
    void sessionsOfOneSubscriber_mayShareAnAddress() {
        assertThat(check(session("a", "ann", 10, 50), session("a", "ann", 20, 50), session("b", "ann", 30, 50)))
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "b"})
    void secondSubscriberOnALiveAddress_isADuplicate(String bng) {
        assertThat(check(session("a", "ann", 10, RUNNING), session(bng, "bob", 20, 30)))
                .singleElement()
                .asString()
                .contains(ADDRESS + " is in two live sessions", "ann", "bob");
    }

    @Test
    void sessionThatWasToldToEnd_keepsItsAddressUntilItEnds() {
        GatewaySession leftBehind = told(session("a", "ann", 10, 60), "MOVED", 25);
        assertThat(check(leftBehind, session("b", "ann", 20, 30), session("b", "bob", 40, 50)))
                .singleElement()
                .asString()
                .contains("two live sessions", "bob");
    }

    @Test
    void orderAfterAMove_isAccepted_evenBeforeTheNewStartIsRecorded() {
        assertThat(check(told(session("a", "ann", 10, 40), "MOVED", 29), session("b", "ann", 30, RUNNING)))
                .isEmpty();
    }

    @Test
    void orderBeforeTheMoveBegan_isAViolation() {
        assertOrderIsViolation(told(session("a", "ann", 10, 40), "MOVED", 20), session("b", "ann", 30, RUNNING));
    }

    @Test
    void orderForTheNewerSession_isAViolation() {
        assertOrderIsViolation(session("a", "ann", 10, RUNNING), told(session("b", "ann", 20, 40), "MOVED", 30));
    }

    @Test
    void orderAfterARedialAtTheSameBng_isAViolation() {
        assertOrderIsViolation(told(session("a", "ann", 10, 40), "MOVED", 30), session("a", "ann", 20, RUNNING));
    }

    @Test
    void orderAfterAnotherSubscribersLogin_isAViolation() {
        GatewaySession bob = new GatewaySession("b", "bob", "10.28.0.3", 15, 20, RUNNING, Map.of());
        assertOrderIsViolation(told(session("a", "ann", 10, 40), "MOVED", 30), bob);
    }

    @ParameterizedTest
    @ValueSource(strings = {"CONFLICT", "OPERATOR"})
    void orderWithAnotherReason_isAViolation_evenAfterAMove(String reason) {
        assertOrderIsViolation(told(session("a", "ann", 10, 40), reason, 30), session("b", "ann", 20, RUNNING));
    }

    private static void assertOrderIsViolation(GatewaySession... sessions) {
        assertThat(check(sessions)).singleElement().asString().contains("was told to end");
    }

    private static List<String> check(GatewaySession... sessions) {
        return GatewayChecker.check(List.of(sessions));
    }

    private static GatewaySession session(String bng, String subscriber, long started, long ended) {
        return new GatewaySession(bng, subscriber, ADDRESS, started - LOGIN_NANOS, started, ended, Map.of());
    }

    private static GatewaySession told(GatewaySession session, String reason, long nanos) {
        return session.withOrders(Map.of(reason, nanos));
    }
}
