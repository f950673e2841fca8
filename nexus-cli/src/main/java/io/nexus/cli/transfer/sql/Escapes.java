package io.nexus.cli.transfer.sql;

/** Decodes the backslash escapes that dump tools write. Any other backslash stays. */
final class Escapes {
    private static final String LETTERS = "\\'\"0bfnrtvZ";
    private static final String CHARACTERS = "\\'\"\0\b\f\n\r\t\u000b\u001a";

    private Escapes() {}

    /** Decodes a cell of COPY. */
    static String copyCell(String cell) {
        return cell.equals("\\N") ? TableHandler.NULL : decode(cell);
    }

    static String decode(String text) {
        if (text.indexOf('\\') < 0) {
            return text;
        }
        StringBuilder decoded = new StringBuilder(text.length());
        int i = 0;
        while (i < text.length()) {
            char c = text.charAt(i++);
            int letter = c == '\\' && i < text.length() ? LETTERS.indexOf(text.charAt(i)) : -1;
            if (letter >= 0) {
                c = CHARACTERS.charAt(letter);
                i++;
            }
            decoded.append(c);
        }
        return decoded.toString();
    }
}
