package io.nexus.cli.transfer.table;

import de.siegmar.fastcsv.reader.AbstractBaseCsvCallbackHandler;
import de.siegmar.fastcsv.reader.CsvParseException;
import de.siegmar.fastcsv.reader.CsvReader;
import io.nexus.cli.transfer.source.InvalidFileException;
import io.nexus.cli.transfer.source.RowPosition;
import io.nexus.cli.transfer.source.SourceLimits;
import java.io.IOException;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads the records of delimited text (RFC 4180 with any separator) within the {@link SourceLimits}. */
public final class DelimitedText {
    /**
     * A line that is appended to the input. FastCSV closes an open quote silently at the end of the input, and the
     * marker then ends up inside the last cell. It consists of unpaired surrogates, which no decoder produces.
     */
    private static final String END_MARKER = "\udfff\udfff";

    private final String file;
    private final MarkedReader in;
    private final RowBuilder builder = new RowBuilder();
    private final Iterator<DelimitedRow> rows;
    private long skippedLines;

    /**
     * Creates a reader at line 1.
     *
     * @param file as in {@link RowPosition}
     */
    public DelimitedText(Reader text, char separator, String file) {
        this.file = file;
        this.in = new MarkedReader(text);
        this.rows = CsvReader.builder()
                .fieldSeparator(separator)
                .skipEmptyLines(false)
                .allowExtraFields(true)
                .allowMissingFields(true)
                .trimWhitespacesAroundQuotes(true)
                .maxBufferSize(SourceLimits.ROW_CHARS_MAX)
                .build(builder, in)
                .iterator();
    }

    /** Skips the text above a header, whose quotes need not be balanced. Call this before {@link #next}. */
    public void skipTo(TableHeader header) throws IOException {
        long remaining = header.offset();
        while (remaining > 0) {
            long skipped = in.text.skip(remaining);
            if (skipped == 0) {
                break;
            }
            remaining -= skipped;
        }
        skippedLines = header.line() - 1;
    }

    /**
     * Returns the next record, or null at the end of the input.
     *
     * @throws InvalidFileException if a quote is open or a limit is exceeded
     */
    public @Nullable DelimitedRow next() throws IOException {
        DelimitedRow row;
        try {
            if (!rows.hasNext()) {
                return null;
            }
            row = rows.next();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        } catch (CsvParseException e) {
            throw explain(e);
        }
        int last = row.cells().size() - 1;
        if (last < 0 || !row.cells().get(last).endsWith(END_MARKER)) {
            return row;
        }
        if (row.quoted().get(last)) {
            throw new InvalidFileException(builder.cellPosition(last), "A quote is opened and never closed.");
        }
        return null;
    }

    /** Returns whether the input lacked a final line break. Call this after the last record. */
    public boolean isUnterminated() {
        return in.isUnterminated;
    }

    private InvalidFileException explain(CsvParseException failure) {
        Throwable cause = failure.getCause() == null ? failure : failure.getCause();
        if (cause instanceof InvalidFileException invalid) {
            return invalid;
        }
        RowPosition position = builder.cellPosition(builder.cells.size());
        if (String.valueOf(cause.getMessage()).contains("after closing quote")) {
            return new InvalidFileException(
                    position,
                    "A quote is opened and not closed at the end of its value."
                            + " Close it, and write a quote inside a quoted value twice.");
        }
        return tooLong(position);
    }

    private static InvalidFileException tooLong(RowPosition position) {
        return new InvalidFileException(
                position,
                "The row is longer than " + SourceLimits.ROW_CHARS_MAX + " characters, or a quote is never closed.");
    }

    /** Collects the cells of one record. */
    private final class RowBuilder extends AbstractBaseCsvCallbackHandler<DelimitedRow> {
        private List<String> cells = new ArrayList<>();
        private BitSet quoted = new BitSet();
        private long chars;

        @Override
        protected void handleBegin(long line) {
            cells = new ArrayList<>(cells.size());
            quoted = new BitSet();
            chars = 0;
        }

        @Override
        protected void handleField(int index, char[] buffer, int offset, int length, boolean isQuoted) {
            chars += length;
            if (chars > SourceLimits.ROW_CHARS_MAX) {
                throw tooLong(cellPosition(0));
            }
            if (index >= SourceLimits.COLUMNS_MAX) {
                throw new InvalidFileException(
                        cellPosition(0), "The row has more than " + SourceLimits.COLUMNS_MAX + " columns.");
            }
            cells.add(length == 0 ? "" : new String(buffer, offset, length));
            if (isQuoted) {
                quoted.set(index);
            }
        }

        @Override
        protected DelimitedRow buildRecord() {
            return new DelimitedRow(cellPosition(0), cells, quoted);
        }

        /** Returns the line in which a cell of the current record begins. */
        RowPosition cellPosition(int index) {
            long line = skippedLines + getStartingLineNumber();
            for (int i = 0; i < index; i++) {
                line += (cells.get(i) + ".").lines().count() - 1;
            }
            return new RowPosition(file, line);
        }
    }

    /** Appends {@link #END_MARKER} as a line of its own. */
    private static final class MarkedReader extends Reader {
        private final Reader text;
        private @Nullable String tail;
        private boolean isUnterminated;

        MarkedReader(Reader text) {
            this.text = text;
        }

        @Override
        public int read(char[] buffer, int offset, int length) throws IOException {
            if (tail == null) {
                int count = text.read(buffer, offset, length);
                if (count > 0) {
                    char last = buffer[offset + count - 1];
                    isUnterminated = last != '\n' && last != '\r';
                }
                if (count >= 0) {
                    return count;
                }
                tail = isUnterminated ? "\n" + END_MARKER : END_MARKER;
            }
            if (tail.isEmpty()) {
                return -1;
            }
            int count = Math.min(length, tail.length());
            tail.getChars(0, count, buffer, offset);
            tail = tail.substring(count);
            return count;
        }

        @Override
        public void close() throws IOException {
            text.close();
        }
    }
}
