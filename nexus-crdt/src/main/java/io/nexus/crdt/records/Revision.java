package io.nexus.crdt.records;

import io.nexus.crdt.Digest;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * One version of a record, produced by one write.
 *
 * @param key the record's key; any Unicode text
 * @param length the causal length: odd while the record exists, even for a tombstone. It distinguishes generations for
 *     readers and plays no part in conflict resolution.
 * @param hlc the write's timestamp, see {@link Hlc}
 * @param dot the write's id
 * @param context other writes of this record that the writer had seen or that have since lost against this one; may
 *     differ between replicas
 * @param value null for a tombstone; must not be modified
 */
@SuppressWarnings("ArrayRecordComponent") // the dot identifies the revision
public record Revision(String key, int length, long hlc, Dot dot, VersionVector context, byte @Nullable [] value) {

    /**
     * The last-writer-wins order: by timestamp, with ties broken by dot. It is consistent with causality, because a
     * writer's clock observes every revision that the writer has seen.
     */
    public static final Comparator<Revision> ORDER =
            Comparator.comparingLong(Revision::hlc).thenComparing(Revision::dot);

    public Revision {
        if ((length & 1) == 1 != (value != null)) {
            throw new IllegalArgumentException(
                    "record " + key + " has causal length " + length + ", which contradicts its value");
        }
    }

    public boolean live() {
        return value != null;
    }

    /** Returns true if both revisions are the same write with the same result. Their contexts may differ. */
    boolean isSameAs(Revision other) {
        return dot.equals(other.dot) && hlc == other.hlc && length == other.length && Arrays.equals(value, other.value);
    }

    public boolean knew(Dot other) {
        return dot.equals(other) || context.covers(other);
    }

    public Revision withContext(VersionVector newContext) {
        return new Revision(key, length, hlc, dot, newContext, value);
    }

    /**
     * Returns this revision's contribution to the replica's digest. A tombstone contributes nothing, because replicas
     * drop tombstones at different times. The context is excluded because it may differ between replicas.
     */
    public Digest digest() {
        byte[] bytes = value;
        if (bytes == null) {
            return Digest.ZERO;
        }
        byte[] name = key.getBytes(StandardCharsets.UTF_8);
        ByteBuffer identity = ByteBuffer.allocate(name.length + 24).put(name).putLong(hlc);
        identity.putLong(dot.origin().node().getMostSignificantBits());
        identity.putLong(dot.origin().node().getLeastSignificantBits());
        return Digest.of(identity.array(), bytes);
    }
}
