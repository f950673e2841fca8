package io.nexus.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.cli.backup.Manifest.RecordsPart;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ManifestTest {
    /** As it was written before backups had records. */
    private static final String FORMAT_1 = """
            {
              "format" : 1,
              "cluster" : "c",
              "node" : "n",
              "madeAt" : "2026-12-01T00:00:00Z",
              "base" : null,
              "baseSha256" : null,
              "segments" : [ {
                "segment" : 3,
                "incarnation" : 1,
                "seq" : 9,
                "logIndex" : 12,
                "clock" : "2026-12-01T00:00:00Z",
                "allocations" : 2,
                "position" : "AAA=",
                "rows" : 5,
                "file" : "segment-3.rows.gz",
                "written" : 5,
                "sha256" : "00"
              } ]
            }
            """;

    @TempDir
    Path dir;

    @Test
    void backupsWithoutRecords_areReadable() throws IOException {
        Files.writeString(dir.resolve(Manifest.NAME), FORMAT_1);
        Manifest manifest = Manifest.read(dir);
        assertThat(manifest.records()).isNull();
        assertThat(manifest.parts()).extracting(Manifest.Part::file).containsExactly("segment-3.rows.gz");
    }

    @Test
    void manifest_isReadAsItWasWritten_andOneOfTheFutureIsNot() throws IOException {
        RecordsPart records = new RecordsPart(3, 250L, "ff", "records.rows.gz", 3, "00");
        Manifest manifest = new Manifest(Manifest.FORMAT, "c", "n", "now", "base", "11", List.of(), records, null);
        Files.write(dir.resolve(Manifest.NAME), manifest.encode());
        assertThat(Manifest.read(dir)).isEqualTo(manifest);
        Files.writeString(dir.resolve(Manifest.NAME), FORMAT_1.replace("\"format\" : 1", "\"format\" : 3"));
        assertThatThrownBy(() -> Manifest.read(dir)).hasMessageContaining("format 3");
    }

    @Test
    void featureLevel_isNamedAboveZero_andAnUnsupportedOneIsRefused() throws IOException {
        Manifest base = new Manifest(Manifest.FORMAT, "c", "n", "now", null, null, List.of(), null, null);
        Files.write(dir.resolve(Manifest.NAME), base.encode());
        assertThat(dir.resolve(Manifest.NAME)).content().doesNotContain("featureLevel");

        Manifest current = new Manifest(Manifest.FORMAT, "c", "n", "now", null, null, List.of(), null, 1);
        Files.write(dir.resolve(Manifest.NAME), current.encode());
        assertThat(Manifest.read(dir)).isEqualTo(current);

        Manifest future = new Manifest(Manifest.FORMAT, "c", "n", "now", null, null, List.of(), null, 99);
        Files.write(dir.resolve(Manifest.NAME), future.encode());
        assertThatThrownBy(() -> Manifest.read(dir)).hasMessageContaining("feature level 99");
    }
}
