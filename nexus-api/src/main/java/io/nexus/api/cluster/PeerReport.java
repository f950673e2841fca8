package io.nexus.api.cluster;

import io.nexus.api.peer.v1.Head;
import io.nexus.api.peer.v1.HeartbeatReply;
import io.nexus.api.peer.v1.Progress;
import io.nexus.crdt.Digest;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The state that a peer reported in its latest heartbeat reply.
 *
 * @param receivedNanos when the reply arrived, by {@link System#nanoTime}
 * @param hosted the segments whose Raft group runs on the peer
 * @param led the segments for which the peer has confirmed its leadership
 * @param copies the peer's replica of each segment
 */
public record PeerReport(
        String nodeId, long receivedNanos, Set<Integer> hosted, Map<Integer, Led> led, Map<Integer, Copy> copies) {

    /**
     * The peer's leadership of one segment.
     *
     * @param seated whether the local node is in the Raft configuration, according to that leader
     * @param members the node ids in that configuration
     */
    public record Led(long term, boolean seated, Set<String> members) {
        public Led(long term, boolean seated) {
            this(term, seated, Set.of());
        }
    }

    /**
     * The state of the peer's replica of one segment.
     *
     * @param intact false while the replica is suspected to be corrupt or is being replaced
     * @param leader the node id of the leader according to the peer; null if it knows none
     * @param digest the digest of the replica's rows at {@code seq}; null if not reported
     */
    public record Copy(
            int incarnation,
            long seq,
            boolean intact,
            @Nullable String leader,
            long term,
            @Nullable Digest digest) {
        public Copy(int incarnation, long seq, boolean intact, @Nullable String leader, long term) {
            this(incarnation, seq, intact, leader, term, null);
        }
    }

    public static PeerReport of(HeartbeatReply reply, long receivedNanos) {
        Map<Integer, Led> led = new HashMap<>();
        for (Head head : reply.getHeadsList()) {
            led.put(head.getSegment(), new Led(head.getTerm(), head.getSeated(), Set.copyOf(head.getMembersList())));
        }
        Map<Integer, Copy> copies = new HashMap<>();
        for (Progress copy : reply.getProgressList()) {
            copies.put(
                    copy.getSegment(),
                    new Copy(
                            copy.getIncarnation(),
                            copy.getSeq(),
                            copy.getLive(),
                            copy.getLeader().isEmpty() ? null : copy.getLeader(),
                            copy.getTerm(),
                            new Digest(copy.getDigestHi(), copy.getDigestLo())));
        }
        return new PeerReport(
                reply.getNodeId(),
                receivedNanos,
                Set.copyOf(reply.getHostedList()),
                Map.copyOf(led),
                Map.copyOf(copies));
    }
}
