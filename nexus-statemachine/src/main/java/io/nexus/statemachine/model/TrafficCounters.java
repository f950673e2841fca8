package io.nexus.statemachine.model;

/**
 * The octet counters of an Interim-Update. They travel with the lease so that the report needs no write of the session record. No
 * decision of the allocator reads them. Needs feature level 6.
 *
 * @param atSeconds when the node received the report, in seconds since the epoch
 */
public record TrafficCounters(long atSeconds, long inputOctets, long outputOctets) {
    public static final TrafficCounters NONE = new TrafficCounters(0, 0, 0);

    public TrafficCounters {
        if (atSeconds < 0
                || inputOctets < 0
                || outputOctets < 0
                || (atSeconds == 0 && (inputOctets | outputOctets) != 0)) {
            throw new IllegalArgumentException("A traffic counter or its time is out of range");
        }
    }

    public boolean isNone() {
        return atSeconds == 0;
    }
}
