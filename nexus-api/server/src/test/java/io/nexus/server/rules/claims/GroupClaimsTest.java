package io.nexus.server.rules.claims;

import static io.nexus.server.rules.claims.ClaimFixture.OK;
import static io.nexus.server.rules.claims.ClaimFixture.TTL;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.v1.AllocType;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.Allocation;
import io.nexus.server.rules.claims.ClaimFixture.Layout;
import io.nexus.statemachine.rows.AllocationRow;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the claims of BNGs on a lease in the second pool of a group, whose first pool has room. */
final class GroupClaimsTest {
    private static final String GONE = "NO_SUCH_ALLOCATION";
    private static final String CHANGED = "GENERATION_CHANGED";

    private final ClaimFixture nexus = new ClaimFixture();
    private final ClaimFixture.Caller first = nexus.first;
    private final ClaimFixture.Caller second = nexus.second;

    @AfterEach
    void close() {
        nexus.close();
    }

    static Stream<Arguments> setups() {
        return Stream.of(Layout.GROUP_HOME, Layout.GROUP_ELSEWHERE)
                .flatMap(layout -> Stream.of(Arguments.of(layout, true), Arguments.of(layout, false)));
    }

    private Allocation connectInSecondPool(Layout layout, boolean sendsRequestIds) {
        nexus.create(layout);
        nexus.sendsRequestIds = sendsRequestIds;
        Allocation ann = first.offer("ann");
        assertThat(first.confirm(ann)).isEqualTo(OK);
        nexus.drain("front", false);
        return ann;
    }

    @ParameterizedTest
    @MethodSource("setups")
    void stepsOfAnOffer_areNoRepeat(Layout layout, boolean sendsRequestIds) {
        Allocation ann = connectInSecondPool(layout, sendsRequestIds);
        assertThat(first.release(ann)).isEqualTo(OK);
        assertThat(nexus.isSuspect(ann)).isFalse();
    }

    @ParameterizedTest
    @MethodSource("setups")
    void subscriber_returnsToItsSuspectAddress(Layout layout, boolean sendsRequestIds) {
        Allocation ann = connectInSecondPool(layout, sendsRequestIds);
        nexus.pass(3 * TTL);

        assertThat(second.allocate("ann").getIp()).isEqualTo(ann.getIp());
        assertThat(first.reclaim(ann)).isEqualTo(CHANGED);

        Allocation unbound = first.allocate(first.request("bob").setPoolId(nexus.pool));
        nexus.pass(3 * TTL);
        assertThat(first.allocate("bob").getIp()).isEqualTo(unbound.getIp());
    }

    @ParameterizedTest
    @MethodSource("setups")
    void release_reachesASuspectAddress(Layout layout, boolean sendsRequestIds) {
        Allocation ann = connectInSecondPool(layout, sendsRequestIds);
        Allocation unbound = first.allocate(first.request("bob").setPoolId(nexus.pool));
        nexus.pass(3 * TTL);

        for (Allocation lease : List.of(ann, unbound)) {
            assertThat(second.release(lease)).isEqualTo(GONE);
            assertThat(nexus.isSuspect(lease)).isTrue();
            assertThat(first.release(lease)).isEqualTo(GONE);
            assertThat(nexus.isSuspect(lease)).isFalse();
        }
    }

    @ParameterizedTest
    @MethodSource("setups")
    void binding_survivesAMove(Layout layout, boolean sendsRequestIds) {
        Allocation ann = connectInSecondPool(layout, sendsRequestIds);
        Allocation moved = second.allocate("ann");

        assertThat(moved.getIp()).isEqualTo(ann.getIp());
        assertThat(first.renew(first.renewal(ann).clearGeneration())).isEqualTo(CHANGED);
        assertThat(second.renew(second.renewal(moved).clearGeneration())).isEqualTo(OK);
        assertThat(second.release(second.end(moved).clearGeneration())).isEqualTo(OK);
        assertThat(first.release(ann)).isEqualTo(GONE);
        assertThat(nexus.isSuspect(ann)).isFalse();
    }

    @ParameterizedTest
    @MethodSource("setups")
    void retryOfAMove_doesNotUndoTheNextMove(Layout layout, boolean sendsRequestIds) {
        Allocation ann = connectInSecondPool(layout, sendsRequestIds);
        AllocateRequest.Builder move = second.request("ann").setRequestId("move");
        Allocation moved = second.allocate(move);
        Allocation back = first.allocate("ann");

        assertThat(second.allocate(move))
                .extracting(Allocation::getIp, Allocation::getGeneration)
                .containsExactly(ann.getIp(), moved.getGeneration());
        assertThat(first.renew(back)).isEqualTo(OK);
    }

    @ParameterizedTest
    @MethodSource("setups")
    void reclaimedLease_becomesTheBinding(Layout layout, boolean sendsRequestIds) {
        Allocation ann = connectInSecondPool(layout, sendsRequestIds);
        nexus.pass(3 * TTL);

        assertThat(first.renew(first.renewal(ann).setInUse(ann))).isEqualTo(OK);
        assertThat(first.renew(first.renewal(ann).clearGeneration())).isEqualTo(OK);
        assertThat(second.allocate("ann").getIp()).isEqualTo(ann.getIp());
    }

    @ParameterizedTest
    @MethodSource("setups")
    void reclaim_yieldsToANewerSessionInAnotherPool(Layout layout, boolean sendsRequestIds) {
        Allocation ann = connectInSecondPool(layout, sendsRequestIds);
        nexus.pass(3 * TTL);
        nexus.drain(nexus.pool, true);
        assertThat(second.allocate("ann").getPoolId()).isEqualTo("front");
        nexus.drain(nexus.pool, false);

        assertThat(first.reclaim(ann)).isEqualTo("ADDRESS_TAKEN");
        assertThat(nexus.isSuspect(ann)).isTrue();
    }

    @ParameterizedTest
    @MethodSource("setups")
    void billing_makesASuspectAddressPermanent(Layout layout, boolean sendsRequestIds) {
        Allocation ann = connectInSecondPool(layout, sendsRequestIds);
        nexus.pass(3 * TTL);
        nexus.anonymous.allocate(nexus.anonymous.request("ann").setAllocType(AllocType.ALLOC_TYPE_PERMANENT));

        assertThat(first.release(first.allocate("ann"))).isEqualTo(OK);
        assertThat(nexus.row(ann)).isInstanceOf(AllocationRow.class);
    }

    @ParameterizedTest
    @MethodSource("setups")
    void decliningRouter_doesNotGoOnToTheNextPool(Layout layout, boolean sendsRequestIds) {
        Allocation ann = connectInSecondPool(layout, sendsRequestIds);
        assertThat(first.decline(ann)).isEqualTo(OK);
        for (int i = 0; i < 4; i++) {
            assertThat(first.decline(first.allocate("ann"))).isEqualTo(OK);
        }

        assertThat(ClaimFixture.result(() -> first.allocate("ann"))).isEqualTo("SUBSCRIBER_LIMIT");
        assertThat(nexus.fill(32)).hasSize(27);
    }
}
