package io.nexus.cluster.raft.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RaftMetaTest {
    @TempDir
    private Path directory;

    @Test
    void damagedFile_isNotReadAsAVote() throws IOException {
        for (String text : List.of("", "\0\0\0", "term=", "term=x\nvotedFor=a", "term=4", "\\uZZZZ", "\377\300")) {
            assertThat(read(text)).as(text).isNull();
        }
    }

    @Test
    void vote_isRead_alsoWithThePaddingThatReleasesWroteOnAFullDisk() throws IOException {
        assertThat(read("#\n#Wed\nvotedFor=a\nterm=4\n")).isEqualTo(new RaftMeta(4, "a"));
        assertThat(read("term=4\nvotedFor=a" + "\n".repeat(4000))).isEqualTo(new RaftMeta(4, "a"));
    }

    private RaftMeta read(String text) throws IOException {
        return RaftMeta.read(Files.writeString(directory.resolve("raft-meta"), text, StandardCharsets.ISO_8859_1));
    }
}
