package io.nexus.statemachine.model;

/** Says whose reports show that a silent session would have been heard. A <em>path</em> is the way by which a BNG's reports arrive. */
public sealed interface SessionPath {
    /** The session has no path of its own. */
    enum None implements SessionPath {
        /** No Interim-Update has come on time yet, so the session's silence shows nothing. */
        UNMEASURED,
        /** The line has started a new session since this one's last report, so reports on any path count against it. */
        SUPERSEDED
    }

    /** The path of the session's latest report, which a row stores as the hash of its name. */
    record Measured(long nameHash) implements SessionPath {}

    static Measured named(String name) {
        return new Measured(Integer.toUnsignedLong(name.hashCode()));
    }

    /** Returns the number under which a row stores this path. */
    default long encode() {
        return this instanceof Measured path ? path.nameHash + 2 : this == None.SUPERSEDED ? 1 : 0;
    }

    static SessionPath decode(long stored) {
        return stored == 0 ? None.UNMEASURED : stored == 1 ? None.SUPERSEDED : new Measured(stored - 2);
    }
}
