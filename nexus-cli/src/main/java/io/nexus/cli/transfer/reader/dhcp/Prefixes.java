package io.nexus.cli.transfer.reader.dhcp;

import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.Prefix;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Converts an interface's address to the prefix that contains it. */
final class Prefixes {
    private static final Pattern WITH_LENGTH = Pattern.compile("([^/]+)/([0-9]{1,3})");

    private Prefixes() {}

    /** Returns {@code 10.0.0.0/24} for {@code 10.0.0.1/24}. Other text stays as it is, so that validation can name it. */
    static String containing(String text) {
        Matcher parts = WITH_LENGTH.matcher(text);
        Prefix address =
                parts.matches() ? AddressText.parseAddress(parts.group(1)).value() : null;
        if (address == null) {
            return text;
        }
        int length = Integer.parseInt(parts.group(2));
        return length >= address.length()
                ? text
                : Prefix.masked(address.family(), address.hi(), address.lo(), length)
                                .address()
                        + "/" + length;
    }
}
