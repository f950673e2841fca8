package io.nexus.cli.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.cluster.identity.DataDirectory;
import io.nexus.statemachine.codec.RestartCodec;
import io.nexus.statemachine.rows.BngRow;
import io.nexus.statemachine.rows.ClockRow;
import io.nexus.statemachine.rows.CollisionRow;
import io.nexus.statemachine.rows.ExpiryGuardRow;
import io.nexus.statemachine.rows.HistoryNoteRow;
import io.nexus.statemachine.rows.LearningRow;
import io.nexus.statemachine.rows.NexusIndexRule;
import io.nexus.statemachine.rows.ReservationRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.UnitRow;
import io.nexus.statemachine.storage.NodeStore;
import io.nexus.statemachine.storage.RocksNodeStore;
import io.nexus.statemachine.storage.StoreOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The fixtures contain each row format that feature level 3 added, and the current codecs reproduce those rows. */
class ReleasedRowsTest {
    private static final List<RowFormat> IN_DATA = List.of(
            new RowFormat(RowKeys.ALLOCATION, 7, value -> UnitRow.decode(value).encode()),
            new RowFormat(RowKeys.ALLOCATION, 8, value -> UnitRow.decode(value).encode()),
            new RowFormat(
                    RowKeys.RESERVATION,
                    3,
                    value -> ReservationRow.decode(value).encode()),
            new RowFormat(
                    RowKeys.PAST_RESERVATION,
                    3,
                    value -> ReservationRow.decode(value).encode()),
            new RowFormat(RowKeys.BNG, 2, value -> BngRow.decode(value).encode()),
            new RowFormat(
                    RowKeys.EXPIRY_GUARD,
                    2,
                    value -> ExpiryGuardRow.decode(value).encode()),
            new RowFormat(
                    RowKeys.LEARNING, 1, value -> LearningRow.decode(value).encode()),
            new RowFormat(
                    RowKeys.HISTORY_NOTE,
                    1,
                    value -> HistoryNoteRow.decode(value).encode()));

    private static final List<RowFormat> IN_INCIDENTS = List.of(
            new RowFormat(RowKeys.RESTARTS, 1, value -> RestartCodec.encodeRow(RestartCodec.decodeRow(value))),
            new RowFormat(RowKeys.CLOCK, 1, value -> ClockRow.decode(value).encode()),
            new RowFormat(
                    RowKeys.COLLISION, 1, value -> CollisionRow.decode(value).encode()));

    @TempDir
    Path work;

    /** A key starts with the kind, and a value with the version. */
    private record RowFormat(byte kind, int version, UnaryOperator<byte[]> roundTrip) {}

    @ParameterizedTest
    @MethodSource(Fixtures.FROM_LEVEL_3)
    void dataDirectory_hasTheRowsOfOrdinaryUse(Fixtures release) throws IOException {
        Archive.unpack(release.dataArchive(), work);
        assertRows(work, IN_DATA);
    }

    @ParameterizedTest
    @MethodSource(Fixtures.FROM_LEVEL_3)
    void incidents_haveTheOtherRows(Fixtures release) throws IOException {
        Archive.unpack(release.incidentArchive(), work);
        assertRows(new IncidentFiles(work).data(), IN_INCIDENTS);
    }

    private static void assertRows(Path data, List<RowFormat> formats) {
        try (NodeStore store =
                RocksNodeStore.open(new DataDirectory(data).store(), new NexusIndexRule(), StoreOptions.DEFAULT)) {
            for (RowFormat format : formats) {
                List<byte[]> values = new ArrayList<>();
                for (int segment = 1; segment <= NodePorts.SEGMENTS; segment++) {
                    store.segment(segment).scan(RowKeys.allOf(format.kind), (key, value) -> values.add(value));
                }
                assertThat(values)
                        .as("rows of kind 0x%02X in version %d", format.kind, format.version)
                        .filteredOn(value -> value[0] == format.version)
                        .isNotEmpty()
                        .allSatisfy(value ->
                                assertThat(format.roundTrip.apply(value)).isEqualTo(value));
            }
        }
    }
}
