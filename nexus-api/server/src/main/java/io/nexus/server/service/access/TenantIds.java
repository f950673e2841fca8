package io.nexus.server.service.access;

import io.nexus.cluster.error.Problem;
import io.nexus.server.service.directory.CatalogueDirectory;
import io.nexus.server.service.directory.PoolDirectory;
import io.nexus.statemachine.model.Credential;
import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.IspSpec;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.model.Role;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tells which ids of pools and pool groups a <em>tenant</em>, the holder of a limited provisioner's credential, may have
 * chosen. For example, if a tenant calls its pool {@code local}, then {@code Framed-Pool = local} must still mean the
 * BNG's own pool in the logins of other ISPs.
 *
 * <p>The catalogue does not record who created an entry. The answer therefore rests only on what a tenant cannot change:
 * the names in its credential, and not the pools of its ISPs. Revoked credentials count, because their entries remain.
 * Thread-safe; never blocks.
 */
public final class TenantIds {
    private final PoolDirectory directory;
    private final CatalogueDirectory catalogue;
    private final Supplier<List<Credential>> credentials;

    TenantIds(PoolDirectory directory, CatalogueDirectory catalogue, Supplier<List<Credential>> credentials) {
        this.directory = directory;
        this.catalogue = catalogue;
        this.credentials = credentials;
    }

    /**
     * Returns whether a tenant that has neither a login's ISP nor all its pools may have chosen this id. The operator
     * vouches for an id by naming it in the login, in its ISP or in a credential.
     */
    public boolean isForeignToLogin(String id, List<String> loginPools, @Nullable IspSpec isp) {
        if (loginPools.contains(id) || (isp != null && isp.pools().contains(id))) {
            return false;
        }
        PoolEntry pool = directory.byId(id);
        GroupEntry group = catalogue.group(id);
        return tenants()
                        .filter(limits -> group != null
                                ? mayNameGroup(limits, id, group.space(), group.pools())
                                : pool != null
                                        && limits.spaces().contains(pool.spec().space()))
                        .map(limits -> Scope.of(limits, directory, catalogue))
                        .anyMatch(scope -> !(isp != null && scope.allowsIsp(isp.id()))
                                && (loginPools.isEmpty() || !loginPools.stream().allMatch(scope::allowsTarget)))
                && credentials.get().stream()
                        .noneMatch(credential -> !credential.isRevoked()
                                && credential.limits().pools().contains(id));
    }

    /** Throws PERMISSION_DENIED unless the caller may create a pool group with this id and these pools. */
    public void requireGroupId(Scope caller, String id, List<String> pools) {
        if (caller.isUnlimited() || pools.isEmpty() || catalogue.group(id) != null) {
            return;
        }
        PoolEntry first = directory.byId(pools.get(0));
        String space = first == null ? "" : first.spec().space();
        if (!mayNameGroup(caller.limits(), id, space, pools)) {
            throw Problem.of(
                            Reason.PERMISSION_DENIED,
                            "This credential cannot create pool group %s. Use an id that starts with %s.",
                            id,
                            String.join(" or ", prefixes(caller.limits()).toList()))
                    .exception();
        }
    }

    /** Throws PERMISSION_DENIED if a limited caller's new pools would make a tenant's pool group pass for the operator's. */
    public void requireStillAttributable(Scope caller, GroupEntry group, List<String> pools) {
        if (!caller.isUnlimited()
                && !pools.isEmpty()
                && tenants().anyMatch(limits -> mayNameGroup(limits, group.id(), group.space(), group.pools()))
                && tenants().noneMatch(limits -> mayNameGroup(limits, group.id(), group.space(), pools))) {
            throw Problem.of(
                            Reason.PERMISSION_DENIED,
                            "Pool group %s must keep a pool that a provisioner's --pool names. Create another group.",
                            group.id())
                    .exception();
        }
    }

    private static boolean mayNameGroup(Credential.Limits limits, String id, String space, List<String> pools) {
        return limits.pools().contains(id)
                || limits.spaces().contains(space)
                || pools.stream().anyMatch(limits.pools()::contains)
                || prefixes(limits).anyMatch(id::startsWith);
    }

    private static Stream<String> prefixes(Credential.Limits limits) {
        return Stream.of(limits.isps(), limits.pools(), limits.spaces())
                .flatMap(List::stream)
                .map(name -> name + "-");
    }

    private Stream<Credential.Limits> tenants() {
        return credentials.get().stream()
                .filter(credential -> credential.role() == Role.PROVISIONER)
                .map(Credential::limits)
                .filter(limits -> !limits.isUnlimited());
    }
}
