package io.nexus.server.service.access;

import static io.nexus.cluster.raft.SubmitFailure.CREDENTIAL_ENDED;
import static io.nexus.cluster.raft.SubmitFailure.CREDENTIAL_UNCONFIRMED;
import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.cluster.membership.PeerReport;
import io.nexus.cluster.raft.Author;
import io.nexus.statemachine.model.Credential;
import io.nexus.statemachine.model.Role;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Covers the decisions of {@link RevocationFence} for each state of a node's catalogue. */
final class RevocationFenceTest {
    private static final Duration WINDOW = Duration.ofMinutes(1);
    private static final long NOW = 10_000_000;
    private static final int SEGMENT = 1;
    private static final Credential KEY = Credential.configuredAdmin("ab".repeat(32));
    private static final Author ALLOCATING = new Author(Author.idOf(KEY), false);
    private static final Author ADMINISTERING = new Author(Author.idOf(KEY), true);

    private List<Credential> credentials = List.of();
    private List<PeerReport> reports = List.of();
    private long stalenessMillis;
    private final RevocationFence fence = new RevocationFence(
            new RevocationFence.Sources(
                    () -> credentials, () -> stalenessMillis, () -> reports, () -> Instant.ofEpochMilli(NOW), () -> 0),
            WINDOW);

    @Test
    void revokedOrExpiredCredential_isRefusedByEveryLeader() {
        assertThat(fence.failure(ALLOCATING, SEGMENT)).isNull();
        for (Credential ended : List.of(KEY.withTimes(5, 0, NOW + 50), KEY.withTimes(5, NOW, 0))) {
            credentials = List.of(ended);
            assertThat(fence.failure(ALLOCATING, SEGMENT)).isEqualTo(CREDENTIAL_ENDED);
            assertThat(fence.failure(ADMINISTERING, META_SEGMENT)).isEqualTo(CREDENTIAL_ENDED);
        }
        credentials = List.of(KEY.withTimes(5, NOW + 1, 0));
        assertThat(fence.failure(ALLOCATING, SEGMENT)).isNull();
    }

    @Test
    void commonNameThatIsGrantedAgain_hasAnotherId() {
        Credential first = new Credential(
                "bng", Credential.Kind.CERTIFICATE, List.of("cn"), Role.BNG, Credential.Limits.NONE, 0, 1, 0, 2);
        Credential second = first.withTimes(3, 0, 0);
        credentials = List.of(first, second);

        assertThat(fence.failure(new Author(Author.idOf(first), false), SEGMENT))
                .isEqualTo(CREDENTIAL_ENDED);
        assertThat(fence.failure(new Author(Author.idOf(second), false), SEGMENT))
                .isNull();
    }

    @Test
    void staleLeader_allocatesWithinTheWindow_butAdministersNothing() {
        stalenessMillis = RevocationFence.CURRENT.toMillis();
        assertThat(fence.failure(ADMINISTERING, SEGMENT)).isNull();
        stalenessMillis++;
        assertThat(fence.failure(ADMINISTERING, SEGMENT)).isEqualTo(CREDENTIAL_UNCONFIRMED);
        stalenessMillis = WINDOW.toMillis();
        assertThat(fence.failure(ALLOCATING, SEGMENT)).isNull();
        stalenessMillis++;
        assertThat(fence.failure(ALLOCATING, SEGMENT)).isEqualTo(CREDENTIAL_UNCONFIRMED);
        assertThat(fence.failure(Author.NONE, SEGMENT)).isNull();
    }

    @Test
    void staleLeader_believesAPeer_untilItIsCurrentAgain() {
        reports = List.of(report(Set.of(ALLOCATING.credentialId())));
        stalenessMillis = 5_000;
        assertThat(fence.failure(ALLOCATING, SEGMENT)).isEqualTo(CREDENTIAL_ENDED);
        assertThat(fence.hasEndedElsewhere(KEY)).isTrue();

        stalenessMillis = 0; // The peer's report is old, and an admin has since lifted the expiry.
        assertThat(fence.failure(ALLOCATING, SEGMENT)).isNull();
        assertThat(fence.hasEndedElsewhere(KEY)).isFalse();
    }

    @Test
    void leaderThatHasNotCaughtUpSinceItsStart_hasNoWindow() {
        stalenessMillis = -1;
        assertThat(fence.failure(ALLOCATING, SEGMENT)).isEqualTo(CREDENTIAL_UNCONFIRMED);
    }

    @Test
    void peersHearOfAnEnd_forLongerThanTheWindow() {
        Credential old = Credential.configuredAdmin("cd".repeat(32)).withTimes(1, 0, 2);
        Credential expiresLater = Credential.configuredAdmin("ef".repeat(32)).withTimes(1, NOW + 1, 0);
        credentials = List.of(old, expiresLater, KEY.withTimes(1, 0, NOW - 2 * WINDOW.toMillis()));

        assertThat(fence.recentlyEnded()).containsExactly(ALLOCATING.credentialId());
    }

    @Test
    void recordWrite_failsOnAStaleNode_unlessItIsWithinTheWindow() {
        stalenessMillis = 5_000;
        assertThat(fence.confirm(ALLOCATING, 0)).isCompleted();
        assertThatThrownBy(() -> fence.confirm(ADMINISTERING, 0).join()).hasMessageContaining("cannot tell");
    }

    @Test
    void credentialId_neverChanges() {
        assertThat(Author.idOf(KEY)).isEqualTo(0x544cc8e1f3802265L);
    }

    private static PeerReport report(Set<Long> ended) {
        return new PeerReport("peer", 0, Set.of(), Map.of(), Map.of(), ended, false, false, false, false, List.of());
    }
}
