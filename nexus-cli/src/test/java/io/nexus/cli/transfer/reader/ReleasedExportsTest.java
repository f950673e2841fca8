package io.nexus.cli.transfer.reader;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cli.transfer.source.ReadOptions;
import io.nexus.cli.transfer.source.RecordingSink;
import io.nexus.cli.transfer.source.RowKind;
import io.nexus.cli.transfer.source.SourceFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Reads exports of one cluster that release 526263c2 wrote, which did not escape formulas. */
final class ReleasedExportsTest {
    private record Row(RowKind kind, Map<String, String> cells) {}

    private static List<Row> read(String name, boolean isReservations) throws IOException {
        RecordingSink sink = new RecordingSink();
        try (SourceFile file = SourceFile.of(
                Objects.requireNonNull(ReleasedExportsTest.class.getResourceAsStream("released-" + name)), null)) {
            ImportFormat.detect(file.head()).newReader().read(file, new ReadOptions(Map.of(), isReservations), sink);
        }
        sink.cells().forEach(cells -> cells.values().removeIf(String::isEmpty));
        return sink.rows.stream().map(row -> new Row(row.kind(), row.cells())).toList();
    }

    @Test
    void csvAndJsonLinesGiveTheSameRows() throws IOException {
        List<Row> csv = new ArrayList<>(read("pools.csv", false));
        csv.addAll(read("reservations.csv", true));
        csv.addAll(read("allocations.csv", false));

        assertThat(csv).hasSize(8).isEqualTo(read("all.jsonl", false));
        assertThat(csv.get(0).cells())
                .hasSize(17)
                .containsEntry("metadata", "note=a, \"b\";site=Köln\\; north")
                .containsEntry("dns", "192.0.2.53;192.0.2.54");
        assertThat(csv.get(4).kind()).isEqualTo(RowKind.RESERVATION);
        assertThat(csv.get(5).cells())
                .isEqualTo(Map.of(
                        "pool_id", "homes",
                        "subscriber_id", "user1@isp.example",
                        "ip", "100.64.0.10",
                        "prefix_length", "32",
                        "alloc_type", "session",
                        "mac", "02:00:00:00:00:0a",
                        "expires_at", "2034-01-21T10:00:02Z",
                        "gateway_id", "'bng1",
                        "circuit_id", "Köln, \"olt\" 1/2"));
        assertThat(csv.get(6).cells()).containsEntry("circuit_id", "=1+1");
    }
}
