package io.nexus.statemachine.model;

import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The rules for identifiers. Subscriber, BNG and circuit ids are any Unicode text without control characters, limited in
 * bytes of UTF-8 and never normalised. Pool, space and request ids consist of ASCII letters, digits and
 * {@code - _ . : @ /}. Each check returns a description of the problem, or null.
 *
 * <p>The meta group stores these messages in rejections, so they never change; the command log fixtures hold them.
 */
public final class Ids {
    public static final int SUBSCRIBER_MAX = 256;
    public static final int POOL_MAX = 256;
    public static final int SPACE_MAX = 64;
    public static final int REQUEST_MAX = 64;

    private static final int MAC_LENGTH = 17;
    private static final String PUNCTUATION = "-_.:@/";

    private Ids() {}

    public static @Nullable String subscriberProblem(String id) {
        return id.isEmpty() ? "must not be empty" : attachmentProblem(id, SUBSCRIBER_MAX);
    }

    /** Returns a subscriber id as it is stored. A MAC address with colons is lower-cased; other ids are unchanged. */
    public static String subscriber(String id) {
        if (id.length() != MAC_LENGTH) {
            return id;
        }
        for (int i = 0; i < MAC_LENGTH; i++) {
            if (i % 3 == 2 ? id.charAt(i) != ':' : !HexFormat.isHexDigit(id.charAt(i))) {
                return id;
            }
        }
        return id.toLowerCase(Locale.ROOT);
    }

    /**
     * The stored subscriber ids that an id may refer to, most exact first and without duplicates. The first is
     * {@link #subscriber}. A MAC address is followed by its other notations, and a name with a realm by
     * {@link #withLowerCaseRealm}. Twelve decimal digits without separators are an account number, not a MAC address.
     */
    public static List<String> spellings(String id) {
        String exact = subscriber(id);
        byte[] mac = macOctets(id);
        if (mac == null) {
            String folded = withLowerCaseRealm(exact);
            return folded.equals(exact) ? List.of(exact) : List.of(exact, folded);
        }
        Set<String> spellings = new LinkedHashSet<>();
        spellings.add(exact);
        for (String notation : Macs.notations(mac)) {
            if (!isDecimal(notation)) {
                spellings.add(subscriber(notation));
            }
        }
        return List.copyOf(spellings);
    }

    /** Whether a subscriber id is a MAC address in the sense of {@link #spellings}. */
    public static boolean isMac(String id) {
        return macOctets(id) != null;
    }

    /** The id with its realm, the part after the last {@code @}, in lower case. RADIUS user names are stored this way. */
    public static String withLowerCaseRealm(String id) {
        int realmStart = id.lastIndexOf('@') + 1;
        if (realmStart == 0) {
            return id;
        }
        String realm = id.substring(realmStart);
        String lower = realm.toLowerCase(Locale.ROOT);
        return lower.equals(realm) ? id : id.substring(0, realmStart) + lower;
    }

    /** The part of the id after its last {@code @}, in lower case; empty if there is none. */
    public static String realm(String id) {
        int at = id.lastIndexOf('@');
        return at < 0 ? "" : id.substring(at + 1).toLowerCase(Locale.ROOT);
    }

    static byte @Nullable [] macOctets(String id) {
        return isDecimal(id) ? null : Macs.octets(id);
    }

    private static boolean isDecimal(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) < '0' || text.charAt(i) > '9') {
                return false;
            }
        }
        return true;
    }

    public static @Nullable String poolProblem(String id) {
        return asciiIdProblem(id, POOL_MAX);
    }

    public static @Nullable String spaceProblem(String id) {
        return asciiIdProblem(id, SPACE_MAX);
    }

    /** Checks a request id that the caller supplied. An empty id is invalid here. */
    public static @Nullable String requestProblem(String id) {
        return asciiIdProblem(id, REQUEST_MAX);
    }

    /**
     * Checks text from another system that is stored verbatim. It may be empty or contain spaces, but no control
     * characters.
     */
    public static @Nullable String attachmentProblem(String text, int bytesMax) {
        int bytes = 0;
        int position = 1;
        for (int i = 0; i < text.length(); position++) {
            int c = text.codePointAt(i);
            if (Character.isISOControl(c) || (c >= Character.MIN_SURROGATE && c <= Character.MAX_SURROGATE)) {
                return "contains a control character or invalid Unicode: " + describeCharacter(c) + " at position "
                        + position;
            }
            bytes += c < 0x80 ? 1 : c < 0x800 ? 2 : c < 0x10000 ? 3 : 4;
            i += Character.charCount(c);
        }
        return bytes <= bytesMax ? null : "has " + bytes + " bytes, but the limit is " + bytesMax;
    }

    private static @Nullable String asciiIdProblem(String id, int max) {
        if (id.isEmpty()) {
            return "must not be empty";
        }
        if (id.length() > max) {
            return "has " + id.length() + " characters, but the limit is " + max;
        }
        for (int i = 0; i < id.length(); i++) {
            if (!isAllowed(id.charAt(i))) {
                return String.format(
                        Locale.ROOT,
                        "character %s at position %d of %s is not allowed; use a-z, A-Z, 0-9 and %s",
                        describeCharacter(id.codePointAt(i)),
                        i + 1,
                        Quoted.of(id),
                        "- _ . : @ /");
            }
        }
        return null;
    }

    private static boolean isAllowed(char c) {
        return (c >= 'a' && c <= 'z')
                || (c >= 'A' && c <= 'Z')
                || (c >= '0' && c <= '9')
                || PUNCTUATION.indexOf(c) >= 0;
    }

    private static String describeCharacter(int character) {
        return character > 0x20 && character < 0x7f
                ? Quoted.of(Character.toString(character))
                : String.format(Locale.ROOT, "U+%04X", character);
    }
}
