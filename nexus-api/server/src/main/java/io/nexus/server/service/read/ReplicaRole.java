package io.nexus.server.service.read;

import io.nexus.cluster.raft.RaftGroupView.GroupState;
import java.util.Locale;

/** The role of the replica that served a read. The names are part of the API. */
public enum ReplicaRole {
    /** The leader of the segment. */
    OWNER,
    /** A voting replica that does not lead. */
    MEMBER,
    /** A read replica, which the feed updates. */
    FOLLOWER,
    /** A replica of the records, which have no leader. */
    REPLICA;

    private final String text = name().toLowerCase(Locale.ROOT);

    static ReplicaRole of(GroupState raftGroup) {
        return raftGroup.leaderReady() ? OWNER : raftGroup.hosted() ? MEMBER : FOLLOWER;
    }

    /** Returns the name as it appears in responses. */
    public String text() {
        return text;
    }
}
