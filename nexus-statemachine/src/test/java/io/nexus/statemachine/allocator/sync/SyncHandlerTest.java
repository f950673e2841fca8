package io.nexus.statemachine.allocator.sync;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.allocator.ClaimSegment;
import io.nexus.statemachine.allocator.TestBng;
import io.nexus.statemachine.allocator.TestSegment;
import io.nexus.statemachine.command.SyncCommand;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.TableToken;
import org.junit.jupiter.api.Test;

/** Tests which tables and answers of a BNG may end its claims. */
final class SyncHandlerTest {
    private final ClaimSegment pool = new ClaimSegment();
    private final TestSegment segment = pool.segment;
    private final TestBng bng = pool.bng("bng-1");

    /** Each process knows only its own sessions, so the second cannot say that a session of the first has ended. */
    @Test
    void denialByASecondProcess_keepsTheAddressClaimed() {
        TestBng rival = bng.otherProcess();
        bng.list();
        Allocation ann = bng.allocate("ann");
        rival.call();
        pool.releaseByOperator(ann);
        assertThat(bng.call().asked()).containsExactly(ann.prefix());

        assertThat(rival.deny(ann).page()).isEqualTo(SyncCommand.PageResult.TAKEN);

        assertThat(pool.fill()).hasSize(3).doesNotContain(ann.prefix());
        assertThat(bng.call().asked()).containsExactly(ann.prefix());
    }

    @Test
    void denialByTheOnlyProcess_endsTheClaim() {
        bng.list();
        Allocation ann = bng.allocate("ann");
        pool.releaseByOperator(ann);

        bng.deny(ann);

        assertThat(pool.fill()).contains(ann.prefix());
    }

    /** A lost write may have granted an address after the BNG read such a table. */
    @Test
    void tableThatWasReadBeforeLostWritesEnded_endsNoClaim_andIsRequestedAgain() {
        bng.list();
        Allocation ann = bng.allocate("ann");
        TableToken early = bng.token();
        pool.loseWrites();

        assertThat(bng.list(early).wantsTable()).isTrue();
        assertThat(pool.isLeased(ann)).isTrue();

        assertThat(bng.list().wantsTable()).isFalse();
        assertThat(pool.isLeased(ann)).isFalse();
    }
}
