package io.nexus.cli.transfer.sql;

import io.nexus.cli.transfer.source.InvalidFileException;
import io.nexus.cli.transfer.source.RowPosition;
import io.nexus.cli.transfer.source.SourceFile;
import io.nexus.cli.transfer.source.SourceLimits;
import io.nexus.cli.transfer.sql.SqlLexer.Token;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads the rows of selected tables from the INSERT, REPLACE and COPY statements of a MySQL, MariaDB, PostgreSQL or SQLite
 * dump. It passes on the values of other tables one by one, and skips all other statements.
 *
 * <p>JSqlParser cannot replace this class, because it lacks {@code COPY ... FROM stdin}, which {@code pg_dump} writes.
 */
public final class SqlDump {
    private static final int TABLES_MAX = 256;
    private static final int NAME_CHARS_MAX = 256;

    private static final Pattern SIGNATURE = Pattern.compile(
            "^(?:-- (?:MySQL dump|MariaDB dump|phpMyAdmin SQL Dump|Adminer |PostgreSQL database)|/\\*M?![0-9]{5}"
                    + "|(?:INSERT|REPLACE)(?: +IGNORE)? +INTO +[\\w.`\"]+\\s*+(?:\\(|VALUES)"
                    + "|CREATE TABLE (?:IF NOT EXISTS )?[\\w.`\"]+\\s*+\\(|COPY .{1,4096} FROM stdin;)",
            Pattern.MULTILINE | Pattern.CASE_INSENSITIVE);
    /** The first of these marks decides the dialect. Group 1 holds those of MySQL. */
    private static final Pattern DIALECT = Pattern.compile(
            "(^-- .{0,20}(?:MySQL|MariaDB|phpMyAdmin)|^/\\*M?!|(?:TABLE|EXISTS|INTO) `)"
                    + "|^-- .{0,20}PostgreSQL|standard_conforming_strings|^PRAGMA |^BEGIN TRANSACTION|^COPY |\\$\\$|(?:TABLE|INTO) public\\.",
            Pattern.MULTILINE);
    /** The first comment of the tools that also end a dump with a comment. */
    private static final Pattern OPENING_COMMENT = Pattern.compile(
            "^-- (?:(?:MySQL|MariaDB) dump [0-9]|PostgreSQL database (?:cluster )?dump)", Pattern.MULTILINE);

    private static final Pattern OFFSET = Pattern.compile("[+-][0-9]{2}:[0-9]{2}");
    private static final Set<String> CONSTRAINTS =
            Set.of("primary", "key", "index", "unique", "constraint", "foreign", "check", "fulltext", "spatial");

    private final SqlLexer lexer;
    private final boolean isMysql;
    private final TableHandler handler;
    private final Map<String, Table> tables = new HashMap<>();
    private Table current = new Table("", List.of(), List.of());
    private String sessionOffset = "";

    /** @param timestamps the MySQL columns of type TIMESTAMP, whose values are in the dump's own time zone */
    private record Table(String name, List<String> columns, List<String> timestamps) {}

    private SqlDump(SourceFile file, TableHandler handler) {
        Matcher dialect = DIALECT.matcher(file.head());
        this.isMysql = !dialect.find() || dialect.group(1) != null;
        this.lexer = new SqlLexer(file.text(), isMysql);
        this.handler = handler;
    }

    /** Returns whether a file that begins with this text is a dump. */
    public static boolean recognizes(String head) {
        return SIGNATURE.matcher(head).find();
    }

    /** Reads the file, and returns false if it lacks the closing comment that the tool which wrote it always adds. */
    public static boolean read(SourceFile file, TableHandler handler) throws IOException {
        SqlDump dump = new SqlDump(file, handler);
        dump.readStatements();
        return !OPENING_COMMENT.matcher(file.head()).find()
                || dump.lexer.lastComment().toLowerCase(Locale.ROOT).contains("dump complete");
    }

    private void readStatements() throws IOException {
        for (lexer.next(); lexer.token() != Token.FILE_END; lexer.next()) {
            RowPosition start = lexer.position();
            if (lexer.isWord("DELIMITER")) {
                lexer.readDelimiter();
            } else if (accept("CREATE")) {
                readCreate(start);
            } else if (accept("INSERT") || accept("REPLACE")) {
                readInsert(start);
            } else if (accept("COPY")) {
                readCopy(start);
            } else if (accept("SET")) {
                readSet();
            } else if (accept("UPDATE") && isRead(readName())) {
                throw new InvalidFileException(
                        start, "An import cannot evaluate UPDATE. Load the script into a database and dump the table.");
            }
            skipStatement(start);
        }
    }

    private boolean isRead(String table) {
        return !isOptional(table) && (tables.containsKey(table) || handler.accepts(unqualified(table), List.of()));
    }

    private boolean isOptional(String table) {
        return handler.isOptional(unqualified(table));
    }

    private void skipStatement(RowPosition start) throws IOException {
        while (!lexer.isAtEnd()) {
            lexer.next();
        }
        if (lexer.token() == Token.FILE_END) {
            throw cutOff(start);
        }
    }

    private void readSet() throws IOException {
        boolean isZone = accept("time_zone");
        if ((isZone || accept("standard_conforming_strings")) && accept('=')) {
            String value = lexer.text();
            if (isZone) {
                sessionOffset = OFFSET.matcher(value).matches() ? value : "";
            } else {
                lexer.setBackslashEscapes(value.equalsIgnoreCase("off"));
            }
        }
    }

    private void readCreate(RowPosition start) throws IOException {
        skipWords("OR", "REPLACE", "UNLOGGED");
        if (!accept("TABLE")) {
            return;
        }
        skipWords("IF", "NOT", "EXISTS");
        String name = readName();
        List<String> columns = new ArrayList<>();
        List<String> timestamps = new ArrayList<>();
        for (boolean hasMore = accept('('); hasMore; hasMore = accept(',')) {
            boolean isConstraint = lexer.token() == Token.WORD
                    && CONSTRAINTS.contains(lexer.text().toLowerCase(Locale.ROOT));
            String column = isConstraint ? "" : readName();
            if (!column.isEmpty() && columns.size() <= SourceLimits.COLUMNS_MAX) {
                columns.add(column);
                if (isMysql && lexer.isWord("timestamp")) {
                    timestamps.add(column);
                }
            }
            for (int depth = 0; !lexer.isAtEnd() && !isAtItemEnd(depth); lexer.next()) {
                depth += depthChange();
            }
        }
        tables.remove(name);
        boolean isSurplus = isOptional(name) && tables.size() >= TABLES_MAX / 2; // Leaves room for the other tables.
        if (!columns.isEmpty() && !isSurplus && handler.accepts(unqualified(name), columns)) {
            if (tables.size() == TABLES_MAX) {
                throw new InvalidFileException(start, "The dump has more than " + TABLES_MAX + " tables to import.");
            }
            tables.put(name, new Table(name, columns, timestamps));
        }
    }

    private void readInsert(RowPosition start) throws IOException {
        skipWords("LOW_PRIORITY", "DELAYED", "OR", "REPLACE", "IGNORE", "INTO");
        String name = readName();
        boolean isAccepted = readTarget(start, name);
        skipWords("OVERRIDING", "SYSTEM", "VALUE", "VALUES");
        if (!isAccepted || (isOptional(name) && !lexer.isSymbol('('))) {
            for (; !lexer.isAtEnd(); lexer.next()) {
                if (lexer.token() == Token.STRING || lexer.token() == Token.QUOTED) {
                    handler.unused(lexer.position(), unqualified(name), lexer.text());
                }
            }
            return;
        }
        do {
            RowPosition position = lexer.position();
            if (!accept('(')) {
                throw lexer.token() == Token.FILE_END
                        ? cutOff(start)
                        : new InvalidFileException(position, "Expected a row of values in parentheses.");
            }
            handler.row(position, readTuple(position));
        } while (accept(','));
        if (!lexer.isAtEnd() && !lexer.isWord("ON")) { // ON CONFLICT and ON DUPLICATE KEY hold no rows.
            throw new InvalidFileException(lexer.position(), "Expected a comma or a semicolon after the row.");
        }
    }

    private void readCopy(RowPosition start) throws IOException {
        String name = readName();
        boolean isAccepted = readTarget(start, name);
        boolean hasData = accept("FROM") && accept("stdin");
        boolean isPlain = hasData && lexer.isAtEnd();
        if (isAccepted && !isPlain && !isOptional(name)) {
            throw new InvalidFileException(start, "An import reads only COPY ... FROM stdin without options.");
        }
        skipStatement(start);
        if (!hasData) {
            return;
        }
        lexer.restOfLine();
        for (String line = lexer.restOfLine(); !"\\.".equals(line); line = lexer.restOfLine()) {
            if (line == null) {
                throw cutOff(start);
            }
            if (isAccepted && isPlain) {
                requireRowSize(lexer.position(), line.length(), 0);
                handler.row(
                        lexer.position(),
                        Stream.of(line.split("\t", -1)).map(Escapes::copyCell).toList());
            } else {
                for (String cell : line.split("\t", -1)) {
                    handler.unused(lexer.position(), unqualified(name), cell);
                }
            }
        }
    }

    /** Reads the column list of an INSERT or COPY, and returns whether the handler takes its rows. */
    private boolean readTarget(RowPosition start, String name) throws IOException {
        Table created = tables.get(name);
        List<String> columns = new ArrayList<>();
        if (accept('(')) {
            do {
                columns.add(readName());
            } while (columns.size() <= SourceLimits.COLUMNS_MAX && accept(','));
            accept(')');
        } else if (created != null) {
            columns = created.columns();
        }
        Table target = new Table(name, columns, created == null ? List.of() : created.timestamps());
        if (target.equals(current)) {
            return !name.isEmpty();
        }
        if (created == null && !handler.accepts(unqualified(name), columns)) {
            return false;
        }
        if (columns.isEmpty()) {
            throw new InvalidFileException(
                    start,
                    "The dump does not name the columns of " + unqualified(name) + ", and their order differs between"
                            + " databases. Dump the table with its CREATE TABLE statement, or with mysqldump"
                            + " --complete-insert or pg_dump --column-inserts.");
        }
        requireRowSize(start, 0, columns.size());
        current = target;
        handler.header(start, unqualified(name), columns);
        return true;
    }

    /** Reads the values after an opening parenthesis. An expression is passed on as text, for validation to refuse. */
    private List<String> readTuple(RowPosition position) throws IOException {
        List<String> cells = new ArrayList<>();
        StringBuilder value = new StringBuilder();
        int chars = 0;
        do {
            value.setLength(0);
            boolean isCast = false;
            for (int depth = 0; !isAtItemEnd(depth); lexer.next()) {
                if (lexer.isAtEnd()) {
                    throw new InvalidFileException(position, "The row is never closed. The dump may be cut off.");
                }
                depth += depthChange();
                String text = lexer.text();
                chars += Math.max(1, text.length());
                requireRowSize(position, chars, cells.size() + 1);
                isCast |= lexer.isSymbol(':');
                if (lexer.token() == Token.STRING && isLiteralPrefix(value)) {
                    value.setLength(0);
                }
                if (!isCast) {
                    value.append(lexer.isWord(TableHandler.NULL) ? TableHandler.NULL : text);
                }
            }
            cells.add(withOffset(cells.size(), value.toString()));
            requireRowSize(position, chars, cells.size());
        } while (accept(','));
        lexer.next();
        return cells;
    }

    /** Returns whether the text is a character set or a type, as in {@code _binary 'a'} or {@code inet '192.0.2.1'}. */
    private static boolean isLiteralPrefix(CharSequence text) {
        return !text.isEmpty()
                && text.length() < NAME_CHARS_MAX
                && text.chars().allMatch(c -> c == '_' || Character.isLetterOrDigit(c));
    }

    private String withOffset(int column, String value) {
        boolean isTimestamp = column < current.columns().size()
                && current.timestamps().contains(current.columns().get(column));
        return isTimestamp && !value.equals(TableHandler.NULL) ? value + sessionOffset : value;
    }

    /** Reads a name that may be quoted and qualified, in lower case. Returns empty if no name comes next. */
    private String readName() throws IOException {
        StringBuilder name = new StringBuilder();
        while (lexer.token() == Token.WORD || lexer.token() == Token.QUOTED) {
            name.append(lexer.text());
            if (name.length() > NAME_CHARS_MAX) {
                throw new InvalidFileException(
                        lexer.position(), "A name is longer than " + NAME_CHARS_MAX + " characters.");
            }
            lexer.next();
            if (!accept('.')) {
                break;
            }
            name.append('.');
        }
        return name.toString().toLowerCase(Locale.ROOT);
    }

    private static String unqualified(String name) {
        return name.substring(name.lastIndexOf('.') + 1);
    }

    private boolean isAtItemEnd(int depth) {
        return depth == 0 && (lexer.isSymbol(',') || lexer.isSymbol(')'));
    }

    private int depthChange() {
        return lexer.isSymbol('(') ? 1 : lexer.isSymbol(')') ? -1 : 0;
    }

    /** Skips those of the words that come next, in this order. */
    private void skipWords(String... words) throws IOException {
        for (String word : words) {
            accept(word);
        }
    }

    private boolean accept(String word) throws IOException {
        return advanceIf(lexer.isWord(word));
    }

    private boolean accept(char symbol) throws IOException {
        return advanceIf(lexer.isSymbol(symbol));
    }

    private boolean advanceIf(boolean matches) throws IOException {
        if (matches) {
            lexer.next();
        }
        return matches;
    }

    static void requireRowSize(RowPosition position, int chars, int columns) {
        if (chars > SourceLimits.ROW_CHARS_MAX) {
            throw new InvalidFileException(
                    position, "The row is longer than " + SourceLimits.ROW_CHARS_MAX + " characters.");
        }
        if (columns > SourceLimits.COLUMNS_MAX) {
            throw new InvalidFileException(position, "The row has more than " + SourceLimits.COLUMNS_MAX + " columns.");
        }
    }

    private static InvalidFileException cutOff(RowPosition start) {
        return new InvalidFileException(start, "The statement that begins here never ends. The dump may be cut off.");
    }
}
