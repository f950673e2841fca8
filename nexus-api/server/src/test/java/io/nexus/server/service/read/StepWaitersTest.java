package io.nexus.server.service.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cluster.replication.FeedListener;
import io.nexus.crdt.Branches.Coverage;
import io.nexus.crdt.Position;
import io.nexus.crdt.Step;
import io.nexus.crdt.Token;
import io.nexus.server.service.TestLog;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.rows.NexusIndexRule;
import io.nexus.statemachine.storage.InMemoryNodeStore;
import java.util.List;
import org.junit.jupiter.api.Test;

class StepWaitersTest {
    private static final PoolEntry POOL = TestLog.pool("v4", "100.64.0.0/24", 1, 1);

    private final InMemoryNodeStore store = new InMemoryNodeStore(new NexusIndexRule());
    private final TestLog log = new TestLog(1, store, FeedListener.all(List.of()));

    /** Others have to hear of it first: what is kept in memory belongs to the rows. */
    @Test
    void whatIsStored_isNotReachedBeforeItWasToldOf() {
        PositionWaiters waiters = new PositionWaiters(store, 1);
        Step open = log.open(POOL);
        assertThat(waiters.await(token(open), 0)).isCompletedWithValue(Coverage.NOT_YET);
        waiters.onInstalled(1);
        assertThat(waiters.await(token(open), 0)).isCompletedWithValue(Coverage.SATISFIED);
        assertThat(waiters.await(token(log.allocate(POOL, "alice")), 0)).isCompletedWithValue(Coverage.NOT_YET);
    }

    @Test
    void whatWasThereAtTheStart_isReached() {
        Step open = log.open(POOL);
        PositionWaiters waiters = new PositionWaiters(store, 1);
        assertThat(waiters.await(token(open), 0)).isCompletedWithValue(Coverage.SATISFIED);
    }

    /** Its first entry may be one that changes nothing: no step follows. */
    @Test
    void copyThatBeganEmpty_isLevelWithAnEmptyOwner() {
        PositionWaiters waiters = new PositionWaiters(store, 1);
        Position genesis = Position.start(1, 1, 7);
        store.segment(1).commit(genesis, List.of());
        assertThat(waiters.await(new Token(1, genesis.incarnation(), genesis.seq()), 0))
                .isCompletedWithValue(Coverage.SATISFIED);
    }

    private static Token token(Step step) {
        return new Token(step.stream(), step.after().incarnation(), step.after().seq());
    }
}
