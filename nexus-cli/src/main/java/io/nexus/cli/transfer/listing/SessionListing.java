package io.nexus.cli.transfer.listing;

import io.nexus.cli.common.TerminalText;
import io.nexus.cli.transfer.reader.ImportFormat;
import io.nexus.cli.transfer.source.AddressScanner;
import io.nexus.cli.transfer.source.InvalidFileException;
import io.nexus.cli.transfer.source.LineReader;
import io.nexus.cli.transfer.source.NetworkFact;
import io.nexus.cli.transfer.source.ReadOptions;
import io.nexus.cli.transfer.source.RowPosition;
import io.nexus.cli.transfer.source.RowSink;
import io.nexus.cli.transfer.source.SourceFile;
import io.nexus.cli.transfer.source.SourceLayout;
import io.nexus.cli.transfer.source.SourceRow;
import io.nexus.cli.transfer.source.Vacancy;
import io.nexus.cli.transfer.validation.KnownPool;
import io.nexus.statemachine.allocator.session.ReportMatcher;
import io.nexus.statemachine.model.AddressRange;
import io.nexus.statemachine.model.Family;
import io.nexus.statemachine.model.Ids;
import io.nexus.statemachine.model.Prefix;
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

    private static final Pattern CONTROL = Pattern.compile("\\e\\[[0-?]*+[ -/]*+[@-~]|[\\x00\\x08\\xa0]");
    private static final Pattern INVISIBLE = Pattern.compile("\\p{Cf}");
    private static final Pattern PAGER = Pattern.compile(
            "(?i)<?-{2,4} ?\\(?more(?: \\d++%)?\\)? ?-{2,4}>?|Press any key to continue \\(Q to quit\\)|Press Q to quit[^\\r\\n.]{0,120}\\.|-- \\[Q quit[^]\\r\\n]{0,80}]");

    /** The total of Junos, "Total subscribers", does not match, because it includes VLANs without an address. */
    private static final Pattern TOTAL = Pattern.compile(
            "(?im)^\\h*+(?:total (?:users|sessions)|number of (?:active )?(?:subscribers|sessions))\\h*+:\\h*+(\\d{1,9})\\b");

    /** A total may include this many sessions that have no address yet. */
    private static final int UNADDRESSED_PERCENT_MAX = 2;

    private static final Pattern MAC = Pattern.compile(
            "(?<![\\w:.-])(?:\\p{XDigit}{2}(?:[:-]\\p{XDigit}{2}){5}|\\p{XDigit}{4}(?:[.-]\\p{XDigit}{4}){2})(?![\\w:.-])");

    /** More octets than a MAC address has. */
    private static final Pattern CLIENT_ID = Pattern.compile("\\p{XDigit}{1,2}(?::\\p{XDigit}{1,2}){6}.*");

    /** A BNG may print such a line in place of further rows, and still end the command normally. Comments do not count. */
    private static final Pattern ERROR = Pattern.compile(
            "(?i)^\\h*+(?![#;])(?:(?:\\W{1,4}|\\w++: )?(?:error|failure|interrupted|aborted)(?![\\w-])(?!\\h{2})"
                    + "|.*?\\b(?:timed out|try again|failed to|permission denied|not enough permissions|syntax error|invalid input"
                    + "|(?:bad|unknown|unrecognized|incomplete) command)\\b|\\{.*?\"error\"\\h*+:)");

    private static final Pattern JSON_ARRAY = Pattern.compile("\\s*+\\[\\s*+\\{");

    /** The last characters of command prompts, XML and JSON, which need no line end. */
    private static final String CLOSING_CHARACTERS = "#>$%]}";

    /** The shortest prefix length that the text gives each address. */
    private final NavigableMap<Prefix, Integer> lengths = new TreeMap<>();

    private final Map<Prefix, List<String>> names = new HashMap<>();
    private final DamagedRows damagedRows;
    private final List<String> doubts = new ArrayList<>();

    /** Reads a listing in any encoding that an import detects. */
    public SessionListing(InputStream bytes) throws IOException {
        String text = LineReader.withoutColours(decode(bytes));
        text = CONTROL.matcher(text).replaceAll(" ");
        String[] pages = PAGER.split(text, -1);
        text = String.join(" ", pages);
        List<String> lines = CallerAddresses.blank(lines(INVISIBLE.matcher(text).replaceAll("")));
        new AddressScanner((address, length, line) -> lengths.merge(address, length, Math::min))
                .scan(String.join("\n", lines));
        damagedRows =
                new DamagedRows(lines.stream().map(SessionListing::visiblePart).toList());
        findDoubts(text, pages, lines);
        try (SourceFile file = SourceFile.of(
                new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)), StandardCharsets.UTF_8)) {
            ImportFormat.detect(file.head()).newReader().read(file, ReadOptions.DEFAULTS, new NameCollector());
        } catch (InvalidFileException e) {
            names.clear(); // the text has no known format
        }
    }

    private static String decode(InputStream in) throws IOException {
        byte[] bytes = in.readNBytes(BYTES_MAX + 1);
        StringBuilder text = new StringBuilder();
        try (SourceFile file = SourceFile.of(new ByteArrayInputStream(bytes), null)) {
            char[] buffer = new char[8_192];
            for (int count = 0;
                    count >= 0 && text.length() <= BYTES_MAX;
                    count = file.text().read(buffer)) {
                text.append(buffer, 0, count);
            }
        } catch (InvalidFileException e) { // an import refuses XML, and takes a pager's backspaces for binary data
            text = new StringBuilder(new String(bytes, StandardCharsets.UTF_8));
        }
        if (Math.max(bytes.length, text.length()) > BYTES_MAX) {
            throw new InvalidFileException("The listing exceeds 32 MiB. Select fewer columns.");
        }
        return text.toString();
    }

    private static List<String> lines(String text) {
        return List.of(text.split(text.contains("\n") ? "\r*\n" : "\r", -1));
    }

    /** A pager erases its prompt by returning to the start of the line. */
    private static String visiblePart(String line) {
        return line.substring(line.lastIndexOf('\r') + 1);
    }

    static List<Prefix> addressesIn(String text) {
        List<Prefix> found = new ArrayList<>();
        new AddressScanner((address, length, line) -> found.add(address)).scan(text);
        return found;
    }

    private void findDoubts(String text, String[] pages, List<String> lines) {
        long sessions = Math.max(mostFrequentKindCount(), rowsWithMacAddress(lines));
        long total = TOTAL.matcher(text)
                .results()
                .mapToLong(match -> Long.parseLong(match.group(1)))
                .max()
                .orElse(0);
        String lastPage = pages[pages.length - 1];
        boolean endsWithItsTotal = total == sessions && TOTAL.matcher(lastPage).find();
        if (pages.length > 1 && !endsWithItsTotal && addressesIn(lastPage).isEmpty()) {
            doubts.add("The listing ends at the prompt of a pager.");
        } else if (JSON_ARRAY.matcher(text).lookingAt() && !text.stripTrailing().endsWith("]")) {
            doubts.add("The listing ends in the middle of a JSON array.");
        } else if (endsMidLine(text)) {
            doubts.add(
                    "The listing ends in the middle of a line. If that line is complete, add a line break after it.");
        }
        if (total - sessions > total * UNADDRESSED_PERCENT_MAX / 100) {
            doubts.add("The listing states a total of " + total + ", but shows only " + sessions + ".");
        }
        IntStream.range(0, lines.size())
                .filter(index -> ERROR.matcher(lines.get(index)).lookingAt()
                        && addressesIn(lines.get(index)).isEmpty())
                .findFirst()
                .ifPresent(index -> doubts.add("Line " + (index + 1) + " of the listing looks like an error message: "
                        + TerminalText.quote(lines.get(index).strip()) + "."));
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

    private static boolean endsMidLine(String text) {
        String rest = text.substring(Math.max(text.lastIndexOf('\n'), text.lastIndexOf('\r')) + 1)
                .strip();
        return !rest.isEmpty() && CLOSING_CHARACTERS.indexOf(rest.charAt(rest.length() - 1)) < 0;
    }

    /** Returns the signs in the text itself that it is cut short, as sentences. */
    public List<String> doubts() {
        return List.copyOf(doubts);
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
                                .filter(name ->
                                        first.stream().noneMatch(known -> ReportMatcher.areRelated(known, name))))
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
            boolean isUserName =
                    !name.startsWith("unknown-") && !CLIENT_ID.matcher(name).matches();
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
