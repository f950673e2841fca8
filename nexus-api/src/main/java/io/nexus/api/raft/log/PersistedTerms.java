package io.nexus.api.raft.log;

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

/** Reads the term of each group from Ratis' files ({@code current/raft-meta}), before Ratis runs. */
public final class PersistedTerms {
    private PersistedTerms() {}

    /**
     * By segment, as others see it, of the newest incarnation; a group without a readable term is left out. Blocks on
     * disk.
     *
     * @param root of the groups' directories; may be missing
     * @throws UncheckedIOException if the disk fails
     */
    public static Map<Integer, Long> read(Path root) {
        Map<Integer, Long> terms = new TreeMap<>();
        if (!Files.isDirectory(root)) {
            return terms;
        }
        try (Stream<Path> groups = Files.list(root)) {
            for (Path group : groups.toList()) {
                Path meta = RaftMeta.in(group);
                if (Files.exists(meta)) {
                    readInto(terms, group.getFileName().toString(), meta);
                }
            }
            return terms;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the terms in " + root, e);
        }
    }

    private static void readInto(Map<Integer, Long> terms, String name, Path meta) throws IOException {
        RaftMeta vote = RaftMeta.read(meta);
        if (vote == null) {
            return; // found when the groups start
        }
        try {
            RaftGroupId group = RaftGroupId.valueOf(UUID.fromString(name));
            terms.merge(GroupIds.segment(group), GroupIds.term(GroupIds.incarnation(group), vote.term()), Math::max);
        } catch (IllegalArgumentException notAGroup) {
            return; // what does not belong here is found when the groups start
        }
    }
}
