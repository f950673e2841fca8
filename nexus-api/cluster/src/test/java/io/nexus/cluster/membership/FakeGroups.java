package io.nexus.cluster.membership;

import io.nexus.cluster.raft.RaftGroupView;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Groups whose state a test sets. */
public final class FakeGroups implements RaftGroupView {
    private final Map<Integer, GroupState> states = new ConcurrentHashMap<>();

    public void leads(int segment, long term, String self, List<String> members) {
        states.put(segment, new GroupState(segment, true, true, term, self, members, Condition.LIVE));
    }

    public void follows(int segment, long term, @Nullable String leader, List<String> members) {
        states.put(segment, new GroupState(segment, true, false, term, leader, members, Condition.LIVE));
    }

    public void installs(int segment) {
        states.put(segment, new GroupState(segment, true, false, 1, null, List.of(), Condition.INSTALLING));
    }

    public void gone(int segment) {
        states.remove(segment);
    }

    @Override
    public GroupState group(int segment) {
        return states.getOrDefault(
                segment, new GroupState(segment, false, false, 0, null, List.of(), Condition.UNHOSTED));
    }

    @Override
    public @Nullable String leader(int segment) {
        return group(segment).leaderId();
    }
}
