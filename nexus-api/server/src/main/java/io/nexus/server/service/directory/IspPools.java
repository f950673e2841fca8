package io.nexus.server.service.directory;

import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.Ids;
import io.nexus.statemachine.model.IspEntry;
import io.nexus.statemachine.model.IspSpec;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/**
 * Tells from the local catalogue which pools belong to which ISP, so that a call of an unlimited caller can disregard the
 * pools of another tenant. An ISP <em>uses</em> the pools that it lists, directly or through a pool group. Thread-safe; never
 * blocks.
 */
public record IspPools(CatalogueDirectory catalogue) {
    /** Returns the ids of the pools that the ISP uses. */
    public Stream<String> of(IspSpec isp) {
        return isp.pools().stream().flatMap(id -> {
            GroupEntry group = catalogue.group(id);
            return group == null ? Stream.of(id) : group.pools().stream();
        });
    }

    public boolean uses(IspSpec isp, String poolId) {
        return of(isp).anyMatch(poolId::equals);
    }

    /** Returns the ISPs that use one of the pools. */
    public List<IspSpec> usersOf(Collection<String> poolIds) {
        return catalogue
                .ispSpecs(catalogue.ispIdsListing(poolIds))
                .filter(isp -> of(isp).anyMatch(poolIds::contains))
                .toList();
    }

    /** Returns whether the subscriber's realm belongs to an ISP, and only other ISPs use the pool. */
    public boolean belongsToOtherIsp(String poolId, String subscriber) {
        IspEntry own = catalogue.ispOfRealm(Ids.realm(subscriber));
        return own != null && !uses(own.spec(), poolId) && isUsed(poolId);
    }

    public boolean isUsed(String poolId) {
        return catalogue.ispSpecs(catalogue.ispIdsListing(List.of(poolId))).anyMatch(isp -> uses(isp, poolId));
    }
}
