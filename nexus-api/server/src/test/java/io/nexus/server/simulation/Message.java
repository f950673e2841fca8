package io.nexus.server.simulation;

import org.jspecify.annotations.Nullable;

/** One transmission from a BNG: a RADIUS {@link Packet}, or an attempt of an {@link ApiRequest}. */
interface Message {
    /** Returns null if the message is about the whole BNG. */
    @Nullable
    Line line();

    /** True if no random fault of the network or the cluster may lose this transmission. */
    default boolean reliable() {
        return false;
    }

    /** Notes that a fault has hit the message. */
    default void noteFault() {}
}
