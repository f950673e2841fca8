package io.nexus.cli.transfer;

import java.io.BufferedReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads CSV (RFC 4180). A quoted value may contain commas, line breaks and doubled quotes. The reader also reports
 * which values were quoted, which the import needs to undo the escaping of spreadsheet formulas.
 */
public final class Csv {
    private static final char QUOTE = '"';

    private final BufferedReader in;
    private final BitSet quotedColumns = new BitSet();
    private long line;

    public Csv(BufferedReader in) {
        this.in = in;
    }

    /** The line number, from 1, at which the last record began. */
    private long recordStartLine;

    public long line() {
        return recordStartLine;
    }

    /** Returns the next record, or null at the end of the input. Blank lines are skipped. */
    public @Nullable List<String> next() throws IOException {
        String text = nextLine();
        while (text != null && text.isBlank()) {
            text = nextLine();
        }
        if (text == null) {
            return null;
        }
        recordStartLine = line;
        return record(text);
    }

    /** Returns true if this column of the last record was quoted. */
    boolean wasQuoted(int column) {
        return quotedColumns.get(column);
    }

    private @Nullable String nextLine() throws IOException {
        line++;
        return in.readLine();
    }

    private List<String> record(String first) throws IOException {
        List<String> values = new ArrayList<>();
        StringBuilder value = new StringBuilder();
        boolean quoted = false;
        quotedColumns.clear();
        String text = first;
        int index = 0;
        while (true) {
            if (index == text.length()) {
                String more = quoted ? nextLine() : null;
                if (more == null) {
                    values.add(value.toString());
                    return values;
                }
                value.append('\n');
                text = more;
                index = 0;
                continue;
            }
            char c = text.charAt(index++);
            if (c == QUOTE && quoted && index < text.length() && text.charAt(index) == QUOTE) {
                value.append(QUOTE);
                index++;
            } else if (c == QUOTE && (quoted || value.isEmpty())) {
                quoted = !quoted;
                quotedColumns.set(values.size());
            } else if (c == ',' && !quoted) {
                values.add(value.toString());
                value.setLength(0);
            } else {
                value.append(c);
            }
        }
    }
}
