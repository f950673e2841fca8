package io.nexus.cluster.raft.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cluster.raft.LogEntry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogOutputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RaftLogFilesTest {
    @TempDir
    Path group;

    @Test
    void entries_areReadAcrossFiles_fromAnyIndex() throws IOException {
        write("log_0-2", 0, 2);
        write("log_3-10", 3, 10);
        write("log_inprogress_11", 11, 12);
        RaftLogFiles log = new RaftLogFiles(group);

        assertThat(log.firstIndex()).isZero();
        assertThat(log.read(1)).as("one file at a time").hasSize(2);
        assertThat(readAll(log, 2)).containsExactly(2L, 3L, 4L, 5L, 6L, 7L, 8L, 9L, 10L, 11L, 12L);
    }

    @Test
    void leftoversOfAPurge_andAnEmptyFile_areSkipped_andNotDeleted() throws IOException {
        write("log_0-2", 0, 2);
        write("log_8-9", 8, 9);
        Path empty = Files.createFile(group.resolve("current/log_inprogress_10"));
        RaftLogFiles log = new RaftLogFiles(group);

        assertThat(readAll(log, log.firstIndex())).containsExactly(8L, 9L);
        assertThat(empty).exists();
    }

    @Test
    void damagedEntry_endsTheLog() throws IOException {
        Path file = write("log_0-2", 0, 2);
        write("log_inprogress_3", 3, 4);
        String bytes = Files.readString(file, StandardCharsets.ISO_8859_1);
        Files.writeString(file, bytes.replace("batch 2", "botch 2"), StandardCharsets.ISO_8859_1);

        assertThat(readAll(new RaftLogFiles(group), 0)).containsExactly(0L, 1L);
    }

    @Test
    void linkedLog_outlivesTheGroup(@TempDir Path retired) throws IOException {
        Path file = write("log_inprogress_0", 0, 1);

        new RaftLogFiles(group).linkInto(retired);
        Files.delete(file);

        assertThat(readAll(new RaftLogFiles(retired), 0)).containsExactly(0L, 1L);
    }

    private static List<Long> readAll(RaftLogFiles log, long from) throws IOException {
        List<Long> indexes = new ArrayList<>();
        for (List<LogEntry> page = log.read(from); !page.isEmpty(); page = log.read(from + indexes.size())) {
            for (LogEntry entry : page) {
                assertThat(entry.batch().toStringUtf8()).isEqualTo("batch " + entry.index());
                indexes.add(entry.index());
            }
        }
        return indexes;
    }

    private Path write(String name, long first, long last) throws IOException {
        Path file = Files.createDirectories(group.resolve("current")).resolve(name);
        try (SegmentedRaftLogOutputStream out = new SegmentedRaftLogOutputStream(
                file.toFile(), false, 8_192, 4_096, ByteBuffer.allocateDirect(4_096))) {
            for (long index = first; index <= last; index++) {
                out.write(LogEntryProto.newBuilder()
                        .setTerm(1)
                        .setIndex(index)
                        .setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder()
                                .setLogData(ByteString.copyFromUtf8("batch " + index)))
                        .build());
            }
        }
        return file;
    }
}
