package io.nexus.statemachine.audit;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.audit.Violation.Kind;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.Claims;
import io.nexus.statemachine.model.EndReason;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.PoolTerms;
import io.nexus.statemachine.model.Thresholds;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.AllocationRowBuilder;
import io.nexus.statemachine.rows.CountersRow;
import io.nexus.statemachine.rows.HistoryRow;
import io.nexus.statemachine.rows.PoolRow;
import io.nexus.statemachine.rows.ReservationRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.SubscriberHash;
import io.nexus.statemachine.storage.StoreDamage;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every contradiction that an audit is there for is made on disk, and found; without one it finds nothing. */
class SegmentAuditTest {
    private static final byte[] NO_MAC = {};

    private AuditedStore store;

    @BeforeEach
    void open(@TempDir Path dir) {
        store = new AuditedStore(dir);
        store.fill();
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void soundSegment_isClean_andSaysWhatWasCompared() {
        AuditResult result = store.audit();
        assertThat(result.violations()).isEmpty();
        assertThat(result.isClean()).isTrue();
        assertThat(result.recount().live()).isEqualTo(10);
        assertThat(result.indexEntries()).isEqualTo(12);
        assertThat(result.history()).isEqualTo(2);
        assertThat(result.pools()).isEqualTo(1);
        assertThat(store.allocator().counts()).isEmpty();
        assertThat(store.allocator().units()).isEqualTo(64);
    }

    /* --------------- the index --------------- */

    @Test
    void indexEntryThatGotLost_isFound_andMended() {
        byte[] key = keyOf("sub-4");
        StoreDamage.alterIndex(store.store, AuditedStore.SEGMENT, SubscriberHash.of("sub-4"), key, false);
        assertThat(held("sub-4")).as("the subscriber is lost").isEmpty();
        AuditResult result = store.audit();
        assertThat(result.counts()).containsOnlyKeys(Kind.INDEX).containsEntry(Kind.INDEX, 1L);
        assertThat(result.recount().intact())
                .as("a recount alone does not see it")
                .isTrue();
        assertThat(result.mustStop()).isFalse();
        store.segment.mendIndex(result.damagedIndex());
        assertThat(store.audit().isClean()).isTrue();
        assertThat(held("sub-4")).hasSize(1);
    }

    @Test
    void indexEntryThatLeadsNowhere_orToSomebodyElse_isFound_andMended() {
        StoreDamage.alterIndex(store.store, AuditedStore.SEGMENT, SubscriberHash.of("ghost"), keyOf("sub-1"), true);
        StoreDamage.alterIndex(store.store, AuditedStore.SEGMENT, 42, RowKeys.allocation(1, 60), true);
        AuditResult result = store.audit();
        assertThat(result.counts()).containsOnlyKeys(Kind.INDEX).containsEntry(Kind.INDEX, 2L);
        store.segment.mendIndex(result.damagedIndex());
        assertThat(store.audit().isClean()).isTrue();
        assertThat(held("sub-1")).hasSize(1);
    }

    /* --------------- the rows --------------- */

    @Test
    void rowThatChangedOnDisk_isForTheRepair() {
        AllocationRow row = AllocationRow.decode(store.segment.get(keyOf("sub-3")));
        StoreDamage.alter(
                store.store,
                AuditedStore.SEGMENT,
                keyOf("sub-3"),
                with(row, "thief", 1).encode());
        AuditResult result = store.audit();
        assertThat(result.counts()).containsKeys(Kind.DIGEST, Kind.INDEX);
        assertThat(result.mustStop()).as("repaired, not stopped").isFalse();
    }

    @Test
    void counters_thatDoNotCountTheRows() {
        byte[] key = RowKeys.counters(AuditedStore.POOL);
        CountersRow counters = CountersRow.decode(store.segment.get(key));
        corrupt(
                key,
                new CountersRow(counters.floor(), counters.cursor(), 9, counters.size(), counters.resting()).encode());
        assertStops(Kind.COUNTERS);
    }

    @Test
    void ownerWithTwoAllocationsInAPool() {
        AllocationRow row = AllocationRow.decode(store.segment.get(keyOf("sub-3")));
        corrupt(keyOf("sub-5"), row.encode());
        store.segment.mendIndex(store.audit().damagedIndex());
        assertStops(Kind.OWNER);
    }

    @Test
    void addressThatIsNeverHandedOut_andOneOutsideOfThePool() {
        AllocationRow row = AllocationRow.decode(store.segment.get(keyOf("sub-3")));
        corrupt(RowKeys.allocation(1, 0), with(row, "net", 1).encode());
        corrupt(RowKeys.allocation(1, 64), with(row, "out", 1).encode());
        assertThat(store.audit().counts()).containsKeys(Kind.WITHHELD, Kind.POOL, Kind.COUNTERS);
    }

    @Test
    void causalLengthThatNobodyGaveYet() {
        AllocationRow row = AllocationRow.decode(store.segment.get(keyOf("sub-3")));
        corrupt(keyOf("sub-3"), with(row, "sub-3", 99).encode());
        assertStops(Kind.CAUSAL_LENGTH);
    }

    @Test
    void reservationOfWhatSomebodyElseHas_andSecondReservation() {
        Claimant other = Claimant.subscriber("other");
        corrupt(RowKeys.reservation(1, RowKeys.unit(keyOf("sub-3"))), new ReservationRow(other, 7, null, 0).encode());
        assertStops(Kind.RESERVATION);
        corrupt(RowKeys.reservation(1, 40), new ReservationRow(other, 7, null, 0).encode());
        assertThat(store.audit().counts()).containsEntry(Kind.RESERVATION, 2L);
    }

    @Test
    void leaseWithClaimsOnAnotherSubscribersReservation_passesOnlyIfItRecordsTheOverride() {
        byte[] key = keyOf("sub-3");
        AllocationRow row = AllocationRow.decode(store.segment.get(key));
        Claims claims = new Claims(List.of(), row.generation(), false);
        corrupt(
                RowKeys.reservation(1, RowKeys.unit(key)),
                new ReservationRow(Claimant.subscriber("joe"), 7, null, 0).encode());

        corrupt(key, row.withClaims(claims).encode());
        assertStops(Kind.RESERVATION);

        corrupt(key, row.withClaims(claims.overridingReservation()).encode());
        assertThat(store.audit().counts()).doesNotContainKey(Kind.RESERVATION);
    }

    @Test
    void tenureThatReachesIntoAnother() {
        HistoryRow past = new HistoryRow(
                EndReason.RELEASED, AllocType.SESSION, Identity.of("past"), NO_MAC, Attachment.NONE, 1_000);
        long unit = RowKeys.unit(keyOf("sub-3"));
        corrupt(RowKeys.history(1, unit, store.clock), past.encode()); // sub-3 has it since five seconds before
        assertStops(Kind.HISTORY);
    }

    @Test
    void tenuresOfThePast_atOneTime() {
        HistoryRow past = new HistoryRow(
                EndReason.RELEASED, AllocType.SESSION, Identity.of("past"), NO_MAC, Attachment.NONE, 5_000);
        corrupt(RowKeys.history(1, 50, 1_000_000), past.encode());
        corrupt(RowKeys.history(1, 50, 1_002_000), past.encode());
        assertStops(Kind.HISTORY);
    }

    @Test
    void reservationsOfThePast_atOneTime_andOneThatReachesIntoTheReservationOfNow() {
        byte[] past = new ReservationRow(Claimant.subscriber("past"), 1_000, null, 0).encode();
        corrupt(RowKeys.pastReservation(1, 50, 3_000), past);
        assertThat(store.audit().isClean()).isTrue();
        corrupt(RowKeys.reservation(1, 50), new ReservationRow(Claimant.subscriber("now"), 3_000, null, 0).encode());
        assertThat(store.audit().isClean()).isTrue();
        corrupt(RowKeys.pastReservation(1, 50, 2_000), past);
        assertStops(Kind.HISTORY);
        corrupt(RowKeys.reservation(1, 50), new ReservationRow(Claimant.subscriber("now"), 2_999, null, 0).encode());
        assertThat(store.audit().counts()).containsEntry(Kind.HISTORY, 2L);
    }

    @Test
    void twoPoolsThatShareAddresses_andAllocationOfAPoolThatIsGone() {
        PoolRow sealed = new PoolRow(AuditedStore.pool(1, "10.0.0.0/26", PoolTerms.DEFAULT), true, 0);
        corrupt(RowKeys.pool(1), sealed.encode());
        assertThat(store.audit().counts()).containsOnlyKeys(Kind.POOL);
        corrupt(RowKeys.pool(1), new PoolRow(sealed.entry(), false, 0).encode());
        corrupt(
                RowKeys.pool(2),
                new PoolRow(AuditedStore.pool(2, "10.0.0.32/27", PoolTerms.DEFAULT), false, 0).encode());
        assertThat(store.audit().counts()).containsKeys(Kind.OVERLAP, Kind.COUNTERS);
    }

    @Test
    void rowThatCannotBeRead_andRowOfNoPool() {
        corrupt(RowKeys.history(1, 50, 1_000), new byte[] {77});
        corrupt(RowKeys.counters(9), new CountersRow(0, 0, 0, 1, 0).encode());
        assertThat(store.audit().counts()).containsOnlyKeys(Kind.ROW, Kind.POOL);
    }

    @Test
    void limitThatWasPassed_isReported_butStopsNothing() {
        PoolTerms terms = PoolTerms.DEFAULT;
        PoolTerms one = new PoolTerms(
                terms.policy(),
                terms.holdPolicy(),
                terms.holdSeconds(),
                terms.quarantineSeconds(),
                terms.declineSeconds(),
                terms.offerSeconds(),
                1,
                terms.historySeconds(),
                false,
                Thresholds.NONE);
        store.apply(new Command.Allocate(
                1, new Identity("sub-1", new byte[] {1}, 0), NO_MAC, null, null, 0, Attachment.NONE));
        corrupt(RowKeys.pool(1), new PoolRow(AuditedStore.pool(1, "10.0.0.0/26", one), false, 0).encode());
        assertThat(store.audit().counts()).containsOnlyKeys(Kind.LIMIT).containsEntry(Kind.LIMIT, 1L);
        assertThat(store.audit().mustStop()).isFalse();
    }

    /* --------------- the allocator --------------- */

    @Test
    void allocatorWithOtherRowsInMemory_isFound() {
        AllocationRow row = AllocationRow.decode(store.segment.get(keyOf("sub-3")));
        corrupt(RowKeys.allocation(1, 60), with(row, "new", 1).encode());
        StoreDamage.alter(store.store, AuditedStore.SEGMENT, keyOf("sub-4"), null);
        corrupt(RowKeys.reservation(1, 50), new ReservationRow(Claimant.subscriber("r"), 7, null, 0).encode());
        AllocatorAudit audit = store.allocator();
        assertThat(audit.counts()).containsOnlyKeys(Kind.ALLOCATOR);
        assertThat(audit.violations())
                .extracting(Violation::detail)
                .anyMatch(text -> text.contains("are allocated") && text.contains("10.0.0.60/32 (rows)"))
                .anyMatch(text -> text.contains("reserved") && text.contains("10.0.0.50/32 (rows)"))
                .anyMatch(text -> text.contains("are unavailable"));
    }

    @Test
    void allocatorOfSeveralPools_isComparedPoolByPool() {
        store.apply(new Command.OpenPool(AuditedStore.pool(2, "10.1.0.0/16", PoolTerms.DEFAULT)));
        store.apply(new Command.OpenPool(AuditedStore.pool(7, "10.64.0.0/10", PoolTerms.DEFAULT)));
        store.apply(new Command.Reserve(2, AddressText.parseAddress("10.1.0.9").get(), Claimant.subscriber("r")));
        store.apply(new Command.Allocate(
                7,
                Identity.of("x"),
                NO_MAC,
                AddressText.parseAddress("10.100.0.1").get(),
                null,
                0,
                Attachment.NONE));
        AllocatorAudit audit = store.allocator();
        assertThat(audit.violations()).isEmpty();
        assertThat(audit.units()).as("in slices").isEqualTo(64 + (1 << 16) + (1 << 22));
        assertThat(store.audit().isClean()).isTrue();
    }

    /* --------------- steps --------------- */

    private void corrupt(byte[] key, byte[] value) {
        StoreDamage.corrupt(store.store, AuditedStore.SEGMENT, key, value);
    }

    private void assertStops(Kind kind) {
        AuditResult result = store.audit();
        assertThat(result.violations()).as("%s", result.violations()).isNotEmpty();
        assertThat(result.counts().keySet()).containsOnly(kind);
        assertThat(result.recount().intact()).isTrue();
        assertThat(result.mustStop()).isTrue();
    }

    private byte[] keyOf(String subscriber) {
        return held(subscriber).get(0);
    }

    private List<byte[]> held(String subscriber) {
        List<byte[]> keys = new ArrayList<>();
        store.segment.holdings(SubscriberHash.of(subscriber), (key, value) -> keys.add(Arrays.copyOf(key, key.length)));
        return keys;
    }

    private static AllocationRow with(AllocationRow row, String subscriber, int causalLength) {
        return new AllocationRowBuilder(
                        row.type(),
                        causalLength,
                        row.incarnation(),
                        row.seq(),
                        row.commandId(),
                        Identity.of(subscriber),
                        row.mac(),
                        row.allocatedAtMillis(),
                        row.renewedAtMillis(),
                        row.expiresAtMillis())
                .build();
    }
}
