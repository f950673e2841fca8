package io.nexus.api.client;

import java.util.HexFormat;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Normalizes subscriber ids and DUIDs as the cluster does, so that an application can match responses to its own ids.
 * Stateless and thread-safe.
 */
public final class SubscriberIds {
    private static final int MAC_LENGTH = 17;
    private static final String SEPARATORS = ":-. ";

    /** The client cannot depend on the server's parser. A test keeps the two equal. */
    private static final Pattern MAC = Pattern.compile("\\p{XDigit}{1,2}(?::\\p{XDigit}{1,2}){5}"
            + "|\\p{XDigit}{2}(?:-\\p{XDigit}{2}){5}"
            + "|\\p{XDigit}{4}([.-])\\p{XDigit}{4}\\1\\p{XDigit}{4}"
            + "|(?!\\d{12})\\p{XDigit}{6}-?\\p{XDigit}{6}");

    private SubscriberIds() {}

    /**
     * Returns one spelling for all ids that the cluster treats as the same MAC address: lower case with colons. Any
     * other id is returned unchanged. That includes twelve decimal digits, which are an account number.
     */
    public static String canonical(String id) {
        if (id.length() > MAC_LENGTH || !MAC.matcher(id).matches()) {
            return id;
        }
        HexFormat colons = HexFormat.ofDelimiter(":");
        return colons.formatHex(HexFormat.of().parseHex(bareHex(id)));
    }

    /**
     * Converts a DUID or MAC address in any notation to lower-case hex digits, the form in which the cluster returns a
     * DUID.
     */
    public static String bareHex(String octets) {
        String lower = octets.toLowerCase(Locale.ROOT);
        StringBuilder digits = new StringBuilder(lower.length());
        int groupStart = 0;
        for (int i = lower.startsWith("0x") ? 2 : 0; i <= lower.length(); i++) {
            if (i < lower.length() && SEPARATORS.indexOf(lower.charAt(i)) < 0) {
                digits.append(lower.charAt(i));
                continue;
            }
            if (digits.length() == groupStart + 1) {
                digits.insert(groupStart, '0');
            }
            groupStart = digits.length();
        }
        return digits.toString();
    }

    /**
     * Returns the id with only its case normalized: a MAC address written as six colon-separated pairs becomes lower
     * case, and any other id is unchanged.
     */
    public static String kept(String id) {
        boolean isMac = id.length() == MAC_LENGTH;
        for (int i = 0; isMac && i < MAC_LENGTH; i++) {
            isMac = i % 3 == 2 ? id.charAt(i) == ':' : HexFormat.isHexDigit(id.charAt(i));
        }
        return isMac ? id.toLowerCase(Locale.ROOT) : id;
    }
}
