package io.nexus.api.admin.recovery;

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

/** What a rebuilt catalogue is told of pools: what the nodes' copies of the segments say together. Pure. */
final class KnownPools {
    /** Numbers that a node which is gone may have seen given, and no survivor did. */
    private static final int INSTANCES_SPARE = 1_024;

    /** Half of what a command may have: a pool may be large. */
    private static final int PAGE_BYTES = 256 << 10;

    private KnownPools() {}

    /**
     * A pool that is sealed is so for good: a copy that does not know it yet is behind. In pages that fit a command.
     *
     * @param recovery different for each time that this is told
     */
    static List<PoolsPage> of(Collection<InspectReply> replies, long recovery) {
        Map<Integer, PoolEntry> pools = new LinkedHashMap<>();
        int instances = 1;
        for (InspectReply reply : replies) {
            instances = Math.max(instances, reply.getInstances());
            reply.getPoolsList().stream()
                    .map(ByteString::asReadOnlyByteBuffer)
                    .map(PoolEntryCodec::decode)
                    .forEach(pool -> pools.merge(pool.instance(), pool, KnownPools::later));
        }
        replies.forEach(reply -> pools.keySet().removeAll(reply.getSealedList()));
        List<List<PoolEntry>> parts = parts(pools.values());
        List<PoolsPage> pages = new ArrayList<>();
        for (List<PoolEntry> part : parts) {
            AdoptPools adopt = new AdoptPools(part, instances + INSTANCES_SPARE);
            pages.add(new PoolsPage(recovery, pages.size() + 1, parts.size(), adopt));
        }
        return pages;
    }

    /** At least one. */
    private static List<List<PoolEntry>> parts(Collection<PoolEntry> pools) {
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

    /** Of copies of one segment; it shrinks a pool without another revision. */
    private static PoolEntry later(PoolEntry known, PoolEntry other) {
        return other.revision() > known.revision() || other.equals(known.shrunk()) ? other : known;
    }
}
