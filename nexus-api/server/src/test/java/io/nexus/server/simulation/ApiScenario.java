package io.nexus.server.simulation;

/** The situations that the fixed seeds of the {@link ApiSimulation} must reach. */
enum ApiScenario {
    OFFERS_AT_TWO_BNGS,
    DISPLACED_SESSION_REFUSED,
    ENDED_AT_DEADLINE,
    RECLAIM_AFTER_DEADLINE,
    STANDBY_TAKEOVER,
    RESTART_WITH_TABLE,
    RESTART_WITHOUT_TABLE,
    PARTITION_LONGER_THAN_LEASE,
    POOL_WITHOUT_TTL,
    BLOCKS,
    PREFIXES
}
