package io.nexus.server.service.access;

import io.nexus.server.service.directory.IspPools;
import io.nexus.server.service.directory.PoolDirectory;
import io.nexus.statemachine.model.Credential;
import io.nexus.statemachine.model.IspSpec;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Role;
import java.util.Collection;
import java.util.List;
import java.util.function.Supplier;

/**
 * Tells which pools belong to one <em>tenant</em>, so that the state of one tenant's pool decides nothing in another's. A
 * tenant is an ISP. Among the pools of an address space that no ISP uses, it is the holder of a limited credential that can
 * allocate. Thread-safe; never blocks.
 */
public final class TenantPools {
    private final PoolDirectory directory;
    private final IspPools ispPools;
    private final Supplier<List<Credential>> credentials;

    TenantPools(PoolDirectory directory, IspPools ispPools, Supplier<List<Credential>> credentials) {
        this.directory = directory;
        this.ispPools = ispPools;
        this.credentials = credentials;
    }

    /**
     * Returns whether the pool has the same tenant as one of the others. For example, a BNG's key for pool {@code green}
     * separates that pool from the rest of its address space, unless an ISP uses them together.
     *
     * @param space the address space of the others
     */
    public boolean haveSameTenant(PoolEntry pool, Collection<String> others, String space) {
        String id = pool.spec().id();
        List<IspSpec> users = ispPools.usersOf(others);
        if (!users.isEmpty()) {
            return users.stream().anyMatch(isp -> ispPools.uses(isp, id));
        }
        return pool.spec().space().equals(space)
                && !ispPools.isUsed(id)
                && credentials.get().stream()
                        .filter(credential -> !credential.isRevoked()
                                && (credential.role() == Role.BNG || credential.role() == Role.PROVISIONER))
                        .map(credential -> Scope.of(credential.limits(), directory, ispPools.catalogue()))
                        .allMatch(scope -> scope.allowsPool(pool)
                                == others.stream().anyMatch(other -> scope.allowsPool(other, space)));
    }
}
