package io.nexus.cluster.raft.workaround;

import io.nexus.cluster.raft.HostedGroup;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.stream.Stream;
import org.apache.ratis.grpc.server.GrpcLogAppender;

/** Finds the log appenders of a leader, which Ratis does not expose. */
public final class Appenders {
    private Appenders() {}

    public static PromptAppender first(HostedGroup leader) throws ReflectiveOperationException {
        Object leaderState = call(call(leader.division(), "getRole"), "getLeaderStateNonNull");
        return (PromptAppender)
                ((Stream<?>) call(leaderState, "getLogAppenders")).findFirst().orElseThrow();
    }

    /** Does what the request timeout does. A poll could miss the moment between a real timeout and the resend. */
    static void forgetPendingRequests(PromptAppender appender) throws ReflectiveOperationException {
        Field field = GrpcLogAppender.class.getDeclaredField("pendingRequests");
        field.setAccessible(true);
        call(field.get(appender), "clear");
    }

    static <T> T field(PromptAppender appender, String name, Class<T> type) throws ReflectiveOperationException {
        Field field = PromptAppender.class.getDeclaredField(name);
        field.setAccessible(true);
        return type.cast(field.get(appender));
    }

    private static Object call(Object target, String name) throws ReflectiveOperationException {
        Method method = target.getClass().getDeclaredMethod(name);
        method.setAccessible(true);
        return method.invoke(target);
    }
}
