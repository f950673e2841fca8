package io.nexus.server.simulation;

import java.util.List;

/**
 * How often the network and the cluster misbehave in one run. All rates are probabilities.
 *
 * @param delay a packet or an answer takes up to {@link #TRANSIT_MILLIS_MAX}
 * @param loss a packet or an answer is lost
 * @param duplication a packet arrives twice
 * @param commandFailure a Raft command is slow, fails, is applied twice, or is applied without an answer
 * @param lagMillisMax how far a node's replica may be behind the leaders
 * @param recordsReplicate true: all nodes see a session record at once; false: no other node ever sees it
 */
record Faults(
        double delay,
        double loss,
        double duplication,
        double commandFailure,
        int lagMillisMax,
        boolean recordsReplicate) {
    static final int TRANSIT_MILLIS_MAX = 8_000;
    static final int COMMAND_DELAY_MILLIS_MAX = 1_500;
    private static final int LAG_MILLIS_MAX = 3_000;
    static final Faults NONE = new Faults(0, 0, 0, 0, 0, true);

    Faults withLongestLag() {
        return new Faults(delay, loss, duplication, commandFailure, LAG_MILLIS_MAX, recordsReplicate);
    }

    static Faults random(RandomStream random) {
        int lag = random.oneOf(List.of(0, 50, LAG_MILLIS_MAX));
        boolean records = random.chance(0.5);
        return switch (random.between(0, 4)) {
            case 0 -> new Faults(0, 0, 0, 0, lag, records);
            case 1 -> new Faults(0.3, 0, 0, 0, lag, records);
            case 2 -> new Faults(0.1, 0.05, 0.05, 0.02, lag, records);
            case 3 -> new Faults(0.3, 0.3, 0.2, 0, lag, records);
            default -> new Faults(0.3, 0.15, 0.2, 0.15, lag, records);
        };
    }
}
