package io.nexus.server.mapping;

import io.nexus.api.v1.AllocType;
import io.nexus.api.v1.AllocateResponse;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.Consistency;
import io.nexus.api.v1.LookupResponse;
import io.nexus.api.v1.ReleaseResponse;
import io.nexus.api.v1.RenewResponse;
import io.nexus.server.service.AllocationView;
import io.nexus.server.service.LastValueCache;
import io.nexus.server.service.Requests;
import io.nexus.server.service.allocation.AllocationService.Granted;
import io.nexus.server.service.allocation.AllocationService.Released;
import io.nexus.server.service.allocation.AllocationService.Renewed;
import io.nexus.server.service.lookup.LookupService.LookupView;
import io.nexus.server.service.read.ReadPosition;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Prefix;
import java.util.HexFormat;
import java.util.List;

/**
 * Converts allocations, lookup results and read consistency between {@code nexus.v1} messages and service values.
 * Stateless apart from one cache.
 */
public final class ProtoMapper {
    private static final HexFormat MAC = HexFormat.ofDelimiter(":");
    private static final HexFormat DUID = HexFormat.of();

    /** Lookups within the same millisecond share one list of positions, which is converted only once. */
    private static final LastValueCache<List<ReadPosition>, List<io.nexus.api.v1.AsOf>> POSITIONS =
            new LastValueCache<>(ProtoMapper::asOf);

    private ProtoMapper() {}

    public static Requests.Freshness freshness(Consistency consistency) {
        return new Requests.Freshness(consistency.getToken(), consistency.getMaxStalenessMs(), consistency.getOwner());
    }

    public static AllocateResponse response(Granted granted) {
        Allocation allocation = allocation(granted.view());
        return AllocateResponse.newBuilder()
                .setIp(allocation.getIp())
                .setPrefixLength(allocation.getPrefixLength())
                .setExpiresAt(allocation.getExpiresAt())
                .setAllocation(allocation)
                .setCreated(granted.created())
                .setToken(granted.token().encode())
                .build();
    }

    public static RenewResponse response(Renewed renewed) {
        return RenewResponse.newBuilder()
                .setAllocation(allocation(renewed.view()))
                .setToken(renewed.token().encode())
                .build();
    }

    public static ReleaseResponse response(Released released) {
        ReleaseResponse.Builder response = ReleaseResponse.newBuilder();
        released.views().forEach(view -> response.addReleased(allocation(view)));
        if (released.token() != null) {
            response.setToken(released.token().encode());
        }
        return response.build();
    }

    public static LookupResponse response(LookupView found) {
        LookupResponse.Builder response = LookupResponse.newBuilder()
                .setFound(!found.allocations().isEmpty())
                .setStalenessMs(found.stalenessMillis())
                .setAnsweredBy(found.answeredBy());
        found.allocations().forEach(view -> response.addAllocations(allocation(view)));
        return response.addAllAsOf(POSITIONS.get(found.asOf())).build();
    }

    public static Allocation allocation(AllocationView view) {
        io.nexus.statemachine.model.Allocation source = view.allocation();
        Allocation.Builder allocation = Allocation.newBuilder()
                .setPoolId(source.poolId())
                .setSubscriberId(view.subscriber())
                .setStoredSubscriberId(view.otherStoredSubscriber())
                .setIp(source.prefix().address())
                .setPrefixLength(source.prefix().length())
                .setAllocType(AllocType.forNumber(source.type().code()))
                .setMac(MAC.formatHex(source.mac()))
                .setDuid(DUID.formatHex(source.holder().duid()))
                .setIaid(source.holder().iaid())
                .setAllocatedAt(source.allocatedAtMillis() / 1_000)
                .setExpiresAt(seconds(source.expiresAtMillis()))
                .setLastRenewed(source.renewedAtMillis() / 1_000)
                .setSpace(source.space())
                .setGeneration(source.generation())
                .setGatewayId(source.attachment().gateway())
                .setCircuitId(source.attachment().circuit())
                .setState(source.stage().isOffer() ? "OFFERED" : "ACTIVE");
        if (view.suspectUntilMillis() != 0) {
            allocation.setState("SUSPECT").setExpiresAt(seconds(view.suspectUntilMillis()));
            if (allocation.getAllocType() == AllocType.ALLOC_TYPE_PERMANENT) {
                allocation.setAllocType(AllocType.ALLOC_TYPE_SESSION); // it ends with the suspicion
            }
        }
        PoolEntry pool = view.pool();
        if (pool != null) {
            Prefix gateway = pool.spec().gateway();
            if (gateway != null) {
                allocation.setGateway(gateway.address());
            }
            pool.spec().dns().forEach(server -> allocation.addDns(server.address()));
        }
        return allocation.build();
    }

    /** True for a lease that has no deadline because its BNG synchronizes. */
    public static boolean isSynchronized(Allocation allocation) {
        return allocation.getExpiresAt() == 0
                && (allocation.getAllocType() == AllocType.ALLOC_TYPE_SESSION
                        || allocation.getAllocType() == AllocType.ALLOC_TYPE_STICKY);
    }

    public static boolean isPermanent(Allocation allocation) {
        return allocation.getExpiresAt() == 0 && !isSynchronized(allocation);
    }

    /** Rounds up, so that the reported expiry is never earlier than the real one. */
    private static long seconds(long millis) {
        return (millis + 999) / 1_000;
    }

    public static List<io.nexus.api.v1.AsOf> asOf(List<ReadPosition> positions) {
        return positions.stream().map(ProtoMapper::asOf).toList();
    }

    public static io.nexus.api.v1.AsOf asOf(ReadPosition asOf) {
        return io.nexus.api.v1.AsOf.newBuilder()
                .setSegment(asOf.segment())
                .setIncarnation(asOf.incarnation())
                .setSeq(asOf.seq())
                .setStalenessMs(asOf.stalenessMillis())
                .setRole(asOf.role().text())
                .setRecords(asOf.recordsPosition() == null ? "" : asOf.recordsPosition())
                .build();
    }
}
