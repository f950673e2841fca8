package io.nexus.server.radius;

import static io.nexus.statemachine.allocator.session.Loops.all;
import static io.nexus.statemachine.allocator.session.Loops.any;
import static io.nexus.statemachine.allocator.session.Loops.filter;

import io.nexus.cluster.common.concurrent.Futures;
import io.nexus.cluster.error.Problem;
import io.nexus.cluster.error.StatusTable;
import io.nexus.server.radius.packet.ClassAttribute;
import io.nexus.server.radius.packet.PacketIdentity;
import io.nexus.server.radius.packet.RadiusPacket;
import io.nexus.server.radius.packet.ReportedAddresses;
import io.nexus.server.radius.packet.Subscriber;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.allocation.LineLeaseService;
import io.nexus.server.service.pool.PoolService;
import io.nexus.server.service.read.StoredUnit;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.AddressRange;
import io.nexus.statemachine.model.Ids;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.rows.AllocationRow;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Decides whether a node may acknowledge a report whose commit is late or has failed. Some BNGs end a session whose report
 * stays unanswered, so a node acknowledges the reports that the cluster can miss:
 *
 * <ul>
 *   <li>an Interim-Update, if the local replica shows its session on each address of a pool that it names;
 *   <li>a Start or Stop whose addresses lie in no pool, if its user has no lease.
 * </ul>
 *
 * <p>This is safe because leaders suspend expiry by silence while a member is down or has {@link DroppedReports}. While the
 * cluster refuses writes because of its feature level, no lease expires at all.
 * Thread-safe, never blocks.
 */
public final class UncommittedReports {
    /** A commit is late after this time. The rest of one second is for the timer's tick and the read of the replica. */
    public static final long LATE_MILLIS = 700;

    private static final Set<String> STARTS_AND_STOPS = Set.of("Start", "1", "Stop", "2");

    private final LineLeaseService leases;
    private final PoolService pools;

    UncommittedReports(LineLeaseService leases, PoolService pools) {
        this.leases = leases;
        this.pools = pools;
    }

    /** Returns whether a commit failed because the cluster is unavailable, and not because of the report or its sender. */
    public static boolean isOutage(Problem failure) {
        return StatusTable.row(failure.reason()).retryable() && failure.reason() != Reason.RATE_LIMITED;
    }

    /** Reads only the local replica. The future never fails: an invalid report or a failed read yields false. */
    public CompletableFuture<Boolean> mayAcknowledge(RadiusPacket packet, String space, CallContext context) {
        boolean isOfSession = packet.isInterimUpdate() || STARTS_AND_STOPS.contains(packet.text("Acct-Status-Type"));
        return isOfSession
                ? Futures.guarded(() -> check(packet, space, context)).exceptionally(thrown -> false)
                : CompletableFuture.completedFuture(false);
    }

    private CompletableFuture<Boolean> check(RadiusPacket packet, String space, CallContext context) {
        PacketIdentity identity = PacketIdentity.of(packet);
        ClassAttribute tags = ClassAttribute.in(packet);
        ReportedAddresses reported = ReportedAddresses.of(packet);
        List<ReportedAddresses.Entry> addresses = filter(reported.entries(), entry -> !entry.isLinkLocal());
        List<Unit> named = Stream.concat(addresses.stream(), reported.routes().stream())
                .flatMap(entry -> unitsOf(entry, space, context))
                .toList();
        String parentId = PacketIdentity.sessionId(packet.parentSessionId());

        return readLeases(packet.subscriber(), identity, tags, named, context).thenApply(found -> {
            boolean hasNoLease = found.isEmpty() && tags.leases().isEmpty();
            if (!packet.isInterimUpdate()) {
                return hasNoLease && named.isEmpty() && !addresses.isEmpty();
            }
            List<StoredUnit> own = filter(found, lease -> showsSession(lease, identity, parentId));
            return (addresses.isEmpty() && named.isEmpty())
                    ? hasNoLease || !own.isEmpty()
                    : all(named, unit -> any(own, lease -> lease.prefix().overlaps(unit.prefix())));
        });
    }

    private record Unit(PoolEntry pool, long number) {
        Prefix prefix() {
            return AddressPlan.prefix(pool.spec(), number);
        }
    }

    /** Returns the first unit that the address has in each pool. An excluded address has none. */
    private Stream<Unit> unitsOf(ReportedAddresses.Entry entry, String space, CallContext context) {
        AddressRange range = AddressRange.of(entry.prefix());
        return pools
                .containing(space, entry.prefix(), context)
                .map(List::of)
                .orElseGet(() -> pools.overlapping(space, entry.prefix(), context))
                .stream()
                .filter(pool -> !entry.isSubnetOf(pool.spec()))
                .flatMap(pool -> Arrays.stream(AddressPlan.of(pool.spec())
                                .allocatableUnits(range.within(pool.spec().cidr()), 1))
                        .mapToObj(number -> new Unit(pool, number)));
    }

    /** Reads the leases by address, by Class and by user name, because a report may lack or rewrite any two of them. */
    private CompletableFuture<List<StoredUnit>> readLeases(
            String name, PacketIdentity identity, ClassAttribute tags, List<Unit> named, CallContext context) {
        List<CompletableFuture<Optional<StoredUnit>>> reads = new ArrayList<>();
        named.forEach(unit -> reads.add(leases.unit(unit.pool, unit.number)));
        for (ClassAttribute.Lease tag : tags.leases()) {
            PoolEntry pool = context.directory().byInstance(tag.instance());
            if (pool != null) {
                reads.add(leases.unit(pool, tag.unit()));
            }
        }
        CompletableFuture<Subscriber> user = Ids.subscriberProblem(name) == null
                ? Subscriber.find(
                        leases, name, identity.keys(tags.login()), unit -> showsSession(unit, identity, ""), context)
                : CompletableFuture.completedFuture(Subscriber.UNNAMED);
        return Futures.all(reads)
                .thenCombine(
                        user,
                        (units, subscriber) -> Stream.concat(
                                        units.stream().flatMap(Optional::stream), subscriber.units().stream())
                                .filter(unit -> unit.lineLease() != null)
                                .toList());
    }

    /** A pending login does not count, because the cluster has yet to learn that its session started. */
    private static boolean showsSession(StoredUnit unit, PacketIdentity identity, String parentId) {
        AllocationRow lease = unit.lineLease();
        return lease != null
                && any(
                        lease.usage().sessions(),
                        session -> session.isAt(identity.bng())
                                && switch (session.state()) {
                                    case OPEN, FOREIGN ->
                                        session.id().equals(identity.sessionId())
                                                || (!parentId.isEmpty()
                                                        && session.id().equals(parentId));
                                    case OVERFLOW -> true;
                                    default -> false;
                                });
    }
}
