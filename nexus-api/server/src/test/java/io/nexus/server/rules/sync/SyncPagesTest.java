package io.nexus.server.rules.sync;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.TablePage;
import io.nexus.server.rules.claims.ClaimFixture;
import io.nexus.statemachine.codec.CommandCodec;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.LearningRow;
import io.nexus.statemachine.rows.RowKeys;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the errors, retries and limits of table pages. No page lists ann, so only a complete table ends her lease. */
final class SyncPagesTest {
    private final ClaimFixture node = new ClaimFixture();
    private final SyncCaller bng = new SyncCaller(node.cluster, "bng-1", "first");
    private Allocation ann;
    private TablePage.Builder table;

    @BeforeEach
    void start() {
        node.create(ClaimFixture.Layout.POOL);
        node.http.pool("wide", "10.8.0.0/16");
        ann = node.first.allocate("ann");
        table = bng.newTable();
    }

    @AfterEach
    void close() {
        node.close();
    }

    @Test
    void malformedPage_isRefused() {
        assertRefused(last(0).setToken(""), "table.token");
        assertRefused(last(0).setToken(table.getToken().substring(4)), "table.token");
        assertRefused(last(0).addSessions(session(0).setIp("10.8")), "table.sessions[0]");
        assertRefused(last(0).addSessions(session(0)).addSessions(session(1).clearSubscriberId()), "table.sessions[1]");
        assertRefused(last(0).addSessions(session(0).clearPoolId()), "table.sessions[0]");
        assertRefused(last(0).addPending(""), "table.pending[0]");
        assertRefused(last(0).addAsked("x"), "table.asked[0]");
        assertRefused(last(1).addAsked(ann.getIp()), "An answer is one page");
    }

    @Test
    void oversizedPage_isRefused() {
        assertRefused(last(512), "The limit is 511");
        assertRefused(last(-1), "The limit is 511");
        assertRefused(last(0).addAllSessions(sessions(0, 2_001)), "The limit is 2000");
        assertRefused(last(0).addAllPending(Collections.nCopies(2_001, "x")), "The limit is 2000");
        assertRefused(last(0).addAllAsked(Collections.nCopies(501, ann.getIp())), "The limit is 500");
        assertRefused(last(0).addAllSessions(withLongestIds(1_000)), "at most 500 sessions");
    }

    @Test
    void otherPageWithTheSameNumber_voidsTheTable() {
        bng.send(table);

        assertRefused(table.clone().addPending("x"), "another page with this number");
        assertRefused(last(1), "table.number");
    }

    @Test
    void lastPage_needsAllOthers() {
        bng.send(table);

        assertRefused(last(2), "is missing");
    }

    @Test
    void token_isOnlyForItsBng_andForTenMinutes() {
        assertRefused(new SyncCaller(node.cluster, "bng-2", "first").newTable().setLast(true), "table.token");
        bng.send(table);
        assertThat(rows(RowKeys.TABLE_PAGE)).isPositive();

        bng.keepCalling(660);

        assertRefused(last(1), "table.token");
        assertThat(rows(RowKeys.TABLE_PAGE)).isZero();
    }

    @Test
    void retriedPages_completeTheTableOnce_alsoAfterARestartOfTheNode() {
        TablePage.Builder first = table.clone().addSessions(session(0));
        bng.send(first);
        node.cluster.router.reload();
        bng.send(first);
        bng.send(last(1));
        assertThat(node.row(ann)).isInstanceOf(FormerRow.class);
        Allocation again = node.first.allocate("ann");

        bng.send(last(1));
        bng.send(first);

        assertThat(node.row(again)).isInstanceOf(AllocationRow.class);
        assertThat(leased(1)).isOne();
        assertThat(rows(RowKeys.TABLE_PAGE)).isZero();
    }

    @Test
    void largeSweep_continuesAtTheNextCalls() {
        bng.send(table.clone().addAllSessions(sessions(0, 2_000)));
        bng.send(last(1).addAllSessions(sessions(2_000, 3_000)));
        assertThat(leased(3_000)).isEqualTo(3_000);

        assertThat(bng.list(session(2_999).build()).getNextCallMs()).isEqualTo(200);
        assertThat(leased(3_000)).isBetween(900L, 1_000L);
        assertThat(bng.call().getNextCallMs()).isGreaterThanOrEqualTo(1_000);
        assertThat(leased(3_000)).isOne();
    }

    /** A log entry has one command, or several with 128 KiB in all. A peer message, which carries its change set, may have 8 MiB. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void pagesThatCreateEveryLease_fitAChangeSet(boolean hasLongIds) {
        List<Allocation> sessions = hasLongIds ? withLongestIds(900) : sessions(0, 2_000);
        AtomicLong commandBytes = new AtomicLong();
        AtomicLong rowBytes = new AtomicLong();
        node.cluster.router.log(entry -> {
            commandBytes.addAndGet(CommandCodec.encode(entry.envelope().command()).length);
            entry.applied()
                    .updates()
                    .forEach(row ->
                            rowBytes.addAndGet(row.key().length + (row.after() == null ? 0 : row.after().length)));
        });

        bng.send(table.addAllSessions(sessions));

        assertThat(leased(2_000)).isEqualTo(sessions.size());
        assertThat(rowBytes.get() * Math.max(1, (128 << 10) / commandBytes.doubleValue()))
                .isLessThan(1 << 20);
    }

    @Test
    void bngBeyondTheLimit_isRefused() {
        IntStream.rangeClosed(2, LearningRow.BNGS_MAX)
                .forEach(i -> new SyncCaller(node.cluster, "bng-" + i, "first").call());

        assertThatThrownBy(new SyncCaller(node.cluster, "extra", "first")::call)
                .hasMessageContaining("limit of " + LearningRow.BNGS_MAX + " BNGs");
        assertThat(bng.list(ann).getTableWanted()).isFalse();

        long fullSegments = segmentsWithPools();
        for (int i = 0; segmentsWithPools() == fullSegments; i++) {
            node.http.pool("later" + i, "10.9." + i + ".0/24");
        }
        assertThatThrownBy(new SyncCaller(node.cluster, "extra", "first")::call)
                .as("although the segment of a new pool has room")
                .hasMessageContaining("limit of " + LearningRow.BNGS_MAX + " BNGs");
    }

    private long segmentsWithPools() {
        return node.cluster.directory.all().stream()
                .map(pool -> pool.segment())
                .distinct()
                .count();
    }

    private void assertRefused(TablePage.Builder page, String message) {
        assertThatThrownBy(() -> bng.send(page)).hasMessageContaining(message);
        assertThat(bng.call().getTableWanted()).isTrue();
        assertThat(node.row(ann)).isInstanceOf(AllocationRow.class);
    }

    private TablePage.Builder last(int number) {
        return table.clone().setNumber(number).setLast(true);
    }

    private int rows(byte kind) {
        List<byte[]> keys = new ArrayList<>();
        node.cluster.store.segment(node.entry().segment()).scan(RowKeys.allOf(kind), (key, value) -> {
            keys.add(key);
        });
        return keys.size();
    }

    private long leased(int count) {
        return sessions(0, count).stream()
                .filter(session -> node.row(session) instanceof AllocationRow)
                .count();
    }

    private static List<Allocation> withLongestIds(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> session(i)
                        .setSubscriberId("s%0255d".formatted(i))
                        .setDuid("ab".repeat(130))
                        .setCircuitId("c".repeat(128))
                        .build())
                .toList();
    }

    private static List<Allocation> sessions(int from, int to) {
        return IntStream.range(from, to).mapToObj(i -> session(i).build()).toList();
    }

    private static Allocation.Builder session(int i) {
        return Allocation.newBuilder()
                .setSubscriberId("s" + i)
                .setPoolId("wide")
                .setIp("10.8." + i / 200 + "." + (10 + i % 200))
                .setGeneration(1);
    }
}
