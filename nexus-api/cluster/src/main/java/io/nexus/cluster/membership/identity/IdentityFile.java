package io.nexus.cluster.membership.identity;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.nexus.cluster.common.FileContent;
import io.nexus.cluster.common.UnreadableFileException;
import io.nexus.statemachine.files.DurableFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Reads and atomically replaces {@code node.json}: a crash leaves either the old or the new content. Blocks on disk.
 */
public final class IdentityFile {
    /** The file omits this field while it is empty, because a node can return to an older release until its upgrade is finalized. */
    private static final String ADDED_RING_SEGMENTS = "addedRingSegments";

    private final ObjectMapper json = new ObjectMapper()
            .enable(SerializationFeature.INDENT_OUTPUT)
            .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
            .enable(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES);
    private final Path path;

    public IdentityFile(Path directory, String name) {
        this.path = directory.resolve(name);
    }

    public Optional<StoredIdentity> read() {
        try {
            JsonNode content = json.readValue(FileContent.read(path), JsonNode.class);
            if (content.get("plan") instanceof ObjectNode plan && !plan.has(ADDED_RING_SEGMENTS)) {
                plan.putArray(ADDED_RING_SEGMENTS);
            }
            return Optional.of(json.treeToValue(content, StoredIdentity.class));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (JacksonException e) {
            throw damaged(e.getOriginalMessage(), e);
        } catch (UnreadableFileException e) {
            throw damaged(String.valueOf(e.getMessage()), e);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + path, e);
        }
    }

    private DataDirectoryException damaged(String fault, IOException cause) {
        return new DataDirectoryException(
                path + " cannot be read: " + fault + ". Restore it from a backup, or empty the data"
                        + " directory and start again as a new node.",
                cause);
    }

    /** Returns once the content is durable. */
    void write(StoredIdentity identity) {
        try {
            JsonNode content = json.valueToTree(identity);
            if (content.get("plan") instanceof ObjectNode plan
                    && plan.path(ADDED_RING_SEGMENTS).isEmpty()) {
                plan.remove(ADDED_RING_SEGMENTS);
            }
            DurableFile.replace(path, json.writeValueAsBytes(content));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write " + path, e);
        }
    }
}
