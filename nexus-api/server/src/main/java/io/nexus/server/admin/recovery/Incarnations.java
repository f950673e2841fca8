package io.nexus.server.admin.recovery;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.crdt.Position;
import io.nexus.server.admin.recovery.replay.RecoveryFiles;
import io.nexus.statemachine.catalogue.CatalogueKeys;
import io.nexus.statemachine.codec.IncarnationCodec;
import io.nexus.statemachine.codec.PlanCodec;
import io.nexus.statemachine.model.Incarnation;
import io.nexus.statemachine.storage.SegmentStore;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * This node's view of the current incarnation of each segment. The decisions come from the catalogue and, for the meta
 * group, also from the incarnation that this node accepted directly. Thread-safe; rereads the catalogue when its
 * position changes.
 */
public final class Incarnations {
    private final SegmentStore catalogue;
    private final RecoveryFiles files;
    private Map<Integer, Incarnation> cached = Map.of();
    private @Nullable Position cachedPosition;

    /**
     * @param catalogue the store of segment 0
     */
    public Incarnations(SegmentStore catalogue, RecoveryFiles files) {
        this.catalogue = catalogue;
        this.files = files;
    }

    /** Returns the latest recovery decision for the segment, or null if it was never rebuilt. */
    public synchronized @Nullable Incarnation of(int segment) {
        Position position = catalogue.position();
        if (position != null && !position.equals(cachedPosition)) {
            cachedPosition = position;
            cached = read();
        }
        Incarnation decided = cached.get(segment);
        Incarnation accepted = segment == META_SEGMENT ? files.acceptedMetaIncarnation() : null;
        boolean newer = accepted != null && (decided == null || accepted.number() > decided.number());
        return newer ? accepted : decided;
    }

    /** Returns the segment's current incarnation number, which is 1 if it was never rebuilt. */
    public int number(int segment) {
        Incarnation newest = of(segment);
        return newest == null ? 1 : newest.number();
    }

    /**
     * True if the stored catalogue belongs to this incarnation of the meta group and assigns the node a replica in it.
     * A node can learn of an incarnation before it has its rows, and its topology then still lists the members of the
     * replaced group. Blocks on disk.
     */
    boolean assignsMetaReplica(int incarnation, String nodeId) {
        Position position = catalogue.position();
        byte[] plan =
                position == null || position.incarnation() != incarnation ? null : catalogue.get(CatalogueKeys.plan());
        return plan != null
                && PlanCodec.decode(ByteBuffer.wrap(plan)).voters(META_SEGMENT).contains(nodeId);
    }

    /** Returns the ids of the nodes that bootstrap an added segment, or none for other segments. Blocks on disk. */
    List<String> founders(int segment) {
        byte[] row = catalogue.get(CatalogueKeys.founder(segment));
        return row == null ? List.of() : List.of(new String(row, StandardCharsets.UTF_8).split(",", -1));
    }

    private Map<Integer, Incarnation> read() {
        Map<Integer, Incarnation> read = new HashMap<>();
        catalogue.scan(CatalogueKeys.prefix(CatalogueKeys.INCARNATION), (key, value) -> {
            Incarnation incarnation = IncarnationCodec.decode(ByteBuffer.wrap(value.clone()));
            read.put(incarnation.segment(), incarnation);
        });
        return read;
    }
}
