package io.nexus.server.admin.recovery;

import com.google.protobuf.ByteString;
import io.nexus.api.v1.InspectReply;
import io.nexus.statemachine.codec.PoolEntryCodec;
import io.nexus.statemachine.command.Command.AdoptPools;
import io.nexus.statemachine.command.PoolsPage;
import io.nexus.statemachine.model.PoolEntry;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Merges the pools that the surviving segment replicas know into commands for a rebuilt catalogue. Has no side effects.
 */
final class KnownPools {
    /** Instance numbers to skip, because the lost nodes may have assigned numbers that no survivor has seen. */
    private static final int INSTANCE_NUMBER_GAP = 1_024;

    /** Half the size limit of a command, which leaves room for one large pool. */
    private static final int PAGE_BYTES = 256 << 10;

    private KnownPools() {}

    /**
     * Returns the pools in pages that each fit into one command. A pool that any replica has sealed is left out:
     * sealing is permanent, so the other replicas are merely behind.
     *
     * @param recoveryId a unique id for this sequence of pages
     */
    static List<PoolsPage> of(Collection<InspectReply> replies, long recoveryId) {
        Map<Integer, PoolEntry> pools = new LinkedHashMap<>();
        int nextInstance = 1;
        for (InspectReply reply : replies) {
            nextInstance = Math.max(nextInstance, reply.getInstances());
            reply.getPoolsList().stream()
                    .map(ByteString::asReadOnlyByteBuffer)
                    .map(PoolEntryCodec::decode)
                    .forEach(pool -> pools.merge(pool.instance(), pool, KnownPools::newer));
        }
        replies.forEach(reply -> pools.keySet().removeAll(reply.getSealedList()));
        List<List<PoolEntry>> parts = split(pools.values());
        List<PoolsPage> pages = new ArrayList<>();
        for (List<PoolEntry> part : parts) {
            AdoptPools adopt = new AdoptPools(part, nextInstance + INSTANCE_NUMBER_GAP);
            pages.add(new PoolsPage(recoveryId, pages.size() + 1, parts.size(), adopt));
        }
        return pages;
    }

    /** Splits the pools by encoded size. Returns at least one part. */
    private static List<List<PoolEntry>> split(Collection<PoolEntry> pools) {
        List<List<PoolEntry>> parts = new ArrayList<>();
        List<PoolEntry> part = new ArrayList<>();
        int bytes = 0;
        for (PoolEntry pool : pools) {
            int size = PoolEntryCodec.encode(pool).length;
            if (bytes + size > PAGE_BYTES) {
                parts.add(part);
                part = new ArrayList<>();
                bytes = 0;
            }
            part.add(pool);
            bytes += size;
        }
        parts.add(part);
        return parts;
    }

    /** Returns the newer of two entries for one pool. A segment completes a shrink without raising the revision. */
    private static PoolEntry newer(PoolEntry known, PoolEntry other) {
        return other.revision() > known.revision() || other.equals(known.shrunk()) ? other : known;
    }
}
