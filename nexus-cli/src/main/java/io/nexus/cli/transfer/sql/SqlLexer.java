package io.nexus.cli.transfer.sql;

import io.nexus.cli.transfer.source.InvalidFileException;
import io.nexus.cli.transfer.source.RowPosition;
import io.nexus.cli.transfer.source.SourceLimits;
import java.io.IOException;
import java.io.Reader;
import org.jspecify.annotations.Nullable;

/**
 * Splits an SQL script into tokens. Lines may have any length. A token keeps at most one character more than
 * {@link SourceLimits#ROW_CHARS_MAX}, so a caller can refuse a long value or skip it in bounded memory. Errors quote no
 * text, because other tables of a dump hold passwords.
 */
final class SqlLexer {
    private static final int DELIMITER_CHARS_MAX = 64;
    private static final int END_OF_INPUT = -1;

    enum Token {
        /** A keyword, an unquoted name or a number. */
        WORD,
        /** Text in backticks or double quotes. The latter is a string in MySQL. */
        QUOTED,
        STRING,
        SYMBOL,
        STATEMENT_END,
        FILE_END
    }

    private final Reader in;
    private final boolean isMysql;
    private final char[] buffer = new char[1 << 14];
    private final StringBuilder text = new StringBuilder();
    private int index;
    private int length;
    private long line = 1;
    private long tokenLine = 1;
    private Token token = Token.STATEMENT_END;
    private String delimiter = ";";
    private boolean hasBackslashEscapes;
    private boolean isInConditionalComment;
    private String lastComment = "";

    SqlLexer(Reader in, boolean isMysql) {
        this.in = in;
        this.isMysql = isMysql;
        this.hasBackslashEscapes = isMysql;
    }

    Token token() {
        return token;
    }

    /** Returns the token's text without quotes and escapes. */
    String text() {
        return text.toString();
    }

    RowPosition position() {
        return RowPosition.ofLine(tokenLine);
    }

    /** Returns the last line comment that had any text. */
    String lastComment() {
        return lastComment;
    }

    boolean isWord(String word) {
        return token == Token.WORD && text.length() == word.length() && word.equalsIgnoreCase(text());
    }

    boolean isSymbol(char symbol) {
        return token == Token.SYMBOL && text.charAt(0) == symbol;
    }

    boolean isAtEnd() {
        return token == Token.STATEMENT_END || token == Token.FILE_END;
    }

    void setBackslashEscapes(boolean hasBackslashEscapes) {
        this.hasBackslashEscapes = hasBackslashEscapes;
    }

    /** Takes the rest of the line as the statement delimiter, as the mysql client's DELIMITER command does. */
    void readDelimiter() throws IOException {
        String rest = restOfLine();
        delimiter = rest == null ? "" : rest.strip();
        if (delimiter.isEmpty() || delimiter.length() > DELIMITER_CHARS_MAX) {
            throw new InvalidFileException(position(), "DELIMITER needs 1 to " + DELIMITER_CHARS_MAX + " characters.");
        }
        token = Token.STATEMENT_END;
    }

    /** Returns the raw text up to the next line break, shortened like a token, or null at the end of the input. */
    @Nullable
    String restOfLine() throws IOException {
        tokenLine = line;
        text.setLength(0);
        if (peek(0) == END_OF_INPUT) {
            return null;
        }
        for (int c = take(); c != END_OF_INPUT && c != '\n'; c = take()) {
            if (c == '\r') {
                skip("\n");
                break;
            }
            append(c);
        }
        return text();
    }

    void next() throws IOException {
        skipSpaceAndComments();
        tokenLine = line;
        text.setLength(0);
        int c = peek(0);
        if (c == END_OF_INPUT) {
            token = Token.FILE_END;
        } else if (skip(delimiter)) {
            token = Token.STATEMENT_END;
        } else if (c == '\'') {
            readQuoted(Token.STRING, hasBackslashEscapes);
        } else if (c == '"' || c == '`') {
            readQuoted(Token.QUOTED, isMysql && c == '"');
        } else if (!isMysql && (c == 'E' || c == 'e') && peek(1) == '\'') {
            take();
            readQuoted(Token.STRING, true);
        } else if (!isMysql && c == '$' && dollarTagLength() > 0) {
            readDollarQuoted();
        } else if (isWordPart(c)) {
            token = Token.WORD;
            do {
                append(take());
            } while (isWordPart(peek(0)) && !isAt(delimiter));
        } else {
            token = Token.SYMBOL;
            append(take());
        }
    }

    private void skipSpaceAndComments() throws IOException {
        while (true) {
            int c = peek(0);
            if (c != END_OF_INPUT && Character.isWhitespace(c)) {
                take();
            } else if (c == '#' ? isMysql : isAt("--")) {
                String comment = restOfLine();
                if (comment != null && comment.strip().length() > 2) {
                    lastComment = comment;
                }
            } else if (c == '\\' && token == Token.STATEMENT_END) { // A client command, such as psql's \restrict.
                restOfLine();
            } else if (isInConditionalComment && skip("*/")) {
                isInConditionalComment = false;
            } else if (isMysql && !isAt("/*!999999") && skip("/*!")) { // No server has version 99.99.99.
                isInConditionalComment = true;
                while (Character.isDigit(peek(0))) {
                    take();
                }
            } else if (skip("/*")) {
                tokenLine = line;
                readUntil("*/", "comment");
            } else {
                return;
            }
        }
    }

    private void readQuoted(Token kind, boolean isEscaped) throws IOException {
        token = kind;
        int quote = take();
        boolean hasEscape = false;
        for (int c = take(); c != quote || peek(0) == quote; c = take()) {
            if (c == END_OF_INPUT) {
                throw unclosed("quoted text");
            }
            if (c == quote) {
                take();
            } else if (c == '\\' && isEscaped) {
                hasEscape = true;
                append(c);
                c = take();
            }
            append(c);
        }
        if (hasEscape && text.length() <= SourceLimits.ROW_CHARS_MAX) {
            String escaped = text();
            text.setLength(0);
            text.append(Escapes.decode(escaped));
        }
    }

    /** Returns the length of the {@code $tag$} that begins here, or 0. */
    private int dollarTagLength() throws IOException {
        int end = 1;
        while (end < DELIMITER_CHARS_MAX && peek(end) != '$' && isWordPart(peek(end))) {
            end++;
        }
        return peek(end) == '$' ? end + 1 : 0;
    }

    private void readDollarQuoted() throws IOException {
        token = Token.STRING;
        int tagLength = dollarTagLength();
        String tag = new String(buffer, index, tagLength);
        skip(tag);
        readUntil(tag, "quoted text");
    }

    private void readUntil(String end, String construct) throws IOException {
        text.setLength(0);
        while (!skip(end)) {
            if (peek(0) == END_OF_INPUT) {
                throw unclosed(construct);
            }
            append(take());
        }
    }

    private InvalidFileException unclosed(String construct) {
        return new InvalidFileException(
                position(), "The " + construct + " that begins here is never closed. The dump may be cut off.");
    }

    private static boolean isWordPart(int c) {
        return c == '_' || c == '$' || (c != END_OF_INPUT && Character.isLetterOrDigit(c));
    }

    private void append(int c) {
        if (text.length() <= SourceLimits.ROW_CHARS_MAX) {
            text.append((char) c);
        }
    }

    private boolean isAt(String expected) throws IOException {
        for (int i = 0; i < expected.length(); i++) {
            if (peek(i) != expected.charAt(i)) {
                return false;
            }
        }
        return true;
    }

    /** Consumes the text if it comes next. */
    private boolean skip(String expected) throws IOException {
        if (!isAt(expected)) {
            return false;
        }
        for (int i = 0; i < expected.length(); i++) {
            take();
        }
        return true;
    }

    private int take() throws IOException {
        int c = peek(0);
        if (c != END_OF_INPUT) {
            index++;
            if (c == '\n' || (c == '\r' && peek(0) != '\n')) {
                line++;
            }
        }
        return c;
    }

    private int peek(int ahead) throws IOException {
        while (index + ahead >= length) {
            System.arraycopy(buffer, index, buffer, 0, length - index);
            length -= index;
            index = 0;
            int read = in.read(buffer, length, buffer.length - length);
            if (read < 0) {
                return END_OF_INPUT;
            }
            length += read;
        }
        return buffer[index + ahead];
    }
}
