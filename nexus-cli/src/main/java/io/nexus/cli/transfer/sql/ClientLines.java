package io.nexus.cli.transfer.sql;

import io.nexus.cli.transfer.source.InvalidFileException;
import io.nexus.cli.transfer.source.RowPosition;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Recognises the lines that mysql and psql print around a query result. */
public final class ClientLines {
    private static final Pattern FOOTER =
            Pattern.compile("\\(([0-9]{1,18}) \\p{L}+\\)|([0-9]{1,18}) rows? in set\\b.*");
    private static final Pattern RULE = Pattern.compile("[-+|\\u2500-\\u257f]*+");
    private static final Pattern PROMPT = Pattern.compile("(?:mysql>|MariaDB \\[[^\\]]*]>|\\w+=[#>])(?: .*)?|Bye");

    private ClientLines() {}

    /** Returns whether the line is the row count below a result. psql translates it. */
    public static boolean isFooter(String line) {
        return FOOTER.matcher(line.strip()).matches();
    }

    /** Returns whether the line is empty, a horizontal rule or a prompt. */
    static boolean isDecoration(String line) {
        String text = line.strip();
        return RULE.matcher(text).matches() || PROMPT.matcher(text).matches();
    }

    /** Refuses a result that has another number of rows than its footer states. */
    static void requireCount(RowPosition position, String footer, long rows) {
        Matcher count = FOOTER.matcher(footer.strip());
        long stated = count.matches() ? Long.parseLong(count.group(count.group(1) == null ? 2 : 1)) : rows;
        if (stated != rows) {
            throw new InvalidFileException(
                    position, "The client's row count is " + stated + ", but the file's is " + rows + ".");
        }
    }
}
