package io.nexus.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.cluster.membership.identity.DataDirectoryException;
import io.nexus.cluster.membership.identity.DiskMarks;
import io.nexus.cluster.membership.identity.FormerMembership;
import io.nexus.cluster.membership.identity.IdentityFile;
import io.nexus.cluster.membership.identity.JoinInstructionFile;
import io.nexus.cluster.raft.log.RaftGroupDirectory;
import io.nexus.cluster.raft.log.RaftMeta;
import io.nexus.cluster.raft.workaround.RaftLogRepair;
import io.nexus.server.admin.recovery.replay.RecoveryFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.apache.ratis.protocol.RaftGroupId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the readers of a node's small files. A directory stands in for a bad sector, because it can be opened but not read. */
final class UnreadableFileTest {
    @TempDir
    Path dir;

    @Test
    void marks_countAsDamaged() throws IOException {
        assertThat(DiskMarks.open(unreadable("marks"), "node").runs()).isEmpty();
    }

    @Test
    void formerMember_staysOne() throws IOException {
        assertThat(new FormerMembership(unreadable("former-member"), () -> 0).reason())
                .contains("no longer a member");
    }

    @Test
    void joinInstruction_isNotSkipped() throws IOException {
        unreadable("join");

        assertThatThrownBy(new JoinInstructionFile(dir)::read)
                .isInstanceOf(DataDirectoryException.class)
                .hasMessageContaining("nexus join");
    }

    @ParameterizedTest
    @ValueSource(strings = {"groups", "meta-incarnation"})
    void recoveryState_needsANewNode(String name) throws IOException {
        unreadable(name);

        assertThatThrownBy(() -> new RecoveryFiles(dir))
                .isInstanceOf(DataDirectoryException.class)
                .hasMessageContaining("Replace this node");
    }

    @Test
    void closedLogFile_isNotDeleted_evenBelowTheSnapshot() throws IOException {
        Path file = unreadable("current/log_0-25");
        Files.createFile(dir.resolve("current/log_78-90"));
        Files.createDirectories(dir.resolve("sm/3_80"));

        assertThatThrownBy(() -> RaftLogRepair.repair(dir, 1, -1))
                .hasMessageContainingAll("entry 0 of segment 1", "unreadable", "as a new node");
        assertThat(file).exists();
    }

    @Test
    void raftConfiguration_needsANewNode() throws IOException {
        RaftGroupId group = RaftGroupId.valueOf(new UUID(1, 1));
        unreadable(group.getUuid() + "/current/raft-meta.conf");

        assertThatThrownBy(() -> new RaftGroupDirectory(dir, new UUID(1, 0)).isOnlyVoter(group, "node"))
                .hasMessageContainingAll("raft-meta.conf", "as a new node");
    }

    /** A link to itself stands in for a missing permission, which would not stop a test that runs as root. */
    @Test
    void fileThatCannotBeOpened_isNotDamaged() throws IOException {
        Files.createDirectory(dir.resolve("current"));
        for (String name : new String[] {"node.json", "raft-meta", "current/log_0-25"}) {
            Files.createSymbolicLink(dir.resolve(name), dir.resolve(name));
        }

        assertThatThrownBy(new IdentityFile(dir, "node.json")::read).isInstanceOf(UncheckedIOException.class);
        assertThatThrownBy(() -> RaftMeta.read(dir.resolve("raft-meta"))).isInstanceOf(FileSystemException.class);
        assertThatThrownBy(() -> RaftLogRepair.repair(dir, 1, -1)).isInstanceOf(FileSystemException.class);
        assertThat(dir.resolve("torn-append")).doesNotExist();
    }

    private Path unreadable(String name) throws IOException {
        return Files.createDirectories(dir.resolve(name));
    }
}
