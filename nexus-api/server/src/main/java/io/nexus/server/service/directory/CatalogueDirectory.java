package io.nexus.server.service.directory;

import io.nexus.crdt.RowChange;
import io.nexus.statemachine.catalogue.CatalogueKeys;
import io.nexus.statemachine.codec.GroupEntryCodec;
import io.nexus.statemachine.codec.IspEntryCodec;
import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.IspEntry;
import io.nexus.statemachine.model.IspSpec;
import io.nexus.statemachine.storage.SegmentStore;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An in-memory index of the pool groups and ISP configurations in the local replica of the catalogue, which may lag.
 * Only the meta segment's writer thread updates it; any thread may read it.
 */
public final class CatalogueDirectory {
    private static final Logger LOG = LoggerFactory.getLogger(CatalogueDirectory.class);

    private final Map<Integer, GroupEntry> groups = new ConcurrentHashMap<>();
    private final Map<String, GroupEntry> groupById = new ConcurrentSkipListMap<>();
    private final Map<String, IspEntry> isps = new ConcurrentSkipListMap<>();
    private final Map<String, IspEntry> ispByRealm = new ConcurrentHashMap<>();
    private final ReferenceIndex<String> ispIdsByListedId = new ReferenceIndex<>();
    private final ReferenceIndex<Integer> groupsByPoolId = new ReferenceIndex<>();
    private volatile int highestGroupInstance;
    private final AtomicLong changeCount = new AtomicLong();

    /** Returns a number that grows after each change of a pool group or an ISP. */
    public long changeCount() {
        return changeCount.get();
    }

    public @Nullable GroupEntry group(String id) {
        return groupById.get(id);
    }

    /** Returns all pool groups, ordered by id. */
    public List<GroupEntry> groups() {
        return List.copyOf(groupById.values());
    }

    /**
     * Returns whether the pool group instance has been deleted. An instance above the highest one seen may just be new.
     */
    public boolean isGroupDeleted(int group) {
        return group <= highestGroupInstance && !groups.containsKey(group);
    }

    public @Nullable IspEntry isp(String id) {
        return isps.get(id);
    }

    /** Returns the ISP that has this lower-case realm. No ISP has the empty realm. */
    public @Nullable IspEntry ispOfRealm(String realm) {
        return ispByRealm.get(realm);
    }

    /** Returns all ISP configurations, ordered by id. */
    public List<IspEntry> isps() {
        return List.copyOf(isps.values());
    }

    /** Returns the ids of the ISPs that list one of these pools or pool groups, or a pool group that contains one of the pools. */
    public Stream<String> ispIdsListing(Collection<String> poolOrGroupIds) {
        Stream<String> groupIds = poolOrGroupIds.stream()
                .flatMap(groupsByPoolId::referrersOf)
                .map(groups::get)
                .filter(Objects::nonNull)
                .map(GroupEntry::id);
        return Stream.concat(poolOrGroupIds.stream(), groupIds).flatMap(ispIdsByListedId::referrersOf);
    }

    /** Returns those of the ISPs that exist, each once and ordered by id. */
    public Stream<IspSpec> ispSpecs(Stream<String> ids) {
        return ids.sorted().distinct().map(isps::get).filter(Objects::nonNull).map(IspEntry::spec);
    }

    void apply(List<RowChange> changes) {
        for (RowChange change : changes) {
            apply(change.key(), change.value());
        }
    }

    /**
     * Reloads the index from the store. A concurrent reader sees every entry that exists both before and after. Blocks
     * on disk.
     */
    @SuppressWarnings("ByteBufferBackingArray") // Each key wraps a whole array.
    void reload(SegmentStore meta) {
        Set<ByteBuffer> deletedKeys = new HashSet<>();
        groups.keySet().forEach(instance -> deletedKeys.add(ByteBuffer.wrap(CatalogueKeys.group(instance))));
        isps.keySet().forEach(id -> deletedKeys.add(ByteBuffer.wrap(CatalogueKeys.isp(id))));
        for (int kind : List.of(CatalogueKeys.GROUP, CatalogueKeys.ISP)) {
            meta.scan(CatalogueKeys.prefix(kind), (key, value) -> {
                apply(key, value);
                deletedKeys.remove(ByteBuffer.wrap(key));
            });
        }
        deletedKeys.forEach(key -> apply(key.array(), null));
    }

    /**
     * Applies one row; a null value deletes it. An unreadable row is corrupt or comes from a newer version. It is
     * logged and skipped, because it need not stop the node.
     */
    private void apply(byte[] key, byte @Nullable [] value) {
        try {
            if (CatalogueKeys.kind(key) == CatalogueKeys.GROUP) {
                applyGroup(ByteBuffer.wrap(key).getInt(1), value);
                changeCount.incrementAndGet();
            } else if (CatalogueKeys.kind(key) == CatalogueKeys.ISP) {
                applyIsp(new String(key, 1, key.length - 1, StandardCharsets.UTF_8), value);
                changeCount.incrementAndGet();
            }
        } catch (RuntimeException e) {
            LOG.atError().setCause(e).log("Cannot decode a pool group or ISP row");
        }
    }

    private void applyGroup(int instance, byte @Nullable [] value) {
        highestGroupInstance = Math.max(highestGroupInstance, instance);
        if (value == null) {
            GroupEntry before = groups.remove(instance);
            if (before != null) {
                groupById.remove(before.id(), before);
                groupsByPoolId.replace(instance, before.pools(), List.of());
            }
        } else {
            GroupEntry group = GroupEntryCodec.decode(ByteBuffer.wrap(value));
            GroupEntry before = groups.put(instance, group);
            groupsByPoolId.replace(instance, before == null ? List.of() : before.pools(), group.pools());
            groupById.put(group.id(), group);
        }
    }

    private void applyIsp(String id, byte @Nullable [] value) {
        IspEntry isp = value == null ? null : IspEntryCodec.decode(ByteBuffer.wrap(value));
        IspEntry before = isp == null ? isps.remove(id) : isps.put(id, isp);
        ispIdsByListedId.replace(
                id,
                before == null ? List.of() : before.spec().pools(),
                isp == null ? List.of() : isp.spec().pools());
        String realm = isp == null ? "" : isp.spec().realm();
        if (isp != null && !realm.isEmpty()) {
            ispByRealm.put(realm, isp);
        }
        if (before != null && !before.spec().realm().equals(realm)) {
            ispByRealm.remove(before.spec().realm(), before); // after a reload, another ISP may have the realm already
        }
    }
}
