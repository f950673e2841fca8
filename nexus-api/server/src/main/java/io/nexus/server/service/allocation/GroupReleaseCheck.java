package io.nexus.server.service.allocation;

import io.nexus.cluster.common.concurrent.Futures;
import io.nexus.cluster.error.Problem;
import io.nexus.crdt.Token;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.lookup.PoolGroupReader;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.PoolEntry;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Refuses a release or decline through a pool group that names no address and fits two leases of its holder. Each pool counts its
 * own generations, so the group cannot tell which of the two sessions has ended. Thread-safe; never blocks.
 *
 * @param replicas lets the local replica of a pool catch up
 */
record GroupReleaseCheck(PoolGroupReader reader, StaticAddressService replicas) {
    /**
     * Fails with INVALID_FIELD if the request may mean another lease than the one that the group has chosen. Only a holder
     * with a second lease waits for a read barrier, which keeps a lease that has just ended from causing a refusal.
     */
    CompletableFuture<?> requireUnambiguous(
            ReleaseSpec spec, GroupEntry group, Allocation chosen, CallContext context) {
        if (!spec.ip().isEmpty()) {
            return CompletableFuture.completedFuture(true);
        }
        return reader.allocationsOf(chosen.holder(), context).thenCompose(held -> {
            List<Allocation> others = alternatives(spec, group, chosen, held).toList();
            if (others.isEmpty()) {
                return CompletableFuture.completedFuture(true);
            }
            return Futures.all(Stream.concat(Stream.of(chosen), others.stream())
                            .map(lease ->
                                    replicas.catchUp(lease.poolId(), context).thenApply(done -> true))
                            .toList())
                    .thenCompose(done -> reader.allocationsOf(chosen.holder(), context))
                    .thenApply(current -> check(spec, group, chosen, current, context));
        });
    }

    /** If the chosen lease has ended, the request changes nothing, and a retry must still get its first response. */
    private static boolean check(
            ReleaseSpec spec, GroupEntry group, Allocation chosen, List<Allocation> held, CallContext context) {
        Allocation other = alternatives(spec, group, chosen, held)
                .filter(lease -> fitsToken(spec, lease, context))
                .findFirst()
                .orElse(null);
        if (other != null && held.stream().anyMatch(lease -> PoolGroupAccess.isBound(chosen, lease))) {
            throw Problem.field(
                            "pool_id",
                            "The request fits the subscriber's leases in both pool %s and pool %s, so nothing was changed."
                                    + " Name the pool instead of pool group %s.",
                            chosen.poolId(),
                            other.poolId(),
                            group.id())
                    .exception();
        }
        return true;
    }

    /** A lease outside the group counts only if the request states its generation. Its pool may have left the group. */
    private static Stream<Allocation> alternatives(
            ReleaseSpec spec, GroupEntry group, Allocation chosen, List<Allocation> held) {
        return held.stream()
                .filter(lease -> lease.instance() != chosen.instance()
                        && !lease.stage().isOffer()
                        && (spec.bng().isEmpty() || lease.attachment().mayBeAt(spec.bng())))
                .filter(lease -> group.pools().contains(lease.poolId())
                        ? spec.generation() == 0 || spec.generation() == lease.generation()
                        : spec.generation() == lease.generation() && isSameKind(lease, chosen));
    }

    /** The other address family of a session, and the prefix that accompanies its IPv6 address, cannot come from the same group. */
    private static boolean isSameKind(Allocation one, Allocation other) {
        return one.space().equals(other.space())
                && one.prefix().family() == other.prefix().family()
                && one.prefix().isAddress() == other.prefix().isAddress();
    }

    /**
     * True if the token can be that of the lease's latest response. The renewal of a permanent allocation writes nothing, so any
     * later token may be its own. A segment checks the token only if the request names its BNG, so no other token counts.
     */
    private static boolean fitsToken(ReleaseSpec spec, Allocation lease, CallContext context) {
        Token token = spec.token();
        PoolEntry pool = context.directory().byInstance(lease.instance());
        return token == null
                || spec.bng().isEmpty()
                || (pool != null
                        && token.stream() == pool.segment()
                        && (token.seq() == lease.seq()
                                || (token.seq() > lease.seq() && lease.type() == AllocType.PERMANENT)));
    }
}
