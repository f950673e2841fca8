package io.nexus.cli.transfer.reader.dhcp;

import io.nexus.cli.transfer.source.RowPosition;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A statement of a dhcpd lease file.
 *
 * @param words as written, so a string has its quotes and escapes
 * @param block the statements in braces, or null if a semicolon ends the statement
 */
record DhcpdStatement(
        RowPosition position, List<String> words, @Nullable List<DhcpdStatement> block) {
    private static final Set<String> LEASE_KEYWORDS = Set.of("lease", "ia-na", "ia-ta", "ia-pd");

    /** Returns a word, or empty if the statement is shorter. */
    String word(int index) {
        return index < words.size() ? words.get(index) : "";
    }

    List<DhcpdStatement> children() {
        return block == null ? List.of() : block;
    }

    /** Returns whether the words end like the head of a lease, possibly after the remains of a cut statement. */
    boolean containsLeaseKeyword() {
        return words.size() >= 2 && LEASE_KEYWORDS.contains(words.get(words.size() - 2));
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
