package io.nexus.api.cluster.identity;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import io.nexus.api.common.DurableFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Reads and atomically replaces {@code node.json}: a crash leaves either the old or the new content. Blocks on disk.
 */
public final class IdentityFile {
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
            return Optional.of(json.readValue(Files.readAllBytes(path), StoredIdentity.class));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (JacksonException e) {
            throw new DataDirectoryException(
                    path + " cannot be read: " + e.getOriginalMessage()
                            + ". Restore it from a backup, or empty the data"
                            + " directory and start again as a new node.",
                    e);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + path, e);
        }
    }

    /** Returns once the content is durable. */
    void write(StoredIdentity identity) {
        try {
            DurableFile.replace(path, json.writeValueAsBytes(identity));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write " + path, e);
        }
    }
}
