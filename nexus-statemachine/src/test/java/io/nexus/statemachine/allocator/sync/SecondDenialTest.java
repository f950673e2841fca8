package io.nexus.statemachine.allocator.sync;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.allocator.ClaimSegment;
import io.nexus.statemachine.allocator.TestBng;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.TableToken;
import io.nexus.statemachine.rows.SyncRow;
import io.nexus.statemachine.rows.TableChecks;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One wrong table or answer must free no address. A test with a level also shows what feature level 4 does. */
final class SecondDenialTest {
    private final ClaimSegment pool = new ClaimSegment();
    private final TestBng bng = pool.bng("bng-1");

    @ParameterizedTest
    @ValueSource(ints = {FeatureLevel.LEVEL_4, FeatureLevel.LEVEL_5})
    void oneEmptyTable_freesNoAddress(int level) {
        ClaimSegment pool = new ClaimSegment(level);
        TestBng bng = pool.bng("bng-1");
        bng.list();
        Allocation ann = bng.allocate("ann");

        Outcome.Synchronized response = bng.list();

        assertThat(pool.isLeased(ann)).isFalse();
        assertThat(response.asked()).isEmpty();
        assertThat(pool.fill().contains(ann.prefix())).isEqualTo(level == FeatureLevel.LEVEL_4);
    }

    @Test
    void nextCall_asksAgain_andTheAnswerDecides() {
        bng.list();
        Allocation ann = bng.allocate("ann");
        Allocation bob = bng.allocate("bob");
        bng.list();

        List<Prefix> asked = bng.call().asked();
        bng.call(bng.page(bng.token(), List.of(bng.inUse(ann)), asked));

        assertThat(asked).containsExactly(ann.prefix(), bob.prefix());
        assertThat(pool.isLeased(ann)).isTrue();
        assertThat(pool.fill()).contains(bob.prefix()).doesNotContain(ann.prefix());
        assertThat(bng.call().asked()).isEmpty();
    }

    /** The first call leaves the deadlines alone, because a key with another scope has requested these leases. */
    @Test
    void oneTable_freesNoAddressWhoseLeaseStillHasADeadline() {
        Allocation ann = bng.allocate("ann");
        Allocation bob = bng.allocate("bob");

        bng.ofTenant(5).list(ann);

        assertThat(pool.fill()).doesNotContain(bob.prefix());
    }

    /** Both may stem from the same wrong reading. */
    @Test
    void denialWhoseTokenPrecedesTheFirstDenial_doesNotCount() {
        bng.list();
        Allocation ann = bng.allocate("ann");
        TableToken token = bng.token();
        TableToken ofResponse = bng.list(token).token();

        bng.call(bng.page(token, List.of(), List.of(ann.prefix())));
        bng.list(ofResponse);

        assertThat(pool.fill()).doesNotContain(ann.prefix());
    }

    @Test
    void tableThatListsTheSessionInBetween_startsTheCountAgain() {
        bng.list();
        Allocation ann = bng.allocate("ann");

        bng.list();
        bng.list(ann);
        bng.list();

        assertThat(pool.fill()).doesNotContain(ann.prefix());
    }

    @Test
    void releaseAfterTheFirstDenial_needsNoSecond() {
        bng.list();
        Allocation ann = bng.allocate("ann");
        bng.list();

        bng.release(ann);

        assertThat(pool.fill()).contains(ann.prefix());
    }

    /** The pool has no claim for a session of the lost period, so it cannot ask about it. */
    @ParameterizedTest
    @ValueSource(ints = {FeatureLevel.LEVEL_4, FeatureLevel.LEVEL_5})
    void learningPool_awaitsASecondTable(int level) {
        ClaimSegment pool = new ClaimSegment(level);
        TestBng bng = pool.bng("bng-1");
        TestBng other = pool.bng("bng-2");
        bng.list();
        Allocation ann = bng.allocate("ann");
        pool.beginLearning();

        bng.list(ann);
        pool.run(60, bng);

        assertThat(bng.call().wantsTable()).isEqualTo(level == FeatureLevel.LEVEL_5);
        assertThat(other.send(other.request(Identity.of("bob"), null, 0)) instanceof Outcome.Accepted)
                .isEqualTo(level == FeatureLevel.LEVEL_4);
        bng.list(ann);
        assertThat(other.allocate("cat").prefix()).isNotEqualTo(ann.prefix());
    }

    @Test
    void tableThatLacksMostSessions_isRecordedUnlessTheProcessIsNew() {
        bng.list();
        Stream.of("ann", "bob", "cat").forEach(bng::allocate);
        TestBng restarted = bng.otherProcess();
        restarted.call();
        pool.run(30, restarted);
        restarted.list();
        assertThat(row().complete().differences().removed()).isEqualTo(3);
        assertThat(row().checks().shrinkage()).isEqualTo(TableChecks.Shrinkage.NONE);

        Stream.of("ann", "bob", "cat").forEach(restarted::allocate);
        restarted.list();

        assertThat(row().checks().shrinkage().removed()).isEqualTo(3);
    }

    private SyncRow row() {
        return SyncRow.decode(pool.segment.rows.get(new SyncRow.Key("bng-1", 0).ofRow()));
    }
}
