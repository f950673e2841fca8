package io.nexus.server.rules.sync;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.api.v1.ListingRequest;
import io.nexus.server.local.LocalCluster;
import io.nexus.server.radius.http.RadiusHttpTestBase;
import io.nexus.server.radius.http.RadiusLine;
import io.nexus.server.service.sync.ListingService;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.ExpiryCommand;
import io.nexus.statemachine.command.LearningCommand;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.rows.RowKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests when a pool with opted-in BNGs gives an address to another subscriber. Ann and four others fill the pool at bng-1. */
class ReuseRuleTest extends RadiusHttpTestBase {
    private static final String UPDATE = "Interim-Update";

    private final ListingService service =
            new ListingService(http.cluster.router, http.cluster.sync, http.cluster.bngs);
    private final List<RadiusLine> others = new ArrayList<>();
    private final RadiusLine ann = line("ann", 1);
    private String pool = "v4";
    private String query = "pool_id=v4";
    private int newcomers = 100;

    @BeforeEach
    void fillThePool() {
        table("bng-1");
        ann.up();
        for (int i = 2; i <= 5; i++) {
            others.add(line("user" + i, i).up());
        }
    }

    private ListingRequest begin(String bng) {
        ListingRequest.Builder request =
                ListingRequest.newBuilder().setPoolId(pool).setBng(bng).setPeriodSeconds(300);
        return request.setToken(service.compare(request.build(), LocalCluster.deadline())
                        .join()
                        .getToken())
                .build();
    }

    /** An entry is an address, or an address and a name. The replica restarts afterwards, so the rows must hold all state. */
    private void step(ListingRequest begun, String step, String... entries) {
        ListingRequest.Builder request = begun.toBuilder().setStep(step);
        for (String entry : entries) {
            String[] words = (entry + " ").split(" ", -1);
            request.addEntriesBuilder().setIp(words[0]).setSubscriberId(words[1]);
        }
        service.apply(request.build(), LocalCluster.deadline()).join();
        http.cluster.router.reload();
    }

    private void table(String bng, String... entries) {
        http.cluster.passSeconds(1);
        ListingRequest begun = begin(bng);
        step(begun, "PROTECT", entries);
        step(begun, "STOP_AWAITING");
        step(begun, "COUNT_TABLE");
    }

    private void twoTables(String bng, String... entries) {
        http.cluster.passSeconds(120);
        table(bng, entries);
        table(bng, entries);
    }

    /** Returns the addresses that newcomers get until the pool refuses one. */
    private List<String> fill() {
        return Stream.generate(() -> line("new" + newcomers, newcomers++).query(query))
                .takeWhile(line -> line.access().status() == 200)
                .map(line -> line.ip() + line.prefix())
                .toList();
    }

    private void submit(Command command) {
        http.cluster
                .router
                .submit(entry().segment(), newcomers++, command, Long.MAX_VALUE)
                .join();
    }

    private PoolEntry entry() {
        return http.cluster.directory.byId(pool);
    }

    @ParameterizedTest
    @ValueSource(strings = {"Stop", "Accounting-On", "release", "expiry"})
    void endOfALease_isNoProof_untilTwoTablesLackTheAddress(String end) {
        RadiusLine[] reporting = others.toArray(RadiusLine[]::new);
        http.cluster.passSeconds(60);
        switch (end) {
            case "Stop" -> ann.stop();
            case "release" ->
                assertThat(http.delete("/api/v1/allocations/ann?pool_id=v4").status())
                        .isEqualTo(204);
            case "expiry" -> {
                pass(1, 1_140, Stream.concat(Stream.of(ann), others.stream()).toArray(RadiusLine[]::new));
                pass(6, 1_200, reporting);
            }
            default -> {
                RadiusLine.restart(
                        http, "NAS-Identifier", "bng-1", "NAS-IP-Address", "192.0.2.1", "Acct-Delay-Time", "0");
                pass(1, 1, reporting);
            }
        }
        assertThat(ann.leased()).containsExactly(false);
        pass(4, 1_200, reporting);

        assertThat(line("bob", 9).access().body())
                .contains("POOL_EXHAUSTED", "1 address is withheld", "until two session tables");
        table("bng-1");
        assertThat(fill()).isEmpty();
        table("bng-1");
        assertThat(http.cluster.directory.optedIn(entry().instance()))
                .singleElement()
                .matches(row -> row.usesPool());
        assertThat(line("bob", 9).access().body()).doesNotContain("session tables");
    }

    @Test
    void tablesCount_onlyIfBothBeganTwoMinutesAfterTheEnd_andDoNotOverlap() {
        ListingRequest early = begin("bng-1");
        ann.stop();
        http.cluster.passSeconds(118);
        table("bng-1");
        http.cluster.passSeconds(1);
        ListingRequest first = begin("bng-1");
        ListingRequest overlapping = begin("bng-1");
        http.cluster.passSeconds(300);
        Stream.of(early, first, overlapping, first).forEach(begun -> step(begun, "COUNT_TABLE"));
        assertThat(fill()).isEmpty();

        table("bng-1");
        assertThat(fill()).containsExactly(ann.ip());
    }

    @Test
    void clockStep_doesNotCountAsTheTwoMinutes() {
        ann.stop();
        long before = http.cluster.clockMillis.getAndAdd(600_000);
        submit(new ExpiryCommand.SkipTime(before));
        table("bng-1");
        table("bng-1");
        assertThat(fill()).isEmpty();

        twoTables("bng-1");
        assertThat(fill()).containsExactly(ann.ip());
    }

    @Test
    void everyBngThatHasUsedThePool_hasToSendTwoTables() {
        table("bng-2");
        table("bng-3");
        ann.stop()
                .with("NAS-Identifier", "bng-2", "NAS-IP-Address", "192.0.2.2", ID, "moved")
                .up()
                .stop();
        twoTables("bng-1");
        assertThat(fill()).isEmpty();

        twoTables("bng-2");
        assertThat(fill()).containsExactly(ann.ip());
    }

    @Test
    void tableThatShowsTheAddress_startsItsWaitAgain_andSoDoesTheRemovalOfTheMark() {
        ann.stop();
        twoTables("bng-1", ann.ip());
        twoTables("bng-1");
        ListingRequest cut = begin("bng-1");
        step(cut, "END_MISSING", ann.ip());
        step(cut, "COUNT_TABLE");
        assertThat(fill()).isEmpty();

        twoTables("bng-1");
        assertThat(fill()).containsExactly(ann.ip());
    }

    @Test
    void leaseFromAReplayedReport_givesItsHolderNoRightToTheAddress() {
        ann.stop();
        RadiusLine bob = line("bob", 9).report(UPDATE, "Framed-IP-Address", ann.ip());
        assertThat(RadiusLine.holder(http, ann.ip())).isEqualTo("bob");
        twoTables("bng-1", ann.ip());

        assertThat(bob.access(ID, "redial").text("reason")).isEqualTo("POOL_EXHAUSTED");
        assertThat(http.allocate("bob", "v4").text("reason")).isEqualTo("ADDRESS_QUARANTINED");
        assertThat(bob.access().text("reason"))
                .as("a restarted BNG may reuse the replayed session id")
                .isEqualTo("POOL_EXHAUSTED");
        http.delete("/api/v1/allocations/bob?pool_id=v4");
        assertThat(bob.access(ID, "again").text("reason")).isEqualTo("POOL_EXHAUSTED");
    }

    @Test
    void requestThatNamesAWaitingAddress_isRefused() {
        ann.stop();

        assertThat(http.allocate("eve", "v4", "\"ip\":\"" + ann.ip() + "\"").body())
                .contains("ADDRESS_QUARANTINED", "two session tables");
        assertThat(fill()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"\"hold_seconds\":0", "\"policy\":\"LRU\"", "\"block_length\":29"})
    void poolOfAGroup_keepsTheAddressForItsSubscriber_whateverItsSettings(String setting) {
        pool = "more";
        query = "pool_id=group";
        http.pool(pool, "10.1.0.0/28", "\"ttl\":3600", setting);
        assertThat(http.post("/api/v1/groups", "{\"id\":\"group\",\"pools\":[\"v4\",\"more\"]}")
                        .status())
                .isEqualTo(201);
        table("bng-1");
        RadiusLine cid = line("cid", 8).query(query).up();
        String address = cid.ip();
        cid.stop();
        assertThat(fill()).hasSize(12).doesNotContain(address);

        assertThat(cid.with(ID, "redial").up().stop().ip()).isEqualTo(address);
        twoTables("bng-1");
        assertThat(fill()).containsExactly(address);
    }

    @Test
    void delegatedPrefix_waitsToo_unlessThreeListingsHaveShownNoPrefixes() {
        pool = "pd";
        query = "pool_id=pd";
        table("bng-1");
        RadiusLine cid = line("cid", 8).query(query).up().stop();
        RadiusLine dan = line("dan", 7).query(query).up();
        for (int listing = 0; listing < 3; listing++) {
            assertThat(fill()).isEmpty();
            pass(1, 300, dan);
            http.cluster.passSeconds(1);
            step(begin("bng-1"), "SKIP_TABLE");
            step(begin("bng-1"), "SKIP_TABLE"); // a second timer
        }

        assertThat(fill()).containsExactly(cid.prefix());
    }

    @Test
    void lostStopOfThePoolsLastSession_optsNoBngOut() {
        for (int listing = 0; listing < 5; listing++) {
            http.cluster.passSeconds(300);
            step(begin("bng-1"), "SKIP_TABLE");
        }
        ann.stop();

        assertThat(fill()).isEmpty();
    }

    @Test
    void redialInAPoolWithBlocks_takesNoFurtherAddress() {
        pool = "blocks";
        http.pool(pool, "10.1.0.0/27", "\"ttl\":3600,\"hold_seconds\":0,\"block_length\":29");
        table("bng-1");
        RadiusLine cid = line("cid", 8).query("pool_id=blocks").up().stop();
        String address = cid.ip();

        assertThat(cid.with(ID, "redial").up().ip()).isEqualTo(address);
    }

    @Test
    void tableThatShowsTheEndedSessionByItsMacAddress_leavesTheAddressToItsSubscriber() {
        String address = ann.ip();
        ListingRequest begun = begin("bng-1");
        http.cluster.passSeconds(1);
        ann.stop();
        step(begun, "PROTECT", address + " 02:aa:00:00:00:01");

        assertThat(ann.with(ID, "redial").up().ip()).isEqualTo(address);
    }

    @Test
    void runningSessionOfAnotherAllocator_keepsItsAddress() {
        pool = "shared";
        http.pool(pool, "10.1.0.0/28", "\"ttl\":3600,\"shared_range\":\"10.1.0.8/29\"");
        table("bng-1");
        line("cid", 8).with("Framed-IP-Address", "10.1.0.9").report("Start").report("Stop");
        RadiusLine bob = line("bob", 9).query("pool_id=shared").report("Start", "Framed-IP-Address", "10.1.0.9");

        assertThat(bob.login().ip()).isEqualTo("10.1.0.9");
    }

    @ParameterizedTest
    @ValueSource(strings = {"opt-out", "release", "silence"})
    void poolStopsWaiting_forABngThatIsGone(String how) {
        ann.stop();
        switch (how) {
            case "opt-out" -> step(begin("bng-1"), "OPT_OUT");
            case "release" -> {
                pass(1, 3_600); // the release of a BNG whose tables still arrive does not end the wait for them
                http.post("/api/v1/gateways/bng-1/release", "{}");
            }
            default -> pass(1, 7 * 86_400 + 1);
        }

        assertThat(fill()).contains(ann.ip());
        assertThat(http.cluster.directory.optedIn(entry().instance())).isEmpty();
    }

    @Test
    void poolWithAWaitingAddress_isNotDeleted() {
        ann.stop();
        others.forEach(RadiusLine::stop);
        assertThat(http.delete("/api/v1/pools/v4").status()).isEqualTo(409);

        twoTables("bng-1");
        assertThat(http.delete("/api/v1/pools/v4").status()).isEqualTo(204);
    }

    @Test
    void unchangedTable_writesOnlyTheRowOfItsBng() {
        String[] all = Stream.concat(Stream.of(ann), others.stream())
                .map(RadiusLine::ip)
                .toArray(String[]::new);
        List<Byte> kinds = new ArrayList<>();
        http.cluster.router.log(entry -> entry.applied().updates().forEach(row -> kinds.add(RowKeys.kind(row.key()))));
        table("bng-1", all);

        assertThat(kinds).contains(RowKeys.OPT_IN).doesNotContain(RowKeys.ALLOCATION, RowKeys.REUSE_WAIT);
    }

    /** Lost writes may have given Ann's address to Bob, and a replayed report of Ann's makes her restored lease look right. */
    @Test
    void afterLostWrites_nobodyLogsInBeforeTwoTables_andAnAddressWithoutANameIsNobodys() {
        http.cluster.passSeconds(10);
        submit(new LearningCommand.Begin(entry().instance(), 1, 0, 0, 0));
        RadiusLine gone = others.get(0);
        pass(8, 1_200, ann, gone);
        gone.stop();
        assertThat(ann.access(ID, "redial").text("reason")).isEqualTo("SEGMENT_RECOVERING");
        String listed = ann.ip();
        assertThat(ann.login().ip()).as("a re-authentication").isEqualTo(listed);
        http.cluster.passSeconds(120);
        table("bng-1", listed);
        assertThat(fill()).isEmpty();

        table("bng-1", listed);
        http.cluster.passSeconds(1);
        ann.stop();
        assertThat(ann.with(ID, "redial").up().ip()).isNotEqualTo(listed);
    }

    @Test
    void poolThatHasLostTheOptIn_stillNeedsTwoTables() {
        step(begin("bng-1"), "OPT_OUT");
        ann.stop();
        http.cluster.passSeconds(10);
        submit(new LearningCommand.Begin(entry().instance(), 1, 0, 0, 0));
        http.cluster.passSeconds(120);
        ListingRequest empty = begin("bng-1");
        step(empty, "STOP_AWAITING");
        step(empty, "COUNT_TABLE");
        http.cluster.passSeconds(1);
        assertThat(fill()).isEmpty();

        table("bng-1");
        http.cluster.passSeconds(1);
        assertThat(fill()).containsExactly(ann.ip());
    }

    @Test
    void periodOutsideItsLimits_isRefused() {
        assertThatThrownBy(() ->
                        step(begin("bng-1").toBuilder().setPeriodSeconds(9).build(), "COUNT_TABLE"))
                .hasMessageContaining("between 10 seconds and a day");
    }
}
