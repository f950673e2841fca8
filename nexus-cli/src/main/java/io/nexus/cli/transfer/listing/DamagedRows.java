package io.nexus.cli.transfer.listing;

import io.nexus.statemachine.model.Family;
import io.nexus.statemachine.model.Prefix;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Finds the rows of a listing that have lost their address, because a terminal has wrapped or cut them, or a table has shortened a
 * value. It needs no knowledge of the format: a terminal damages only the longest lines, and a table marks what it shortens.
 */
final class DamagedRows {
    private static final String ADDRESS_START =
            "(?<![\\w.])(\\d{1,3}(?:\\.\\d{1,3}){1,3}|\\p{XDigit}{4}(?::\\p{XDigit}{0,4}){1,7})";
    private static final Pattern SHORTENED = Pattern.compile(ADDRESS_START + "\\.?(?:\\.\\.\\.|\u2026|[~+](?!\\S))");
    private static final Pattern AT_MARGIN =
            Pattern.compile("(?<![\\w.])(\\d{1,3}\\.[\\d.]*+|\\p{XDigit}{4}:[\\p{XDigit}:]*+)$");
    private static final Pattern BETWEEN_NAMES = Pattern.compile("[\\s|,;=\"<>]++");

    /** What may be the beginning of an address, in the order of the lines. */
    private final List<Fragment> fragments = new ArrayList<>();

    /** The first line number of each word on the longest lines that have no address. */
    private final Map<String, Integer> linesByWord = new HashMap<>();

    /** @param mayBeWhole the fragment is a valid address too, as 10.0.0.10 is after a cut of 10.0.0.100 */
    private record Fragment(String text, int line, boolean mayBeWhole) {}

    DamagedRows(List<String> lines) {
        List<List<Prefix>> addresses =
                lines.stream().map(SessionListing::addressesIn).toList();
        int margin = IntStream.range(0, lines.size())
                .filter(index -> !addresses.get(index).isEmpty())
                .map(index -> lines.get(index).length())
                .max()
                .orElse(Integer.MAX_VALUE);
        for (int index = 0; index < lines.size(); index++) {
            String line = lines.get(index).toLowerCase(Locale.ROOT);
            int number = index + 1;
            SHORTENED
                    .matcher(line)
                    .results()
                    .forEach(match -> fragments.add(new Fragment(match.group(1), number, false)));
            if (line.length() >= margin) {
                addFragmentAtMargin(line, number, addresses.get(index));
            }
            // A line that was cut just after a blank may have lost that blank.
            if (line.length() >= margin - 1 && addresses.get(index).isEmpty()) {
                BETWEEN_NAMES.splitAsStream(line).forEach(word -> linesByWord.putIfAbsent(withoutRealm(word), number));
            }
        }
    }

    /** A row that has another address of the same family is readable, and ends with something else, such as its gateway. */
    private void addFragmentAtMargin(String line, int number, List<Prefix> addresses) {
        Matcher end = AT_MARGIN.matcher(line);
        if (end.find()) {
            Family family = end.group(1).contains(":") ? Family.IPV6 : Family.IPV4;
            int whole = SessionListing.addressesIn(end.group(1)).size();
            if (addresses.stream().filter(address -> address.family() == family).count() == whole) {
                fragments.add(new Fragment(end.group(1), number, whole > 0));
            }
        }
    }

    /**
     * Returns the numbers of the damaged lines, in ascending order.
     *
     * @param missing the holder of each address that Nexus has for the BNG, and that the listing lacks
     * @param listed the addresses of the pools that the listing has
     * @param expected those among them of which Nexus knew
     */
    List<Integer> find(NavigableMap<String, String> missing, NavigableSet<String> listed, Set<String> expected) {
        Set<Integer> damaged = new TreeSet<>();
        Map<String, Long> counts =
                fragments.stream().collect(Collectors.groupingBy(Fragment::text, Collectors.counting()));
        for (Fragment fragment : fragments) {
            boolean isExplained = fragment.mayBeWhole
                    && expected.contains(fragment.text)
                    && counts.getOrDefault(fragment.text, 0L) == 1;
            if ((!isExplained && begins(fragment, missing.navigableKeySet()))
                    || (!fragment.mayBeWhole && begins(fragment, listed))) {
                damaged.add(fragment.line);
            }
        }
        missing.values().stream()
                .filter(holder -> !holder.isEmpty())
                .map(holder -> linesByWord.get(withoutRealm(holder.toLowerCase(Locale.ROOT))))
                .filter(Objects::nonNull)
                .forEach(damaged::add);
        return List.copyOf(damaged);
    }

    /** A BNG and its AAA server may differ in whether a user name has a realm. */
    private static String withoutRealm(String name) {
        int at = name.indexOf('@');
        return at > 0 ? name.substring(0, at) : name;
    }

    private static boolean begins(Fragment fragment, NavigableSet<String> addresses) {
        String next = addresses.higher(fragment.text);
        return next != null && next.startsWith(fragment.text);
    }
}
