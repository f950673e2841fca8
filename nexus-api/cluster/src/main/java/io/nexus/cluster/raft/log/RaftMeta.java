package io.nexus.cluster.raft.log;

import io.nexus.cluster.common.FileContent;
import io.nexus.cluster.common.UnreadableFileException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/**
 * The persistent Raft state of a replica, as Ratis stores it in {@code raft-meta}: the current term and the vote.
 *
 * @param votedFor a node id, or the placeholder that Ratis writes if the replica has not voted
 */
public record RaftMeta(long term, String votedFor) {
    private static final String TERM = "term";
    private static final String VOTED_FOR = "votedFor";

    /** Returns the path of the file in a Raft group's directory. */
    public static Path pathIn(Path group) {
        return group.resolve("current").resolve("raft-meta");
    }

    /** Reads the file, or returns null if it is empty, malformed or unreadable. Blocks on disk. */
    public static @Nullable RaftMeta read(Path file) throws IOException {
        Properties properties = new Properties();
        try {
            properties.load(new ByteArrayInputStream(FileContent.read(file)));
            String votedFor = properties.getProperty(VOTED_FOR);
            long term = Long.parseLong(properties.getProperty(TERM, ""));
            return votedFor == null ? null : new RaftMeta(term, votedFor);
        } catch (IllegalArgumentException | UnreadableFileException damaged) {
            return null;
        }
    }
}
