package io.nexus.server.simulation;

import io.nexus.statemachine.model.PoolEntry;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Sets up what the {@link Variation}s of one run need: a second source of addresses, an ISP, the BNGs' keys and the planned changes. */
final class Provisioning {
    private final Operator operator;
    private final @Nullable PoolChanges changes;
    private final @Nullable ScopeChanges scopes;

    Provisioning(
            Run run, SimulatedCluster cluster, ApiTopology topology, SyncProgress progress, PoolSettings settings) {
        Fleet fleet = topology.fleet;
        List<PoolEntry> pools = List.copyOf(cluster.pools());
        operator = new Operator(
                run,
                cluster,
                topology.source,
                pools.stream().map(pool -> pool.spec().id()).toList());
        topology.observers.add(operator);
        List<String> targets = List.of(topology.source.id);
        if (fleet.changesCatalogue()) {
            operator.setInIsp(topology.source.id, true);
        }
        changes = fleet.has(Variation.POOL_CHANGES)
                ? new PoolChanges(run, cluster, operator, topology, progress, settings)
                : null;
        if (changes != null) {
            topology.observers.add(changes);
            targets = changes.targets();
            changes.plan();
        }
        if (!fleet.has(Variation.SCOPE_CHANGES) && !fleet.has(Variation.NAMESAKE)) {
            scopes = null;
            return;
        }
        boolean isIpv4 = !topology.source.isIpv4();
        String cidr = isIpv4 ? "10.0.9.1-10.0.9.4" : "2001:db8:9::/54";
        int ttlSeconds = (int) pools.get(0).spec().defaultTtlSeconds();
        AddressSource other = new AddressSource(
                Isp.source(
                        run,
                        cluster,
                        new PoolSettings(settings.terms(), false),
                        "other",
                        List.of(cidr),
                        isIpv4 ? 0 : 56,
                        ttlSeconds),
                cidr);
        if (fleet.changesCatalogue()) {
            operator.setInIsp(other.id, true); // so that a BNG keeps calling while its own pools are outside the ISP
        }
        if (fleet.has(Variation.NAMESAKE)) {
            topology.addNamesake(other);
        }
        scopes = new ScopeChanges(run, operator, topology, other, targets);
        scopes.giveKeys(fleet.changesCatalogue());
        if (fleet.has(Variation.SCOPE_CHANGES)) {
            scopes.plan();
        }
    }

    /** Completes the changes, so that each session can have a lease, and each BNG reaches its own pools and has no rival there. */
    void finish() {
        operator.finish();
        if (changes != null) {
            changes.removeExclusions();
            operator.finish();
        }
        if (scopes != null) {
            scopes.separateNamesakes();
        }
    }
}
