package io.nexus.api.service.query;

import io.nexus.api.error.Problem;
import io.nexus.api.error.ProblemException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Where the next page begins: a pool instance, which is one life of a pool, and a unit in it. Names a place in the order
 * of keys and no row, so it stays good whatever is allocated and released.
 *
 * @param instance of the pool
 * @param unit 0 to 2^32-1
 */
record PageToken(int instance, long unit) {
    static final PageToken START = new PageToken(0, 0);

    private static final Pattern TEXT = Pattern.compile("([0-9a-f]{1,8})\\.([0-9a-f]{1,8})\\.([0-9a-f]{1,8})");
    private static final int HEX = 16;

    /** @param fingerprint of the filter */
    String text(int fingerprint) {
        return Integer.toHexString(instance) + "." + Long.toHexString(unit) + "." + Integer.toHexString(fingerprint);
    }

    /** @param text "": the first page */
    static PageToken parse(String text, int fingerprint) {
        if (text.isEmpty()) {
            return START;
        }
        Matcher matcher = TEXT.matcher(text);
        if (!matcher.matches()) {
            throw wrong("is not the token of a page");
        }
        if (Integer.parseUnsignedInt(matcher.group(3), HEX) != fingerprint) {
            throw wrong("is of a list with other filters");
        }
        int instance = Integer.parseUnsignedInt(matcher.group(1), HEX);
        return new PageToken(instance, Long.parseLong(matcher.group(2), HEX));
    }

    static ProblemException wrong(String why) {
        return Problem.field("page_token", "%s", why).exception();
    }
}
