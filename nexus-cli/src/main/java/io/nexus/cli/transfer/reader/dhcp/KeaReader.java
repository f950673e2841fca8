package io.nexus.cli.transfer.reader.dhcp;

import io.nexus.cli.transfer.source.LineReader;
import io.nexus.cli.transfer.source.ReadOptions;
import io.nexus.cli.transfer.source.RowSink;
import io.nexus.cli.transfer.source.SourceFile;
import io.nexus.cli.transfer.source.SourceReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads Kea's memfile journals and the output of {@code kea-admin lease-dump}. Kea's lease file cleanup moves older rows
 * to other files, which are read in the order in which Kea loads them: {@code FILE.2} and {@code FILE.1}, or
 * {@code FILE.completed} in place of both, and then {@code FILE}. A file in JSON goes to {@link KeaJson}.
 */
public final class KeaReader implements SourceReader {
    private static final String PREVIOUS = ".2";
    private static final String INPUT = ".1";
    private static final String COMPLETED = ".completed";

    @Override
    public boolean recognizes(String head) {
        return hasHeader(head) || KeaJson.recognizes(head);
    }

    private static boolean hasHeader(String head) {
        return head.lines().limit(KeaJournal.HEADER_LINE_MAX).anyMatch(line -> KeaHeader.parse(line) != null);
    }

    /** Returns whether the file has rotated Kea files next to it, which hold leases even if the file itself is empty. */
    public boolean recognizesRotatedFiles(SourceFile file) throws IOException {
        Path path = file.path();
        for (String suffix : List.of(COMPLETED, PREVIOUS, INPUT)) {
            try (SourceFile rotated = path == null ? null : openRotated(file, path, suffix)) {
                if (rotated != null && hasHeader(rotated.head())) {
                    return true;
                }
            }
        }
        return false;
    }

    @Override
    public void read(SourceFile file, ReadOptions options, RowSink sink) throws IOException {
        if (KeaJson.isJson(file.head()) && !hasHeader(file.head())) {
            KeaJson.read(file, options, sink);
            return;
        }
        KeaJournal journal = new KeaJournal(options, sink);
        Path path = file.path();
        if (path == null || !Files.isRegularFile(path)) {
            journal.read(new LineReader(file.text(), ""));
            sink.note("Kea keeps older leases in FILE.2 and FILE.1, which were not read because the input is a stream."
                    + " Name the lease file instead.");
        } else if (Stream.of(PREVIOUS, INPUT, COMPLETED).anyMatch(path.toString()::endsWith)) {
            journal.read(new LineReader(file.text(), ""));
            String name = String.valueOf(path.getFileName());
            sink.note(name + " is one of Kea's rotated files and was read alone. Name "
                    + name.substring(0, name.lastIndexOf('.')) + " to read all leases.");
        } else {
            sink.note(readWithRotatedFiles(file, path, journal));
        }
        journal.finish();
    }

    /** Returns a sentence that names the files. All are opened first, because a running cleanup deletes them. */
    private static String readWithRotatedFiles(SourceFile file, Path path, KeaJournal journal) throws IOException {
        String name = String.valueOf(path.getFileName());
        try (SourceFile input = openRotated(file, path, INPUT);
                SourceFile previous = openRotated(file, path, PREVIOUS);
                SourceFile completed = openRotated(file, path, COMPLETED)) {
            List<String> names = new ArrayList<>();
            if (completed != null) {
                readRotated(completed, name + COMPLETED, journal, names);
            } else {
                readRotated(previous, name + PREVIOUS, journal, names);
                readRotated(input, name + INPUT, journal, names);
            }
            journal.read(new LineReader(file.text(), names.isEmpty() ? "" : name));
            return names.isEmpty()
                    ? "Neither " + name + PREVIOUS + " nor " + name + INPUT
                            + " is next to the file. If the Kea server has them, copy them too: they hold older leases."
                    : "Read " + String.join(", ", names) + " and " + name + ", in the order in which Kea loads them.";
        }
    }

    private static void readRotated(@Nullable SourceFile file, String name, KeaJournal journal, List<String> names)
            throws IOException {
        if (file != null) {
            journal.read(new LineReader(file.text(), name));
            names.add(name);
        }
    }

    private static @Nullable SourceFile openRotated(SourceFile file, Path path, String suffix) throws IOException {
        Path rotated = path.resolveSibling(path.getFileName() + suffix);
        return Files.notExists(rotated) ? null : file.openRelated(rotated);
    }
}
