package io.nexus.cli.transfer.reader.dhcp;

import io.nexus.cli.transfer.reader.dhcp.LeaseMapper.Use;
import io.nexus.cli.transfer.source.InvalidFileException;
import io.nexus.cli.transfer.source.LineReader;
import io.nexus.cli.transfer.source.PrefixUse;
import io.nexus.cli.transfer.source.ReadOptions;
import io.nexus.cli.transfer.source.RowPosition;
import io.nexus.cli.transfer.source.RowSink;
import io.nexus.cli.transfer.source.SourceFile;
import io.nexus.cli.transfer.source.SourceLayout.Trait;
import io.nexus.cli.transfer.source.SourceReader;
import io.nexus.cli.transfer.table.TableHeader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/**
 * Reads the table of accel-ppp's {@code show sessions}, with any selection of columns. A session holds its addresses in
 * every state, because accel-ppp assigns them while the session starts and releases them after it has finished.
 */
public final class AccelPppReader implements SourceReader {
    private static final String USERNAME = "username";
    private static final String CALLER = "calling-sid";
    private static final String ADVICE =
            "List the sessions with `accel-cmd show sessions username,calling-sid,ip,ip6,ip6-dp`.";
    private static final List<String> ADDRESSES = List.of("ip", "ip6", "ip6-dp");
    private static final List<Use> USES = List.of(
            new Use("ip", "ip"),
            new Use("ip", "ip6"),
            new Use("ip", "ip6-dp"),
            new Use(LeaseCells.HOLDER, USERNAME),
            new Use(LeaseCells.HOLDER, CALLER),
            new Use("mac", CALLER));
    /** Columns that tell this table from the output of psql, which has the same shape. */
    private static final Set<String> OWN_COLUMNS =
            Set.of("ifname", CALLER, "called-sid", "ip6-dp", "rate-limit", "uptime", "uptime-raw", "sid", "comp");

    private static final Set<String> PLAIN_COLUMNS = Set.of(USERNAME, "ip", "ip6");
    private static final Pattern OWN_VALUE =
            Pattern.compile(" (?:pppoe|ipoe|l2tp|pptp|sstp) *+(?:\\||$)", Pattern.MULTILINE);
    private static final Pattern HEADER = Pattern.compile("[ a-z0-9-]++\\|[ a-z0-9|-]++");
    private static final Pattern RULE = Pattern.compile("-++\\+[-+]++");
    /** The prompt of accel-ppp's console or of a shell. */
    private static final Pattern PROMPT = Pattern.compile("[^|$#]*+[$#](?: .*)?");

    @Override
    public boolean recognizes(String head) {
        List<String> lines = head.lines()
                .map(AccelPppReader::plain)
                .filter(line -> !line.isEmpty())
                .limit(TableHeader.LINES_MAX)
                .toList();
        for (int i = 1; i < lines.size(); i++) {
            if (RULE.matcher(lines.get(i)).matches()) {
                List<String> columns = split(lines.get(i - 1));
                return !Collections.disjoint(columns, OWN_COLUMNS)
                        || PLAIN_COLUMNS.containsAll(columns)
                        || (isHeader(columns) && OWN_VALUE.matcher(head).find());
            }
        }
        return false;
    }

    @Override
    public void read(SourceFile file, ReadOptions options, RowSink sink) throws IOException {
        LeaseMapper mapper =
                new LeaseMapper("accel-ppp session list", Set.of(Trait.SEVERAL_PER_SUBSCRIBER), USES, options, sink);
        LineReader lines = new LineReader(file.text(), "");
        List<String> columns = List.of();
        for (String line = lines.next(); line != null; line = lines.next()) {
            String text = plain(line);
            List<String> cells = split(text);
            if (HEADER.matcher(text).matches()
                    && isHeader(cells)) { // The lists of several servers may follow each other.
                columns = cells;
                mapper.addColumns(lines.position(), columns);
            } else if (columns.isEmpty()
                    && cells.size() > 1
                    && !Collections.disjoint(cells, OWN_COLUMNS)
                    && !HEADER.matcher(text).matches()) {
                throw new InvalidFileException(
                        lines.position(), "The header has a column name that accel-ppp does not write. " + ADVICE);
            } else if (columns.isEmpty() || text.isEmpty() || RULE.matcher(text).matches()) {
                sink.unused(lines.position(), "text outside the table", text);
            } else if (joinUsername(cells, columns, text)) {
                session(lines.position(), columns, cells, mapper, sink);
            } else if (!PROMPT.matcher(text).matches()) {
                sink.invalid(
                        lines.position(), "", "The line does not have the header's " + columns.size() + " columns.");
            }
        }
        if (columns.isEmpty()) {
            throw new InvalidFileException(
                    "The file has no table of accel-ppp sessions with an address and a user. " + ADVICE);
        }
        mapper.requireMappedColumns();
        if (!columns.containsAll(ADDRESSES)) {
            sink.note("The list lacks a column that may hold addresses. For all of them, import the output of"
                    + " `accel-cmd show sessions username,calling-sid,ip,ip6,ip6-dp`.");
        }
    }

    private static void session(
            RowPosition position, List<String> columns, List<String> cells, LeaseMapper mapper, RowSink sink) {
        UnaryOperator<String> values = column -> columns.contains(column) ? cells.get(columns.indexOf(column)) : "";
        // ip6 is the peer's address with the length of its prefix. ip repeats ip6 in a session without IPv4.
        List<String> addresses = ADDRESSES.stream()
                .map(values)
                .filter(address -> !address.isEmpty() && !address.equals("0.0.0.0"))
                .map(Prefixes::containing)
                .distinct()
                .toList();
        if (addresses.isEmpty()) {
            sink.skipped(position, "session without an address");
        }
        for (String address : addresses) {
            boolean isDelegated = address.equals(Prefixes.containing(values.apply("ip6-dp")));
            PrefixUse use = address.contains("/")
                    ? PrefixUse.of(isDelegated ? "delegatedipv6prefix" : "framedipv6prefix", address)
                    : PrefixUse.UNSTATED;
            mapper.emit(position, PppUsers.session(address, use, values.apply(USERNAME), values.apply(CALLER)), values);
        }
        for (int i = 0; i < columns.size(); i++) {
            if (!ADDRESSES.contains(columns.get(i)) && !columns.get(i).equals(USERNAME)) {
                sink.unused(position, "column " + columns.get(i), cells.get(i));
            }
        }
    }

    /** Gives surplus bars to the user name, which accel-ppp does not escape. Returns whether the cells then fit. */
    private static boolean joinUsername(List<String> cells, List<String> columns, String line) {
        int user = columns.indexOf(USERNAME);
        int surplus = cells.size() - columns.size();
        if (surplus > 0 && user >= 0) {
            List<String> parts = Arrays.asList(line.split("\\|", -1)).subList(user, user + surplus + 1);
            cells.subList(user, user + surplus).clear();
            cells.set(user, String.join("|", parts).strip());
        }
        return cells.size() == columns.size();
    }

    private static boolean isHeader(List<String> cells) {
        return !Collections.disjoint(cells, ADDRESSES) && (cells.contains(USERNAME) || cells.contains(CALLER));
    }

    /** Undoes what a terminal or a web page adds to a copied line. */
    private static String plain(String line) {
        return LineReader.withoutColours(line)
                .replace("\0", "")
                .replace('\u00a0', ' ')
                .strip();
    }

    private static List<String> split(String line) {
        List<String> cells = new ArrayList<>(Arrays.asList(line.split("\\|", -1)));
        cells.replaceAll(String::strip);
        return cells;
    }
}
