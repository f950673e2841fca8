package io.nexus.api.service.read;

import io.nexus.api.raft.RaftGroupView.GroupState;
import java.util.Locale;

public enum ReplicaRole {
    OWNER,
    MEMBER,
    FOLLOWER,
    /** Of the records, which every node writes. */
    REPLICA;

    private final String text = name().toLowerCase(Locale.ROOT);

    static ReplicaRole of(GroupState raftGroup) {
        return raftGroup.leaderReady() ? OWNER : raftGroup.hosted() ? MEMBER : FOLLOWER;
    }

    /** As answers say it. */
    public String text() {
        return text;
    }
}
