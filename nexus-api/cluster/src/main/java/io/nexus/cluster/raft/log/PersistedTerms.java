package io.nexus.cluster.raft.log;

import io.nexus.statemachine.ratis.GroupIds;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftGroupId;

/** Reads the term of each Raft group from its {@code current/raft-meta} file, before Ratis starts. */
public final class PersistedTerms {
    private PersistedTerms() {}

    /**
     * Returns the term of each segment's newest incarnation, in the form that is reported to other nodes. Omits a Raft
     * group whose term is unreadable. Blocks on disk.
     *
     * @param root the parent of the group directories; may be missing
     * @throws UncheckedIOException if the disk fails
     */
    public static Map<Integer, Long> read(Path root) {
        Map<Integer, Long> terms = new TreeMap<>();
        if (!Files.isDirectory(root)) {
            return terms;
        }
        try (Stream<Path> groups = Files.list(root)) {
            for (Path group : groups.toList()) {
                Path meta = RaftMeta.pathIn(group);
                if (Files.exists(meta)) {
                    readInto(terms, group.getFileName().toString(), meta);
                }
            }
            return terms;
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot read the Raft terms in " + root, e);
        }
    }

    private static void readInto(Map<Integer, Long> terms, String name, Path meta) throws IOException {
        RaftMeta vote = RaftMeta.read(meta);
        if (vote == null) {
            return; // RaftGroupDirectory reports the damaged file at startup
        }
        try {
            RaftGroupId group = RaftGroupId.valueOf(UUID.fromString(name));
            terms.merge(GroupIds.segment(group), GroupIds.term(GroupIds.incarnation(group), vote.term()), Math::max);
        } catch (IllegalArgumentException notAGroup) {
            return; // RaftGroupDirectory reports the foreign directory at startup
        }
    }
}
