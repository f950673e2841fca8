package io.nexus.statemachine.allocator.sync;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.allocator.ClaimSegment;
import io.nexus.statemachine.allocator.TestBng;
import io.nexus.statemachine.command.ClaimCommand;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.SyncCommand;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.rows.AllocationRow;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two callers have one gateway id and different scopes. A test with a level also shows what feature level 4 does. */
final class NamesakesTest {
    private final ClaimSegment pool = new ClaimSegment();
    private final TestBng ofOperator = pool.bng("bng-1");
    private final TestBng ofTenant = ofOperator.ofTenant(5);

    @ParameterizedTest
    @ValueSource(ints = {FeatureLevel.LEVEL_4, FeatureLevel.LEVEL_5})
    void tablesOfANamesake_freeNothing_evenWhileTheBngIsCutOff(int level) {
        ClaimSegment pool = new ClaimSegment(level);
        TestBng ofOperator = pool.bng("bng-1");
        TestBng ofTenant = ofOperator.ofTenant(5);
        ofTenant.list();
        Allocation ann = ofTenant.allocate("ann");

        for (int round = 0; round < 4; round++) {
            ofOperator.list();
            pool.run(30, ofOperator);
        }

        assertThat(pool.isLeased(ann)).isEqualTo(level == FeatureLevel.LEVEL_5);
        assertThat(pool.fill().contains(ann.prefix())).isEqualTo(level == FeatureLevel.LEVEL_4);
    }

    @Test
    void leaseOfANamesakeThatRenews_keepsItsDeadline() {
        Allocation ann = ofTenant.allocate("ann");

        ofOperator.list();
        ofOperator.list();

        assertThat(((AllocationRow) pool.row(ann)).expiresAtMillis()).isEqualTo(ann.expiresAtMillis());
    }

    @Test
    void callsOfANamesake_keepNoClaimOfADeadBng() {
        ofTenant.list();
        Allocation ann = ofTenant.allocate("ann");

        pool.run(ClaimSegment.SILENCE + 60, ofOperator);

        assertThat(pool.isLeased(ann)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {FeatureLevel.LEVEL_4, FeatureLevel.LEVEL_5})
    void sharedPool_keepsTheLeasesOfABngThatIsCutOff(int level) {
        ClaimSegment pool = new ClaimSegment(level);
        TestBng ofOperator = pool.bng("bng-1");
        TestBng ofTenant = ofOperator.ofTenant(5);
        ofTenant.list();
        ofOperator.list();
        Allocation ann = ofTenant.allocate("ann");
        Allocation bob = ofOperator.allocate("bob");

        for (int round = 0; round < 4; round++) {
            pool.run(30, ofTenant);
            ofTenant.list(ann);
        }

        assertThat(pool.isLeased(bob)).isEqualTo(level == FeatureLevel.LEVEL_5);
        assertThat(pool.fill().contains(bob.prefix())).isEqualTo(level == FeatureLevel.LEVEL_4);
    }

    @Test
    void sharedPool_keepsTheLeasesOfABngThatRenews() {
        ofOperator.list();
        Allocation bob = ofOperator.allocate("bob");
        Allocation ann = ofTenant.allocate("ann");

        ofOperator.list(bob);
        ofOperator.list(bob);

        assertThat(pool.isLeased(ann)).isTrue();
    }

    @Test
    void waiver_changesNothing_whileBothCallOrIfTheCallerHasNotUsedThePool() {
        ofTenant.list();
        Allocation ann = ofTenant.allocate("ann");
        pool.run(60, ofOperator);
        assertThat(waive()).isEqualTo(Outcome.Accepted.UNCHANGED);

        Allocation bob = ofOperator.allocate("bob");
        ofTenant.list(ann);
        ofOperator.list(bob);

        assertThat(waive()).isEqualTo(Outcome.Accepted.UNCHANGED);
        assertThat(List.of(ann, bob)).allMatch(pool::isLeased);
    }

    @Test
    void bngWithAKeyOfAnotherScope_takesOverItsClaims_ifItListsThemAll() {
        ofOperator.list();
        Allocation ann = ofOperator.allocate("ann");
        Allocation gone = ofOperator.allocate("gone");

        ofTenant.list(ann, gone);
        pool.run(60, ofTenant); // the first pause looks like an outage, after which the other scope gets time to call
        ofTenant.list(ann);
        ofTenant.deny(gone);

        assertThat(pool.fill()).contains(gone.prefix()).doesNotContain(ann.prefix());
        pool.run(ClaimSegment.SILENCE + 60, ofTenant);
        assertThat(pool.isLeased(ann)).isTrue();
    }

    @Test
    void bngWithAKeyOfAnotherScope_freesTheSessionsThatItHasLost_afterAWaiver() {
        ofOperator.list();
        Allocation ann = ofOperator.allocate("ann");
        Allocation gone = ofOperator.allocate("gone");
        ofTenant.list(ann);
        pool.run(30, ofTenant);
        ofTenant.list(ann);
        assertThat(pool.isLeased(gone)).isTrue();

        assertThat(waive()).isEqualTo(Outcome.Accepted.CHANGED);

        pool.run(30, ofTenant); // the other scope has called recently, so it gets time to call again
        assertThat(ofTenant.call().wantsTable()).isTrue();
        ofTenant.list(ann);
        ofTenant.deny(gone);
        assertThat(pool.fill()).contains(gone.prefix()).doesNotContain(ann.prefix());
    }

    private Outcome waive() {
        return pool.segment.apply(new SyncCommand.Waive(ClaimSegment.POOL, "bng-1"));
    }

    /** The pool has no record of the scopes at first, as after a restore, so the order of the first calls matters. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void learningPoolOfABngThatRenews_resumesAlthoughANamesakeCalls(boolean namesakeCallsFirst) {
        Allocation ann = TestBng.granted(pool.segment.apply(
                new ClaimCommand.Call(ofTenant.request(Identity.of("ann"), null, 0), ClaimCommand.Caller.PLAIN)));
        pool.beginLearning();
        if (namesakeCallsFirst) {
            ofOperator.call();
        }

        for (int round = 0; round < 10; round++) {
            TestBng.granted(ofTenant.renew(ann));
            ofOperator.list();
            pool.run(20, ofOperator);
        }

        assertThat(pool.bng("bng-2").allocate("bob").prefix()).isNotEqualTo(ann.prefix());
    }

    @Test
    void tablesOfANamesake_doNotShortenTheWaitForABngThatRenews() {
        Allocation ann = ofTenant.allocate(Identity.of("ann"), 3_600);
        pool.beginLearning();
        TestBng.granted(ofTenant.renew(ann));

        for (int round = 0; round < 6; round++) {
            ofOperator.list();
            pool.run(20, ofOperator);
        }

        TestBng other = pool.bng("bng-2");
        assertThat(TestBng.refused(other.send(other.request(Identity.of("bob"), null, 0))))
                .isEqualTo(Reason.SEGMENT_RECOVERING);
    }

    @Test
    void learningPool_awaitsTheTablesOfBoth() {
        TestBng other = pool.bng("bng-2");
        Command login = other.request(Identity.of("bob"), null, 0);
        pool.beginLearning();
        ofOperator.list();
        ofOperator.list();

        ofTenant.list(ofTenant.inUse("ann", ClaimSegment.address(3), 1));
        for (int round = 0; round < 6; round++) {
            pool.run(10, ofOperator, ofTenant);
        }

        assertThat(TestBng.refused(other.send(login))).isEqualTo(Reason.SEGMENT_RECOVERING);
        ofTenant.list(ofTenant.inUse("ann", ClaimSegment.address(3), 1));
        assertThat(TestBng.granted(other.send(login)).prefix()).isNotEqualTo(ClaimSegment.address(3));
    }
}
