package io.nexus.cli.transfer.source;

import java.io.IOException;

/** Reads one import format. A reader streams: it retains no rows. */
public interface SourceReader {
    /** Returns whether a file that begins with this text has the reader's format. The last line may be cut off. */
    boolean recognizes(String head);

    /**
     * Reads the whole file.
     *
     * @throws InvalidFileException if the rest of the file cannot be read
     */
    void read(SourceFile file, ReadOptions options, RowSink sink) throws IOException;
}
