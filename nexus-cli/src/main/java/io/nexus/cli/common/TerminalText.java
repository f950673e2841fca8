package io.nexus.cli.common;

import java.io.PrintWriter;
import java.util.HexFormat;

/**
 * Makes text from users, files and servers safe for a terminal. Control characters, line separators and bidirectional
 * controls appear as a backslash, {@code u} and four hex digits. Escaping a text twice changes nothing more.
 */
public final class TerminalText {
    private static final int VALUE_LENGTH_MAX = 64;

    private TerminalText() {}

    /** Escapes a value that must stay on one line. */
    public static String escape(String text) {
        return escape(text, false);
    }

    /** Escapes a message, but keeps its line feeds and tabs. */
    public static String escapeLines(String text) {
        return escape(text, true);
    }

    /** Escapes the first 64 characters of a value, and appends {@code ...} if the value is longer. */
    public static String abbreviate(String text) {
        if (text.length() <= VALUE_LENGTH_MAX) {
            return escape(text);
        }
        int end = VALUE_LENGTH_MAX - (Character.isHighSurrogate(text.charAt(VALUE_LENGTH_MAX - 1)) ? 1 : 0);
        return escape(text.substring(0, end)) + "...";
    }

    /** Abbreviates a value and puts it in single quotes. */
    public static String quote(String text) {
        return "'" + abbreviate(text) + "'";
    }

    /** Returns a writer that passes everything through {@link #escapeLines}, and holds nothing back. */
    public static PrintWriter escaping(PrintWriter target) {
        return new PrintWriter(target, true) {
            @Override
            public void write(int c) {
                write(String.valueOf((char) c));
            }

            @Override
            public void write(char[] text, int offset, int length) {
                write(new String(text, offset, length));
            }

            @Override
            public void write(String text, int offset, int length) {
                target.write(escapeLines(text.substring(offset, offset + length)));
            }
        };
    }

    private static String escape(String text, boolean keepLayout) {
        StringBuilder escaped = null;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (isUnsafe(c) && !(keepLayout && (c == '\n' || c == '\t'))) {
                if (escaped == null) {
                    escaped = new StringBuilder().append(text, 0, i);
                }
                escaped.append("\\u").append(HexFormat.of().toHexDigits(c));
            } else if (escaped != null) {
                escaped.append(c);
            }
        }
        return escaped == null ? text : escaped.toString();
    }

    private static boolean isUnsafe(char c) {
        return Character.isISOControl(c)
                || c == 0x061c // Arabic letter mark
                || c == 0x200e // left-to-right mark
                || c == 0x200f // right-to-left mark
                || (c >= 0x2028 && c <= 0x202e) // line and paragraph separators, embeddings, overrides
                || (c >= 0x2066 && c <= 0x2069); // isolates
    }
}
