package io.nexus.cli.transfer.sql;

import io.nexus.cli.transfer.source.InvalidFileException;
import io.nexus.cli.transfer.source.LineReader;
import io.nexus.cli.transfer.source.RowPosition;
import java.io.IOException;
import java.io.Reader;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads a query result that has one line for each value, as mysql's {@code \G} and psql's {@code \x} print it. */
public final class VerticalOutput {
    private static final Pattern RECORD_START =
            Pattern.compile("^(?:\\*{3,}+ [0-9]+\\. row \\*+|[-\\u2500]\\[ RECORD [0-9]+ ].*)$", Pattern.MULTILINE);
    private static final Pattern VALUE = Pattern.compile(" *+(\\w++) *+[:|\\u2502](.*)", Pattern.DOTALL);

    private final TableHandler handler;
    private final List<String> columns = new ArrayList<>();
    private final List<String> cells = new ArrayList<>();
    private List<String> header = List.of();
    private @Nullable RowPosition start;
    private int chars;

    private VerticalOutput(TableHandler handler) {
        this.handler = handler;
    }

    public static boolean recognizes(String head) {
        return RECORD_START.matcher(head).find();
    }

    public static void read(Reader in, TableHandler handler) throws IOException {
        new VerticalOutput(handler).readRecords(new LineReader(in, ""));
    }

    private void readRecords(LineReader lines) throws IOException {
        for (String line = lines.next(); line != null; line = lines.next()) {
            if (RECORD_START.matcher(line).matches()) {
                endRecord();
                start = lines.position();
            } else if (ClientLines.isFooter(line)) {
                endRecord();
            } else if (start != null && !ClientLines.isDecoration(line)) {
                addValue(lines.position(), line);
            }
        }
        endRecord();
    }

    private void addValue(RowPosition position, String line) {
        Matcher value = VALUE.matcher(line);
        if (!value.matches()) {
            throw new InvalidFileException(position, "Expected a column name and its value.");
        }
        columns.add(value.group(1));
        cells.add(value.group(2).strip());
        chars += line.length();
        SqlDump.requireRowSize(position, chars, cells.size());
    }

    private void endRecord() {
        if (start != null) {
            boolean isCutOff = columns.size() < header.size() && columns.equals(header.subList(0, columns.size()));
            if (isCutOff || columns.equals(header)) {
                handler.row(start, List.copyOf(cells));
            } else if (handler.accepts("", columns)) {
                header = List.copyOf(columns);
                handler.header(start, "", header);
                handler.row(start, List.copyOf(cells));
            } else if (!header.isEmpty()) {
                throw new InvalidFileException(start, "The record has other columns than the record before it.");
            }
        }
        start = null;
        columns.clear();
        cells.clear();
        chars = 0;
    }
}
