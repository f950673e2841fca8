package io.nexus.api.raft.workaround;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.raft.log.RaftMeta;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** That a running node does so, and that Ratis reads it, is shown in {@link RatisGroupsIntegrationTest}. */
class VoteGuardTest {
    @TempDir
    private Path group;

    @BeforeEach
    void directories() throws IOException {
        Files.createDirectories(group.resolve("current"));
    }

    @Test
    void vote_isPutBack_inTheBlockThatWasThereBefore() throws IOException {
        VoteGuard.allocateSpare(group);
        Path spare = group.resolve("spare-vote");
        assertThat(spare).hasSize(4096);
        Object block = Files.readAttributes(spare, "*").get("fileKey");
        Files.createFile(RaftMeta.pathIn(group));
        assertThat(RaftMeta.read(RaftMeta.pathIn(group))).isNull();

        RaftMeta vote = new RaftMeta(17, "0c1a9c1e-1111-2222-3333-444455556666");
        VoteGuard.replaceWithSpare(group, vote);

        assertThat(RaftMeta.read(RaftMeta.pathIn(group))).isEqualTo(vote);
        assertThat(Files.readAttributes(RaftMeta.pathIn(group), "*").get("fileKey"))
                .isEqualTo(block);
        assertThat(RaftMeta.pathIn(group)).hasSize(4096);
        assertThat(spare).doesNotExist();
    }

    @Test
    void whatIsNoVote_isNotReadAsOne() throws IOException {
        for (String text : new String[] {"", "\0\0\0", "term=", "term=x\nvotedFor=a", "term=4", "\\uZZZZ"}) {
            Files.writeString(RaftMeta.pathIn(group), text);
            assertThat(RaftMeta.read(RaftMeta.pathIn(group))).as(text).isNull();
        }
        Files.write(RaftMeta.pathIn(group), new byte[] {(byte) 0xff, (byte) 0xc0});
        assertThat(RaftMeta.read(RaftMeta.pathIn(group))).isNull();
        Files.writeString(RaftMeta.pathIn(group), "#\n#Wed\nvotedFor=a\nterm=4\n");
        assertThat(RaftMeta.read(RaftMeta.pathIn(group))).isEqualTo(new RaftMeta(4, "a"));
    }
}
