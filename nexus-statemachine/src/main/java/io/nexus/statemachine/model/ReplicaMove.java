package io.nexus.statemachine.model;

/**
 * The move of a segment's voting replica from one node to another, as recorded by the meta group. A move
 * without a source grows the Raft group, and a move without a target shrinks it.
 *
 * @param id identifies the move and is never reused
 * @param from the source node id; empty if the group grows
 * @param to the target node id; empty if the group shrinks
 * @param beganMillis the start time, in the replicated state's clock
 */
public record ReplicaMove(long id, int segment, String from, String to, Phase phase, long beganMillis) {

    /** The progress of a move. Each phase can be repeated from its start. The codes are part of the durable format. */
    public enum Phase {
        /** The target node starts an empty Raft server for the group, which cannot vote yet. */
        PREPARE(1),
        /** The topology lists the new replicas, and the group's leader changes the Raft configuration to match. */
        SWITCH(2),
        /** The source node stops its replica and deletes its log. */
        RETIRE(3);

        private final int code;

        Phase(int code) {
            this.code = code;
        }

        public int code() {
            return code;
        }

        public static Phase ofCode(int code) {
            for (Phase phase : values()) {
                if (phase.code == code) {
                    return phase;
                }
            }
            throw new IllegalArgumentException("Unknown replica move phase code " + code);
        }
    }

    public ReplicaMove {
        if (from.equals(to)) {
            throw new IllegalArgumentException("A replica cannot move from node '" + from + "' to itself");
        }
    }

    public boolean grows() {
        return from.isEmpty();
    }

    public boolean shrinks() {
        return to.isEmpty();
    }

    /** Returns whether the current phase is the last one of this move. */
    public boolean isLast() {
        return phase == (grows() ? Phase.SWITCH : Phase.RETIRE);
    }

    /** Returns whether the node is the source or the target. */
    public boolean concerns(String nodeId) {
        return from.equals(nodeId) || to.equals(nodeId);
    }

    public ReplicaMove at(Phase next) {
        return new ReplicaMove(id, segment, from, to, next, beganMillis);
    }

    /** Returns this move with a replacement node substituted for the old one. */
    public ReplicaMove renamed(String oldNodeId, String newNodeId) {
        return new ReplicaMove(
                id,
                segment,
                from.equals(oldNodeId) ? newNodeId : from,
                to.equals(oldNodeId) ? newNodeId : to,
                phase,
                beganMillis);
    }
}
