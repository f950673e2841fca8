package io.nexus.api.service.access;

import io.nexus.api.error.Problem;
import io.nexus.api.error.ProblemException;
import io.nexus.api.service.directory.CatalogueDirectory;
import io.nexus.api.service.directory.PoolDirectory;
import io.nexus.statemachine.model.Credential;
import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.IspEntry;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Reason;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The pools that a caller may see and change. A limited scope is evaluated against the local catalogue at each use, so
 * it follows changes to pool groups and ISPs and needs no quorum. Thread-safe; never blocks.
 */
public final class Scope {
    /** The scope of an unlimited credential, and of the node's own work. */
    public static final Scope ALL = new Scope(null);

    private final @Nullable Limited limited;

    private Scope(@Nullable Limited limited) {
        this.limited = limited;
    }

    public static Scope of(Credential.Limits limits, PoolDirectory pools, CatalogueDirectory catalogue) {
        return limits.isUnlimited() ? ALL : new Scope(new Limited(limits, pools, catalogue));
    }

    public boolean isUnlimited() {
        return limited == null;
    }

    /** Returns whether the scope has the pool with this id and address space, which need not exist. */
    public boolean allowsPool(String poolId, String space) {
        return limited == null || limited.limits.spaces().contains(space) || limited.isNamed(poolId);
    }

    public boolean allowsPool(PoolEntry pool) {
        return allowsPool(pool.spec().id(), pool.spec().space());
    }

    /** Returns whether the scope has the pool with this id, or every pool of the pool group with this id. */
    public boolean allowsTarget(String poolOrGroupId) {
        return limited == null || limited.allowsTarget(poolOrGroupId);
    }

    /** Returns whether the scope has the ISP itself, and not merely its pools. */
    public boolean allowsIsp(String ispId) {
        return limited == null || limited.limits.isps().contains(ispId);
    }

    /** Throws PERMISSION_DENIED unless {@link #allowsTarget}. The error is the same whether or not the id exists. */
    public void requireTarget(String poolOrGroupId) {
        if (!allowsTarget(poolOrGroupId)) {
            throw outside("Pool " + poolOrGroupId);
        }
    }

    /** Returns the PERMISSION_DENIED error for something that the request named, such as "Pool homes". */
    public static ProblemException outside(String subject) {
        return Problem.of(Reason.PERMISSION_DENIED, "%s is outside the scope of this credential.", subject)
                .exception();
    }

    /** The union of a credential's pools, pool groups, address spaces and ISPs. */
    private record Limited(Credential.Limits limits, PoolDirectory pools, CatalogueDirectory catalogue) {
        boolean allowsTarget(String poolOrGroupId) {
            GroupEntry group = catalogue.group(poolOrGroupId);
            if (group == null || group.pools().isEmpty()) {
                return allowsId(poolOrGroupId);
            }
            return isNamed(poolOrGroupId) || group.pools().stream().allMatch(this::allowsId);
        }

        private boolean allowsId(String id) {
            PoolEntry pool = pools.byId(id);
            return (pool != null && limits.spaces().contains(pool.spec().space())) || isNamed(id);
        }

        /** Returns whether the credential or one of its ISPs names the id, directly or through a pool group. */
        boolean isNamed(String id) {
            if (covers(limits.pools(), id)) {
                return true;
            }
            for (String ispId : limits.isps()) {
                IspEntry isp = catalogue.isp(ispId);
                if (isp != null && covers(isp.spec().pools(), id)) {
                    return true;
                }
            }
            return false;
        }

        private boolean covers(List<String> poolsAndGroups, String id) {
            for (String named : poolsAndGroups) {
                GroupEntry group = catalogue.group(named);
                if (named.equals(id) || (group != null && group.pools().contains(id))) {
                    return true;
                }
            }
            return false;
        }
    }
}
