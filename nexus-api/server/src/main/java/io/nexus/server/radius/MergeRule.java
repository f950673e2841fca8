package io.nexus.server.radius;

import io.nexus.statemachine.model.RadiusAttribute;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** How an attribute from Nexus combines with the same attribute that the AAA server has for the user. */
public enum MergeRule {
    /** Nexus' value replaces the user's, which can only be a request for an address. */
    REPLACE,
    /** The shorter time counts, where 0 means no limit. */
    SHORTER,
    /** Both are sent, because the instances of the attribute are independent of each other. */
    APPEND,
    /** Nexus' value is sent only if the user has none. */
    IF_ABSENT;

    private static final List<String> ADDRESSES =
            Stream.of(RadiusAttribute.values()).map(RadiusAttribute::text).toList();
    private static final Pattern TIME_LIMITS =
            Pattern.compile("Acct-Interim-Interval|Session-Timeout", Pattern.CASE_INSENSITIVE);
    private static final Pattern LISTS =
            Pattern.compile("Class|Framed-(IPv6-)?Route|.*-AV-?Pair", Pattern.CASE_INSENSITIVE);

    public static MergeRule of(String attributeName) {
        if (ADDRESSES.contains(attributeName)) {
            return REPLACE;
        }
        if (TIME_LIMITS.matcher(attributeName).matches()) {
            return SHORTER;
        }
        return LISTS.matcher(attributeName).matches() ? APPEND : IF_ABSENT;
    }
}
