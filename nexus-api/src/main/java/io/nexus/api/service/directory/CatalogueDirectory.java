package io.nexus.api.service.directory;

import io.nexus.crdt.RowChange;
import io.nexus.statemachine.catalogue.CatalogueKeys;
import io.nexus.statemachine.codec.GroupEntryCodec;
import io.nexus.statemachine.codec.IspEntryCodec;
import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.IspEntry;
import io.nexus.statemachine.storage.SegmentStore;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Pool groups and ISP configurations as this node knows them, in memory, out of stream 0. Written by that stream's
 * writer, read by anyone; may lag the catalogue's owner like any copy.
 */
public final class CatalogueDirectory {
    private static final Logger LOG = LoggerFactory.getLogger(CatalogueDirectory.class);

    private final Map<Integer, GroupEntry> groups = new ConcurrentHashMap<>();
    private final Map<String, GroupEntry> groupById = new ConcurrentSkipListMap<>();
    private final Map<String, IspEntry> isps = new ConcurrentSkipListMap<>();
    private volatile int groupsSeen;

    public @Nullable GroupEntry group(String id) {
        return groupById.get(id);
    }

    /** All, by id. */
    public List<GroupEntry> groups() {
        return List.copyOf(groupById.values());
    }

    /** True if the group was there and is not any more. */
    public boolean isGone(int group) {
        return group <= groupsSeen && !groups.containsKey(group);
    }

    public @Nullable IspEntry isp(String id) {
        return isps.get(id);
    }

    /** All, by id. */
    public List<IspEntry> isps() {
        return List.copyOf(isps.values());
    }

    void learn(List<RowChange> changes) {
        for (RowChange change : changes) {
            learn(change.key(), change.value());
        }
    }

    /** Whoever reads meanwhile misses nothing that there was before and is now. Blocks on disk. */
    void readAnew(SegmentStore meta) {
        Set<ByteBuffer> gone = new HashSet<>();
        groups.keySet().forEach(instance -> gone.add(ByteBuffer.wrap(CatalogueKeys.group(instance))));
        isps.keySet().forEach(id -> gone.add(ByteBuffer.wrap(CatalogueKeys.isp(id))));
        for (int kind : List.of(CatalogueKeys.GROUP, CatalogueKeys.ISP)) {
            meta.scan(CatalogueKeys.prefix(kind), (key, value) -> {
                learn(key, value);
                gone.remove(ByteBuffer.wrap(key));
            });
        }
        gone.forEach(key -> learn(key.array(), null));
    }

    /** A row that cannot be read is of a newer version, or broken: the rest of the node need not stop for that. */
    private void learn(byte[] key, byte @Nullable [] value) {
        try {
            if (CatalogueKeys.kind(key) == CatalogueKeys.GROUP) {
                learnGroup(ByteBuffer.wrap(key).getInt(1), value);
            } else if (CatalogueKeys.kind(key) == CatalogueKeys.ISP) {
                learnIsp(new String(key, 1, key.length - 1, StandardCharsets.UTF_8), value);
            }
        } catch (RuntimeException e) {
            LOG.atError().setCause(e).log("row of a group or an ISP is not readable");
        }
    }

    private void learnGroup(int instance, byte @Nullable [] value) {
        groupsSeen = Math.max(groupsSeen, instance);
        if (value == null) {
            GroupEntry before = groups.remove(instance);
            if (before != null) {
                groupById.remove(before.id(), before);
            }
        } else {
            GroupEntry group = GroupEntryCodec.decode(ByteBuffer.wrap(value));
            groups.put(instance, group);
            groupById.put(group.id(), group);
        }
    }

    private void learnIsp(String id, byte @Nullable [] value) {
        if (value == null) {
            isps.remove(id);
        } else {
            isps.put(id, IspEntryCodec.decode(ByteBuffer.wrap(value)));
        }
    }
}
