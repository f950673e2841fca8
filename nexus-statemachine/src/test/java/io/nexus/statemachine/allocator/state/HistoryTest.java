package io.nexus.statemachine.allocator.state;

import static io.nexus.statemachine.allocator.TestSegment.allocate;
import static io.nexus.statemachine.allocator.TestSegment.lease;
import static io.nexus.statemachine.allocator.TestSegment.release;
import static io.nexus.statemachine.allocator.TestSegment.spec;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.allocator.TestSegment;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.model.AllocPolicy;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.EndReason;
import io.nexus.statemachine.model.HoldPolicy;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.PoolTerms;
import io.nexus.statemachine.model.Thresholds;
import io.nexus.statemachine.rows.HistoryRow;
import io.nexus.statemachine.rows.RowKeys;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Who had an address, as the rows tell it afterwards. */
class HistoryTest {
    private static final long KEPT = 86_400;

    private final TestSegment segment = new TestSegment();

    private void pool(long historySeconds) {
        pool("10.0.0.0/29", historySeconds);
    }

    private void pool(String cidr, long historySeconds) {
        PoolTerms terms = new PoolTerms(
                AllocPolicy.LOWEST, HoldPolicy.SOFT, 0, 0, 60, 30, 0, historySeconds, false, Thresholds.NONE);
        segment.with(1, TestSegment.with(spec(cidr, 32, 0), terms));
    }

    private List<String> history(long unit) {
        List<String> lines = new ArrayList<>();
        segment.rows.scan(RowKeys.historyOf(1, unit), (key, value) -> {
            HistoryRow row = HistoryRow.decode(value);
            long from = RowKeys.endedAtMillis(key) - row.heldMillis() - TestSegment.START;
            long to = RowKeys.endedAtMillis(key) - TestSegment.START;
            lines.add(row.holder().subscriber() + " " + from / 1000 + "-" + to / 1000 + " " + row.reason());
        });
        return lines;
    }

    @Test
    void everyEnd_leavesOneRow_withItsReason() {
        pool(KEPT);
        segment.accepted(allocate(1, "a"));
        segment.pass(10);
        segment.accepted(release(1, "a"));
        segment.accepted(lease(1, "b", 20));
        segment.pass(25);
        segment.expireDue();
        Command.Offer offer =
                new Command.Offer(1, Identity.of("c"), TestSegment.NO_MAC, null, 5, new Attachment("bng-1", "1/2"));
        segment.accepted(offer);
        segment.pass(7);
        segment.expireDue();
        segment.accepted(allocate(1, "d"));
        segment.pass(1);
        segment.accepted(new Command.Decline(1, Identity.of("d"), null, 0, ""));
        assertThat(history(2))
                .containsExactly(
                        "a 0-10 " + EndReason.RELEASED,
                        "b 10-35 " + EndReason.EXPIRED,
                        "c 35-42 " + EndReason.UNCONFIRMED,
                        "d 42-43 " + EndReason.DECLINED);
    }

    @Test
    void move_beginsAnotherTenure_andRenewalsThatSayNothingNewDoNot() {
        pool(KEPT);
        segment.accepted(at("bng-1"));
        segment.pass(10);
        segment.accepted(at("bng-1"));
        segment.accepted(allocate(1, "a"));
        segment.accepted(renewedAt(new Attachment("bng-1", "")));
        segment.accepted(renewedAt(new Attachment("", "eth 1/2")));
        assertThat(history(2)).isEmpty();
        Allocation moved = segment.allocation(at("bng-2"));
        assertThat(moved.attachment()).isEqualTo(new Attachment("bng-2", "eth 1/2"));
        assertThat(segment.allocation(allocate(1, "a")).attachment()).isEqualTo(moved.attachment());
        segment.restart();
        segment.pass(5);
        segment.accepted(renewedAt(new Attachment("bng-2", "eth 3/4")));
        segment.accepted(confirmedAt(new Attachment("bng-3", "")));
        segment.pass(5);
        segment.accepted(release(1, "a"));
        assertThat(history(2))
                .containsExactly(
                        "a 0-10 " + EndReason.MOVED, "a 10-15 " + EndReason.MOVED, "a 15-20 " + EndReason.RELEASED);
        assertThat(attachments(2))
                .containsExactly(new Attachment("bng-1", "eth 1/2"), moved.attachment(), new Attachment("bng-3", ""));
    }

    private List<Attachment> attachments(long unit) {
        List<Attachment> found = new ArrayList<>();
        segment.rows.scan(
                RowKeys.historyOf(1, unit),
                (key, value) -> found.add(HistoryRow.decode(value).attachment()));
        return found;
    }

    private static Command.Renew renewedAt(Attachment attachment) {
        return new Command.Renew(1, Identity.of("a"), 0, 0, attachment);
    }

    private static Command.Confirm confirmedAt(Attachment attachment) {
        return new Command.Confirm(1, Identity.of("a"), null, null, 0, attachment);
    }

    private static Command.Allocate at(String gateway) {
        return new Command.Allocate(
                1, Identity.of("a"), TestSegment.NO_MAC, null, null, 0, new Attachment(gateway, "eth 1/2"));
    }

    @Test
    void allocationOfNoTime_andPoolWithoutHistory_leaveNone() {
        pool(0);
        segment.accepted(allocate(1, "a"));
        segment.pass(10);
        segment.accepted(release(1, "a"));
        assertThat(history(2)).isEmpty();

        segment.with(2, "10.1.0.0/29", 32);
        segment.accepted(allocate(2, "a"));
        segment.accepted(release(2, "a"));
        segment.rows.scan(
                RowKeys.allOf(RowKeys.HISTORY), (key, value) -> assertThat(key).isNull());
    }

    @Test
    void rowsOlderThanThePoolKeeps_areForgottenThroughTheLog() {
        pool(KEPT);
        segment.accepted(allocate(1, "a"));
        segment.pass(10);
        segment.accepted(release(1, "a"));
        segment.pass(KEPT / 2);
        segment.accepted(allocate(1, "b"));
        segment.pass(10);
        segment.accepted(release(1, "b"));
        segment.expireDue();
        assertThat(history(2)).hasSize(2);
        segment.pass(KEPT / 2);
        segment.restart();
        segment.expireDue();
        assertThat(history(2)).hasSize(1).first().asString().startsWith("b ");
        segment.expireDue();
    }

    /* --------------- reservations --------------- */

    private static Command.Reserve reserve(String ip, String subscriber) {
        return new Command.Reserve(1, TestSegment.address(ip), Claimant.subscriber(subscriber));
    }

    @Test
    void everyEndOfAReservation_leavesOneRow_besideWhoHadTheAddress() {
        pool(KEPT);
        Command.Unreserve end = new Command.Unreserve(1, TestSegment.address("10.0.0.2"));
        segment.accepted(reserve("10.0.0.2", "vip"));
        segment.accepted(allocate(1, "vip"));
        segment.pass(10);
        segment.accepted(reserve("10.0.0.2", "vip")); // changes nothing
        segment.restart();
        segment.accepted(end);
        segment.accepted(release(1, "vip")); // in the same millisecond
        segment.accepted(reserve("10.0.0.2", "nobody"));
        segment.accepted(end); // reserved for no time
        segment.accepted(reserve("10.0.0.2", "boss"));
        segment.pass(5);
        segment.accepted(reserve("10.0.0.3", "last"));
        segment.pass(5);
        assertThat(segment.pastReservations()).containsExactly("vip 0-10");
        segment.accepted(new Command.SealPool(1));
        assertThat(segment.pastReservations()).containsExactly("vip 0-10", "boss 10-20", "last 15-20");
        assertThat(history(2)).containsExactly("vip 0-10 " + EndReason.RELEASED);
    }

    @Test
    void moreReservationsThanOneStepCarries_endWithTheirPool_andTheFirstAreRemembered() {
        pool("10.0.0.0/18", KEPT);
        for (int i = 2; i <= HistoryUpdates.RESERVATIONS_MAX + 10; i++) {
            segment.accepted(reserve("10.0." + (i >> 8) + "." + (i & 0xff), "s" + i));
        }
        segment.pass(10);
        segment.accepted(new Command.SealPool(1));
        assertThat(segment.pastReservations())
                .hasSize(HistoryUpdates.RESERVATIONS_MAX)
                .contains("s2 0-10");
    }

    @Test
    void reservationsOlderThanThePoolKeeps_areForgottenLikeTenures() {
        pool(KEPT);
        segment.accepted(reserve("10.0.0.2", "vip"));
        segment.accepted(allocate(1, "vip"));
        segment.pass(10);
        segment.accepted(new Command.Unreserve(1, TestSegment.address("10.0.0.2")));
        segment.accepted(release(1, "vip"));
        segment.pass(KEPT - 1);
        segment.expireDue();
        assertThat(segment.pastReservations()).hasSize(1);
        segment.pass(10);
        segment.expireDue();
        segment.pass(10);
        segment.expireDue();
        assertThat(segment.pastReservations()).isEmpty();
        assertThat(history(2)).isEmpty();
    }

    @Test
    void forget_checksEachRowAgain() {
        pool(KEPT);
        segment.accepted(allocate(1, "a"));
        segment.pass(10);
        segment.accepted(release(1, "a"));
        long[] units = {2, 2, 3, -1, 1L << 40};
        long ended = segment.clock;
        long[] times = {ended, ended, ended, ended, -5};
        assertThat(segment.accepted(new Command.ForgetHistory(1, units, times)).changed())
                .isFalse();
        segment.pass(KEPT);
        assertThat(segment.accepted(new Command.ForgetHistory(1, units, times)).changed())
                .isTrue();
        assertThat(history(2)).isEmpty();
    }
}
