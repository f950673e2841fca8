package io.nexus.api.raft.workaround;

import io.nexus.api.raft.HostedGroup;
import java.lang.reflect.Method;
import java.util.stream.Stream;

/** Finds the log appenders of a leader, which Ratis does not expose. */
final class Appenders {
    private Appenders() {}

    static PromptAppender first(HostedGroup leader) throws ReflectiveOperationException {
        Object leaderState = call(call(leader.division(), "getRole"), "getLeaderStateNonNull");
        return (PromptAppender)
                ((Stream<?>) call(leaderState, "getLogAppenders")).findFirst().orElseThrow();
    }

    private static Object call(Object target, String name) throws ReflectiveOperationException {
        Method method = target.getClass().getDeclaredMethod(name);
        method.setAccessible(true);
        return method.invoke(target);
    }
}
