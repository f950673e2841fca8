package io.nexus.statemachine.model;

/**
 * One seat of one segment on its way from a node to another, as the meta group's log has it. A seat may also come from
 * nowhere (the group grows) or go nowhere (it shrinks).
 *
 * @param id of the move, never issued again
 * @param from node id; empty: the group grows
 * @param to node id; empty: the group shrinks
 * @param beganMillis by the state's clock
 */
public record SeatMove(long id, int segment, String from, String to, Phase phase, long beganMillis) {

    /** How far it is. Each phase can be carried out again from its beginning. Codes are durable. */
    public enum Phase {
        /** The new node starts an empty member, which cannot vote. */
        PREPARE(1),
        /** The plan names the new members; the group's leader takes the new one in and lets the old one go. */
        SWITCH(2),
        /** The old node stops its member and deletes its log. */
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

    public SeatMove {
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

    /** Whether the move is over with this phase. */
    public boolean isLast() {
        return phase == (grows() ? Phase.SWITCH : Phase.RETIRE);
    }

    public boolean concerns(String nodeId) {
        return from.equals(nodeId) || to.equals(nodeId);
    }

    public SeatMove at(Phase next) {
        return new SeatMove(id, segment, from, to, next, beganMillis);
    }

    /** With one node in another's place. */
    public SeatMove renamed(String oldNodeId, String newNodeId) {
        return new SeatMove(
                id,
                segment,
                from.equals(oldNodeId) ? newNodeId : from,
                to.equals(oldNodeId) ? newNodeId : to,
                phase,
                beganMillis);
    }
}
