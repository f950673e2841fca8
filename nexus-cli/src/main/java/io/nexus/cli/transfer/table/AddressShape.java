package io.nexus.cli.transfer.table;

/** Tells cells that are meant as addresses from titles and headers. Validation decides whether they are valid. */
public final class AddressShape {
    private AddressShape() {}

    /** Returns whether the text resembles an IP address, a prefix or a range. */
    public static boolean matches(String text) {
        int dots = 0;
        int colons = 0;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '.') {
                dots++;
            } else if (c == ':') {
                colons++;
            } else if (c != '/' && c != '-' && Character.digit(c, 16) < 0) {
                return false;
            }
        }
        return dots >= 3 || colons >= 7 || text.contains("::");
    }
}
