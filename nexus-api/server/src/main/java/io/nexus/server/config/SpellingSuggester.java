package io.nexus.server.config;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Suggests a correction for a misspelt word: the known word with the smallest edit distance, if that is at most one or
 * two.
 */
final class SpellingSuggester {
    private static final int STEM_LENGTH = 5;

    private SpellingSuggester() {}

    static @Nullable String suggest(String word, Collection<String> known) {
        String best = null;
        int bestEdits = Math.max(1, Math.min(2, word.length() / 3)) + 1;
        for (String candidate : known) {
            int edits = editDistance(word, candidate);
            if (edits < bestEdits) {
                best = candidate;
                bestEdits = edits;
            }
        }
        return best != null ? best : withSameStem(word, known);
    }

    /** Finds the nearest name that begins like the word or has it as a part, such as {@code default_ttl_seconds} for {@code ttl}. */
    private static @Nullable String withSameStem(String word, Collection<String> known) {
        String letters = letters(word);
        return known.stream()
                .filter(name -> List.of(name.split("_", -1)).contains(letters)
                        || letters(name).regionMatches(0, letters, 0, STEM_LENGTH)
                        || letters(name).equals(letters))
                .min(Comparator.comparingInt(name -> editDistance(letters, letters(name))))
                .orElse(null);
    }

    private static String letters(String name) {
        return name.toLowerCase(Locale.ROOT).replaceAll("[-_ ]", "");
    }

    /** Returns the Levenshtein distance. */
    private static int editDistance(String a, String b) {
        int[] previous = new int[b.length() + 1];
        for (int j = 0; j <= b.length(); j++) {
            previous[j] = j;
        }
        for (int i = 1; i <= a.length(); i++) {
            int[] row = new int[b.length() + 1];
            row[0] = i;
            for (int j = 1; j <= b.length(); j++) {
                int change = previous[j - 1] + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
                row[j] = Math.min(change, Math.min(previous[j], row[j - 1]) + 1);
            }
            previous = row;
        }
        return previous[b.length()];
    }
}
