package io.nexus.statemachine.model;

/** What the cluster decided about a node of its roster; whether it answers is another matter. Codes are durable. */
public enum NodeStanding {
    /** Admitted; copies the segments, has no seats yet. */
    JOINING(1),
    /** May have seats and lead. */
    ACTIVE(2),
    /** Keeps its seats, leads nothing, gets nothing new. */
    DRAINING(3),
    /** Its seats move away; then it is off the roster. */
    LEAVING(4),
    /** Given up as dead by an operator: its seats are replaced without it; then it is off the roster. */
    REMOVED(5);

    private final int code;

    NodeStanding(int code) {
        this.code = code;
    }

    public int code() {
        return code;
    }

    /** Whether its seats stay. */
    public boolean keepsSeats() {
        return this == ACTIVE || this == DRAINING;
    }

    /** On its way out. */
    public boolean departs() {
        return this == LEAVING || this == REMOVED;
    }

    public static NodeStanding ofCode(int code) {
        for (NodeStanding standing : values()) {
            if (standing.code == code) {
                return standing;
            }
        }
        throw new IllegalArgumentException("Unknown membership state code " + code);
    }
}
