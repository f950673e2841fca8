package io.nexus.server.simulation;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** One line of a {@link PacketScript}. Reading a word or a key removes it, so that whatever remains is unknown. */
final class ScriptStep {
    static final String LEVEL_5_MARK = "(level 5:";

    private final Deque<String> words = new ArrayDeque<>();
    private final Map<String, String> keys = new TreeMap<>();
    private final @Nullable String expected;
    private final @Nullable String expectedAtLevel5;

    ScriptStep(String line) {
        String[] sides = line.replaceAll("\\s+", " ").split("=>", 2);
        String[] results =
                sides.length == 2 ? sides[1].split(Pattern.quote(LEVEL_5_MARK) + "|\\)$", -1) : new String[0];
        expected = results.length > 0 ? results[0].strip() : null;
        expectedAtLevel5 = results.length > 1 ? results[1].strip() : null;
        for (String token : sides[0].strip().split(" ", -1)) {
            String[] pair = token.split("=", 2);
            if (pair.length == 1) {
                words.add(token);
            } else if (keys.put(pair[0], pair[1]) != null) {
                throw new IllegalArgumentException("repeated key " + pair[0]);
            }
        }
    }

    @Nullable
    String expected() {
        return expected;
    }

    @Nullable
    String expectedAtLevel5() {
        return expectedAtLevel5;
    }

    String word() {
        if (words.isEmpty()) {
            throw new IllegalArgumentException("a word is missing");
        }
        return words.remove();
    }

    List<String> remainingWords() {
        List<String> remaining = List.copyOf(words);
        words.clear();
        return remaining;
    }

    boolean flag(String word) {
        return words.remove(word);
    }

    Optional<String> key(String name) {
        return Optional.ofNullable(keys.remove(name));
    }

    Map<String, String> keys(Predicate<String> isKnown) {
        Map<String, String> known = new TreeMap<>(keys);
        known.keySet().removeIf(isKnown.negate());
        keys.keySet().removeAll(known.keySet());
        return known;
    }

    void requireAllRead() {
        if (!words.isEmpty()) {
            throw new IllegalArgumentException("unknown word " + words.peek());
        }
        if (!keys.isEmpty()) {
            throw new IllegalArgumentException("unknown key " + String.join(", ", keys.keySet()));
        }
    }

    static long millis(String seconds) {
        return Math.round(Double.parseDouble(seconds) * 1_000);
    }

    static <E extends Enum<E>> E constant(Class<E> type, String word) {
        return Enum.valueOf(type, word.toUpperCase(Locale.ROOT));
    }

    /** Returns what an earlier step has defined under the name. */
    static <T> T named(Map<String, T> defined, String kind, String name) {
        T found = defined.get(name);
        if (found == null) {
            throw new IllegalArgumentException("unknown " + kind + " " + name);
        }
        return found;
    }
}
