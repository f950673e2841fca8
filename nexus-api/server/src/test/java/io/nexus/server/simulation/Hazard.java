package io.nexus.server.simulation;

/** A condition in the field that a {@link Model} may contain. */
enum Hazard {
    /** See {@link Outages}. */
    OUTAGES,
    /** VPN, L2TP and mobile gateways, which send no MAC address, and BNGs with no NAS-Port or a constant one. */
    POOR_IDENTITIES,
    /** Lines on different BNGs have the same user name and MAC address. */
    CLONES_ON_TWO_BNGS,
    /** A BNG ignores Acct-Interim-Interval and reports more often, or less often than the lease lasts. */
    OWN_INTERVALS,
    /** A BNG sends some transmissions through a second proxy, which may change the Request Authenticator. */
    SECOND_PROXY,
    /** A BNG sends an Access-Request for a session that is up. */
    REAUTHENTICATION,
    /** A login is accepted, but its session never starts. */
    LOGINS_WITHOUT_START,
    /** A BNG gives a new session the id of one that has ended, whose Stop may be held up. */
    REUSED_SESSION_IDS,
    /** See {@link DetailFile}. */
    DETAIL_FILES,
    /** See {@link BngClock}. */
    WRONG_CLOCKS,
    /** Most BNGs are {@link Vendor#SR_OS}. */
    SR_OS_ACCOUNTING,
    /** Most routers never ask for their delegated prefix, so no report names it. The BNG keeps it for them all the same. */
    UNUSED_PREFIXES,
    /** See {@link SkippedServers}. */
    SKIPPED_SERVERS,
    /** A BNG's accounting pauses for more than an interval soon after a restore or a forced recovery. */
    PAUSES_WHILE_LEARNING,
    /** The BNGs are RouterOS' DHCP servers; see {@link Vendor#DHCP}. No seed draws this hazard, and {@link DhcpSimulationTest} adds it. */
    DHCP_SERVERS,
    /** See {@link BngFailure}. No seed draws this hazard, and {@link BngFailoverSimulationTest} adds it. */
    BNG_FAILURE,
    /** See {@link QuietBngTwins}. No seed draws this hazard, and {@link BngFailoverSimulationTest} adds it. */
    TWINS_AT_QUIET_BNG;

    /** True if only a test of its own adds the hazard. */
    boolean isNeverDrawn() {
        return compareTo(DHCP_SERVERS) >= 0;
    }

    /** True if a seed draws the hazard from a random stream of its own, with the same probability in every model. */
    boolean isIndependentOfModel() {
        return compareTo(SR_OS_ACCOUNTING) >= 0;
    }
}
