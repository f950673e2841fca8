package io.nexus.cli.transfer.table;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Compares column names regardless of their spelling, and lists them in messages. */
public final class ColumnNames {
    private static final int LISTED_MAX = 40;
    private static final int LISTED_CHARS_MAX = 40;

    private ColumnNames() {}

    /** Returns the letters and digits in lower case, so {@code Pool ID}, {@code pool_id} and {@code poolId} are equal. */
    public static String key(String name) {
        StringBuilder key = new StringBuilder(name.length());
        for (int i = 0; i < name.length(); i++) {
            if (Character.isLetterOrDigit(name.charAt(i))) {
                key.append(Character.toLowerCase(name.charAt(i)));
            }
        }
        return key.toString();
    }

    public static Set<String> keys(List<String> names) {
        return names.stream().map(ColumnNames::key).collect(Collectors.toSet());
    }

    /** Returns a sentence of limited length that lists a file's columns. */
    public static String listing(List<String> names) {
        List<String> named = names.stream().filter(name -> !name.isEmpty()).toList();
        String listed =
                named.stream().limit(LISTED_MAX).map(ColumnNames::shortened).collect(Collectors.joining(", "));
        return "The file has these columns: " + listed + (named.size() > LISTED_MAX ? ", ..." : ".");
    }

    /** Returns the beginning of a long name. */
    public static String shortened(String name) {
        return name.length() > LISTED_CHARS_MAX ? name.substring(0, LISTED_CHARS_MAX) + "..." : name;
    }
}
