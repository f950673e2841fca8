package io.nexus.cli.backup;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import io.nexus.crdt.Digest;
import io.nexus.crdt.Position;
import io.nexus.crdt.PositionCodec;
import io.nexus.statemachine.model.FeatureLevel;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a backup consists of: {@value #NAME} in its directory.
 *
 * @param format of the backup, {@value #FORMAT}
 * @param cluster id of the cluster that it is of
 * @param node id of the node that was read
 * @param madeAt ISO 8601
 * @param base name of the directory beside this one that it builds on; null: it is whole
 * @param baseSha256 of the base's manifest
 * @param records null: a backup of format 1, which has none
 * @param featureLevel of the cluster; null at level 0. The first release refuses a manifest with this field, and so never
 *     meets rows that it cannot decode.
 */
public record Manifest(
        int format,
        String cluster,
        String node,
        String madeAt,
        @Nullable String base,
        @Nullable String baseSha256,
        List<SegmentPart> segments,
        @Nullable RecordsPart records,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Integer featureLevel) {
    public static final String NAME = "manifest.json";
    public static final int FORMAT = 2;
    private static final int FORMAT_WITHOUT_RECORDS = 1;
    private static final ObjectMapper JSON = new ObjectMapper()
            .enable(SerializationFeature.INDENT_OUTPUT)
            .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES);

    /** What has a file of its own. */
    sealed interface Part {
        /** Null: as in the base. */
        @Nullable
        String file();

        @Nullable
        String sha256();
    }

    /**
     * Subscriber configurations, sessions and devices.
     *
     * @param records in all
     * @param ageMillis since the node that was silent for longest was last heard, when they were read: what it wrote since
     *     may be missing; -1: one was never heard; null: a backup that does not say
     * @param digest sum over all rows, in hex
     * @param file null: as in the base
     * @param written rows in the file, deletions included
     * @param sha256 of the file
     */
    public record RecordsPart(
            long records,
            @Nullable Long ageMillis,
            String digest,
            @Nullable String file,
            long written,
            @Nullable String sha256)
            implements Part {
        static byte[] bytes(Digest digest) {
            return ByteBuffer.allocate(16)
                    .putLong(digest.hi())
                    .putLong(digest.lo())
                    .array();
        }
    }

    /**
     * One segment.
     *
     * @param position up to where it is complete, as the cluster's nodes write positions, in base64
     * @param clock the state's clock there, ISO 8601
     * @param ageMillis how old the position was at most when it was read: whatever the cluster had decided before is in it;
     *     -1: not known; null: a backup that does not say
     * @param rows in all
     * @param file null: as in the base
     * @param written rows in the file, deletions included
     * @param sha256 of the file
     */
    public record SegmentPart(
            int segment,
            int incarnation,
            long seq,
            long logIndex,
            String clock,
            @Nullable Long ageMillis,
            long allocations,
            String position,
            long rows,
            @Nullable String file,
            long written,
            @Nullable String sha256)
            implements Part {
        Position decoded() {
            return PositionCodec.decode(Base64.getDecoder().decode(position));
        }
    }

    /** The manifest of a backup at feature level 0. */
    public Manifest(
            int format,
            String cluster,
            String node,
            String madeAt,
            @Nullable String base,
            @Nullable String baseSha256,
            List<SegmentPart> segments,
            @Nullable RecordsPart records) {
        this(format, cluster, node, madeAt, base, baseSha256, segments, records, null);
    }

    public Manifest {
        segments = List.copyOf(segments);
    }

    static Manifest read(Path directory) throws IOException {
        Path file = directory.resolve(NAME);
        try {
            Manifest manifest = JSON.readValue(Files.readAllBytes(file), Manifest.class);
            if (manifest.format != FORMAT && manifest.format != FORMAT_WITHOUT_RECORDS) {
                throw new BackupFailure(file + " is of format " + manifest.format + ", known is " + FORMAT);
            }
            Integer level = manifest.featureLevel;
            if (level != null && level > FeatureLevel.HIGHEST) {
                throw new BackupFailure(file + " is of feature level " + level
                        + ", but this version supports only level " + FeatureLevel.HIGHEST + ". Use a newer version.");
            }
            return manifest;
        } catch (JacksonException e) {
            throw new BackupFailure(file + " cannot be read: " + e.getOriginalMessage());
        }
    }

    byte[] encode() throws IOException {
        return JSON.writeValueAsBytes(this);
    }

    /** All that may have a file. */
    List<Part> parts() {
        List<Part> parts = new ArrayList<>(segments);
        if (records != null) {
            parts.add(records);
        }
        return parts;
    }

    @Nullable
    SegmentPart part(int segment) {
        return segments.stream()
                .filter(part -> part.segment == segment)
                .findFirst()
                .orElse(null);
    }
}
