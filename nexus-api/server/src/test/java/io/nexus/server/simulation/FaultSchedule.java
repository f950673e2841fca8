package io.nexus.server.simulation;

import java.util.function.Consumer;

/** The outages, restarts and disasters of one {@link Model}, and the servers between its BNGs and the nodes. */
interface FaultSchedule {
    Limits limits();

    /** Takes a packet from the {@link Network}. */
    void receive(Packet packet, Consumer<Answer> bng);

    /** Lets the lines dial while the faults occur. */
    void run(Topology topology);

    /** False while a fault outlasts {@link #run}, such as the replay of a detail file. */
    default boolean isOver() {
        return true;
    }

    /** The operator corrects a slow lease clock, and ends the wait of each learning pool that cannot resume by itself. */
    default void resumeStalledPools() {}
}
