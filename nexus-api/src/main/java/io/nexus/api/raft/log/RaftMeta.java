package io.nexus.api.raft.log;

import java.io.IOException;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/**
 * What Ratis must never forget of a group: the term, and whom this node voted for in it.
 *
 * @param votedFor a node id, or what Ratis writes for nobody
 */
public record RaftMeta(long term, String votedFor) {
    private static final String TERM = "term";
    private static final String VOTED_FOR = "votedFor";

    /** Where Ratis keeps it. */
    public static Path in(Path group) {
        return group.resolve("current").resolve("raft-meta");
    }

    /** Null if the file has something else in it, or nothing. Blocks on disk. */
    public static @Nullable RaftMeta read(Path file) throws IOException {
        Properties properties = new Properties();
        try (Reader reader = Files.newBufferedReader(file, StandardCharsets.ISO_8859_1)) {
            properties.load(reader);
            String votedFor = properties.getProperty(VOTED_FOR);
            long term = Long.parseLong(properties.getProperty(TERM, ""));
            return votedFor == null ? null : new RaftMeta(term, votedFor);
        } catch (IllegalArgumentException notAsRatisWritesIt) {
            return null;
        }
    }

    /** As Ratis reads it, made as long as asked by blank lines. */
    public byte[] bytes(int length) {
        String text = TERM + '=' + term + '\n' + VOTED_FOR + '=' + votedFor + '\n';
        return (text + "\n".repeat(length - text.length())).getBytes(StandardCharsets.US_ASCII);
    }
}
