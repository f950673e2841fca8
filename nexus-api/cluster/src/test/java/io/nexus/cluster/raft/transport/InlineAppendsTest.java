package io.nexus.cluster.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.util.Map;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The leader of term 3 continues its log after entry 7. Any call that the stubs lack, such as one that locks, fails the test. */
final class InlineAppendsTest {
    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "a follower that is up to date,        true,  3, 3, 7, true",
        "a candidate in its pre-vote,          false, 3, 3, 7, false",
        "a follower that has to store a term,  true,  2, 3, 7, false",
        "a follower that is storing a vote,    true,  4, 3, 7, false",
        "the first entry of a term,            true,  3, 2, 7, false",
        "a follower whose disk is behind,      true,  3, 3, 6, false",
        "a request that repeats entries,       true,  3, 3, 8, false"
    })
    void onlyARequestThatCannotBlock_isRoutine(
            String name, boolean isFollower, long term, long previousTerm, long flushIndex, boolean isRoutine) {
        RaftServer.Division replica = stub(
                RaftServer.Division.class,
                Map.of(
                        "getInfo", stub(DivisionInfo.class, Map.of("isFollower", isFollower, "getCurrentTerm", term)),
                        "getRaftLog", stub(RaftLog.class, Map.of("getFlushIndex", flushIndex)),
                        "getStateMachine", new BaseStateMachine()));
        AppendEntriesRequestProto request = AppendEntriesRequestProto.newBuilder()
                .setLeaderTerm(3)
                .setPreviousLog(
                        TermIndexProto.newBuilder().setTerm(previousTerm).setIndex(7))
                .build();

        assertThat(InlineAppends.isRoutine(request, replica)).as(name).isEqualTo(isRoutine);
    }

    private static <T> T stub(Class<T> type, Map<String, Object> results) {
        return type.cast(
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    assertThat(results).containsKey(method.getName());
                    return results.get(method.getName());
                }));
    }
}
