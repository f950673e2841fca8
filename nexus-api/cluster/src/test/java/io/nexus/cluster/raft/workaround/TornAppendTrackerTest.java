package io.nexus.cluster.raft.workaround;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cluster.raft.log.RaftMeta;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.ProtoUtils;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A replica that cut its log in term 5, and that does not know the logs of the other voters. */
class TornAppendTrackerTest {
    private static final RaftGroupId GROUP = RaftGroupId.valueOf(new UUID(1, 1));

    private final TornAppendTracker tracker = new TornAppendTracker(group -> null);

    @TempDir
    private Path directory;

    @BeforeEach
    void open() throws IOException {
        Path meta = RaftMeta.pathIn(directory);
        Files.createDirectories(meta.getParent());
        Files.writeString(meta, "term=5\nvotedFor=a\n");
        Files.createFile(RaftLogRepair.tornAppendMarker(directory));
        tracker.open(GROUP, directory);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(textBlock = """
            # case, leader's term, commit index, candidate's last term and index, gets the vote
            candidate has all committed entries,       5, 10, 5, 10, true
            candidate lacks a committed entry,         5, 10, 5,  9, false
            candidate has an entry of a later leader,  5, 10, 6, 11, true
            new leader has an outdated commit index,   6,  8, 5,  9, false
            leader was deposed before the cut,         4,  8, 5,  9, false
            """)
    void vote_dependsOnTheLeadersRequest(
            String name, long term, long commit, long lastTerm, long lastIndex, boolean granted) {
        tracker.recordAppend(heartbeat(GROUP, term, commit));

        assertThat(tracker.objection(GROUP, TermIndex.valueOf(lastTerm, lastIndex)) == null)
                .as(name)
                .isEqualTo(granted);
        assertThat(RaftLogRepair.tornAppendMarker(directory)).exists();
    }

    @Test
    void requiredEntry_comesFromTheFirstValidRequestOfItsGroup() {
        tracker.recordAppend(heartbeat(RaftGroupId.valueOf(new UUID(1, 2)), 5, 1));
        tracker.recordAppend(heartbeat(GROUP, 4, 1));
        tracker.recordAppend(
                heartbeat(GROUP, 5, 1).toBuilder().clearCommitInfos().build());
        tracker.recordAppend(heartbeat(GROUP, 5, 10));
        tracker.recordAppend(heartbeat(GROUP, 5, 20));
        tracker.recordAppend(heartbeat(GROUP, 5, 7));

        assertThat(tracker.objection(GROUP, TermIndex.valueOf(5, 9))).isNotNull();
        assertThat(tracker.objection(GROUP, TermIndex.valueOf(5, 10))).isNull();
    }

    @Test
    void previousEntryAboveTheCommitIndex_isRequired() {
        TermIndex previous = TermIndex.valueOf(5, 10);
        tracker.recordAppend(heartbeat(GROUP, 5, 9).toBuilder()
                .setPreviousLog(previous.toProto())
                .build());

        assertThat(tracker.objection(GROUP, TermIndex.valueOf(5, 9))).isNotNull();
        assertThat(tracker.objection(GROUP, previous)).isNull();
    }

    private static AppendEntriesRequestProto heartbeat(RaftGroupId group, long term, long commit) {
        return AppendEntriesRequestProto.newBuilder()
                .setServerRequest(
                        RaftRpcRequestProto.newBuilder().setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(group)))
                .setLeaderTerm(term)
                .addCommitInfos(CommitInfoProto.newBuilder().setCommitIndex(commit))
                .build();
    }
}
