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
 * Describes a backup; stored as {@value #NAME} in its directory. Jackson takes the JSON field names from the record
 * components, so they must not be renamed.
 *
 * @param format the backup format; this version writes {@value #FORMAT}
 * @param cluster the id of the source cluster
 * @param node the id of the node that was read
 * @param madeAt the creation time, in ISO 8601
 * @param base the name of the sibling directory with the base backup, or null for a full backup
 * @param baseSha256 the checksum of the base's manifest
 * @param records null in format 1, which has no records
 * @param featureLevel the cluster's feature level, or null at level 0, whose manifests lack the field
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

    /** A part of the backup that can have its own file. */
    sealed interface Part {
        /** Returns the file name, or null if the part is unchanged from the base. */
        @Nullable
        String file();

        @Nullable
        String sha256();
    }

    /**
     * The subscriber, session and device records.
     *
     * @param records the total number of records
     * @param ageMillis the longest time since the source node had heard from any other node, whose later writes may be
     *     missing; -1 if it had never heard from one, or null if the backup does not record this
     * @param digest the digest of all rows, in hex
     * @param file the file name, or null if the records are unchanged from the base
     * @param written the number of rows in the file, including deletions
     * @param sha256 the checksum of the file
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
     * @param position the encoded position up to which the segment is complete, in base64
     * @param clock the time up to which the part has every write, in ISO 8601; at least the lease clock at the position
     * @param ageMillis the staleness when the segment was read, so every older commit is included; -1 if unknown, or
     *     null if the backup does not record this
     * @param rows the total number of rows
     * @param file the file name, or null if the segment is unchanged from the base
     * @param written the number of rows in the file, including deletions
     * @param sha256 the checksum of the file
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

    public Manifest {
        segments = List.copyOf(segments);
    }

    static Manifest read(Path directory) throws IOException {
        Path file = directory.resolve(NAME);
        try {
            Manifest manifest = JSON.readValue(Files.readAllBytes(file), Manifest.class);
            if (manifest.format != FORMAT && manifest.format != FORMAT_WITHOUT_RECORDS) {
                throw new BackupException(file + " has format " + manifest.format
                        + ", but this version supports only formats up to " + FORMAT + ".");
            }
            Integer level = manifest.featureLevel;
            if (level != null && level > FeatureLevel.HIGHEST) {
                throw new BackupException(file + " has feature level " + level
                        + ", but this version supports only level " + FeatureLevel.HIGHEST + ". Use a newer version.");
            }
            return manifest;
        } catch (JacksonException e) {
            throw new BackupException(file + " cannot be read: " + e.getOriginalMessage());
        }
    }

    byte[] encode() throws IOException {
        return JSON.writeValueAsBytes(this);
    }

    /** Returns the segments and the records. */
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
