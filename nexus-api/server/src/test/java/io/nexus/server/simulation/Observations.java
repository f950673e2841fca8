package io.nexus.server.simulation;

/** The records that all checkers of a run share. */
record Observations(SessionTables tables, Leases leases, SpareAddresses spare, HeardBngs heard) {
    /** Begins to observe a cluster whose pools exist and are empty. */
    static Observations of(Run run, SimulatedCluster cluster) {
        Observations seen = new Observations(
                run.observe(new SessionTables(run.loop())),
                run.observe(new Leases(run)),
                new SpareAddresses(run.loop(), cluster.capacities()),
                run.observe(new HeardBngs(run)));
        cluster.listenToRows(seen.spare::rowChanged);
        cluster.listenToRows(seen.leases::rowChanged);
        if (run.model().has(Hazard.SR_OS_ACCOUNTING) || run.model().has(Hazard.UNUSED_PREFIXES)) {
            run.observe(new StoppedAddresses(run, seen.spare));
        }
        return seen;
    }
}
