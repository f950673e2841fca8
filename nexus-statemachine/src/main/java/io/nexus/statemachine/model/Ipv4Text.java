package io.nexus.statemachine.model;

import java.util.Locale;

/** Parses and formats IPv4 addresses. Only dotted decimal with four numbers is accepted. */
final class Ipv4Text {
    private Ipv4Text() {}

    static String format(long bits) {
        return (bits >>> 24 & 0xff) + "." + (bits >>> 16 & 0xff) + "." + (bits >>> 8 & 0xff) + "." + (bits & 0xff);
    }

    static Parsed<Prefix> parse(String text) {
        long bits = 0;
        int dots = 0;
        int number = -1;
        for (int i = 0; i < text.length() && number <= 255; i++) {
            char c = text.charAt(i);
            if (c == '.' && number >= 0) {
                bits = bits << 8 | number;
                dots++;
                number = -1;
            } else if (c >= '0' && c <= '9' && number != 0) {
                number = 10 * Math.max(number, 0) + c - '0';
            } else {
                return problem(text);
            }
        }
        return dots == 3 && number >= 0 && number <= 255
                ? Parsed.ok(new Prefix(Family.IPV4, 0, bits << 8 | number, 32))
                : problem(text);
    }

    /** Says what is wrong with an invalid text. Every RADIUS packet has several valid ones, which {@link #parse} reads without splitting. */
    private static Parsed<Prefix> problem(String text) {
        String[] parts = text.split("\\.", -1);
        if (parts.length != 4) {
            return invalid(text, "it has %d numbers instead of 4", parts.length);
        }
        for (String part : parts) {
            if (!isNumber(part)) {
                return invalid(text, "%s is not a number from 0 to 255", Quoted.of(part));
            }
            if (part.length() > 1 && part.charAt(0) == '0') {
                return invalid(text, "%s has a leading zero, which some programs read as octal", Quoted.of(part));
            }
            int value = Integer.parseInt(part);
            if (value > 255) {
                return invalid(text, "%d is larger than 255", value);
            }
        }
        throw new IllegalStateException("The address is valid: " + text);
    }

    private static boolean isNumber(String part) {
        for (int i = 0; i < part.length(); i++) {
            if (part.charAt(i) < '0' || part.charAt(i) > '9') {
                return false;
            }
        }
        return !part.isEmpty() && part.length() <= 3;
    }

    private static Parsed<Prefix> invalid(String text, String format, Object... args) {
        return Parsed.bad("%s is not an IPv4 address: %s", Quoted.of(text), String.format(Locale.ROOT, format, args));
    }
}
