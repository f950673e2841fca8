package io.nexus.server.service.lookup;

import io.nexus.cluster.common.concurrent.Futures;
import io.nexus.cluster.error.Problems;
import io.nexus.server.service.ReadConsistency;
import io.nexus.server.service.access.CallContext;
import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Ids;
import io.nexus.statemachine.model.Parsed;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Reason;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Chooses the stored subscriber id that a write acts on; see {@link Ids#spellings}. The state machine compares ids
 * exactly and no id is rewritten, so the proposer looks the id up first. An id with one spelling needs no lookup.
 *
 * <p>The lookup is not atomic with the write. Two concurrent first allocations under different spellings can both
 * succeed, with different addresses. Thread-safe, never blocks.
 *
 * <p>Ids are not stored in a canonical spelling, because clients key their caches by the reported id, and existing
 * rows have the spelling that their caller used.
 */
public final class SubscriberResolver {

    /** After this time without a leader's confirmation, the write goes on with what the local replica has. */
    private static final long LOOKUP_TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final Lookups lookups;
    private final PoolGroupLookups groupLookups;

    public SubscriberResolver(Lookups lookups) {
        this.lookups = lookups;
        this.groupLookups = new PoolGroupLookups(lookups);
    }

    /** For a write that changes an existing allocation in a pool or pool group. */
    public CompletableFuture<Identity> forUpdate(Identity given, String poolId, CallContext context) {
        if (Ids.spellings(given.subscriber()).size() == 1) {
            return CompletableFuture.completedFuture(given);
        }
        return held(given.subscriber(), poolId, context)
                .thenApply(held -> held.isEmpty() ? given : renamed(given, holder(held)));
    }

    /**
     * For an allocate or an offer. A MAC address keeps the spelling that it has in other pools, so that one lookup finds
     * all its allocations. A request for a specific address is renamed only if the other spelling holds that address:
     * an import must be able to recreate two spellings with two addresses.
     *
     * @param ip the requested address; empty for any
     */
    public CompletableFuture<Identity> forAllocation(Identity given, String poolId, String ip, CallContext context) {
        String id = given.subscriber();
        if (!Ids.isMac(id)) {
            return CompletableFuture.completedFuture(given);
        }
        List<String> poolIds = poolIds(poolId, context);
        if (ip.isEmpty() && (isColonForm(id) || lookups.leads(poolIds))) {
            // A leader has applied every acknowledged write, so it needs no read barrier. BNGs send the colon form, and
            // a barrier would halve their rate; a lagging replica can only cost them a second address.
            return lookups.spellingInUse(id, poolIds, context).thenApply(stored -> renamed(given, stored));
        }
        return held(id, poolId, context)
                .thenCompose(held -> {
                    if (!ip.isEmpty()) {
                        return CompletableFuture.completedFuture(contains(held, ip) ? holder(held) : id);
                    }
                    return held.isEmpty()
                            ? lookups.spellingInUse(id, poolIds, context)
                            : CompletableFuture.completedFuture(holder(held));
                })
                .thenApply(stored -> renamed(given, stored));
    }

    /**
     * Runs a release or a decline. Once the first attempt has ended the allocation, a retry may resolve to another
     * spelling, which the segment rejects as a reused request id. The other spellings are tried then. They cannot change
     * anything, because the segment already knows the command id.
     */
    public <T> CompletableFuture<T> release(
            Identity given, String poolId, Function<Identity, CompletableFuture<T>> release, CallContext context) {
        return forUpdate(given, poolId, context).thenCompose(first -> {
            Iterator<Identity> others = Ids.spellings(given.subscriber()).stream()
                    .filter(spelling -> !spelling.equals(first.subscriber()))
                    .map(spelling -> renamed(given, spelling))
                    .iterator();
            return untilRecognised(release, first, others);
        });
    }

    private static <T> CompletableFuture<T> untilRecognised(
            Function<Identity, CompletableFuture<T>> release, Identity holder, Iterator<Identity> others) {
        CompletableFuture<T> attempt = release.apply(holder);
        return others.hasNext()
                ? attempt.exceptionallyCompose(thrown -> Problems.of(thrown).reason() == Reason.REQUEST_ID_REUSED
                        ? untilRecognised(release, others.next(), others)
                        : attempt)
                : attempt;
    }

    /** The allocations of the best matching spelling. Only an exact match is taken from a replica that may lag. */
    private CompletableFuture<List<Allocation>> held(String id, String poolId, CallContext context) {
        long now = System.nanoTime();
        CallContext step =
                context.withDeadline(now + Math.min((context.deadlineNanos() - now) / 2, LOOKUP_TIMEOUT_NANOS));
        return lookup(id, poolId, ReadConsistency.LOCAL, List.of(), step)
                .thenCompose(local -> local.isEmpty() || holder(local).equals(id)
                        ? CompletableFuture.completedFuture(local)
                        : lookup(id, poolId, ReadConsistency.LINEARIZABLE, local, step));
    }

    /** A failed lookup does not fail the write, which has its own retries and reports its own error. */
    private CompletableFuture<List<Allocation>> lookup(
            String id, String poolId, ReadConsistency consistency, List<Allocation> fallback, CallContext context) {
        return Futures.guarded(() -> groupLookups.bySubscriber(id, poolId, consistency, context))
                .handle((result, thrown) -> result == null ? fallback : result.allocations());
    }

    private static boolean isColonForm(String mac) {
        return mac.indexOf(':') >= 0;
    }

    private List<String> poolIds(String poolOrGroupId, CallContext context) {
        GroupEntry group = context.resolver().localGroup(poolOrGroupId);
        return group == null ? List.of(poolOrGroupId) : group.pools();
    }

    private static boolean contains(List<Allocation> held, String ip) {
        Parsed<Prefix> address = AddressText.parseAddressOrPrefix(ip);
        return address.isOk()
                && held.stream().anyMatch(allocation -> allocation.prefix().contains(address.get()));
    }

    private static String holder(List<Allocation> held) {
        return held.get(0).holder().subscriber();
    }

    private static Identity renamed(Identity given, String subscriber) {
        return new Identity(subscriber, given.duid(), given.iaid());
    }
}
