package io.nexus.api.simulation;

/** The further situations that the fixed seeds must reach with BNGs that synchronize. */
enum SyncScenario {
    SEVERAL_PAGES,
    PAGE_REFUSED,
    ANSWER,
    TABLE_INSTEAD_OF_ANSWER,
    TOLD_TO_END,
    RELEASE_OMITTED,
    STANDBY_WITH_SHARED_ID,
    LATE_GRANT_AFTER_MOVE,
    PERIODIC_TABLE
}
