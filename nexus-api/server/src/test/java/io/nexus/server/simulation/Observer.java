package io.nexus.server.simulation;

import io.nexus.statemachine.rows.UnitRow;
import org.jspecify.annotations.Nullable;

/** Hears the events of a run; see {@link Run#observe}. */
interface Observer {
    /** A node is about to process the packet. */
    default void received(Packet packet) {}

    /** A node has processed the packet, although the BNG may never learn the answer. */
    default void answered(Packet packet, Answer answer) {}

    /** No node could commit the report, and its BNG gets no answer. */
    default void unanswered(Packet report) {}

    /** The line's BNG has received an Access-Accept, and the connection uses its addresses from now on. */
    default void accepted(Connection connection) {}

    /** The line's BNG has received an Access-Reject. */
    default void rejected(AccessLine line, Login login, Answer answer) {}

    /** The line's BNG has received the answer to a re-authentication. */
    default void reauthenticated(Connection connection, Login login, Answer answer) {}

    /** No node has answered the request, so its BNG sends nothing for a while; see {@link SkippedServers}. */
    default void skipsServers(Packet request, Answer failure) {}

    default void hungUp(Connection connection) {}

    /** The next login of the line comes from another device or through another BNG, so it may get other addresses. */
    default void changed(AccessLine line) {}

    /** The line is offline and all its requests are finished. The scenario says why it should have no lease. */
    default void offline(AccessLine line, Scenario why) {}

    default void leaseBegan(Lease lease) {}

    /** The row is the address's new one, which may be its next lease. It is null if the address is free. */
    default void leaseEnded(Lease lease, @Nullable UnitRow row) {}
}
