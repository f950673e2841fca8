package io.nexus.cli.backup;

import io.nexus.api.v1.RestoreConflict;
import io.nexus.server.mapping.CsvLine;
import io.nexus.statemachine.files.PrivateFiles;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Appends the conflicts of a restore to a CSV file. Each line is flushed before the restore continues, because the
 * cluster reports a conflict only once and the restore may be interrupted. An empty file is deleted on close. Not
 * thread-safe.
 */
public final class ConflictFile implements Consumer<RestoreConflict>, AutoCloseable {
    private static final int MAX_RETAINED = 50;

    private final Path path;
    private final Writer out;
    private final List<RestoreConflict> firstConflicts = new ArrayList<>();
    private long count;

    /** Opens the file for appending, because the conflicts of earlier runs are not reported again. */
    public ConflictFile(Path path) throws IOException {
        this.path = path;
        this.out = new OutputStreamWriter(
                PrivateFiles.newOutputStream(path, StandardOpenOption.APPEND), StandardCharsets.UTF_8);
    }

    @Override
    public void accept(RestoreConflict conflict) {
        try {
            if (count == 0 && Files.size(path) == 0) {
                out.write("what,subscriber_id,why\n");
            }
            out.write(CsvLine.of(List.of(conflict.getWhat(), conflict.getSubscriberId(), conflict.getWhy())) + "\n");
            out.flush();
        } catch (IOException e) {
            throw new BackupException("Cannot write to " + path + " (" + e + "). This conflict was not recorded: "
                    + conflict.getWhat() + " of " + conflict.getSubscriberId() + ", " + conflict.getWhy());
        }
        if (firstConflicts.size() < MAX_RETAINED) {
            firstConflicts.add(conflict);
        }
        count++;
    }

    public Path path() {
        return path;
    }

    /** Returns the number of conflicts in this run. */
    public long count() {
        return count;
    }

    /** Returns the first conflicts of this run, at most {@value #MAX_RETAINED}. */
    public List<RestoreConflict> firstConflicts() {
        return List.copyOf(firstConflicts);
    }

    @Override
    public void close() throws IOException {
        out.close();
        if (!PrivateFiles.isStream(path) && Files.size(path) == 0) {
            Files.delete(path);
        }
    }
}
