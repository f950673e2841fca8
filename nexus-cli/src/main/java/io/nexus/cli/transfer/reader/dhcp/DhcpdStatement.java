package io.nexus.cli.transfer.reader.dhcp;

import io.nexus.cli.transfer.source.RowPosition;
import io.nexus.cli.transfer.source.RowSink;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A statement of dhcpd's configuration or lease file.
 *
 * @param words as written, so a string has its quotes and escapes
 * @param block the statements in braces, or null if a semicolon ends the statement
 */
record DhcpdStatement(
        RowPosition position, List<String> words, @Nullable List<DhcpdStatement> block) {
    private static final Set<String> LEASE_KEYWORDS = Set.of("lease", "ia-na", "ia-ta", "ia-pd");
    private static final Pattern NAME = Pattern.compile("[a-z][a-z0-9. -]{0,47}");

    /** Returns a word, or empty if the statement is shorter. */
    String word(int index) {
        return index < words.size() ? words.get(index) : "";
    }

    /** Returns a word in lower case, because dhcpd ignores the case of keywords. */
    String keyword(int index) {
        return word(index).toLowerCase(Locale.ROOT);
    }

    /** Returns the words after the first. */
    List<String> operands() {
        return words.subList(Math.min(1, words.size()), words.size());
    }

    /** Reports the words, but not the block, as a part of the input that is not imported. */
    void reportUnused(RowSink sink) {
        if (!words.isEmpty()) {
            String name = keyword(0).equals("option") ? "option " + keyword(1) : keyword(0);
            sink.unused(
                    position,
                    NAME.matcher(name).matches() ? "statement " + name : "statement",
                    String.join(" ", words));
        }
    }

    List<DhcpdStatement> children() {
        return block == null ? List.of() : block;
    }

    /** Returns whether the words end like the head of a lease, possibly after the remains of a cut statement. */
    boolean containsLeaseKeyword() {
        return words.size() >= 2 && LEASE_KEYWORDS.contains(keyword(words.size() - 2));
    }

    /** Returns the octets of a quoted string or of hex digits with colons, or null for another word. */
    static byte @Nullable [] octets(String word) {
        if (!word.startsWith("\"")) {
            return Identifiers.octets(word);
        }
        byte[] raw = word.getBytes(StandardCharsets.UTF_8);
        ByteArrayOutputStream octets = new ByteArrayOutputStream(raw.length);
        int end = raw.length - 1;
        int at = 1;
        while (at < end) {
            int octet = raw[at++];
            if (octet == '\\') {
                int radix = raw[at] == 'x' ? 16 : 8;
                int first = radix == 16 ? at + 1 : at;
                int limit = Math.min(end, at + 3);
                int next = first;
                octet = 0;
                while (next < limit && Character.digit(raw[next], radix) >= 0) {
                    octet = octet * radix + Character.digit(raw[next++], radix);
                }
                if (next == first) {
                    octet = escaped(raw[at++]);
                } else {
                    at = next;
                }
            }
            octets.write(octet);
        }
        return octets.toByteArray();
    }

    private static int escaped(byte letter) {
        return switch (letter) {
            case 't' -> '\t';
            case 'r' -> '\r';
            case 'n' -> '\n';
            case 'b' -> '\b';
            default -> letter;
        };
    }
}
