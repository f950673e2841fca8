package io.nexus.server.simulation;

import io.nexus.server.simulation.Violation.Category;

/** What the BNGs and lines of a run reveal about themselves. Each population permits everything that the previous one does. */
enum Population {
    /**
     * Each line has its own user name and circuit id, and each BNG its own NAS-Identifier. A BNG never repeats a session id,
     * and sends it in logins too. Reports have Class, Acct-Delay-Time and all addresses that their router has asked for.
     */
    IDENTIFIED,
    /** Each line has its own user name and MAC address. Any other attribute may be missing, and session ids may repeat. */
    ORDINARY,
    /** Lines may share a user name, a MAC address or a static address, and a gateway may show nothing of the line. */
    AMBIGUOUS;

    /** True if one such violation is a failure of its run. {@link SeedRange} decides whether that fails the test. */
    boolean failsOn(Violation.Kind kind) {
        return this == IDENTIFIED || kind.category != Category.QUALITY;
    }
}
