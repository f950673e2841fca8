package io.nexus.cli.compat;

import java.nio.file.Path;

/**
 * A node's data directory and an import's files after <em>incidents</em>: events whose state a healthy node lacks, or keeps
 * only for moments. {@link IncidentWorkload} lists them. The releases of levels 3 to 5 have also left an interrupted split.
 */
record IncidentFiles(Path directory) {
    Path data() {
        return directory.resolve("data");
    }

    /** Returns the import's receipts. The journal of its split is beside them. */
    Path receipts() {
        return directory.resolve("receipts");
    }

    /** Returns the file whose import was interrupted. */
    Path ranges() {
        return directory.resolve("ranges.rsc");
    }

    void importFile(Caller caller, Path file) {
        caller.requireCommand("nexus import --apply --create-pools --zone UTC --receipts", receipts(), file);
    }
}
