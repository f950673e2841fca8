package io.nexus.server.service.read;

import com.google.protobuf.ByteString;
import io.nexus.cluster.peer.v1.OwnerAnswer;
import io.nexus.cluster.peer.v1.OwnerQuestion;
import io.nexus.cluster.peer.v1.PoolFilter;
import io.nexus.crdt.Branches.Coverage;
import io.nexus.crdt.Token;
import io.nexus.server.service.directory.PoolSet;
import io.nexus.statemachine.codec.AllocationCodec;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.Family;
import io.nexus.statemachine.model.Prefix;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;

/** Converts leader reads to and from their peer protocol messages. Stateless. */
final class LeaderReadMapper {
    private LeaderReadMapper() {}

    static void writeQuery(LookupQuery query, OwnerQuestion.Builder request) {
        String subscriber = query.subscriber();
        String space = query.space();
        Prefix address = query.address();
        String poolId = query.poolId();
        Token token = query.token();
        if (subscriber != null) {
            request.setSubscriber(subscriber).setAnySpelling(query.anySpelling());
        }
        if (poolId != null) {
            request.setPoolId(poolId);
        }
        PoolSet visible = query.visiblePools();
        if (visible != null) {
            request.setFilter(PoolFilter.newBuilder().addAllIds(visible.ids()).addAllSpaces(visible.spaces()));
        }
        if (token != null) {
            request.setToken(token.encode());
        }
        if (space != null && address != null) {
            request.setSpace(space).setAddress(bytes(address)).setPrefixLength(address.length());
        }
    }

    /**
     * Decodes a query.
     *
     * @throws IllegalArgumentException if its address is malformed
     */
    static LookupQuery toQuery(OwnerQuestion request) {
        PoolFilter filter = request.getFilter();
        return queryWithoutToken(request)
                .restrictedTo(
                        request.hasFilter()
                                ? new PoolSet(Set.copyOf(filter.getIdsList()), Set.copyOf(filter.getSpacesList()))
                                : null)
                .withToken(Token.decode(request.getToken()).orElse(null));
    }

    private static LookupQuery queryWithoutToken(OwnerQuestion request) {
        ByteString address = request.getAddress();
        if (!address.isEmpty()) {
            return LookupQuery.byAddress(request.getSpace(), prefix(address, request.getPrefixLength()));
        }
        if (request.getSubscriber().isEmpty()) {
            return LookupQuery.POSITION;
        }
        String poolId = request.getPoolId().isEmpty() ? null : request.getPoolId();
        return request.getAnySpelling()
                ? LookupQuery.byAnySpelling(request.getSubscriber(), poolId)
                : LookupQuery.bySubscriber(request.getSubscriber(), poolId);
    }

    static List<Allocation> allocations(OwnerAnswer answer) {
        return answer.getAllocationsList().stream()
                .map(bytes -> AllocationCodec.decode(bytes.asReadOnlyByteBuffer()))
                .toList();
    }

    static OwnerAnswer.Coverage coverage(Coverage coverage) {
        return switch (coverage) {
            case SATISFIED -> OwnerAnswer.Coverage.SATISFIED;
            case NOT_YET -> OwnerAnswer.Coverage.NOT_YET;
            case LOST -> OwnerAnswer.Coverage.LOST;
        };
    }

    static Coverage coverage(OwnerAnswer.Coverage coverage) {
        return switch (coverage) {
            case SATISFIED -> Coverage.SATISFIED;
            case LOST -> Coverage.LOST;
            case NOT_YET, UNRECOGNIZED -> Coverage.NOT_YET;
        };
    }

    private static ByteString bytes(Prefix address) {
        ByteBuffer bytes = ByteBuffer.allocate(address.family().bits() / 8);
        if (address.family() == Family.IPV4) {
            bytes.putInt((int) address.lo());
        } else {
            bytes.putLong(address.hi()).putLong(address.lo());
        }
        return ByteString.copyFrom(bytes.flip());
    }

    private static Prefix prefix(ByteString address, int length) {
        ByteBuffer bytes = address.asReadOnlyByteBuffer();
        return switch (address.size()) {
            case 4 -> new Prefix(Family.IPV4, 0, bytes.getInt() & 0xffff_ffffL, length);
            case 16 -> new Prefix(Family.IPV6, bytes.getLong(), bytes.getLong(), length);
            default -> throw new IllegalArgumentException("an address must have 4 or 16 bytes, not " + address.size());
        };
    }
}
