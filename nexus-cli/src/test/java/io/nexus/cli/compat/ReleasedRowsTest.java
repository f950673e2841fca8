package io.nexus.cli.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cluster.membership.identity.DataDirectory;
import io.nexus.statemachine.rows.NexusIndexRule;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.storage.NodeStore;
import io.nexus.statemachine.storage.RocksNodeStore;
import io.nexus.statemachine.storage.StoreOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The fixtures contain the {@link RowFormats} of every release, and the current codecs reproduce those rows. */
class ReleasedRowsTest {
    /** No data directory has these formats. The command logs pin them, because their digests cover every row. */
    private static final Set<String> ONLY_IN_COMMAND_LOGS =
            Set.of("ALLOCATION 3", "CUTOFFS 1", "RECOVERY 1", "RECOVERY 2", "RESTORATION 1", "GROUP_BINDING 1");

    /** Every release reads these formats, but even the first one wrote version 2. */
    private static final Set<String> NEVER_WRITTEN = Set.of("RESERVATION 1", "PAST_RESERVATION 1");

    /** Only a recovery writes this row, outside the engine that the command logs run. {@code BranchesRowTest} has its bytes. */
    private static final String FORK_TABLE = "BRANCHES 1";

    private static final List<Row> ROWS = new ArrayList<>();

    private static final class Row {
        final Fixtures release;
        final byte kind;
        final byte[] value;

        Row(Fixtures release, byte kind, byte[] value) {
            this.release = release;
            this.kind = kind;
            this.value = value;
        }

        String format() {
            return RowFormats.of(kind, value);
        }
    }

    @BeforeAll
    static void readRows(@TempDir Path work) throws IOException {
        for (Fixtures release : Fixtures.all()) {
            Path data = work.resolve(release + "-data");
            Archive.unpack(release.dataArchive(), data);
            read(release, data);
            if (release.hasLevel3()) {
                IncidentFiles incidents = new IncidentFiles(work.resolve(release + "-incidents"));
                Archive.unpack(release.incidentArchive(), incidents.directory());
                read(release, incidents.data());
            }
        }
    }

    private static void read(Fixtures release, Path data) {
        try (NodeStore store =
                RocksNodeStore.open(new DataDirectory(data).store(), new NexusIndexRule(), StoreOptions.DEFAULT)) {
            for (int segment = 1; segment <= NodePorts.SEGMENTS; segment++) {
                for (byte kind : RowFormats.allKinds()) {
                    store.segment(segment)
                            .scan(RowKeys.allOf(kind), (key, value) -> ROWS.add(new Row(release, kind, value)));
                }
            }
        }
    }

    @Test
    void releasedRows_areEncodedAsTheyWereRead() {
        assertThat(ROWS)
                .isNotEmpty()
                .allSatisfy(row -> assertThat(RowFormats.roundTrip(row.kind, row.value))
                        .as("%s of %s", row.format(), row.release)
                        .isEqualTo(row.value));
    }

    @ParameterizedTest
    @MethodSource(Fixtures.FROM_LEVEL_4)
    void everyFormatOfARelease_isInAFixture(Fixtures release) throws IOException {
        Set<String> missing = new TreeSet<>(Surface.read(release.rowFormats()).lines());
        ROWS.forEach(row -> missing.remove(row.format()));
        missing.removeAll(ONLY_IN_COMMAND_LOGS);
        missing.removeAll(NEVER_WRITTEN);
        missing.remove(FORK_TABLE);

        assertThat(missing)
                .as("row formats that Workload or IncidentWorkload must write")
                .isEmpty();
    }

    /** This also fails for a new kind of row that {@link RowFormats} cannot decode, long before its release is pinned. */
    @ParameterizedTest
    @MethodSource(Fixtures.FROM_LEVEL_4)
    void everyFormatOfARelease_isStillReadable(Fixtures release) throws IOException {
        assertThat(RowFormats.readable().lines())
                .containsAll(Surface.read(release.rowFormats()).lines());
    }
}
