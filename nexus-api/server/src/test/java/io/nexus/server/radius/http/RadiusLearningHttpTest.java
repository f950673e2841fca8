package io.nexus.server.radius.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cluster.raft.CommandResult;
import io.nexus.server.local.HttpFixture;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.ExpiryCommand;
import io.nexus.statemachine.command.LearningCommand;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Orphan;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.AllocationRowBuilder;
import io.nexus.statemachine.rows.CollisionRow;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.UnitRow;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a pool that has lost writes. Its sessions report every 60 s, and an unknown session stands for a lost login. */
class RadiusLearningHttpTest extends RadiusHttpTestBase {
    private static final String WAITS = "SEGMENT_RECOVERING";
    private static final String UPDATE = "Interim-Update";
    private long commandId = 1;

    private void pool(String policy) {
        http.pool("p", "10.1.0.0/28", "\"ttl\":180", "\"policy\":\"" + policy + "\"");
    }

    private RadiusLine user(int number) {
        return line("user" + number, number).query("pool_id=p");
    }

    private RadiusLine unknown(int number, String address) {
        return user(number).with("Framed-IP-Address", address);
    }

    private void submit(IntFunction<Command> command) {
        http.cluster.passSeconds(10);
        PoolEntry pool = http.cluster.directory.byId("p");
        CommandResult result = http.cluster
                .router
                .submit(pool.segment(), commandId++, command.apply(pool.instance()), Long.MAX_VALUE)
                .join();
        assertThat(result.outcome())
                .matches(outcome -> outcome instanceof Outcome.Accepted accepted && accepted.changed());
        http.cluster.router.reload();
        http.cluster.passSeconds(1);
    }

    private void loseWrites(long waitMillis) {
        submit(instance -> new LearningCommand.Begin(instance, commandId, waitMillis, 0, 0));
    }

    private HttpFixture.Answer allocate(String subscriber, String more) {
        return http.post(
                "/api/v1/allocations", "{\"pool_id\":\"p\",\"subscriber_id\":\"" + subscriber + "\"" + more + "}");
    }

    @Test
    void pool_waitsForEachOfItsBngs_andThenResumes() {
        pool("rotate");
        RadiusLine first = user(1).up();
        RadiusLine second = user(2).with("NAS-Identifier", "bng-2", "NAS-IP-Address", "192.0.2.2")
                .up();
        loseWrites(0);

        pass(4, 60, first);
        pass(2, 60, first, second);
        assertThat(user(3).access().text("reason")).isEqualTo(WAITS);
        assertThat(allocate("api", "").text("reason")).isEqualTo(WAITS);
        pass(1, 60, first, second);

        assertThat(user(3).up().ip()).isEqualTo("10.1.0.14");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void sharedPool_waitsForTheOperator(boolean hasSessions) {
        http.pool("p", "10.1.0.0/28", "\"ttl\":180", "\"shared_range\":\"10.1.0.12/30\"");
        RadiusLine[] lines = hasSessions ? new RadiusLine[] {user(1).up()} : new RadiusLine[0];
        loseWrites(0);
        pass(8, 60, lines);

        assertThat(allocate("api", "").text("reason")).isEqualTo(WAITS);
        assertThat(http.get("/api/v1/pools/p").json().toString()).contains("awaits no BNG", "nexus pool share");

        http.send("PATCH", "/api/v1/pools/p", "{\"shared_range\":\"10.1.0.8/29\"}");
        submit(instance -> new LearningCommand.End(instance, false));
        assertThat(user(2).up().ip()).isEqualTo("10.1.0.7");
    }

    /** The lost cluster knew the running session as a further line of its user name. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void returningDisk_findsNoCollisionWithASessionThatIsLearnedOrHasStopped(boolean hasStopped) {
        pool("rotate");
        loseWrites(0);
        RadiusLine line = unknown(1, "10.1.0.5");
        pass(1, 60, line);
        PoolEntry pool = http.cluster.directory.byId("p");
        AllocationRow row = AllocationRow.decode(
                http.cluster.store.segment(pool.segment()).get(RowKeys.allocation(pool.instance(), 5)));
        AllocationRow lost = new AllocationRowBuilder(
                        row.type(),
                        row.generation(),
                        1,
                        1,
                        1,
                        hasStopped ? row.holder() : new Identity("user1", new byte[0], 7),
                        row.mac(),
                        row.allocatedAtMillis(),
                        row.renewedAtMillis(),
                        row.expiresAtMillis())
                .build()
                .withUsage(row.usage(), 1, 1);
        if (hasStopped) {
            http.cluster.passSeconds(5);
            line.report("Stop");
            pass(1, 60, unknown(2, "10.1.0.5"));
        }

        submit(instance -> new Command.AdoptOrphans(0, List.of(new Orphan(instance, 5, lost.encode())), false));

        assertThat(RadiusLine.holder(http, "10.1.0.5")).isEqualTo(hasStopped ? "user2" : "user1");
        assertThat(http.cluster
                        .store
                        .segment(pool.segment())
                        .get(new CollisionRow(5, "user1", "", 0).key(pool.instance())))
                .isNull();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", UPDATE, "Stop"})
    void formerHolder_neverGetsTheAddressOfAnUnknownSession(String bufferedReport) {
        pool("rotate");
        RadiusLine ann = user(1).up();
        String address = ann.ip();
        loseWrites(0);
        if (!bufferedReport.isEmpty()) {
            ann.report(bufferedReport, "Acct-Delay-Time", "5");
        }

        assertThat(ann.with(ID, "again").access().text("reason")).isEqualTo(WAITS);
        pass(4, 60, unknown(2, address));

        assertThat(RadiusLine.holder(http, address)).isEqualTo("user2");
        assertThat(ann.up().ip()).isNotEqualTo(address);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void stopAfterTheWait_leavesTheAddressSuspect_ifItPrecedesTheRepair(boolean isReplayed) {
        pool("rotate");
        RadiusLine restored = user(1).up();
        loseWrites(0);
        submit(instance -> new LearningCommand.End(instance, false));

        String delay = isReplayed ? "15" : "0";
        restored.report(UPDATE, "Acct-Delay-Time", delay)
                .report("Stop", "Acct-Delay-Time", delay, "Class", restored.classValue());

        PoolEntry pool = http.cluster.directory.byId("p");
        FormerRow ended = (FormerRow)
                UnitRow.decode(http.cluster.store.segment(pool.segment()).get(RowKeys.allocation(pool.instance(), 2)));
        assertThat(ended.suspicion() != null).isEqualTo(isReplayed);
    }

    @ParameterizedTest
    @CsvSource({"again, false, 10.1.0.14", "again, true, 10.1.0.2", "S1, false, 10.1.0.2"})
    void redial_avoidsACollision_unlessItsLeaseIsVerified(String sessionId, boolean reports, String address) {
        pool("rotate");
        RadiusLine restored = user(1).up();
        loseWrites(0);
        long now = http.cluster.clockMillis.get();
        AllocationRow lost = new AllocationRowBuilder(
                        AllocType.SESSION, 3, 1, 1, 1, Identity.of("user2"), new byte[0], now, now, now + 180_000)
                .build();
        submit(instance -> new Command.AdoptOrphans(0, List.of(new Orphan(instance, 2, lost.encode())), false));
        submit(instance -> new LearningCommand.End(instance, false));
        if (reports) {
            restored.report(UPDATE);
        }

        assertThat(restored.with(ID, sessionId).login().ip()).isEqualTo(address);
    }

    @Test
    void runningSession_authenticatesAgain_andRedialsOnceItHasReported() {
        pool("rotate");
        RadiusLine running = user(1).up();
        RadiusLine redialling = user(2).up();
        List<String> before = List.of(running.ip(), redialling.ip());
        loseWrites(0);

        running.login();
        redialling.report(UPDATE).report("Stop").with(ID, "again").up();

        assertThat(List.of(running.ip(), redialling.ip())).isEqualTo(before);
        assertThat(unknown(3, redialling.ip()).accounting(UPDATE).text("reason"))
                .isEqualTo("ADDRESS_TAKEN");
    }

    /** The BNG may have restarted in the lost period, and given the session id to another line of the user name. */
    @ParameterizedTest
    @CsvSource({"eth 1/1/1, true", "eth 1/1/2, false"})
    void sessionIdWithoutAMacAddress_provesARunningSessionOnlyOnItsPort(String portId, boolean isAccepted) {
        pool("rotate");
        RadiusLine line = user(1).with("Calling-Station-Id", "").up();
        loseWrites(0);

        assertThat(line.access("NAS-Port-Id", portId).status() == 200).isEqualTo(isAccepted);
    }

    @Test
    void idOfASessionWhoseLoginGotNoLeaseHere_provesNoRunningSession() {
        pool("rotate");
        String[] constantPort = {"Calling-Station-Id", "", "NAS-Port-Id", "", "NAS-Port", "1"};
        http.pool("wide", "2001:db8:100::/48", "\"prefix\":56", "\"ttl\":180");
        RadiusLine owner = line("cpe", 1).with(constantPort).query("pool_id=p").up();
        RadiusLine stray =
                line("cpe", 2).with(constantPort).query("pool_id=wide").login();
        stray.report("Start", "Class", stray.classValue());
        owner.report("Stop");
        assertThat(owner.leased()).containsExactly(true);
        loseWrites(0);

        assertThat(stray.query("pool_id=p").access().text("reason")).isEqualTo(WAITS);
    }

    @Test
    void poolThatKnewNoSession_learnsFromTheFirstLoginOn() {
        pool("rotate");
        loseWrites(0);
        http.cluster.passSeconds(600);

        assertThat(user(1).access().text("reason")).isEqualTo(WAITS);
        idle(149);
        assertThat(user(1).access().text("reason")).isEqualTo(WAITS);
        http.cluster.passSeconds(1);
        assertThat(user(1).access().status()).isEqualTo(200);
    }

    @ParameterizedTest
    @ValueSource(strings = {"rotate", "lowest", "lru"})
    void poolOfTheApi_servesAtOnce_andRepeatsNoChoice(String policy) {
        pool(policy);
        assertThat(allocate("restored", "").text("ip")).isEqualTo("10.1.0.2");
        loseWrites(0);
        assertThat(allocate("a", "").text("ip")).isEqualTo("10.1.0.14");
        assertThat(allocate("b", "").text("ip")).isEqualTo("10.1.0.13");

        loseWrites(0);
        assertThat(allocate("c", "").text("ip")).isEqualTo("10.1.0.7");

        submit(instance -> new LearningCommand.End(instance, true));
        assertThat(allocate("d", "").text("ip")).isEqualTo("10.1.0.3");
    }

    @Test
    void leaseAndHoldThatLostWritesMayHaveRenewed_goLast() {
        pool("rotate");
        String leased = allocate("leased", "").text("ip");
        allocate("held", "");
        http.delete("/api/v1/allocations/held");
        loseWrites(0);
        idle(3_900);

        assertThat(RadiusLine.holder(http, leased)).isEmpty();
        assertThat(allocate("newcomer", "").text("ip")).isEqualTo("10.1.0.14");
        assertThat(allocate("leased", "").text("ip")).isEqualTo(leased);
    }

    @Test
    void poolOfTheApi_waitsOnRequest_butServesClaims() {
        pool("rotate");
        loseWrites(100_000);

        assertThat(allocate("a", "").text("reason")).isEqualTo(WAITS);
        assertThat(allocate("b", ",\"ip\":\"10.1.0.14\"").text("ip")).isEqualTo("10.1.0.14");
        http.cluster.passSeconds(100);
        assertThat(allocate("a", "").text("ip")).isEqualTo("10.1.0.13");
    }

    /** Lets the time pass in steps that are no outage. */
    private void idle(int seconds) {
        for (int left = seconds; left > 0; left--) {
            http.cluster.passSeconds(1);
            http.cluster
                    .router
                    .submit(http.cluster.directory.byId("p").segment(), commandId++, new Command.Tick(), Long.MAX_VALUE)
                    .join();
        }
    }

    @Test
    void outage_doesNotCountAsWaitForUnknownSessions() {
        pool("rotate");
        loseWrites(0);
        assertThat(user(1).access().text("reason")).isEqualTo(WAITS);

        http.cluster.passSeconds(600);
        assertThat(user(1).access().text("reason")).isEqualTo(WAITS);
        idle(150);
        assertThat(user(1).access().status()).isEqualTo(200);
    }

    @Test
    void ageOfTheBackup_isNotTakenForTheInterval() {
        http.pool("p", "10.1.0.0/28", "\"ttl\":86400");
        RadiusLine restored = user(1).up();
        pass(2, 60, restored);
        http.cluster.passSeconds(6 * 3_600);
        loseWrites(0);

        pass(3, 60, restored);

        assertThat(user(2).access().status()).isEqualTo(200);
    }

    @Test
    void gapAcrossTheLoss_doesNotReplaceAMeasuredInterval() {
        http.pool("p", "10.1.0.0/28", "\"ttl\":86400");
        RadiusLine reportsOnce = user(1).up();
        pass(2, 60, reportsOnce);
        RadiusLine unmeasured = user(2).up();
        http.cluster.passSeconds(3_600);
        loseWrites(0);

        reportsOnce.report(UPDATE);
        pass(5, 60, unmeasured);

        assertThat(user(3).access().status()).isEqualTo(200);
    }

    @Test
    void gapAcrossTheLoss_isNoIntervalOfTheBng_afterAServiceHasExtendedItsParent() {
        pool("rotate");
        RadiusLine parent = user(1).up();
        pass(2, 60, parent);
        http.cluster.passSeconds(160);
        loseWrites(0);

        parent.report("Start", ID, "F1", "Acct-Multi-Session-Id", "S1").report(UPDATE);
        unknown(3, "10.1.0.10").report(UPDATE);

        PoolEntry pool = http.cluster.directory.byId("p");
        AllocationRow learned = AllocationRow.decode(
                http.cluster.store.segment(pool.segment()).get(RowKeys.allocation(pool.instance(), 10)));
        assertThat(learned.expiresAtMillis() - learned.renewedAtMillis()).isEqualTo(180_000);
    }

    @Test
    void sessionWithoutAMeasuredInterval_keepsItsAddressAfterADoubtfulRestart() {
        http.pool("p", "10.1.0.0/30", "\"ttl\":180");
        RadiusLine line = user(1).up();
        loseWrites(0);
        pass(1, 50, line);
        submit(instance -> new LearningCommand.End(instance, true));
        RadiusLine.restart(http, "NAS-Identifier", "bng-1", "NAS-IP-Address", "192.0.2.1");
        assertThat(line.leased()).containsExactly(false);

        http.cluster.passSeconds(20);

        assertThat(user(2).access().text("reason")).isEqualTo("POOL_EXHAUSTED");
    }

    @Test
    void assumedInterval_givesWayToTheMeasuredOne() {
        http.pool("p", "10.1.0.0/28", "\"ttl\":86400");
        RadiusLine unmeasured = user(1).up();
        loseWrites(0);

        pass(5, 60, unmeasured);

        assertThat(user(2).access().status()).isEqualTo(200);
    }

    @Test
    void unmeasuredMinorityWithALongerInterval_prolongsTheWait() {
        http.pool("p", "10.1.0.0/23", "\"ttl\":180", "\"policy\":\"lowest\"");
        RadiusLine[] majority = {user(1).up(), user(2).up()};
        IntStream.range(10, 270)
                .forEach(number ->
                        user(number).query("pool_id=p&interim_interval=200").login());
        user(3).query("pool_id=p&interim_interval=300").up();
        loseWrites(0);

        pass(10, 60, majority);
        assertThat(user(4).access().text("reason")).isEqualTo(WAITS);

        pass(2, 60, majority);
        assertThat(user(4).access().status()).isEqualTo(200);
    }

    @Test
    void otherUserWithTheSameLineLabel_replacesAnUnverifiedLease() {
        pool("rotate");
        String[] sstp = {"Calling-Station-Id", "pptpd", "NAS-Port-Id", ""};
        String address = user(1).with(sstp).up().ip();
        loseWrites(0);

        unknown(2, address).with(sstp).report(UPDATE);

        assertThat(RadiusLine.holder(http, address)).isEqualTo("user2");
    }

    @Test
    void otherUserWithTheSameLineLabel_doesNotResumeAnEndedLease() {
        pool("rotate");
        String[] sstp = {"Calling-Station-Id", "pptpd", "NAS-Port-Id", ""};
        String address =
                user(1).with(sstp).up().report("Stop", "Framed-IP-Address", "").ip();
        loseWrites(0);

        unknown(2, address).with(sstp).report(UPDATE);

        assertThat(RadiusLine.holder(http, address)).isEqualTo("user2");
    }

    @ParameterizedTest
    @CsvSource({"5, user2", "110, user1"})
    void reportUnderAnotherName_belongsToARestoredLoginOnlyIfItsSessionBeganThen(String sessionSeconds, String holder) {
        pool("rotate");
        String[] sstp = {"Calling-Station-Id", "pptpd", "NAS-Port-Id", ""};
        String address = user(1).with(sstp).login().ip();
        http.cluster.passSeconds(100);
        loseWrites(0);

        unknown(2, address).with(sstp).report(UPDATE, "Acct-Session-Time", sessionSeconds);

        assertThat(RadiusLine.holder(http, address)).isEqualTo(holder);
    }

    @Test
    void newSessionThatNamesNoAddress_verifiesNothing() {
        pool("rotate");
        String address = user(1).up().ip();
        loseWrites(0);

        user(1).with(ID, "lost").report("Start").report(UPDATE);
        assertThat(user(1).with(ID, "again").access().text("reason")).isEqualTo(WAITS);
        unknown(2, address).report(UPDATE);

        assertThat(RadiusLine.holder(http, address)).isEqualTo("user2");
    }

    @Test
    void releaseOfSuspects_letsNoFormerHolderReturnEarly() {
        pool("rotate");
        RadiusLine ann = user(1).up();
        loseWrites(0);
        ann.report("Stop");

        PoolEntry pool = http.cluster.directory.byId("p");
        http.cluster
                .router
                .submit(
                        pool.segment(),
                        commandId++,
                        new ExpiryCommand.ReleaseSuspects(pool.instance(), false),
                        Long.MAX_VALUE)
                .join();

        assertThat(ann.with(ID, "again").access().text("reason")).isEqualTo(WAITS);
    }

    @Test
    void poolWhoseSessionsHaveAllEnded_hearsTheirBngThroughAnotherPool() {
        pool("rotate");
        http.pool("q", "10.2.0.0/28", "\"ttl\":180");
        user(1).up();
        RadiusLine elsewhere = user(2).query("pool_id=q").up();
        idle(100);
        loseWrites(0);

        for (int interval = 0; interval < 3; interval++) {
            idle(60);
            pass(1, 0, elsewhere);
        }

        assertThat(user(3).access().status()).isEqualTo(200);
    }

    @Test
    void reportWithoutAName_isNotAttributedToARestoredHold() {
        pool("rotate");
        String address = user(1).up().report("Stop").ip();
        loseWrites(0);

        unknown(2, address).report(UPDATE, "User-Name", "");

        assertThat(RadiusLine.holder(http, address)).isEqualTo("session:S2");
    }

    @Test
    void poolThatKnewNoSession_waitsByTheMeasuredInterval_notByItsLeaseTime() {
        http.pool("p", "10.1.0.0/28", "\"ttl\":86400");
        loseWrites(0);
        RadiusLine lost = unknown(1, "10.1.0.2");

        pass(3, 60, lost);
        assertThat(user(2).access().text("reason")).isEqualTo(WAITS);
        pass(1, 60, lost);
        assertThat(user(2).access().status()).isEqualTo(200);
    }

    /** A pool that is restored or created after its deletion has a new instance number, and may number its units anew. */
    @ParameterizedTest
    @ValueSource(strings = {"2001:db8:1:100::/56", "2001:db8:1::/55"})
    void classFromADeletedPool_leadsToThePrefixInItsSuccessor(String range) {
        http.pool("q", "10.1.0.0/28", "\"ttl\":180");
        http.pool("p", "2001:db8:1:100::/56", "\"ttl\":180", "\"prefix\":56");
        RadiusLine ann = user(1).query("pool_id=q,p").up();
        assertThat(http.delete("/api/v1/allocations/user1?pool_id=p").status()).isEqualTo(204);
        assertThat(http.delete("/api/v1/pools/p").status()).isEqualTo(204);
        http.pool("p", range, "\"ttl\":180", "\"prefix\":56");
        loseWrites(0);

        ann.report(UPDATE, "Class", ann.classValue(), "Delegated-IPv6-Prefix", "", "Acct-Session-Time", "11");

        assertThat(RadiusLine.holder(http, ann.prefix())).isEqualTo("user1");
    }
}
