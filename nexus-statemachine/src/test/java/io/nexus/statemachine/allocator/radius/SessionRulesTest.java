package io.nexus.statemachine.allocator.radius;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.allocator.TestSegment;
import io.nexus.statemachine.allocator.session.LineRule;
import io.nexus.statemachine.allocator.session.LoginRule;
import io.nexus.statemachine.allocator.session.ReportRule;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.SessionCommand;
import io.nexus.statemachine.model.AccessLine;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.LeaseUsage;
import io.nexus.statemachine.model.LoginAttempt;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.ReportTiming;
import io.nexus.statemachine.model.SessionReport;
import io.nexus.statemachine.model.SessionRuleLevel;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Shows each session rule with the packets that reach it. A script is a list of steps such as {@code up mac=1; login mac=2},
 * where {@code up} is a login and its Start. The last step must be decided by the rule.
 */
final class SessionRulesTest {
    private static final String LINE_RULES = """
            UNUSED              | import bng=; login
            IMPORTED_SAME_LINE  | import; login
            IMPORTED_OTHER_LINE | import; login bng=b
            OTHER_CIRCUIT       | up mac=1 circuit=1; login mac=1 circuit=2
            SAME_SESSION_ID     | up id=s remote=1; login id=s remote=2
            SAME_ADDRESS        | up id=s port=1; login id= port=1 renews=s
            RETRANSMISSION      | login id= class=7; login id= class=7
            SAME_CIRCUIT        | up circuit=1; login circuit=1 bng=b
            SAME_BEARER         | up imsi=1 bearer=5; login imsi=1 bearer=5
            SAME_MAC            | up mac=1 port=1; login mac=1 port=2
            MAC_LEFT_SILENT_BNG | up mac=1; wait seconds=170; login mac=1 bng=b
            EQUAL_REQUEST       | login id= class=7; login id= class=8 static
            MAC_AND_CIRCUIT     | up mac=1 circuit=1 remote=1; login mac=1 circuit=1 remote=2 static
            MAC_AT_OTHER_BNG    | up mac=1; login mac=1 bng=b static
            SAME_PORT           | up port=1; login port=1 static
            SAME_IMSI           | up imsi=1; login imsi=1 static
            ABANDONED_LOGIN     | login port=1; wait seconds=30; login port=2 static
            OTHER_DEVICE        | up mac=1; login mac=2
            OTHER_REMOTE_ID     | up mac=1 remote=1; login mac=1 remote=2
            OTHER_PORT          | up mac=1 portId=1; login mac=1 portId=2
            TWIN_DEVICES        | up mac=1 id=s; wait seconds=9; up mac=1 id=t; wait seconds=60; update mac=1 id=t; update mac=1 id=s; login mac=1
            NO_PROOF            | up mac=1; login mac=1 bng=b
            NEWER_LOGIN         | up mac=1 id=s; update mac=1 id=s; wait seconds=50; login name=bob; wait seconds=50; login mac=2 static takeover
            SIMILAR_LINE        | up mac=1; login mac=1 bng=b level=1
            """;
    /** {@link LineLimitTest} has the thousands of logins that TOO_MANY_LINES needs. */
    private static final String LOGIN_RULES = """
            REDIAL          | up mac=1; login mac=1
            ONE_LINE_POLICY | up mac=1; login mac=2 iaid=9999 oneLine
            WRONG_IDENTITY  | up mac=1; login mac=2
            UNUSED_LEASE    | import bng=; login
            CHANGED_ADDRESS | up mac=1; update mac=2 name=bob; login mac=1 iaid=9999
            FURTHER_LEASE   | up mac=1; login mac=2 iaid=9999
            FIRST_LEASE     | login
            """;

    /** OTHER_LINE_AFTER_LOSS needs a BNG on the API, so {@code LostMoveFromRadiusTest} has its examples. */
    private static final String REPORT_RULES = """
            IMPORTED_SAME_LINE  | import; update
            IMPORTED_OTHER_LINE | import; update name=bob
            SAME_CLASS          | login class=7; update class=7 name=bob
            OTHER_NAME          | login; update name=bob ip=10.0.0.3 tagged
            SAME_SESSION_ID     | login id=s; update id=s
            OTHER_ADDRESS       | login; update ip=10.0.0.3 tagged
            RELATED_SESSION     | up id=s; update parent=s
            OTHER_CIRCUIT       | up circuit=1; update circuit=2
            OTHER_LINE          | up mac=1; update mac=2
            LINE_OF_OTHER_LEASE | login mac=1; update mac=1 ip= resolved
            SAME_LINE           | login mac=1; update mac=1 ip=
            ONLY_LEASE          | login mac=1; update ip=
            SAME_NAME           | login; update name=ANN@realm
            ANONYMOUS_LOGIN     | login id=; update name=bob
            STANDBY_TAKEOVER    | up id=s; update id=s bng=b
            NO_PROOF            | up; update bng=b
            """;

    private static final String ADDRESS = "10.0.0.2";
    private static final long LEASE_SECONDS = 180;

    private final TestSegment segment = new TestSegment().with(1, "10.0.0.0/29", 32);
    private final Map<String, String> packet = new HashMap<>();

    static Stream<Enum<?>> rules() {
        return Stream.<Enum<?>[]>of(LineRule.values(), LoginRule.values(), ReportRule.values())
                .flatMap(Arrays::stream)
                .filter(rule -> rule != LoginRule.TOO_MANY_LINES && rule != ReportRule.OTHER_LINE_AFTER_LOSS);
    }

    @ParameterizedTest
    @MethodSource("rules")
    void rule_decidesItsExample_andIsInTheManual(Enum<?> rule) throws IOException {
        String table = rule instanceof LineRule ? LINE_RULES : rule instanceof LoginRule ? LOGIN_RULES : REPORT_RULES;
        String row = table.lines()
                .filter(line -> line.startsWith(rule + " "))
                .findFirst()
                .orElseThrow();
        List<Enum<?>> decided = new ArrayList<>();
        segment.engine.withListener((each, subscriber, session, address) -> decided.add(each));

        for (String step : row.substring(row.indexOf('|') + 2).split("; ", -1)) {
            decided.clear();
            run(step.split(" ", -1));
        }

        assertThat(decided).filteredOn(rule.getDeclaringClass()::isInstance).containsExactly(rule);
    }

    @Test
    void onlyLineThatReportsAfterATakeover_keepsItsAddress() {
        List<Enum<?>> decided = new ArrayList<>();
        segment.engine.withListener((each, subscriber, session, address) -> decided.add(each));
        for (String step : List.of(
                "login mac=1 id=s static",
                "wait seconds=30",
                "login mac=2 bng=b static",
                "update mac=1 id=s",
                "login mac=1")) {
            run(step.split(" ", -1));
        }
        assertThat(decided).endsWith(LineRule.SAME_MAC, LoginRule.REDIAL);
    }

    /** Level 2 has the rules of release 85b8ff37, which gives the clone the address again. */
    @ParameterizedTest
    @CsvSource({"3, NO_PROOF", "2, SAME_MAC"})
    void clone_losesItsClaimOnceTheSilentBngReportsAgain(int level, LineRule expected) {
        List<Enum<?>> decided = new ArrayList<>();
        segment.engine.withListener((each, subscriber, session, address) -> decided.add(each));
        for (String step : List.of(
                "up mac=1 id=s",
                "wait seconds=170",
                "login mac=1 bng=b",
                "wait seconds=9",
                "update mac=1 id=s",
                "login mac=1 bng=b")) {
            run((step + " level=" + level).split(" ", -1));
        }
        assertThat(decided)
                .filteredOn(LineRule.class::isInstance)
                .containsExactly(LineRule.MAC_LEFT_SILENT_BNG, expected);
    }

    /** A router on port 1 of BNG a logs in twice on port 2 of BNG b. Then a login with its MAC address arrives. */
    @ParameterizedTest
    @CsvSource({
        "3, 1 2, bng=a portId=1, SAME_MAC",
        "3, 2 1, bng=a portId=1, SAME_MAC",
        "3, 1 2, bng=a portId=2, OTHER_PORT",
        "3, 1,   bng=b portId=2, SAME_MAC",
        "3, 2,   bng=b portId=2, SAME_MAC",
        "2, 1 2, bng=a portId=1, OTHER_PORT",
        "2, 1 2, bng=a portId=2, SAME_MAC"
    })
    void rollbackOfAllLoginsAtAnotherBng_restoresTheLine(
            int level, String rolledBack, String origin, LineRule expected) {
        String common = " mac=1 static level=" + level;
        for (String step : List.of(
                "up portId=1", "wait seconds=9", "login bng=b portId=2 attempt=1", "login bng=b portId=2 attempt=2")) {
            run((step + common).split(" ", -1));
        }
        for (String attempt : rolledBack.split(" ", -1)) {
            segment.apply(new SessionCommand.RollBackLogin(1, "ann", Long.parseLong(attempt)));
        }
        List<Enum<?>> decided = new ArrayList<>();
        segment.engine.withListener((each, subscriber, session, address) -> decided.add(each));

        run(("login " + origin + common).split(" ", -1));

        assertThat(decided).filteredOn(LineRule.class::isInstance).containsExactly(expected);
    }

    private void run(String[] words) {
        packet.clear();
        packet.putAll(Map.of(
                "name",
                "ann",
                "bng",
                "a",
                "ip",
                ADDRESS,
                "parent",
                "",
                "id",
                "id" + segment.newId(),
                "level",
                "" + SessionRuleLevel.NEWEST));
        for (String word : words) {
            packet.put(word.split("=", -1)[0], word.substring(word.indexOf('=') + 1));
        }
        switch (words[0]) {
            case "wait" -> segment.pass(number("seconds"));
            case "import" -> segment.accepted(allocate());
            case "login" -> segment.apply(login());
            case "up" -> segment.applyAll(login(), report(false));
            case "update" -> segment.apply(report(true));
            default -> throw new IllegalArgumentException(words[0]);
        }
    }

    private Command allocate() {
        Identity holder = new Identity(packet.get("name"), new byte[0], number("iaid"));
        Prefix requested = packet.containsKey("static") ? TestSegment.address(ADDRESS) : null;
        return new Command.Allocate(1, holder, TestSegment.NO_MAC, requested, null, LEASE_SECONDS, attachment());
    }

    private Command login() {
        return new SessionCommand.Login(
                allocate(),
                new LoginAttempt(
                        new LeaseUsage.Binding(line(), 1, true, 0, 0),
                        Bng.named(packet.get("bng")),
                        packet.get("id"),
                        number("class"),
                        packet.containsKey("attempt") ? number("attempt") : segment.newId(),
                        LEASE_SECONDS,
                        packet.containsKey("oneLine"),
                        number("level"),
                        packet.containsKey("takeover"),
                        packet.containsKey("renews") ? List.of(packet.get("renews")) : List.of()));
    }

    private Command report(boolean isUpdate) {
        SessionReport report = new SessionReport(
                packet.containsKey("resolved") ? Set.of(SessionReport.Flag.RESOLVED) : Set.of(),
                packet.get("name"),
                Bng.named(packet.get("bng")),
                line(),
                attachment(),
                packet.get("id"),
                packet.get("parent"),
                number("class"),
                0,
                segment.clock,
                0,
                new ReportTiming(0, 0, isUpdate, number("level")));
        List<Prefix> named = packet.get("ip").isEmpty() ? List.of() : List.of(TestSegment.address(packet.get("ip")));
        long tagged = packet.containsKey("tagged") ? 2 : SessionCommand.Report.NO_UNIT;
        return new SessionCommand.Report(1, report, named, tagged, false, false, LEASE_SECONDS);
    }

    private AccessLine line() {
        return new AccessLine(
                number("mac"),
                number("circuit"),
                number("remote"),
                0,
                number("portId"),
                number("port"),
                number("imsi"),
                number("bearer"),
                0);
    }

    private Attachment attachment() {
        return new Attachment(packet.get("bng"), "");
    }

    private int number(String key) {
        return Integer.parseInt(packet.getOrDefault(key, "0"));
    }
}
