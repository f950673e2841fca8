package io.nexus.statemachine.allocator.session;

/** How well a login matches the line that had a suspect address. */
public enum SuspectMatch {
    /** The login proves the line, or the name's only line has sent a Stop and nothing differs. It gets the address first. */
    OWN_LINE,
    /** The name is the same, and nothing proves another line or the lease was released. If only suspect addresses are left, the login gets this one. */
    POSSIBLY_OWN,
    OTHER_LINE
}
