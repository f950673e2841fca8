package io.nexus.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.server.service.Idempotency;
import io.nexus.statemachine.model.Credential.Limits;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Reason;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A BNG that renews releases through a pool group without naming the address. Each of the group's two pools has one address. */
class GroupReleaseSequencesTest {
    private static final String GROUP = "v4";
    private static final int LEASE_SECONDS = 600;

    private SimulatedCluster cluster;
    private List<String> pools;
    private int requests;

    @AfterEach
    void close() {
        cluster.close();
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void releaseOfTheLeaseInAnotherPool_isRefused(boolean isOneSegment) {
        open(isOneSegment);
        ApiReply earlier = call(ApiRequest.allocate("ann", GROUP, "a"));
        String first = earlier.allocation().getPoolId();
        setMembers(pools.stream().filter(pool -> !pool.equals(first)).toList());
        ApiReply running = call(ApiRequest.allocate("ann", GROUP, "a"));
        assertThat(running.address()).isNotEqualTo(earlier.address());
        assertThat(running.allocation().getGeneration())
                .isEqualTo(earlier.allocation().getGeneration());
        earlier = call(ApiRequest.renew(earlier.allocation(), first, "a"));
        running = call(ApiRequest.renew(running.allocation(), GROUP, "a"));

        assertThat(call(ApiRequest.release(earlier.allocation(), GROUP, "a", earlier.token()))
                        .refusal())
                .isEqualTo(Reason.INVALID_FIELD);
        assertThat(call(ApiRequest.release(earlier.allocation(), GROUP, "a", ""))
                        .refusal())
                .isEqualTo(Reason.INVALID_FIELD);

        running = call(ApiRequest.renew(running.allocation(), GROUP, "a"));
        assertThat(running.refusal()).isNull();
        release(running); // its token fits no other lease
        assertThat(newcomer(running).refusal()).isNull();
        assertThat(call(ApiRequest.release(earlier.allocation(), first, "a", earlier.token())))
                .isEqualTo(ApiReply.DONE);
    }

    /** The earlier lease has the generation that the running session's lease had before its move. */
    @ParameterizedTest
    @CsvSource({"true", "false"})
    void releaseWithAnotherGeneration_leavesTheRunningSessionItsLease(boolean isOneSegment) {
        open(isOneSegment);
        ApiReply earlier = call(ApiRequest.allocate("ann", GROUP, "a"));
        String first = earlier.allocation().getPoolId();
        setMembers(pools.stream().filter(pool -> !pool.equals(first)).toList());
        call(ApiRequest.allocate("ann", GROUP, "b"));
        ApiReply running = call(ApiRequest.allocate("ann", GROUP, "a"));

        call(ApiRequest.release(earlier.allocation(), GROUP, "a", earlier.token()));

        assertThat(call(ApiRequest.renew(running.allocation(), GROUP, "a")).refusal())
                .isNull();
    }

    @ParameterizedTest
    @CsvSource({"true, false", "true, true", "false, false", "false, true"})
    void ordinaryRelease_freesTheAddress(boolean isOneSegment, boolean renews) {
        open(isOneSegment);
        List<ApiReply> sessions = Stream.of("ann", "eve")
                .map(subscriber -> call(ApiRequest.allocate(subscriber, GROUP, "a")))
                .map(grant -> renews ? call(ApiRequest.renew(grant.allocation(), GROUP, "a")) : grant)
                .toList();

        sessions.forEach(this::release);

        assertThat(sessions)
                .allSatisfy(session -> assertThat(newcomer(session).refusal()).isNull());
    }

    /** The seed decides the ids of the pools, and with them their segments. */
    private void open(boolean isOneSegment) {
        for (long seed = 1; ; seed++) {
            Run run = new Run(new Setup(
                    seed,
                    Population.IDENTIFIED,
                    PoolSize.SMALL,
                    random -> new Model(false, true, Set.of(), false, false),
                    random -> Faults.NONE));
            cluster = new SimulatedCluster(run, new Outages(run));
            Isp.source(
                    run, cluster, PoolSettings.DEFAULT, GROUP, List.of("10.0.0.0/30", "10.0.1.0/30"), 0, LEASE_SECONDS);
            pools = cluster.pools().stream().map(pool -> pool.spec().id()).toList();
            if ((cluster.pools().stream().map(PoolEntry::segment).distinct().count() == 1) == isOneSegment) {
                return;
            }
            cluster.close();
        }
    }

    private void setMembers(List<String> members) {
        SimulatedNode node = cluster.nodes().get(0);
        cluster.await(node.catalogue.groups().update(GROUP, members, -1, Idempotency.NONE, node.context()));
    }

    private void release(ApiReply session) {
        assertThat(call(ApiRequest.release(session.allocation(), GROUP, "a", session.token())))
                .isEqualTo(ApiReply.DONE);
    }

    /** Asks for the only address of the session's pool. */
    private ApiReply newcomer(ApiReply session) {
        return call(ApiRequest.allocate("bob", session.allocation().getPoolId(), "c"));
    }

    private ApiReply call(ApiRequest request) {
        CompletableFuture<ApiReply> reply =
                request.serve(cluster.nodes().get(0), Limits.NONE, "request-" + requests++, 0);
        cluster.run(2_000);
        return reply.getNow(null);
    }
}
