package io.nexus.cli.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cluster.raft.log.RaftMeta;
import io.nexus.cluster.replication.records.RecordSalvage;
import io.nexus.statemachine.model.ClusterChanges;
import io.nexus.statemachine.ratis.StoreAheadFlag;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The current code reads the files of a release whose content does not show in a single node's answers. */
class ReleasedFilesTest {
    @TempDir
    Path work;

    @ParameterizedTest
    @MethodSource(Fixtures.FROM_LEVEL_2)
    void radiusSettings_keepTheirMeaning(Fixtures release) throws Exception {
        RadiusSettingsFiles files = new RadiusSettingsFiles(work);
        files.unpack(release.radiusArchive());

        assertThat(files.describe().lines())
                .containsAll(Surface.read(release.radiusSettings()).lines());
    }

    @ParameterizedTest
    @MethodSource(Fixtures.FROM_LEVEL_2)
    void markers_areRecognized(Fixtures release) throws Exception {
        Archive.unpack(release.markerArchive(), work);
        MarkerFiles markers = new MarkerFiles(work);

        assertThat(markers.tornAppend()).exists();
        assertThat(StoreAheadFlag.isSet(markers.group())).isTrue();
        assertThat(markers.formerMembership().reason()).isEqualTo(MarkerFiles.REMOVAL);
    }

    @ParameterizedTest
    @MethodSource(Fixtures.FROM_LEVEL_2)
    void paddedVoteFiles_yieldTheTermAndTheVote(Fixtures release) throws Exception {
        Archive.unpack(release.dataArchive(), work);
        String identity = Files.readString(work.resolve("node.json"));

        try (Stream<Path> tree = Files.walk(work)) {
            assertThat(tree.filter(file -> file.endsWith("raft-meta")))
                    .isNotEmpty()
                    .allSatisfy(file -> {
                        assertThat(file).hasSize(512);
                        RaftMeta vote = RaftMeta.read(file);
                        assertThat(vote.term()).isPositive();
                        assertThat(vote.votedFor()).isNotEmpty().isSubstringOf(identity);
                    });
        }
    }

    @ParameterizedTest
    @MethodSource(Fixtures.FROM_LEVEL_3)
    void repairFiles_areRecognized(Fixtures release) throws Exception {
        Archive.unpack(release.repairArchive(), work);
        RepairFiles files = new RepairFiles(work);

        assertThat(files.verificationRequest()).exists();
        assertThat(files.newestRemovals(ClusterChanges.NONE)).isEqualTo(RepairFiles.REMOVAL);
        for (String state : RepairFiles.SALVAGE_STATES) {
            Path marker = files.salvageMarker(state);
            assertThat(marker).exists();
            assertThat(RecordSalvage.mayHoldUniqueWrites(marker.getParent())).isTrue();
        }
    }
}
