package io.nexus.cli.transfer;

import io.nexus.api.v1.PoolSpec;
import io.nexus.cli.transfer.source.SourceFile;
import io.nexus.cli.transfer.validation.ImportFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/** Reads import files from text. */
public final class ImportFiles {
    private ImportFiles() {}

    public static ImportFile read(ImportFile.Settings settings, Map<String, PoolSpec> pools, String text)
            throws IOException {
        ImportFile file = new ImportFile(settings, pools, Map.of());
        try (SourceFile source = SourceFile.of(new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)), null)) {
            file.read(source, null);
        }
        return file;
    }
}
