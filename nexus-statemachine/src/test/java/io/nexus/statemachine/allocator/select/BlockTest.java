package io.nexus.statemachine.allocator.select;

import static io.nexus.statemachine.allocator.TestSegment.NO_MAC;
import static io.nexus.statemachine.allocator.TestSegment.prefix;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.crdt.RowChange;
import io.nexus.statemachine.allocator.TestSegment;
import io.nexus.statemachine.allocator.recovery.AdoptionFixture;
import io.nexus.statemachine.command.BlockCommand.BindBlock;
import io.nexus.statemachine.command.BlockCommand.ReleaseBlocks;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.RestoreCommand;
import io.nexus.statemachine.command.ShrinkPool;
import io.nexus.statemachine.model.AllocPolicy;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.BlockLayout;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.FieldProblem;
import io.nexus.statemachine.model.HoldPolicy;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolOptions;
import io.nexus.statemachine.model.PoolRules;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.PoolTerms;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.model.Restoration;
import io.nexus.statemachine.model.Thresholds;
import io.nexus.statemachine.rows.BlockRow;
import io.nexus.statemachine.rows.BlockSummaryRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.storage.RowUpdate;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class BlockTest {
    private static final long HOUR = 3_600;

    private final TestSegment segment = new TestSegment();

    private static PoolSpec spec(String cidr, int unitLength, int blockLength, PoolTerms terms) {
        return TestSegment.with(TestSegment.spec(cidr, unitLength, 0), terms)
                .withOptions(new PoolOptions(null, true).withBlockLength(blockLength));
    }

    private static PoolTerms terms(AllocPolicy policy, HoldPolicy holdPolicy, long holdSeconds) {
        return new PoolTerms(policy, holdPolicy, holdSeconds, 0, 0, 60, 0, 86_400, false, Thresholds.NONE);
    }

    /** Opens pool 1 with four blocks of four addresses. */
    private PoolEntry open(PoolTerms terms) {
        PoolSpec spec = spec("10.0.0.0/28", 32, 30, terms);
        segment.with(1, spec);
        return TestSegment.entry(spec, 1);
    }

    private PoolEntry open() {
        return open(terms(AllocPolicy.LOWEST, HoldPolicy.SOFT, 0));
    }

    private static Command.Allocate request(String subscriber, String gateway) {
        return new Command.Allocate(1, Identity.of(subscriber), NO_MAC, null, null, 0, new Attachment(gateway, ""));
    }

    private String login(String subscriber, String gateway) {
        return segment.allocation(request(subscriber, gateway)).prefix().address();
    }

    private void logout(String subscriber) {
        segment.accepted(TestSegment.release(1, subscriber));
    }

    private PoolEntry update(PoolEntry entry, PoolSpec spec) {
        PoolEntry next = entry.changed(spec.after(entry.spec()));
        segment.accepted(new Command.OpenPool(next));
        return next;
    }

    /** Lists the bound blocks as prefix, gateway id, own leases and other leases. */
    private List<String> blocks() {
        BlockLayout layout = BlockLayout.of(segment.engine.pool(1).entry().spec());
        List<String> blocks = new ArrayList<>();
        segment.rows.scan(RowKeys.blocksOf(1), (key, value) -> {
            BlockRow row = BlockRow.decode(value);
            if (row.isBound()) {
                blocks.add(layout.prefix(RowKeys.unit(key)) + " " + row.gateway() + " " + row.ownLeases() + " "
                        + row.otherLeases());
            }
        });
        return blocks;
    }

    private BlockSummaryRow summary() {
        return BlockSummaryRow.of(segment.rows, 1);
    }

    @Test
    void eachBng_fillsItsOwnBlocks_andAFullPoolStillServesEveryAddress() {
        open();
        assertThat(login("b0", "b")).isEqualTo("10.0.0.0");
        IntStream.range(0, 15).forEach(i -> login("a" + i, "a"));

        assertThat(blocks())
                .containsExactly("10.0.0.0/30 b 1 3", "10.0.0.4/30 a 4 0", "10.0.0.8/30 a 4 0", "10.0.0.12/30 a 4 0");
        assertThat(summary()).isEqualTo(new BlockSummaryRow(0, 4, 3));
        segment.rejected(request("more", "a"), Reason.POOL_EXHAUSTED);
    }

    @Test
    void ipv6Prefixes_haveBlocksToo() {
        segment.with(1, spec("2001:db8::/40", 56, 44, TestSegment.FORGETFUL));
        login("jane", "a");
        login("john", "b");

        assertThat(blocks()).containsExactly("2001:db8::/44 a 1 0", "2001:db8:10::/44 b 1 0");
    }

    @Test
    void requestedAddress_missingGatewayId_andDryRun_bindNothing() {
        open();
        segment.accepted(new Command.Allocate(
                1, Identity.of("jane"), NO_MAC, prefix("10.0.0.1/32"), null, 0, new Attachment("a", "")));
        login("john", "");
        Outcome dryRun = segment.apply(new Command.DryRun(request("joe", "a")));

        assertThat(blocks()).isEmpty();
        assertThat(summary().outsideLeases()).isEqualTo(2);
        assertThat(((Outcome.Predicted) dryRun).prefix().address()).isEqualTo("10.0.0.4");
        assertThat(login("joe", "a")).isEqualTo("10.0.0.4");
    }

    @ParameterizedTest
    @CsvSource({"SOFT, a, 10.0.0.0", "SOFT, b, 10.0.0.4", "STRICT, b, 10.0.0.0"})
    void returningThroughAnotherBng_renumbers_unlessTheHoldIsStrict(HoldPolicy hold, String gateway, String address) {
        open(terms(AllocPolicy.LOWEST, hold, 600));
        login("jane", "a");
        logout("jane");

        assertThat(login("jane", gateway)).isEqualTo(address);
    }

    @Test
    void quarantinedAddress_isNotRenumbered_soThatThePoolServesEverySubscriber() {
        open(new PoolTerms(AllocPolicy.LOWEST, HoldPolicy.SOFT, 600, 60, 0, 60, 0, 86_400, false, Thresholds.NONE));
        login("jane", "a");
        logout("jane");

        assertThat(login("jane", "b")).isEqualTo("10.0.0.0");
        IntStream.range(0, 15).forEach(i -> login("s" + i, "b"));
    }

    @Test
    void returningAfterTheQuarantine_renumbers_andFreesThePreviousAddress() {
        open(new PoolTerms(AllocPolicy.LOWEST, HoldPolicy.SOFT, 600, 60, 0, 60, 0, 86_400, false, Thresholds.NONE));
        login("jane", "a");
        logout("jane");
        segment.pass(60);

        assertThat(login("jane", "b")).isEqualTo("10.0.0.4");
        assertThat(login("john", "a")).isEqualTo("10.0.0.0");
    }

    @Test
    void policyLru_reusesTheOldestAddressOfTheBngsOwnBlocks() {
        open(terms(AllocPolicy.LRU, HoldPolicy.SOFT, 0));
        IntStream.range(0, 16).forEach(i -> login("s" + i, i < 8 ? "a" : "b"));
        for (String subscriber : List.of("s1", "s12", "s9")) {
            logout(subscriber);
            segment.pass(1);
        }

        assertThat(login("jane", "b")).isEqualTo("10.0.0.12");
    }

    @Test
    void releasedBlock_keepsItsLeases_andRestsForAnHour() {
        open();
        login("jane", "a");
        segment.rejected(new BindBlock(1, prefix("10.0.0.0/30"), "b", false), Reason.ADDRESS_TAKEN);
        assertThat(segment.accepted(new ReleaseBlocks(1, null, "a")).count()).isEqualTo(1);
        assertThat(summary()).isEqualTo(new BlockSummaryRow(0, 0, 1));

        segment.pass(HOUR - 1);
        segment.restart();
        assertThat(segment.rejected(new BindBlock(1, prefix("10.0.0.0/30"), "b", false), Reason.ADDRESS_TAKEN)
                        .detail())
                .endsWith("Try again in 1 min.");
        segment.pass(1);
        segment.accepted(new BindBlock(1, prefix("10.0.0.0/30"), "b", false));
        assertThat(blocks()).containsExactly("10.0.0.0/30 b 0 1");
    }

    @Test
    void bngRelease_keepsTheBlocksBound() {
        open();
        login("jane", "a");
        segment.accepted(new Command.ReleaseGateway(1, "a", 0, Command.ReleaseGateway.UNDIVIDED));

        assertThat(blocks()).containsExactly("10.0.0.0/30 a 0 0");
    }

    @Test
    void oneCommand_releasesALimitedNumberOfBlocks() {
        segment.with(1, spec("10.0.0.0/17", 32, 30, TestSegment.FORGETFUL));
        BlockLayout layout = BlockLayout.of(segment.engine.pool(1).entry().spec());
        segment.applyAll(IntStream.rangeClosed(0, ReleaseBlocks.BLOCKS_MAX)
                .mapToObj(i -> new BindBlock(1, layout.prefix(layout.blockAt(i)), "a", false))
                .toArray(Command[]::new));

        assertThat(segment.accepted(new ReleaseBlocks(1, null, "a")).count()).isEqualTo(ReleaseBlocks.BLOCKS_MAX);
        assertThat(segment.accepted(new ReleaseBlocks(1, null, "a")).count()).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource({"10.0.0.0/29, a", "10.0.0.16/30, a", "2001:db8::/30, a", "10.0.0.0/30, ''"})
    void badBinding_isRejected(String block, String gateway) {
        open();

        segment.rejected(new BindBlock(1, prefix(block), gateway, false), Reason.INVALID_FIELD);
    }

    @Test
    void deletion_waitsUntilNoBngAnnouncesABlock() {
        open();
        login("jane", "a");
        logout("jane");
        segment.rejected(new Command.SealPool(1), Reason.POOL_IN_USE);
        segment.accepted(new ReleaseBlocks(1, prefix("10.0.0.0/30"), ""));
        segment.rejected(new Command.SealPool(1), Reason.POOL_IN_USE);
        segment.pass(HOUR);

        segment.accepted(new Command.SealPool(1));
        segment.restart();
        assertThat(segment.rows.get(RowKeys.block(1, 0))).isNull();
        assertThat(segment.rows.get(RowKeys.blockSummary(1))).isNull();
    }

    @Test
    void shrink_waitsOnlyForTheBlocksThatItRemoves() {
        PoolEntry entry = open();
        login("jane", "a");
        segment.accepted(new BindBlock(1, prefix("10.0.0.8/30"), "b", false));
        ShrinkPool shrink = new ShrinkPool(
                1,
                update(entry, entry.spec().shrinkingTo(prefix("10.0.0.0/29"))).revision());
        segment.rejected(shrink, Reason.POOL_IN_USE);
        segment.accepted(new ReleaseBlocks(1, prefix("10.0.0.8/30"), ""));
        segment.rejected(shrink, Reason.POOL_IN_USE);
        segment.pass(HOUR);

        segment.accepted(shrink);
        segment.restart();
        assertThat(blocks()).containsExactly("10.0.0.0/30 a 1 0");
        assertThat(summary().pausedUntilMillis()).isZero();
    }

    @Test
    void newBlockLength_thatMeetsABoundBlock_bindsNothingForAnHour() {
        PoolEntry entry = open();
        login("jane", "a");
        update(entry, entry.spec().withOptions(entry.spec().options().withBlockLength(29)));
        segment.restart();

        login("john", "b");
        assertThat(blocks()).isEmpty();
        segment.pass(HOUR);
        login("joe", "b");
        assertThat(blocks()).containsExactly("10.0.0.8/29 b 1 0");
    }

    @Test
    void recovery_pausesTheBlocks_fromTheFirstCommandAfterIt() {
        open();
        login("jane", "a");
        segment.accepted(AdoptionFixture.begin(false));
        assertThat(summary().pausedUntilMillis()).isEqualTo(Long.MAX_VALUE);

        segment.pass(2 * HOUR);
        segment.restart();
        segment.expireDue();
        assertThat(summary().pausedUntilMillis()).isEqualTo(segment.clock + BlockLayout.REST_MILLIS);
        login("john", "b");
        assertThat(blocks()).containsExactly("10.0.0.0/30 a 1 1");
        segment.pass(HOUR);
        login("joe", "b");
        assertThat(blocks()).hasSize(2);
    }

    @Test
    void recovery_alsoPausesAPoolThatTheRebuiltSegmentHadMissed() {
        segment.accepted(AdoptionFixture.begin(false));
        open();

        login("jane", "a");
        assertThat(blocks()).isEmpty();
    }

    @Test
    void restore_bringsTheBindingsBack_andPausesThem() {
        PoolSpec spec = spec("10.0.0.0/28", 32, 30, TestSegment.FORGETFUL);
        segment.apply(new RestoreCommand.BeginRestore(
                new PoolEntry(spec, 1, TestSegment.SEGMENT, 0, true), false, 7, 0, 0, 0, 0));
        RestoreCommand.RestoreRows rows = new RestoreCommand.RestoreRows(
                1,
                7,
                0,
                1,
                List.of(new RowChange(RowKeys.block(1, 8), new BlockRow("a", 0, 3, 1).encode())),
                Restoration.Stage.COMPLETE);
        segment.apply(rows);

        assertThat(rows.requiredFeatureLevel()).isEqualTo(FeatureLevel.LEVEL_2);
        assertThat(login("jane", "a")).isEqualTo("10.0.0.8");
        login("john", "b");
        assertThat(blocks()).containsExactly("10.0.0.8/30 a 1 1");
        assertThat(summary().pausedUntilMillis()).isEqualTo(segment.clock + BlockLayout.REST_MILLIS);
    }

    @Test
    void audit_findsWrongCounts_andARowThatIsNoBlock() {
        open();
        login("jane", "a");
        segment.audit();
        byte[] key = RowKeys.block(1, 0);
        segment.rows.commit(List.of(
                new RowUpdate(key, segment.rows.get(key), new BlockRow("b", 0, 1, 0).encode()),
                new RowUpdate(RowKeys.block(1, 5), null, new BlockRow("b", 0, 0, 0).encode())));

        assertThatThrownBy(segment::audit)
                .hasMessageContainingAll(
                        "has 0 own and 1 other leases", "where none of its blocks begins", "its summary");
    }

    @Test
    void poolWithoutBlocks_writesNoBlockRow() {
        segment.with(1, "10.0.0.0/28", 32);
        login("jane", "a");

        assertThat(segment.rows.get(RowKeys.blockSummary(1))).isNull();
        segment.rejected(new ReleaseBlocks(1, null, "a"), Reason.INVALID_FIELD);
    }

    @ParameterizedTest
    @CsvSource({
        "10.0.0.0/24, 32, 23, 'must be between 24 and 30, not 23'",
        "10.0.0.0/24, 32, 31, 'must be between 24 and 30, not 31'",
        "10.0.0.0/8, 32, 25, 'must be between 16 and 24, not 25'",
        "10.0.0.0/31, 32, 31, cannot be set for 10.0.0.0/31",
        "2001:db8::/32, 56, 39, 'must be between 40 and 48, not 39'"
    })
    void blockLength_hasLimits(String cidr, int unitLength, int blockLength, String message) {
        assertThat(PoolRules.problems(spec(cidr, unitLength, blockLength, TestSegment.FORGETFUL)))
                .filteredOn(problem -> problem.field().equals("block_length"))
                .map(FieldProblem::message)
                .singleElement()
                .asString()
                .startsWith(message);
    }
}
