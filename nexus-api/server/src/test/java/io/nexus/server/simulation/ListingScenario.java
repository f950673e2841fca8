package io.nexus.server.simulation;

/** The situations that the fixed seeds of the {@link ListingSimulation} must reach. */
enum ListingScenario {
    CUT_TABLE_COUNTED,
    EMPTIED_TABLE_COUNTED,
    OVERLAPPING_CUT_TABLES,
    ADDRESS_NOT_YET_LISTED,
    STEP_LOST,
    STEP_REPEATED,
    TIMER_PAUSED,
    FALSE_STOP,
    FALSE_ACCOUNTING_ON,
    REPLAY_FOR_ADDRESS_OF_OTHER_LINE,
    ACCOUNTING_STOPPED,
    LEASE_IN_USE_RELEASED,
    /** A pool that has the promise gives an address to another user name than its previous one. */
    ADDRESS_REUSED
}
