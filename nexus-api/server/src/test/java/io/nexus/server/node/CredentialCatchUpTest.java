package io.nexus.server.node;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cluster.membership.ClusterView;
import io.nexus.server.local.LocalCluster;
import io.nexus.server.service.access.CredentialDirectory;
import io.nexus.server.service.access.CredentialReplica.State;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.rows.NexusIndexRule;
import io.nexus.statemachine.storage.InMemoryNodeStore;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class CredentialCatchUpTest {
    private final LocalCluster cluster = new LocalCluster();
    private final CredentialDirectory stored = new CredentialDirectory(cluster.store);
    private long nanos;
    private long metaStalenessMillis = -1;
    private ClusterView.State voters = ClusterView.State.UP;

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void catchUp_needsEveryChangeFromBeforeTheStart_inTheDirectory_andIsFinal() {
        CredentialCatchUp catchUp = start(stored);
        catchUp.onJoined();
        pass(Duration.ofSeconds(2));
        metaStalenessMillis = 2_001;
        assertThat(catchUp.state()).isEqualTo(State.CATCHING_UP);

        metaStalenessMillis = 5;
        cluster.router
                .submit(
                        META_SEGMENT,
                        1,
                        new Command.IssueToken("t", cluster.clockMillis.get() + 1_000),
                        LocalCluster.deadlineNanos())
                .join();
        assertThat(catchUp.state()).as("only the store has the change").isEqualTo(State.CATCHING_UP);
        stored.onInstalled(META_SEGMENT);
        assertThat(catchUp.state()).isEqualTo(State.CAUGHT_UP);
        assertThat(catchUp.isRecent()).isTrue();

        metaStalenessMillis = 60_000;
        assertThat(catchUp.state()).isEqualTo(State.CAUGHT_UP);
        assertThat(catchUp.isRecent()).isFalse();
    }

    @Test
    void restartedNodeWithoutAQuorum_fallsBackAfterTheShortWait_untilItCatchesUp() {
        voters = ClusterView.State.DOWN;
        CredentialCatchUp catchUp = start(stored);
        pass(CredentialCatchUp.WAIT_WITHOUT_QUORUM);
        assertThat(catchUp.hasCatalogue()).isFalse();
        catchUp.onJoined();
        assertThat(catchUp.hasCatalogue()).isTrue();
        assertThat(catchUp.state()).isEqualTo(State.CATCHING_UP);

        pass(CredentialCatchUp.WAIT_WITHOUT_QUORUM);
        assertThat(catchUp.state()).isEqualTo(State.OUTDATED);
        voters = ClusterView.State.UP;
        assertThat(catchUp.state()).isEqualTo(State.OUTDATED);
        metaStalenessMillis = 0;
        assertThat(catchUp.state()).isEqualTo(State.CAUGHT_UP);
    }

    @Test
    void restartedNodeWithAQuorum_fallsBackOnlyAfterTheLongWait() {
        CredentialCatchUp catchUp = start(stored);
        catchUp.onJoined();
        pass(CredentialCatchUp.WAIT_MAX.minusMillis(1));
        assertThat(catchUp.state()).isEqualTo(State.CATCHING_UP);
        pass(Duration.ofMillis(1));
        assertThat(catchUp.state()).isEqualTo(State.OUTDATED);
    }

    @Test
    void emptyNode_hasNothingToFallBackOn() {
        CredentialCatchUp catchUp = start(new CredentialDirectory(new InMemoryNodeStore(new NexusIndexRule())));
        assertThat(catchUp.state()).isEqualTo(State.CATCHING_UP);
        pass(CredentialCatchUp.WAIT_WITHOUT_QUORUM);
        assertThat(catchUp.state()).isEqualTo(State.EMPTY);

        catchUp.onJoined();
        assertThat(catchUp.state()).isEqualTo(State.CATCHING_UP);
        assertThat(catchUp.hasCatalogue()).isFalse();
        pass(CredentialCatchUp.WAIT_MAX);
        assertThat(catchUp.state()).isEqualTo(State.EMPTY);
        assertThat(catchUp.hasCatalogue()).isFalse();
    }

    private void pass(Duration time) {
        nanos += time.toNanos();
    }

    private CredentialCatchUp start(CredentialDirectory directory) {
        ClusterView view = new ClusterView() {
            @Override
            public String selfId() {
                return LocalCluster.NODE;
            }

            @Override
            public ClusterPlan plan() {
                return LocalCluster.plan();
            }

            @Override
            public Liveness liveness(String nodeId) {
                return new Liveness(voters, 0);
            }

            @Override
            public long stalenessMillis(int segment) {
                return metaStalenessMillis;
            }
        };
        return new CredentialCatchUp(directory, view, () -> nanos);
    }
}
