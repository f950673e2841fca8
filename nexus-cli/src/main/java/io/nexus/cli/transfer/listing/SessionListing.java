package io.nexus.cli.transfer.listing;

import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.common.TerminalText;
import io.nexus.cli.transfer.reader.ImportFormat;
import io.nexus.cli.transfer.source.AddressScanner;
import io.nexus.cli.transfer.source.InvalidFileException;
import io.nexus.cli.transfer.source.NetworkFact;
import io.nexus.cli.transfer.source.ReadOptions;
import io.nexus.cli.transfer.source.RowPosition;
import io.nexus.cli.transfer.source.RowSink;
import io.nexus.cli.transfer.source.SourceFile;
import io.nexus.cli.transfer.source.SourceLayout;
import io.nexus.cli.transfer.source.SourceRow;
import io.nexus.cli.transfer.source.Vacancy;
import io.nexus.cli.transfer.validation.KnownPool;
import io.nexus.statemachine.model.AddressRange;
import io.nexus.statemachine.model.Family;
import io.nexus.statemachine.model.Ids;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.UserNames;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The addresses in a BNG's session listing. A scan of the whole text finds them, so a row that no reader understands still counts.
 * If an import reader knows the format, it adds the user names.
 */
public final class SessionListing {
    public static final int BYTES_MAX = 32 << 20;

    /** A routed prefix stands for at most 2 to this power addresses or prefixes of a pool. */
    private static final int SPANNED_BITS_MAX = 8;

    private static final int USERS_MAX = 4;

    /** A total may include this many sessions that have no address yet. */
    private static final int UNADDRESSED_PERCENT_MAX = 2;

    private static final Pattern MAC = Pattern.compile(
            "(?<![\\w:.-])(?:\\p{XDigit}{2}(?:[:-]\\p{XDigit}{2}){5}|\\p{XDigit}{4}(?:[.-]\\p{XDigit}{4}){2})(?![\\w:.-])");

    /** More octets than a MAC address has. */
    private static final Pattern CLIENT_ID = Pattern.compile("\\p{XDigit}{1,2}(?::\\p{XDigit}{1,2}){6}.*");

    private static final Pattern JSON_ARRAY = Pattern.compile("\\s*+\\[\\s*+\\{");

    /** The last characters of command prompts, XML and JSON, which need no line end. */
    private static final String CLOSING_CHARACTERS = "#>$%]}";

    /** The shortest prefix length that the text gives each address. */
    private final NavigableMap<Prefix, Integer> lengths = new TreeMap<>();

    private final Map<Prefix, List<String>> names = new HashMap<>();
    private final DamagedRows damagedRows;
    private final ListingText text;
    private final TableOutline outline;
    private final boolean[] hasAddress;

    /** The index of the last line that has an address, or -1. */
    private int lastRow = -1;

    public SessionListing(InputStream bytes) throws IOException {
        text = ListingText.read(bytes);
        List<String> lines = text.lines();
        damagedRows = new DamagedRows(lines);
        ChosenText chosen = new ChosenText();
        List<String> cleaned = new ArrayList<>(lines.size());
        for (String line : lines) {
            char[] characters = line.toCharArray();
            chosen.blank(line, characters);
            cleaned.add(damagedRows.clean(characters));
        }
        int[] ipv4 = new int[lines.size()];
        int[] ipv6 = new int[lines.size()];
        boolean[] isRow = new boolean[lines.size()];
        hasAddress = new boolean[lines.size()];
        new AddressScanner((address, length, line) -> {
                    lengths.merge(address, length, Math::min);
                    lastRow = (int) line - 1;
                    isRow[lastRow] = true;
                    hasAddress[lastRow] |= isSpecified(address);
                    int[] counts = address.family() == Family.IPV4 ? ipv4 : ipv6;
                    counts[lastRow]++;
                })
                .scan(String.join("\n", cleaned));
        damagedRows.findUnmarked(ipv4, ipv6);
        outline = new TableOutline(cleaned, isRow);
        try (SourceFile file = SourceFile.of(
                new ByteArrayInputStream(String.join("\n", lines).getBytes(StandardCharsets.UTF_8)),
                StandardCharsets.UTF_8)) {
            ImportFormat.detect(file.head()).newReader().read(file, ReadOptions.DEFAULTS, new NameCollector());
        } catch (InvalidFileException e) {
            names.clear(); // the text has no known format
        }
    }

    /** Some BNGs print 0.0.0.0 where they know no address. */
    static boolean isSpecified(Prefix address) {
        return (address.hi() | address.lo()) != 0;
    }

    static List<Prefix> addressesIn(String text) {
        List<Prefix> found = new ArrayList<>();
        new AddressScanner((address, length, line) -> found.add(address)).scan(text);
        return found;
    }

    /**
     * Returns the signs in the text itself that it is cut short, as sentences.
     *
     * @param unaddressed how many sessions are known to have a row without a readable address
     */
    List<String> doubts(long unaddressed) {
        List<String> lines = text.lines();
        List<String> doubts = new ArrayList<>();
        long total = outline.total();
        long addressed = total == 0 ? 0 : mostFrequentKindCount() + unaddressed;
        long sessions = addressed >= total ? addressed : Math.max(addressed, rowsWithMacAddress(lines));
        boolean endsWithItsTotal = total == sessions && outline.totalLine() >= text.lastPage();
        List<String> printed = lines.stream().filter(line -> !line.isBlank()).toList();
        if (text.lastPage() > lastRow && !endsWithItsTotal) {
            doubts.add("The session table ends at the prompt of a pager.");
        } else if (JSON_ARRAY
                        .matcher(String.join("", printed.subList(0, Math.min(2, printed.size()))))
                        .lookingAt()
                && !printed.get(printed.size() - 1).stripTrailing().endsWith("]")) {
            doubts.add("The session table ends in the middle of a JSON array.");
        } else if (isUnfinished(lines.get(lines.size() - 1).strip())) {
            doubts.add(
                    "The session table ends in the middle of a line. If that line is complete, add a line break after it.");
        }
        if (total - sessions > total * UNADDRESSED_PERCENT_MAX / 100) {
            doubts.add("The session table states a total of " + total + ", but shows only " + sessions + ".");
        }
        outline.firstError()
                .ifPresent(index -> doubts.add("Line " + (index + 1)
                        + " of the text is no part of a session table, so it may be an error message: "
                        + TerminalText.quote(lines.get(index).strip()) + "."));
        return doubts;
    }

    /** Returns the {@linkplain TableOutline#firstUnknownTitle unknown sentence before the rows} in quotes, or else an empty text. */
    String unknownTitle() {
        return outline.firstUnknownTitle().stream()
                .mapToObj(index -> TerminalText.quote(text.lines().get(index).strip()))
                .findFirst()
                .orElse("");
    }

    /** Throws a {@link CommandException} that quotes the text, unless the text is empty or has a heading, a row or a total of 0. */
    void requireTable() {
        if (!outline.isTable()) {
            List<String> lines = text.lines();
            String quoted = lines.subList(outline.firstError().orElse(0), lines.size()).stream()
                    .filter(line -> !line.isBlank())
                    .findFirst()
                    .orElse("");
            throw new CommandException(
                    ExitCode.FAILED,
                    "The output is no session table: " + TerminalText.quote(quoted.strip()) + ". Nothing was changed.");
        }
    }

    /** Unlike the addresses, this also counts the sessions that have only one family in a dual-stack network. */
    private static long rowsWithMacAddress(List<String> lines) {
        return lines.stream()
                .map(MAC::matcher)
                .filter(Matcher::find)
                .map(Matcher::group)
                .distinct()
                .count();
    }

    /** Counts the most frequent kind of address, because a dual-stack session has one of each kind. */
    private long mostFrequentKindCount() {
        Map<AddressKind, Long> counts = new EnumMap<>(AddressKind.class);
        lengths.forEach((address, length) -> counts.merge(AddressKind.of(address, length), 1L, Long::sum));
        return counts.values().stream().max(Long::compare).orElse(0L);
    }

    private enum AddressKind {
        IPV4,
        IPV6_LINK,
        DELEGATED_PREFIX;

        static AddressKind of(Prefix address, int length) {
            if (address.family() == Family.IPV4) {
                return IPV4;
            }
            return length < 64 ? DELEGATED_PREFIX : IPV6_LINK;
        }
    }

    private static boolean isUnfinished(String lastLine) {
        return !lastLine.isEmpty() && CLOSING_CHARACTERS.indexOf(lastLine.charAt(lastLine.length() - 1)) < 0;
    }

    /** Returns whether the listing has an address of the pool, or an unfinished address that may be one. */
    boolean concerns(KnownPool pool) {
        return lengths.subMap(pool.addresses().first(), true, pool.addresses().last(), true)
                                .firstEntry()
                        != null
                || damagedRows.mayBelongTo(pool);
    }

    boolean mayHaveRowWithoutAddress() {
        return IntStream.range(0, hasAddress.length)
                .anyMatch(index ->
                        !hasAddress[index] && TableOutline.mayBeRow(text.lines().get(index)));
    }

    DamagedRows damagedRows() {
        return damagedRows;
    }

    /** Returns the pool's listed addresses or prefixes, each with the names of its users, if the format has names. */
    public Map<Prefix, List<String>> unitsOf(KnownPool pool) {
        Map<Prefix, List<String>> units = new TreeMap<>();
        lengths.subMap(pool.addresses().first(), true, pool.addresses().last(), true)
                .forEach((address, length) -> {
                    Prefix stated = Prefix.masked(address.family(), address.hi(), address.lo(), length);
                    List<String> users =
                            names.getOrDefault(address, names.getOrDefault(stated.firstAddress(), List.of()));
                    if (length >= pool.unitLength()
                            || !stated.firstAddress().equals(address)) { // 10.0.0.5/24 is one host
                        units.merge(pool.unitContaining(address), users, SessionListing::union);
                    } else if (!pool.addresses()
                            .isInside(stated)) { // a route of a session, and not the pool's own subnet
                        for (long unit : pool.plan().allocatableUnits(AddressRange.of(stated), 1 << SPANNED_BITS_MAX)) {
                            units.putIfAbsent(pool.plan().prefix(unit), users);
                        }
                    }
                });
        return units;
    }

    /** Leaves out the names that are other spellings of one that it has. A few names suffice to show a conflict. */
    private static List<String> union(List<String> first, List<String> second) {
        return Stream.concat(
                        first.stream(),
                        second.stream()
                                .filter(name -> first.stream().noneMatch(known -> UserNames.areRelated(known, name))))
                .limit(USERS_MAX)
                .toList();
    }

    /** Keeps the holders of a reader's rows, and ignores the rest. */
    private final class NameCollector implements RowSink {
        @Override
        public void row(SourceRow row) {
            String name = row.cells().getOrDefault("subscriber_id", "");
            // An import names a holder after its DUID, client id or address if it has to, but no RADIUS user has such a
            // name.
            boolean isUserName = !name.startsWith("unknown-")
                    && !(name.contains(":") && CLIENT_ID.matcher(name).matches());
            // A name with undecodable bytes is kept, because a row without a name would count as the holder's.
            if (isUserName && Ids.subscriberProblem(name) == null) {
                addressesIn(row.cells().getOrDefault("ip", ""))
                        .forEach(address -> names.merge(address, List.of(name), SessionListing::union));
            }
        }

        @Override
        public void layout(SourceLayout layout) {}

        @Override
        public void vacant(RowPosition position, String address, Vacancy vacancy) {}

        @Override
        public void skipped(RowPosition position, String reason) {}

        @Override
        public void invalid(RowPosition position, String column, String message) {}

        @Override
        public void note(String sentence) {}

        @Override
        public void warning(String sentence) {}

        @Override
        public void unused(RowPosition position, String place, String text) {}

        @Override
        public void network(NetworkFact fact) {}
    }
}
