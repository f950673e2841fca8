package io.nexus.server.service.access;

import io.nexus.cluster.error.Problem;
import io.nexus.cluster.error.ProblemException;
import io.nexus.crdt.Digest;
import io.nexus.server.service.CommandIds;
import io.nexus.server.service.check.ConfigurationProblem;
import io.nexus.server.service.directory.CatalogueDirectory;
import io.nexus.server.service.directory.IspPools;
import io.nexus.server.service.directory.PoolDirectory;
import io.nexus.server.service.directory.PoolResolver;
import io.nexus.server.service.directory.PoolSet;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.Credential;
import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.Ids;
import io.nexus.statemachine.model.IspEntry;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.model.SplitMarks;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The pools that a caller may see and change. A limited scope is evaluated against the local catalogue at each use, so
 * it follows changes to pool groups and ISPs and needs no quorum. Thread-safe; never blocks.
 */
public final class Scope {
    /** The scope of an unlimited credential, and of the node's own work. */
    public static final Scope ALL = new Scope(null, "");

    private final @Nullable Limited limited;

    /** The gateway id to which the caller's credential is bound; empty for none. */
    private final String gateway;

    private Scope(@Nullable Limited limited, String gateway) {
        this.gateway = gateway;
        this.limited = limited;
    }

    public static Scope of(Credential.Limits limits, PoolDirectory pools, CatalogueDirectory catalogue) {
        return limits.isUnlimited() && limits.gateway().isEmpty()
                ? ALL
                : new Scope(
                        limits.isUnlimited() ? null : new Limited(limits, pools, catalogue, List::of),
                        limits.gateway());
    }

    /** Returns this scope with knowledge of the cluster's credentials, which {@link #requireUnclaimed} needs. */
    public Scope among(CredentialSource credentials) {
        return limited == null
                ? this
                : new Scope(
                        new Limited(limited.limits, limited.pools, limited.catalogue, credentials::credentials),
                        gateway);
    }

    /** Returns what this scope contains now. The scope must be limited. */
    public ResolvedScope resolve() {
        Limited known = Objects.requireNonNull(limited, "An unlimited scope has nothing to resolve.");
        return new ResolvedScope(this, known.limits.isps(), known.catalogue, known::poolSet);
    }

    /** Returns the limits of the caller's credential, with its grants. */
    public Credential.Limits limits() {
        return limited == null ? Credential.Limits.NONE : limited.limits;
    }

    /** Returns whether {@link #allowsIsp} is true for any ISP. */
    public boolean allowsAnyIsp() {
        return limited == null || !limited.limits.isps().isEmpty();
    }

    public boolean isUnlimited() {
        return limited == null;
    }

    /** Returns whether the caller's credential is bound to a gateway id. */
    public boolean isBound() {
        return !gateway.isEmpty();
    }

    /** Returns a number that is equal for credentials with equal limits; 0 for an unlimited one. */
    public long tenant() {
        return limited == null
                ? 0
                : Digest.of(limited.namespace().getBytes(StandardCharsets.UTF_8), new byte[0])
                                        .lo()
                                >>> 2
                        | 1;
    }

    /** Returns whether the scope has the pool with this id and address space, which need not exist. */
    public boolean allowsPool(String poolId, String space) {
        return limited == null || limited.limits.spaces().contains(space) || limited.isNamed(poolId);
    }

    public boolean allowsPool(PoolEntry pool) {
        return allowsPool(pool.spec().id(), pool.spec().space());
    }

    /**
     * Returns whether the scope has the history of a pool, which may have been deleted. Its id does not count once a pool
     * group or a pool of another address space has taken it, because a tenant can add those to its own ISP.
     */
    boolean allowsHistoryOf(PoolEntry pool) {
        if (limited == null || limited.limits.spaces().contains(pool.spec().space())) {
            return true;
        }
        String id = pool.spec().id();
        PoolEntry current = limited.pools.byId(id);
        return limited.isNamed(id)
                && limited.catalogue.group(id) == null
                && (current == null || current.spec().space().equals(pool.spec().space()));
    }

    /** Returns whether the scope has the pool with this id, or every pool of the pool group with this id. */
    public boolean allowsTarget(String poolOrGroupId) {
        return limited == null || limited.allowsTarget(poolOrGroupId);
    }

    /** Returns whether the scope has the ISP itself, and not merely its pools. */
    public boolean allowsIsp(String ispId) {
        return limited == null || limited.limits.isps().contains(ispId);
    }

    /**
     * Returns false for a <em>foreign</em> realm: it belongs to an ISP, and the scope has neither that ISP nor one of its
     * pools. For example, a credential for pool {@code red} may serve the realm of every ISP that uses {@code red}.
     */
    public boolean allowsRealm(String realm) {
        if (limited == null) {
            return true;
        }
        IspEntry isp = limited.catalogue.ispOfRealm(realm);
        return isp == null
                || allowsIsp(isp.spec().id())
                || new IspPools(limited.catalogue).of(isp.spec()).anyMatch(this::allowsTarget);
    }

    /**
     * Returns false for a session in conflict with this holder's lease, unless it is {@linkplain #isOwnUser the caller's own}.
     * A BNG that several tenants share can report the caller's address for another tenant's subscriber.
     */
    public boolean allowsSession(AccountingSession session, String holder) {
        return session.state() != AccountingSession.State.FOREIGN
                || (!hasForeignRealm(session) && isOwnUser(session.related(), holder));
    }

    /** Returns whether a session in conflict has a foreign realm, in its subscriber id or in its User-Name. */
    public boolean hasForeignRealm(AccountingSession session) {
        return session.state() == AccountingSession.State.FOREIGN
                && !(allowsRealm(Ids.realm(session.related()))
                        && allowsRealm(Ids.realm(session.timing().names().userName())));
    }

    /** Returns whether a user who reports this holder's address is surely the caller's: by the same name, or by its realm. */
    public boolean isOwnUser(String user, String holder) {
        return user.equals(holder) || isOwnRealm(Ids.realm(user));
    }

    /** Like {@link #allowsRealm}, but false for a realm without an ISP, whose users may be any tenant's. */
    public boolean isOwnRealm(String realm) {
        return limited == null || (limited.catalogue.ispOfRealm(realm) != null && allowsRealm(realm));
    }

    /** Throws PERMISSION_DENIED if the subscriber id has a {@linkplain #allowsRealm foreign realm}. */
    public void requireRealmOf(String subscriber) {
        if (limited != null && !allowsRealm(Ids.realm(subscriber))) {
            throw outside("Realm " + Ids.realm(subscriber));
        }
    }

    /** Throws PERMISSION_DENIED if the credential is bound to a BNG, and a request names another BNG or none. */
    public void requireGateway(String requested) {
        if (!gateway.isEmpty() && !gateway.equals(requested)) {
            throw Problem.of(
                            Reason.PERMISSION_DENIED,
                            "This credential may change leases only by requests with the gateway_id %s.",
                            gateway)
                    .exception();
        }
    }

    /** Throws PERMISSION_DENIED unless {@link #allowsTarget}. The error is the same whether or not the id exists. */
    public void requireTarget(String poolOrGroupId) {
        if (!allowsTarget(poolOrGroupId)) {
            throw outsideTarget(poolOrGroupId);
        }
    }

    /** Returns the PERMISSION_DENIED error for the id of a pool or pool group. */
    public static ProblemException outsideTarget(String poolOrGroupId) {
        return outside("Pool " + poolOrGroupId);
    }

    /** Returns whether the scope has the pool group or all its pools. The entry may be newer than the local catalogue. */
    public boolean allowsGroup(GroupEntry group) {
        return limited == null
                || allowsPool(group.id(), group.space())
                || group.pools().stream().allMatch(limited::isNamed);
    }

    /** Throws PERMISSION_DENIED unless {@link #allowsIsp}. */
    public void requireIsp(String ispId) {
        if (!allowsIsp(ispId)) {
            throw outside("ISP " + ispId);
        }
    }

    /**
     * Throws PERMISSION_DENIED if the caller may not create a pool or pool group with this id: it belongs to one outside the
     * scope, or it is free and another credential names it, whose requests would then reach the caller's pools.
     * The id of the {@linkplain SplitMarks split marker} is always claimed.
     */
    public void requireUnclaimed(String id) {
        if (limited != null
                && !limited.allowsTarget(id)
                && (limited.exists(id) || limited.isNamedByAnyone(id) || id.equals(SplitMarks.MARKER))) {
            throw outsideTarget(id);
        }
    }

    /**
     * Throws PERMISSION_DENIED unless the caller may change the pool group or add it to an ISP. Having all its pools suffices
     * only while no credential or ISP names the group, because its members then define no other scope.
     */
    public void requireOwnGroup(GroupEntry group) {
        if (limited != null
                && !allowsPool(group.id(), group.space())
                && (!allowsGroup(group) || limited.isNamedByAnyone(group.id()))) {
            throw outsideTarget(group.id());
        }
    }

    /** Throws PERMISSION_DENIED if the prefix overlaps a pool outside the scope, in an address space that the caller shares. */
    public void requireNoForeignPool(String space, Prefix prefix) {
        if (limited == null) {
            return;
        }
        List<PoolEntry> inSpace = limited.pools.all().stream()
                .filter(pool -> pool.spec().space().equals(space))
                .toList();
        if (inSpace.stream().anyMatch(pool -> pool.spec().addresses().overlaps(prefix) && !allowsPool(pool))
                && inSpace.stream().anyMatch(this::allowsPool)) {
            throw outside("Address " + prefix);
        }
    }

    /** Returns the pools that the scope has now, or null if it is unlimited. */
    public @Nullable PoolSet poolSet() {
        return limited == null ? null : limited.poolSet();
    }

    /** Returns whether a change to a pool group or an ISP could add a pool to the scope. */
    public boolean dependsOnCatalogue() {
        return limited != null
                && (!limited.limits.isps().isEmpty()
                        || limited.limits.pools().stream().anyMatch(id -> limited.pools.byId(id) == null));
    }

    /** Returns a view of the directory without the pools outside the scope. */
    public PoolDirectory restrict(PoolDirectory directory) {
        return limited == null ? directory : new ScopedPoolDirectory(directory, this);
    }

    /** Returns a resolver for one request that refuses the ids outside the scope. */
    PoolResolver restrict(PoolResolver resolver) {
        return limited == null ? resolver : new ScopedPoolResolver(resolver, this);
    }

    /** Returns command ids that only callers with the same limits share, so that one tenant's request ids cannot affect another's. */
    CommandIds restrict(CommandIds ids) {
        return limited == null ? ids : ids.inNamespace(limited.namespace());
    }

    /** Returns the PERMISSION_DENIED error for something that the request named, such as "Pool homes". */
    public static ProblemException outside(String subject) {
        return Problem.of(Reason.PERMISSION_DENIED, "%s is outside the scope of this credential.", subject)
                .exception();
    }

    /** The union of a credential's pools, pool groups, address spaces and ISPs. */
    private record Limited(
            Credential.Limits limits,
            PoolDirectory pools,
            CatalogueDirectory catalogue,
            Supplier<List<Credential>> credentials) {
        /** The text is hashed into command ids, so it must never change. */
        String namespace() {
            return Stream.of(limits.pools(), limits.spaces(), limits.isps())
                    .map(names -> String.join(",", new TreeSet<>(names)))
                    .collect(Collectors.joining(";"));
        }

        PoolSet poolSet() {
            Set<String> ids = new HashSet<>(limits.pools());
            for (String ispId : limits.isps()) {
                IspEntry isp = catalogue.isp(ispId);
                if (isp != null) {
                    ids.addAll(isp.spec().pools());
                }
            }
            for (String id : List.copyOf(ids)) {
                GroupEntry group = catalogue.group(id);
                if (group != null) {
                    ids.addAll(group.pools());
                }
            }
            return new PoolSet(ids, Set.copyOf(limits.spaces()));
        }

        boolean exists(String id) {
            return pools.byId(id) != null || catalogue.group(id) != null;
        }

        boolean isNamedByAnyone(String id) {
            return credentials.get().stream()
                            .anyMatch(credential -> !credential.isRevoked()
                                    && credential.limits().pools().contains(id))
                    || catalogue.isps().stream()
                            .anyMatch(isp -> isp.spec().pools().contains(id));
        }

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

    /** Returns whether the caller may know of every pool and ISP that the problem names. */
    public boolean allowsProblem(ConfigurationProblem problem) {
        return isUnlimited() || problem.isWithin(this::allowsTarget, this::allowsIsp);
    }
}
