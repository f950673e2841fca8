package io.nexus.cluster.common;

import io.nexus.statemachine.model.TypedAddresses;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Extracts the address from the forms in abuse reports and logs. A report often adds the source port, and it may defang
 * the address, which means that it brackets a separator so that mail programs make no link: {@code 203.0.113[.]7:51234}.
 */
public final class ReportedAddress {
    private static final int LENGTH_MAX = 128;
    private static final Pattern DEFANGED_DOT = Pattern.compile("(?i) ?[\\[({](?:\\.|dot)[\\])}] ?");
    private static final String PORT = "(?:(?:[:#]|,? port )\\d{1,5})?";

    /** Group 1 is the address. An IPv6 address needs brackets before {@code :443}, which could be its last group. */
    private static final List<Pattern> FORMS = List.of(
            Pattern.compile("(?i)\\[?(?:::ffff:)?(\\d+\\.\\d+\\.\\d+\\.\\d+)]?" + PORT),
            Pattern.compile("(?i)\\[([0-9a-f:.]+)]" + PORT),
            Pattern.compile("(?i)([0-9a-f:.]+)(?:#|,? port )\\d{1,5}"));

    private ReportedAddress() {}

    /** Returns the address in the API's notation, without validating it. Any other text stays as it is. */
    public static String normalize(String text) {
        if (text.length() > LENGTH_MAX || text.isBlank()) {
            return text;
        }
        String plain = DEFANGED_DOT
                .matcher(TypedAddresses.normalize(text))
                .replaceAll(".")
                .replace("[:]", ":");
        for (Pattern form : FORMS) {
            Matcher address = form.matcher(plain);
            if (address.matches()) {
                return address.group(1);
            }
        }
        return plain;
    }
}
