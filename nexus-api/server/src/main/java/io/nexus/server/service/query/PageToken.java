package io.nexus.server.service.query;

import io.nexus.cluster.error.Problem;
import io.nexus.cluster.error.ProblemException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The start of the next page. It names a position in key order rather than a row, so it stays valid across allocations
 * and releases.
 *
 * @param instance the pool instance, which distinguishes pools that reuse an id
 * @param unit the index of an address or prefix in the pool, from 0 to 2^32-1
 */
record PageToken(int instance, long unit) {
    static final PageToken START = new PageToken(0, 0);

    private static final Pattern TEXT = Pattern.compile("([0-9a-f]{1,8})\\.([0-9a-f]{1,8})\\.([0-9a-f]{1,8})");
    private static final int HEX = 16;

    /** Encodes the token together with the fingerprint of its filter. */
    String encode(int fingerprint) {
        return Integer.toHexString(instance) + "." + Long.toHexString(unit) + "." + Integer.toHexString(fingerprint);
    }

    /** Decodes a token and checks that it belongs to the filter. An empty text means the first page. */
    static PageToken parse(String text, int fingerprint) {
        if (text.isEmpty()) {
            return START;
        }
        Matcher matcher = TEXT.matcher(text);
        if (!matcher.matches()) {
            throw invalid("The value is not a page token. Pass the token of the previous page.");
        }
        if (Integer.parseUnsignedInt(matcher.group(3), HEX) != fingerprint) {
            throw invalid("The token belongs to a listing with other filters. Repeat those filters, or start without"
                    + " a token.");
        }
        int instance = Integer.parseUnsignedInt(matcher.group(1), HEX);
        return new PageToken(instance, Long.parseLong(matcher.group(2), HEX));
    }

    static ProblemException invalid(String message) {
        return Problem.field("page_token", "%s", message).exception();
    }
}
