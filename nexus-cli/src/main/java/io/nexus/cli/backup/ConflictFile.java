package io.nexus.cli.backup;

import io.nexus.api.mapping.CsvLine;
import io.nexus.api.v1.RestoreConflict;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * What a restore did not enter, as CSV. Each line is written before the restore goes on: the cluster tells it once, and the
 * restore may break off. There is no file where there is nothing to tell. One thread.
 */
public final class ConflictFile implements Consumer<RestoreConflict>, AutoCloseable {
    private static final int FIRST_MAX = 50;

    private final Path path;
    private final Writer out;
    private final List<RestoreConflict> first = new ArrayList<>();
    private long count;

    /** Goes on after what earlier runs wrote there, which nobody tells again. */
    public ConflictFile(Path path) throws IOException {
        this.path = path;
        this.out = Files.newBufferedWriter(
                path, StandardCharsets.UTF_8, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    @Override
    public void accept(RestoreConflict conflict) {
        try {
            if (Files.size(path) == 0) {
                out.write("what,subscriber_id,why\n");
            }
            out.write(CsvLine.of(List.of(conflict.getWhat(), conflict.getSubscriberId(), conflict.getWhy())) + "\n");
            out.flush();
        } catch (IOException e) {
            throw new BackupFailure("cannot write " + path + " (" + e + "), where this belongs: " + conflict.getWhat()
                    + " of " + conflict.getSubscriberId() + ", " + conflict.getWhy());
        }
        if (first.size() < FIRST_MAX) {
            first.add(conflict);
        }
        count++;
    }

    public Path path() {
        return path;
    }

    /** Of this run. */
    public long count() {
        return count;
    }

    /** Of this run, the first {@value #FIRST_MAX} at most. */
    public List<RestoreConflict> first() {
        return List.copyOf(first);
    }

    @Override
    public void close() throws IOException {
        out.close();
        if (Files.size(path) == 0) {
            Files.delete(path);
        }
    }
}
