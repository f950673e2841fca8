package io.nexus.cli.transfer.listing;

import io.nexus.cli.transfer.validation.KnownPool;
import io.nexus.statemachine.model.AddressRange;
import io.nexus.statemachine.model.Prefix;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.StringTokenizer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds the rows of a listing whose address is unfinished, because a terminal has wrapped or cut them, or a table has shortened a
 * value, and works out which addresses they could mean. It needs no knowledge of the format or of the mark that a table uses.
 *
 * <p>A row with a user's name, and with no address or the beginning of that user's missing one, means that address, even after a Stop,
 * which may be false. Any other unfinished address means every address that begins with it, including free ones, unless another BNG has
 * its lease. A valid address at the right margin for which the BNG has no lease means itself, and the missing or waiting addresses that
 * begin with it. The waits of all these addresses begin again.
 */
final class DamagedRows {
    /** These characters may follow a whole address. Any other punctuation marks a shortened one. */
    private static final String DELIMITERS = ",;|\"')]}</:\\%=(";

    /** A longer line, such as one of JSON, has many sessions, so a user name in it says nothing about an address. */
    private static final int ROW_CHARS_MAX = 2_048;

    private final List<String> lines;
    private final List<AddressFragment> unfinished = new ArrayList<>();

    /** The valid addresses at the right margin that may be cut all the same, as 10.0.0.10 is after a cut of 10.0.0.100. */
    private final List<AddressFragment> atMargin = new ArrayList<>();

    /** The lines without their chosen text and their marked addresses. */
    private final List<String> cleaned = new ArrayList<>();

    private final Map<String, List<AddressRange>> ranges = new HashMap<>();

    /**
     * What the damaged rows could mean.
     *
     * @param cut the missing addresses of which the listing may show the beginning
     * @param unshown the missing addresses whose holder has a row without any address
     * @param open the fragments that may be any address that begins with them
     * @param unexpected the valid addresses at the margin that the BNG does not hold, which may be the beginning of one that a false Stop has ended
     */
    record Meanings(
            Set<String> cut, Set<String> unshown, Collection<AddressFragment> open, List<AddressFragment> unexpected) {}

    /** @param lines the listing as it was printed; {@link #clean} must then get each of them in turn */
    DamagedRows(List<String> lines) {
        this.lines = lines;
    }

    /** Takes the next line, without its chosen text, and returns it with blanks in place of each address that has a mark. */
    String clean(char[] text) {
        int start = 0;
        while (start < text.length) {
            int end = endOfAddress(text, start);
            if (end > start) {
                findMarked(text, start, end);
            }
            start = Math.max(end, start + 1);
        }
        String line = new String(text);
        cleaned.add(line);
        return line;
    }

    /** Returns the end of what looks like the beginning of an address at this index, or else the index. */
    private static int endOfAddress(char[] text, int start) {
        if (!isHexDigit(text[start]) || (start > 0 && isInWord(text[start - 1]))) {
            return start;
        }
        int end = start;
        while (end < text.length && isHexDigit(text[end])) {
            end++;
        }
        boolean isIpv6 = end - start == 4 && end < text.length && text[end] == ':';
        end = start;
        while (end < text.length
                && (isIpv6
                        ? isHexDigit(text[end]) || text[end] == ':'
                        : isDigit(text[end]) || (text[end] == '.' && end > start && text[end - 1] != '.'))) {
            end++;
        }
        return end;
    }

    /** An address after {@code @} or {@code <} is part of a prompt or a name, which may end with {@code >}. */
    private static boolean isInWord(char c) {
        return Character.isLetterOrDigit(c) || "./@<_".indexOf(c) >= 0;
    }

    private static boolean isDigit(char c) {
        return c >= '0' && c <= '9';
    }

    private static boolean isHexDigit(char c) {
        return isDigit(c) || ((c | 0x20) >= 'a' && (c | 0x20) <= 'f');
    }

    private void findMarked(char[] text, int start, int end) {
        int markEnd = end;
        while (markEnd < text.length
                && !Character.isWhitespace(text[markEnd])
                && !Character.isLetterOrDigit(text[markEnd])
                && DELIMITERS.indexOf(text[markEnd]) < 0) {
            markEnd++;
        }
        if (markEnd == end || (markEnd < text.length && Character.isLetterOrDigit(text[markEnd]))) {
            return;
        }
        // The first dot of an ellipsis does not end a number.
        int last = text[end - 1] == '.' && text[end] == '.' ? end - 1 : end;
        String fragment = new String(text, start, last - start).toLowerCase(Locale.ROOT);
        if ((last < end || parts(fragment) > 1) && mayContinue(fragment)) {
            unfinished.add(new AddressFragment(fragment, cleaned.size()));
            Arrays.fill(text, start, markEnd, ' ');
        }
    }

    private static int parts(String fragment) {
        int parts = 1;
        for (int i = 0; i < fragment.length(); i++) {
            parts += fragment.charAt(i) == '.' || fragment.charAt(i) == ':' ? 1 : 0;
        }
        return parts;
    }

    /** No digit can follow an IPv4 address whose last number is 0 or over 25. */
    private static boolean mayContinue(String fragment) {
        if (fragment.contains(":") || parts(fragment) < 4) {
            return true;
        }
        String last = fragment.substring(fragment.lastIndexOf('.') + 1);
        return parts(fragment) == 4
                && (last.isEmpty() || (last.length() <= 2 && last.charAt(0) != '0' && Integer.parseInt(last) <= 25));
    }

    /**
     * Finds the unfinished addresses that have no mark. A row that has another address of the same family is readable, and its
     * fragment is something else, such as a version or a gateway.
     *
     * @param ipv4 the number of IPv4 addresses in each line
     * @param ipv6 the number of IPv6 addresses in each line
     */
    void findUnmarked(int[] ipv4, int[] ipv6) {
        int margin = 0;
        for (int index = 0; index < cleaned.size(); index++) {
            margin = Math.max(
                    margin, ipv4[index] + ipv6[index] > 0 ? lines.get(index).length() : 0);
        }
        for (int index = 0; index < cleaned.size(); index++) {
            String line = cleaned.get(index);
            boolean isLongest = line.length() >= margin;
            if (ipv4[index] > 0 && !isLongest && !line.contains("::")) {
                continue;
            }
            char[] text = line.toCharArray();
            int start = 0;
            while (start < text.length) {
                int end = endOfAddress(text, start);
                if (end > start
                        && (end == text.length || Character.isWhitespace(text[end]) || ",;|".indexOf(text[end]) >= 0)) {
                    String word = line.substring(start, end).toLowerCase(Locale.ROOT);
                    judge(word, index, word.contains(":") ? ipv6[index] : ipv4[index], isLongest && end == text.length);
                }
                start = Math.max(end, start + 1);
            }
        }
    }

    private void judge(String word, int index, int addressesInLine, boolean isAtMargin) {
        if (addressesInLine == 1 && isAtMargin && mayContinue(word) && isAddress(word)) {
            atMargin.add(new AddressFragment(word, index));
        } else if (addressesInLine == 0) {
            String rest = isAtMargin && index + 1 < cleaned.size()
                    ? cleaned.get(index + 1).split(" ", 2)[0]
                    : "";
            // A rest without a dot may be the number of the next row.
            if (rest.contains(".") && isAddress(word + rest)) {
                unfinished.add(new AddressFragment(word + rest, index));
            } else if (parts(word) > (isAtMargin ? 1 : 2)) {
                unfinished.add(new AddressFragment(word, index));
            }
        }
    }

    private static boolean isAddress(String word) {
        List<Prefix> found = SessionListing.addressesIn(word);
        return found.size() == 1
                && (word.contains(":") || found.get(0).address().equals(word));
    }

    /** Returns whether an unfinished address may be one of the pool. */
    boolean mayBelongTo(KnownPool pool) {
        return unfinished.stream()
                .anyMatch(fragment -> !unitsOf(fragment, pool, 1).isEmpty());
    }

    /** Returns addresses or prefixes of the pool that begin with the fragment. It returns all of them if there are fewer than {@code max}. */
    Set<Prefix> unitsOf(AddressFragment fragment, KnownPool pool, int max) {
        return AddressFragment.unitsOf(ranges.computeIfAbsent(fragment.text(), text -> fragment.ranges()), pool, max);
    }

    /**
     * Works out what the damaged rows could mean. A row that has the holder's name and the beginning of a missing address means that
     * address alone.
     *
     * @param missing the holder of each address that Nexus has for the BNG, and that the listing lacks; empty if the name is no clue
     * @param isAgreed tells whether Nexus has a listed address for this BNG too
     */
    Meanings interpret(NavigableMap<String, String> missing, Predicate<String> isAgreed) {
        Set<String> cut = new HashSet<>();
        Set<String> unshown = new HashSet<>();
        Map<Integer, List<String>> named = namedAddresses(missing);
        Map<String, AddressFragment> open = new LinkedHashMap<>();
        for (AddressFragment fragment : unfinished) {
            boolean isNamed = false;
            for (String ip : named.getOrDefault(fragment.line(), List.of())) {
                isNamed = isNamed || (ip.startsWith(fragment.text()) && cut.add(ip));
            }
            // Names with undecodable bytes can look alike, so they do not rule out any address.
            if (!isNamed || lines.get(fragment.line()).indexOf(ListingText.UNDECODABLE) >= 0) {
                open.putIfAbsent(fragment.text(), fragment);
            }
        }
        named.forEach((index, ips) -> {
            List<Prefix> shown = addressesOf(index);
            for (String ip : ips) {
                if (shown.stream().anyMatch(address -> ip.startsWith(address.address()))) {
                    cut.add(ip);
                } else if (shown.isEmpty()) {
                    unshown.add(ip);
                }
            }
        });
        Set<String> seen = new HashSet<>();
        List<AddressFragment> unexpected = new ArrayList<>();
        for (AddressFragment fragment : atMargin) {
            if (!seen.add(fragment.text()) && !fragment.text().contains(":")) {
                open.putIfAbsent(fragment.text(), fragment);
            } else if (!isAgreed.test(fragment.text())) {
                cut.addAll(beginningWith(fragment.text(), missing));
                if (!fragment.text().contains(":")) {
                    unexpected.add(fragment);
                }
            }
        }
        open.keySet().forEach(text -> cut.addAll(beginningWith(text, missing)));
        unshown.removeAll(cut);
        return new Meanings(cut, unshown, open.values(), unexpected);
    }

    /** Returns those of the addresses whose holder has a row without any address. */
    Set<String> unshown(Map<String, String> holders) {
        Set<String> unshown = new HashSet<>();
        namedAddresses(holders)
                .forEach((index, ips) -> unshown.addAll(addressesOf(index).isEmpty() ? ips : List.of()));
        return unshown;
    }

    private List<Prefix> addressesOf(int index) {
        return SessionListing.addressesIn(cleaned.get(index)).stream()
                .filter(SessionListing::isSpecified)
                .toList();
    }

    private static Set<String> beginningWith(String text, NavigableMap<String, String> addresses) {
        return addresses.subMap(text, text + Character.MAX_VALUE).keySet();
    }

    /** Returns the missing addresses by the index of each line that names their holder. */
    private Map<Integer, List<String>> namedAddresses(Map<String, String> missing) {
        Map<String, List<String>> byHolder = new HashMap<>();
        missing.forEach((ip, holder) -> Stream.of(holder, asListed(holder))
                .distinct()
                .forEach(name -> byHolder.computeIfAbsent(plainName(name), first -> new ArrayList<>())
                        .add(ip)));
        byHolder.remove("");
        Map<Integer, List<String>> named = new HashMap<>();
        for (int index = 0; !byHolder.isEmpty() && index < lines.size(); index++) {
            String line = lines.get(index);
            if (line.length() > ROW_CHARS_MAX || ChosenText.isComment(line)) {
                continue;
            }
            StringTokenizer words = new StringTokenizer(line, " \t|,;=\"<>");
            while (words.hasMoreTokens()) {
                List<String> ips = byHolder.get(plainName(words.nextToken()));
                if (ips != null) {
                    named.computeIfAbsent(index, first -> new ArrayList<>()).addAll(ips);
                }
            }
        }
        return named;
    }

    /** RADIUS reads a name that is not UTF-8 as ISO 8859-1. Returns the text that the same bytes yield in a listing. */
    private static String asListed(String holder) {
        return new String(holder.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
    }

    /** A BNG and its AAA server may differ in whether a user name has a realm. */
    private static String plainName(String name) {
        int at = name.indexOf('@');
        return (at > 0 ? name.substring(0, at) : name).toLowerCase(Locale.ROOT);
    }
}
