package io.nexus.cli.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.raft.log.RaftMeta;
import io.nexus.statemachine.ratis.StoreAheadFlag;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** The current code reads the files of a release whose content does not show in a single node's answers. */
@ParameterizedClass
@MethodSource(Fixtures.FROM_LEVEL_2)
class ReleasedFilesTest {
    @Parameter
    Fixtures release;

    @TempDir
    Path work;

    @Test
    void radiusSettings_keepTheirMeaning() throws Exception {
        RadiusSettingsFiles files = new RadiusSettingsFiles(work);
        files.unpack(release.radiusArchive());

        assertThat(files.describe().lines())
                .containsAll(Surface.read(release.radiusSettings()).lines());
    }

    @Test
    void markers_areRecognized() throws Exception {
        Archive.unpack(release.markerArchive(), work);
        MarkerFiles markers = new MarkerFiles(work);

        assertThat(markers.tornAppend()).exists();
        assertThat(StoreAheadFlag.isSet(markers.group())).isTrue();
        assertThat(markers.formerMembership().reason()).isEqualTo(MarkerFiles.REMOVAL);
    }

    @Test
    void paddedVoteFiles_yieldTheTermAndTheVote() throws Exception {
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
}
