package io.nexus.cli.transfer.reader.dhcp;

import io.nexus.cli.common.TerminalText;
import io.nexus.cli.transfer.source.InvalidFileException;
import io.nexus.cli.transfer.source.RowPosition;
import io.nexus.cli.transfer.source.RowSink;
import io.nexus.cli.transfer.source.SourceFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Finds and opens the files that a server's configuration includes. */
public final class IncludedFiles {
    static final int DEPTH_MAX = 10;
    private static final int INCLUDES_MAX = 10_000;
    private static final int LISTED_MAX = 10;
    private static final int PATH_CHARS_MAX = 4_096;

    private final SourceFile main;
    private final RowSink sink;
    /** The included files that are being read, innermost first. */
    private final Deque<Path> open = new ArrayDeque<>();

    private final Set<String> read = new LinkedHashSet<>();
    private int includes;

    public IncludedFiles(SourceFile main, RowSink sink) {
        this.main = main;
        this.sink = sink;
    }

    /** Opens a file, which the caller passes to {@link #close}. Warns and returns null if the file cannot be read. */
    public @Nullable SourceFile open(RowPosition position, String name) throws IOException {
        if (open.size() == DEPTH_MAX) {
            throw new InvalidFileException(
                    position, "Includes are nested more than " + DEPTH_MAX + " deep, or a file includes itself.");
        }
        if (++includes > INCLUDES_MAX) {
            throw new InvalidFileException(position, "The files have more than " + INCLUDES_MAX + " includes.");
        }
        Path path = candidates(name).stream()
                .filter(Files::isRegularFile)
                .findFirst()
                .orElse(null);
        if (path == null || !Files.isReadable(path)) {
            sink.warning("The include of " + TerminalText.quote(name) + " (" + position + ") was not read, because "
                    + (path == null ? "the file was not found" : "permission was denied")
                    + ". Its fixed addresses stay free. Put a copy next to the imported file.");
            return null;
        }
        SourceFile file = main.openRelated(path);
        open.push(path);
        read.add(path.toString());
        return file;
    }

    /** Returns the name of the innermost included file, for positions. */
    public String name() {
        return String.valueOf(open.element().getFileName());
    }

    /** Closes the innermost included file. */
    public void close(SourceFile file) throws IOException {
        open.pop();
        file.close();
    }

    /** Names the included files in the report. */
    public void report() {
        if (!read.isEmpty()) {
            sink.note("Included files: "
                    + String.join(", ", read.stream().limit(LISTED_MAX).toList())
                    + (read.size() > LISTED_MAX ? " and " + (read.size() - LISTED_MAX) + " more." : "."));
        }
    }

    /**
     * Lists where a file may be, since the configuration may be a copy from the server. For {@code /etc/a.conf}, that is
     * the path itself, and then {@code etc/a.conf} and {@code a.conf} next to the including or the imported file.
     */
    private List<Path> candidates(String name) {
        Path stated;
        try {
            stated = Path.of(name.length() > PATH_CHARS_MAX ? "" : name);
        } catch (InvalidPathException e) {
            return List.of();
        }
        List<Path> parents = new ArrayList<>(open);
        if (main.path() != null) {
            parents.add(main.path());
        }
        List<Path> candidates = new ArrayList<>();
        for (int first = 0; first < stated.getNameCount(); first++) {
            for (Path parent : parents) {
                Path candidate = parent.resolveSibling(stated.subpath(first, stated.getNameCount()));
                if (!parents.contains(candidate)) { // A missing file may have the name of the one that includes it.
                    candidates.add(candidate);
                }
            }
        }
        if (stated.isAbsolute()) {
            candidates.add(0, stated);
        } else {
            candidates.add(0, parents.isEmpty() ? stated : parents.get(0).resolveSibling(stated));
            candidates.add(stated);
        }
        return candidates;
    }
}
