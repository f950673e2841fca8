package io.nexus.cli.transfer.source;

/**
 * The place where a row begins.
 *
 * @param file the name of the file if the import reads several, such as Kea's rotated files; otherwise empty
 * @param line the line number, from 1
 */
public record RowPosition(String file, long line) {
    public static RowPosition ofLine(long line) {
        return new RowPosition("", line);
    }

    @Override
    public String toString() {
        return (file.isEmpty() ? "" : file + ", ") + "line " + line;
    }
}
