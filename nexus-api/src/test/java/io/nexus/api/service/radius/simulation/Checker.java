package io.nexus.api.service.radius.simulation;

/** Observes the lines and packets of a run, and reports violations to its {@link Trace}. */
interface Checker {
    /** A node is about to process the packet. */
    void received(Packet packet);

    /** A node has processed the packet, although the BNG may never learn the answer. */
    void answered(Packet packet, Answer answer);

    /** The line's BNG has received an Access-Accept, and the line uses the addresses from now on. */
    void accepted(AccessLine line, Login login, Answer answer);

    /** The line's BNG has received an Access-Reject. */
    void rejected(AccessLine line, Login login, Answer answer);

    void hungUp(Connection connection);

    /** The line's BNG has received the answer to a re-authentication. */
    default void reauthenticated(AccessLine line, Login login, Answer answer) {}

    /** The next login of the line comes from another device or through another BNG, so it may get other addresses. */
    default void forgetAddresses(AccessLine line) {}

    /** The BNG tells the server that the line's latest connection has ended. */
    default void stopped(AccessLine line) {}

    /** The line is offline and all its requests are finished. */
    default void offline(AccessLine line, boolean rejected) {}

    /** No segment has work left from this Accounting-On or Accounting-Off. */
    default void restartFinished(Packet restart) {}
}
