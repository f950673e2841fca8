package io.nexus.server.operations;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.nexus.server.local.LocalCluster;
import io.nexus.server.radius.http.RadiusHttpTestBase;
import io.nexus.server.radius.http.RadiusLine;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.ExpiryCommand;
import io.nexus.statemachine.command.LearningCommand;
import io.nexus.statemachine.command.SessionCommand;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.rows.RowKeys;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that the history names every session that reported an address, or warns. Times are seconds since the test began. */
class HistoryWarningsHttpTest extends RadiusHttpTestBase {
    private static final String IP = "10.1.0.2";
    private static final String UPDATE = "Interim-Update";
    private static final String AGE = "Acct-Session-Time";

    private long startMillis;
    private long commandId;
    private RadiusLine ann;
    private RadiusLine bob;

    @BeforeEach
    void createPool() {
        http.pool("p", "10.1.0.0/30", "\"ttl\":180", "\"history_seconds\":1000000");
        startMillis = http.cluster.clockMillis.get();
        ann = line("ann", 1).query("pool_id=p");
        bob = line("bob", 2).query("pool_id=p").with("Framed-IP-Address", IP);
    }

    private long millis(long second) {
        return startMillis + second * 1_000;
    }

    private void advanceTo(long second) {
        http.cluster.passSeconds((millis(second) - http.cluster.clockMillis.get()) / 1_000);
    }

    private String path(long second) {
        return "/api/v1/history/" + IP + "?at=" + Instant.ofEpochMilli(millis(second));
    }

    /** Returns the subscribers and the kinds of warnings for each time. */
    private List<String> at(long... seconds) {
        return Arrays.stream(seconds).mapToObj(second -> summary(path(second))).toList();
    }

    private String summary(String path) {
        JsonNode answer = http.get(path).json();
        return Stream.of("subscriber_id", "kind")
                .flatMap(field -> answer.findValuesAsText(field).stream())
                .collect(Collectors.joining(" "));
    }

    private PoolEntry pool() {
        return http.cluster.directory.byId("p");
    }

    private void submit(Command command) {
        http.cluster
                .router
                .submit(pool().segment(), ++commandId, command, LocalCluster.deadlineNanos())
                .join();
    }

    private int storedNotes() {
        AtomicInteger count = new AtomicInteger();
        http.cluster
                .store
                .segment(pool().segment())
                .scan(RowKeys.allOf(RowKeys.HISTORY_NOTE), (key, value) -> count.incrementAndGet());
        return count.get();
    }

    @Test
    void usualSession_needsNoNote_evenIfItsStopIsReplayed() {
        ann.up();
        advanceTo(60);
        ann.report(UPDATE, AGE, "60").report("Stop", AGE, "60");
        advanceTo(200);
        ann.report("Stop", AGE, "60");
        advanceTo(5_000);
        ann.report("Stop", AGE, "60", "Event-Timestamp", Long.toString(millis(60) / 1_000));

        assertThat(summary("/api/v1/history/" + IP)).isEqualTo("ann");
        assertThat(storedNotes()).isZero();
    }

    @Test
    void foreignSession_isNamedFromItsStartToItsStop() {
        ann.up();
        advanceTo(50);
        bob.accounting(UPDATE, AGE, "30");
        assertThat(summary("/api/v1/history/" + IP)).isEqualTo("ann bob");
        advanceTo(100);
        bob.accounting(UPDATE, AGE, "80");
        http.cluster.router.reload();
        advanceTo(120);
        bob.accounting("Stop", AGE, "100");

        assertThat(at(19, 20, 119, 120)).containsExactly("ann", "ann bob", "ann bob", "ann");
    }

    @Test
    void foreignSessionThatTakesTheLeaseOver_isNamedOnce() {
        ann.up();
        advanceTo(20);
        bob.accounting("Start");
        advanceTo(50);
        ann.report("Stop", AGE, "50");
        advanceTo(80);
        bob.report("Stop", AGE, "60");

        assertThat(at(30, 60, 90, 900)).containsExactly("ann bob", "bob", "", "");
    }

    @Test
    void foreignSessionThatFallsSilent_leavesAWarning() {
        ann.up();
        advanceTo(20);
        bob.accounting("Start");
        pass(5, 60, ann);

        assertThat(at(199, 200)).containsExactly("ann bob", "ann SUSPECT");
    }

    @ParameterizedTest
    @CsvSource({"310, ann", "10, ann SUSPECT"})
    void stopAfterAClockStep_endsAForeignSession_unlessItBeganLater(String sessionSeconds, String afterwards) {
        ann.up();
        submit(new ExpiryCommand.SetClockOffset(1_000_000, 0));
        advanceTo(20);
        bob.accounting("Start");
        advanceTo(1_020);
        submit(new ExpiryCommand.SetClockOffset(0, 0));
        advanceTo(1_330);
        bob.accounting("Stop", AGE, sessionSeconds);
        advanceTo(1_350);

        assertThat(at(1_340)).containsExactly(afterwards);
    }

    @ParameterizedTest
    @CsvSource({"Stop, ''", "Interim-Update, bob"})
    void unknownSession_isNamedFromItsRealStart(String type, String afterwards) {
        advanceTo(1_000);
        bob.report(type, AGE, "600", "Acct-Delay-Time", "100");

        assertThat(at(299, 300, 899, 950, 1_000)).containsExactly("", "bob", "bob", afterwards, afterwards);
        assertThat(http.get(path(300)).json().at("/tenures/0/reported").asBoolean())
                .isTrue();
    }

    @Test
    void stopWhoseTimesDisagree_warnsForBothReadings() {
        advanceTo(1_000);
        bob.report("Stop", AGE, "100", "Event-Timestamp", Long.toString(millis(500) / 1_000));

        assertThat(at(390, 450, 950)).containsExactly("", "MISDATED", "bob MISDATED");
    }

    @Test
    void suspectTime_hasAWarning_untilTheRetentionEnds() {
        ann.up();
        advanceTo(20);
        RadiusLine.restart(http, "NAS-Identifier", "bng-1", "NAS-IP-Address", "192.0.2.1", "Acct-Delay-Time", "0");
        assertThat(at(19, 30)).containsExactly("ann", "SUSPECT");
        RadiusLine eve = line("eve", 3).query("pool_id=p");
        advanceTo(50);
        assertThat(eve.access().text("reason")).isEqualTo("POOL_EXHAUSTED");
        advanceTo(120);
        eve.up().report("Stop");
        assertThat(at(19, 30, 120)).containsExactly("ann", "SUSPECT", "SUSPECT");
        assertThat(http.get(path(30) + "&format=csv").body())
                .contains(",reason,warnings\r\n,,", "no Stop or release proved");

        advanceTo(7 * 86_400 + 1_000_200);
        assertThat(storedNotes()).isZero();
    }

    @Test
    void startWithAFastClock_deletesNoHistory() {
        ann.up();
        advanceTo(20);
        ann.report("Stop", AGE, "20");
        for (long second = 980_000; second <= 990_000; second += 50) { // outlasts the grace period of this gap
            advanceTo(second);
            submit(new Command.Tick());
        }

        advanceTo(1_200_000);
        submit(new Command.Tick());
        advanceTo(1_200_010);
        submit(new ExpiryCommand.SetClockOffset(-210_000_000, 0));
        advanceTo(1_200_020);

        assertThat(summary(path(10))).contains("ann");
    }

    @Test
    void lostPeriod_hasAWarningUntilLearningEnds_alsoInADeletedPool() {
        ann.up();
        advanceTo(100);
        submit(new LearningCommand.Begin(pool().instance(), 7, 0, 0, millis(10)));
        assertThat(at(9, 50)).containsExactly("ann", "ann LOST_WRITES");
        advanceTo(110);
        bob.report(UPDATE, AGE, "70");
        advanceTo(120);
        submit(new LearningCommand.End(pool().instance(), false));
        advanceTo(130);
        bob.report("Stop", AGE, "90");
        assertThat(http.delete("/api/v1/pools/p").status()).isLessThan(300);
        http.cluster.router.reload();

        assertThat(at(9, 39, 50, 119, 120))
                .containsExactly("ann", "ann LOST_WRITES", "bob LOST_WRITES", "bob LOST_WRITES", "bob");
        assertThat(http.get(path(50) + "&format=csv").body()).contains(",moved,LOST_WRITES\r\n");
    }

    private RadiusLine staticLine(int number) {
        return line("cpe", number).query("pool_id=p").with("reply:Framed-IP-Address", IP);
    }

    private List<String> valuesAt(long second, String field) {
        return http.get(path(second)).json().findValuesAsText(field);
    }

    @Test
    void takeoverOfAStaticAddress_namesEachDeviceForItsTime() {
        staticLine(1).login();
        advanceTo(40);
        staticLine(2).up();
        advanceTo(50);

        assertThat(valuesAt(39, "mac")).containsExactly("02:aa:00:00:00:01");
        assertThat(valuesAt(40, "mac")).containsExactly("02:aa:00:00:00:02");
    }

    @Test
    void rewrittenNameAfterATakeover_addsAnEntryOnlyForTheDisplacedLine() {
        RadiusLine first = staticLine(1).login();
        advanceTo(40);
        staticLine(2).login().report("Start", "User-Name", "wholesale", "Framed-IP-Address", IP);
        advanceTo(60);
        assertThat(at(50)).containsExactly("cpe");
        assertThat(storedNotes()).isZero();

        first.accounting(UPDATE, AGE, "60", "User-Name", "wholesale", "Framed-IP-Address", IP);
        assertThat(valuesAt(50, "mac")).containsExactlyInAnyOrder("02:aa:00:00:00:01", "02:aa:00:00:00:02");
    }

    @ParameterizedTest
    @CsvSource({"p, 200", "'p,pd', 503"})
    void reportAfterATakeoverOrItsRollback_returnsTheLeaseToItsDeviceAndCircuit(String pools, int status) {
        RadiusLine first = staticLine(1).login();
        advanceTo(40);
        int prefixes = http.cluster.directory.byId("pd").instance();
        http.cluster.router.fail(command -> SessionCommand.Login.unwrap(command) instanceof Command.Allocate allocate
                && allocate.instance() == prefixes);
        assertThat(staticLine(2).query("pool_id=" + pools).access().status()).isEqualTo(status);
        advanceTo(60);
        first.report(UPDATE, AGE, "60");
        advanceTo(70);

        assertThat(valuesAt(50, "mac")).contains("02:aa:00:00:00:01");
        assertThat(valuesAt(65, "mac")).containsExactly("02:aa:00:00:00:01");
        assertThat(valuesAt(65, "circuit_id")).containsExactly("eth 1/1/1");
    }

    @Test
    void csv_countsTheEntriesWithoutALease_inAHeader() {
        ann.up();
        advanceTo(50);
        bob.accounting(UPDATE, AGE, "30");

        assertThat(http.get(path(10) + "&format=csv").header("X-Nexus-Reported-Entries"))
                .isEqualTo("0");
        assertThat(http.get(path(30) + "&format=csv").header("X-Nexus-Reported-Entries"))
                .isEqualTo("1");
    }
}
