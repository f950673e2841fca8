package io.nexus.server.watch.keyspace;

import io.nexus.cluster.error.Problem;
import io.nexus.cluster.error.ProblemException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/**
 * A path of the key space, split into decoded elements: {@code /nexus/pools/a%2Fb} is {@code [pools, a/b]}.
 *
 * <p>In the text form, {@code /}, {@code %}, {@code ?}, {@code #}, spaces, control characters and non-ASCII characters
 * are percent-encoded as UTF-8 (RFC 3986, section 2.1). All other characters, including colons, are literal.
 */
public record KeyPath(List<String> elements) {
    public static final String ROOT = "/nexus";
    public static final int MAX_LENGTH = 2_048;
    private static final String ESCAPED = "/%?# ";

    public KeyPath {
        elements = List.copyOf(elements);
    }

    public static KeyPath of(String... elements) {
        return new KeyPath(Arrays.asList(elements));
    }

    /**
     * Parses a path. The empty text is the root, and a trailing slash is ignored.
     *
     * @param field the request field to name in errors
     * @throws ProblemException if the text is not a path of the key space
     */
    public static KeyPath parse(String field, String text) {
        String path = text.endsWith("/") ? text.substring(0, text.length() - 1) : text;
        if (path.isEmpty() || path.equals(ROOT)) {
            return KeyPath.of();
        }
        if (text.length() > MAX_LENGTH) {
            throw invalidField(
                    field, "The key has " + text.length() + " characters, but at most " + MAX_LENGTH + " are allowed.");
        }
        if (!path.startsWith(ROOT + "/")) {
            throw invalidField(field, "The key must begin with " + ROOT + "/.");
        }
        List<String> elements = new ArrayList<>();
        for (String element : path.substring(ROOT.length() + 1).split("/", -1)) {
            if (element.isEmpty()) {
                throw invalidField(field, "The key has an empty element.");
            }
            elements.add(decoded(field, element));
        }
        return new KeyPath(elements);
    }

    /** Returns the canonical text. */
    @Override
    public String toString() {
        StringBuilder out = new StringBuilder(ROOT);
        for (String element : elements) {
            out.append('/');
            encode(element, out);
        }
        return out.toString();
    }

    private static void encode(String element, StringBuilder out) {
        for (byte b : element.getBytes(StandardCharsets.UTF_8)) {
            if (b <= ' ' || b == 0x7f || ESCAPED.indexOf(b) >= 0) {
                out.append('%').append(String.format(Locale.ROOT, "%02X", b & 0xff));
            } else {
                out.append((char) b);
            }
        }
    }

    /**
     * Decodes percent-encoded UTF-8. A plus sign stays a plus sign.
     *
     * @throws ProblemException if an escape is malformed or the bytes are not UTF-8
     */
    public static String decoded(String field, String element) {
        if (element.indexOf('%') < 0) {
            return element;
        }
        byte[] in = element.getBytes(StandardCharsets.UTF_8);
        ByteBuffer out = ByteBuffer.allocate(in.length);
        for (int i = 0; i < in.length; i++) {
            if (in[i] != '%') {
                out.put(in[i]);
                continue;
            }
            int hi = i + 2 < in.length ? Character.digit(in[i + 1], 16) : -1;
            int lo = i + 2 < in.length ? Character.digit(in[i + 2], 16) : -1;
            if (hi < 0 || lo < 0) {
                throw invalidField(field, "The value has a % without two hexadecimal digits.");
            }
            out.put((byte) (hi << 4 | lo));
            i += 2;
        }
        try {
            return StandardCharsets.UTF_8.newDecoder().decode(out.flip()).toString();
        } catch (CharacterCodingException e) {
            throw invalidField(field, "The value has escapes that are not UTF-8.");
        }
    }

    private static ProblemException invalidField(String field, String message) {
        return Problem.field(field, "%s", message).exception();
    }
}
