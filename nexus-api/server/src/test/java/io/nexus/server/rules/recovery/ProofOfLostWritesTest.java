package io.nexus.server.rules.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cluster.raft.Author;
import io.nexus.crdt.Position;
import io.nexus.crdt.Token;
import io.nexus.server.local.LocalCluster;
import io.nexus.server.radius.http.RadiusHttpTestBase;
import io.nexus.server.radius.http.RadiusLine;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.access.Scope;
import io.nexus.server.service.pool.LostWriteAlarm;
import io.nexus.statemachine.model.Credential.Limits;
import io.nexus.statemachine.model.Grants;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Role;
import io.nexus.statemachine.storage.SegmentStore;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which Class attributes and tokens make a pool learn. The pool's sessions report every minute. */
class ProofOfLostWritesTest extends RadiusHttpTestBase {
    private static final int TAG = 42;
    private static final String UPDATE = "Interim-Update";
    private int users;

    @BeforeEach
    void createPool() {
        http.cluster.router.clusterTag(TAG);
        http.pool("p", "10.1.0.0/27", "\"ttl\":180");
        user().up();
    }

    private RadiusLine user() {
        return line("user" + ++users, users).query("pool_id=p");
    }

    private RadiusLine withClass() {
        RadiusLine line = user().up();
        return line.with("Class", line.classValue());
    }

    private PoolEntry pool() {
        return http.cluster.directory.byId("p");
    }

    /** Returns the task that puts the segment's present rows back. */
    private Runnable snapshot() {
        SegmentStore store = http.cluster.store.segment(pool().segment());
        Position position = store.position();
        Map<byte[], byte[]> rows = new TreeMap<>(Arrays::compareUnsigned);
        store.scan(new byte[0], rows::put);
        return () -> {
            // A running store refuses to go back in its log, so only the rows, the sequence number and the clock
            // return.
            Position back = position.atLog(position.term(), store.position().index() + 1, position.clockMillis());
            try (SegmentStore.Install install = store.install()) {
                rows.forEach(install::put);
                install.finish(back);
            }
            http.cluster.router.reload();
        };
    }

    private boolean hasLostWrites() {
        return http.cluster.directory.learning(pool().instance()) != null;
    }

    @ParameterizedTest
    @ValueSource(strings = {UPDATE, "Stop"})
    void classOfAForgottenLease_startsTheLearningOfItsPoolAlone(String type) {
        Runnable rollBack = snapshot();
        RadiusLine forgotten = withClass();
        rollBack.run();

        forgotten.report(type);

        assertThat(user().access().text("reason")).isEqualTo("SEGMENT_RECOVERING");
        assertThat(http.get("/api/v1/alerts").body())
                .contains("had a Class attribute", "nexus pool resume p --accept-risk");
        assertThat(line("ann", 99).query("pool_id=v4").access().status()).isEqualTo(200);
    }

    @Test
    void proofInOnePool_delaysOnlyTheGrowthOfThatPool() {
        Runnable rollBack = snapshot();
        RadiusLine forgotten = withClass();
        rollBack.run();
        forgotten.report(UPDATE);

        for (int i = 0; i < 4; i++) { // consecutive pools lie in different segments
            http.pool("other" + i, "10.3." + i + ".0/29", "\"ttl\":180");
            assertThat(user().query("pool_id=other" + i).access().status()).isEqualTo(200);
        }
        http.send("PATCH", "/api/v1/pools/p", "{\"cidr\":\"10.1.0.0/26\"}");
        assertThat(http.get("/api/v1/pools/p").body()).contains("new addresses wait");
    }

    @Test
    void classFromTheGapInTheLog_isProof_afterThePoolHasPassedItsGeneration() {
        Runnable rollBack = snapshot();
        http.cluster.passSeconds(60);
        withClass();
        withClass();
        RadiusLine forgotten = withClass();
        http.cluster.passSeconds(60);
        rollBack.run();
        user().up().stop();
        user().up().stop();
        assertThat(hasLostWrites()).isFalse();

        forgotten.report(UPDATE);

        assertThat(hasLostWrites()).isTrue();
    }

    @Test
    void furtherProofOfTheSameLoss_doesNotStartTheLearningAgain() {
        Runnable rollBack = snapshot();
        RadiusLine first = withClass();
        RadiusLine second = withClass();
        rollBack.run();
        first.report(UPDATE);
        http.post("/api/v1/pools/p/repair", "{\"action\":\"complete\"}");
        http.cluster.passSeconds(1);

        second.report(UPDATE);

        assertThat(user().access().status()).isEqualTo(200);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 86_400})
    void latePacketOfAStoppedSession_isNoProof_withOrWithoutHistory(int historySeconds) {
        assertThat(http.send(
                                "PATCH",
                                "/api/v1/pools/p",
                                "{\"hold_seconds\":0,\"history_seconds\":" + historySeconds + "}")
                        .status())
                .isEqualTo(200);
        RadiusLine stopped = withClass().stop();
        stopped.report(UPDATE);
        http.cluster.passSeconds(200_000);

        stopped.accounting(UPDATE);

        assertThat(hasLostWrites()).isFalse();
    }

    @Test
    void classOfAnotherCluster_isNoProof() {
        Runnable rollBack = snapshot();
        RadiusLine foreign = withClass();
        rollBack.run();
        http.cluster.router.clusterTag(TAG + 1);

        foreign.report(UPDATE);

        assertThat(hasLostWrites()).isFalse();
    }

    @Test
    void classWithOneWrongCharacter_isNoProof() {
        RadiusLine running = withClass();
        byte[] intact = HexFormat.of().parseHex(running.classValue().substring(2));

        for (int i = 0; i < intact.length; i++) {
            byte[] damaged = intact.clone();
            damaged[i] = (byte) (intact[i] == 'P' ? 'Q' : 'P');
            running.with("Class", "0x" + HexFormat.of().formatHex(damaged)).accounting(UPDATE);
        }

        assertThat(hasLostWrites()).isFalse();
    }

    @Test
    void tokenWithOneWrongCharacter_isNotOfThisCluster() {
        Token token = new Token(pool().segment(), 1, 52).issuedBy(TAG);
        String text = token.encode();
        assertThat(Token.decode(text).orElseThrow().isIssuedBy(TAG)).isTrue();

        for (int i = 0; i < text.length(); i++) {
            for (char wrong = '-'; wrong <= 'z'; wrong++) {
                String mistyped = text.substring(0, i) + wrong + text.substring(i + 1);
                assertThat(Token.decode(mistyped).filter(other -> !other.equals(token) && other.isIssuedBy(TAG)))
                        .isEmpty();
            }
        }
    }

    @ParameterizedTest
    @EnumSource(Role.class)
    void token_isProofOnlyFromARoleThatMayAllocate(Role role) {
        CallContext caller = http.cluster.contexts.create(Scope.ALL, Author.NONE, role, LocalCluster.deadlineNanos());
        try (LostWriteAlarm alarm =
                new LostWriteAlarm(http.cluster.router, http.cluster.pools.replicaFreshness(), http.cluster.contexts)) {
            alarm.onUnreachedToken(new Token(pool().segment(), 1, 1_000).issuedBy(TAG), "p", caller)
                    .join();
        }

        assertThat(hasLostWrites())
                .isEqualTo(List.of(Role.BNG, Role.PROVISIONER, Role.ADMIN).contains(role));
    }

    @Test
    void token_isProofOnlyOnce_ifThisClusterHasIssuedIt_andThePoolIsInTheCallersScope() {
        Token token = new Token(pool().segment(), 1, 1_000);
        CallContext tenant = http.cluster.contexts.create(
                Scope.of(
                        new Limits(List.of("pd"), List.of(), List.of(), Grants.NONE, ""),
                        http.cluster.directory,
                        http.cluster.catalogueDirectory.catalogueDirectory()),
                LocalCluster.deadlineNanos());
        try (LostWriteAlarm alarm =
                new LostWriteAlarm(http.cluster.router, http.cluster.pools.replicaFreshness(), http.cluster.contexts)) {
            alarm.onUnreachedToken(token, "p", LocalCluster.deadline()).join();
            alarm.onUnreachedToken(token.issuedBy(TAG + 1), "p", LocalCluster.deadline())
                    .join();
            alarm.onUnreachedToken(token.issuedBy(TAG), null, tenant).join();
            assertThat(hasLostWrites()).isFalse();

            alarm.onUnreachedToken(token.issuedBy(TAG), "p", LocalCluster.deadline())
                    .join();
            assertThat(user().access().text("reason")).isEqualTo("SEGMENT_RECOVERING");

            http.post("/api/v1/pools/p/repair", "{\"action\":\"complete\"}");
            alarm.onUnreachedToken(new Token(pool().segment(), 1, 1_001).issuedBy(TAG), "p", LocalCluster.deadline())
                    .join();
            assertThat(user().access().status()).isEqualTo(200);
        }
    }
}
