package io.nexus.cli.transfer.validation;

import static io.nexus.cli.transfer.validation.InvalidCellException.require;

import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import io.nexus.cli.common.TerminalText;
import io.nexus.statemachine.model.Duids;
import io.nexus.statemachine.model.Macs;
import java.util.HexFormat;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Parses the text of single cells, as exports and spreadsheets write it. Each method throws {@link InvalidCellException}. */
final class CellText {
    static final long UINT32_MAX = 0xffff_ffffL;

    private static final int DIGITS_MAX = 18;
    private static final int MAC_CHARS = 17;

    /** Matches a whole number with a fraction of zeros. Three zeros could be a thousands group. */
    private static final Pattern ZERO_FRACTION = Pattern.compile("([0-9]{1,18})[.,](?:0{1,2}|0{4,})");

    /** Matches thousands groups that cannot be a fraction. */
    private static final Pattern GROUPED = Pattern.compile(
            "[1-9][0-9]{0,2}(?:([ '\u00a0\u202f])[0-9]{3}(?:\\1[0-9]{3}){0,4}|([.,])[0-9]{3}(?:\\2[0-9]{3}){1,4})");

    private CellText() {}

    /** Parses a whole number from 0 to {@code max}. Empty text is 0. */
    static long number(String field, String text, long max) {
        long value = text.isEmpty() ? 0 : Long.parseLong(isNumber(text) ? text : digits(field, text));
        if (value > max) {
            throw new InvalidCellException(field, TerminalText.quote(text) + " is above the limit of " + max + ".");
        }
        return value;
    }

    /** Returns whether the text consists of digits that fit a long. */
    private static boolean isNumber(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) < '0' || text.charAt(i) > '9') {
                return false;
            }
        }
        return !text.isEmpty() && text.length() <= DIGITS_MAX;
    }

    private static String digits(String field, String text) {
        Matcher whole = ZERO_FRACTION.matcher(text);
        if (whole.matches()) {
            return whole.group(1);
        }
        if (GROUPED.matcher(text).matches()) {
            return text.replaceAll("[^0-9]", "");
        }
        throw new InvalidCellException(
                field,
                TerminalText.quote(text) + " is not a whole number. Write only digits, without a sign or a separator.");
    }

    static boolean bool(String field, String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "true", "t", "yes", "y", "on", "1" -> true;
            case "false", "f", "no", "n", "off", "0" -> false;
            default -> throw new InvalidCellException(field, TerminalText.quote(text) + " is neither true nor false.");
        };
    }

    /** Finds a constant by its name in any case, with or without the prefix that all constants of the enum share. */
    static EnumValueDescriptor constant(String field, String text, EnumDescriptor type) {
        String unspecified = type.getValues().get(0).getName();
        String prefix = unspecified.substring(0, unspecified.lastIndexOf('_') + 1);
        String name = text.toUpperCase(Locale.ROOT);
        EnumValueDescriptor value = type.findValueByName(name.startsWith(prefix) ? name : prefix + name);
        if (value == null) {
            throw new InvalidCellException(
                    field,
                    TerminalText.quote(text) + " is not one of: "
                            + type.getValues().stream()
                                    .skip(1)
                                    .map(known -> known.getName()
                                            .substring(prefix.length())
                                            .toLowerCase(Locale.ROOT))
                                    .collect(Collectors.joining(", ")));
        }
        return value;
    }

    /** Returns a MAC address in the cluster's notation. Empty text stays empty. */
    static String mac(String text) {
        if (text.isEmpty() || isCanonicalMac(text)) {
            return text;
        }
        String bare = text.regionMatches(true, 0, "0x", 0, 2) ? text.substring(2) : text;
        boolean hasOtherSeparator = bare.length() == MAC_CHARS && (bare.charAt(2) == ' ' || bare.charAt(2) == '.');
        return Macs.format(require("mac", Macs.parse(hasOtherSeparator ? bare.replace(bare.charAt(2), ':') : bare)));
    }

    private static boolean isCanonicalMac(String text) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (i % 3 == 2 ? c != ':' : (c < '0' || c > '9') && (c < 'a' || c > 'f')) {
                return false;
            }
        }
        return text.length() == MAC_CHARS;
    }

    /** Returns a DUID in the cluster's notation. Empty text stays empty. */
    static String duid(String text) {
        return text.isEmpty() ? "" : HexFormat.of().formatHex(require("duid", Duids.parse(text)));
    }
}
