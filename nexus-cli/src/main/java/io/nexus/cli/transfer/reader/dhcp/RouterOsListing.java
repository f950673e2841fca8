package io.nexus.cli.transfer.reader.dhcp;

import io.nexus.cli.transfer.source.InvalidFileException;
import io.nexus.cli.transfer.source.LineReader;
import io.nexus.cli.transfer.source.ReadOptions;
import io.nexus.cli.transfer.source.RowPosition;
import io.nexus.cli.transfer.source.RowSink;
import io.nexus.cli.transfer.source.SourceLimits;
import java.io.IOException;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads leases, bindings, users and sessions as {@code print terse} and {@code print detail} list them: a number, flags
 * and properties, which may continue on the following lines.
 */
final class RouterOsListing {
    /** An entry's number and flags, before its first property or its comment. */
    private static final Pattern ENTRY = Pattern.compile("[0-9]+\\s([A-Z\\s]*+)(?=[a-z.][a-z0-9.-]*+=|;;;)");
    /** Properties that leases, bindings and users have, but ARP entries, addresses and DHCP clients do not. */
    private static final Pattern KNOWN_PROPERTY =
            Pattern.compile("\\s(?:last-seen|active-server|caller-id|attributes|customer)=");

    private static final Pattern PPP_ENTRY =
            Pattern.compile("\\sservice=\"?(?:any|async|l2tp|ovpn|pppoe|pptp|sstp)\\b");
    /** The legend of the flags, which may continue on a further line, or of a table's columns. */
    private static final Pattern LEGEND = Pattern.compile("Flags:|Columns:|[A-Z] - [A-Za-z]");

    private final RouterOsEntries entries;
    private final RowSink sink;
    private boolean hasLeases;

    RouterOsListing(String head, ReadOptions options, RowSink sink) {
        this.entries = head.contains(" uptime=")
                ? RouterOsEntries.withSessions(options, sink)
                : new RouterOsEntries(
                        head.contains(" status=") ? "RouterOS lease list" : "RouterOS list", options, sink);
        this.sink = sink;
    }

    /** Returns whether the first line of content begins such a list, including one in table form. */
    static boolean recognizes(String firstLine, String head) {
        boolean isList = LEGEND.matcher(firstLine).lookingAt()
                || ENTRY.matcher(firstLine).lookingAt();
        boolean isTable = (head.contains("MAC-ADDRESS") && head.contains("SERVER")) || head.contains("CALLER-ID");
        return isList
                && (isTable
                        || KNOWN_PROPERTY.matcher(head).find()
                        || PPP_ENTRY.matcher(head).find());
    }

    void read(LineReader lines) throws IOException {
        RowPosition start = null;
        String flags = "";
        StringBuilder properties = new StringBuilder();
        for (String line = lines.next(); line != null; line = lines.next()) {
            String text = line.strip();
            Matcher entry = ENTRY.matcher(text);
            if (entry.lookingAt()) {
                if (start != null) {
                    report(start, flags, properties.toString());
                }
                start = lines.position();
                flags = entry.group(1);
                properties.setLength(0);
                text = text.substring(entry.end());
            }
            if (skipsDecoration(lines.position(), text, sink)) {
                continue;
            }
            if (start == null) {
                throw new InvalidFileException(
                        lines.position(),
                        "RouterOS shortens the values in this table. List the entries with `print terse` instead.");
            }
            if (properties.append(' ').append(text).length() > SourceLimits.ROW_CHARS_MAX) {
                throw new InvalidFileException(
                        start, "The entry is longer than " + SourceLimits.ROW_CHARS_MAX + " characters.");
            }
        }
        if (start != null) {
            report(start, flags, properties.toString());
        }
        entries.finish();
        if (hasLeases) {
            sink.note("The list does not say when it was printed, so the remaining time of each dynamic lease counts"
                    + " from the import.");
        }
    }

    /** Returns whether the line has no values of an entry, and reports it if it is a comment or the pager's prompt. */
    static boolean skipsDecoration(RowPosition position, String line, RowSink sink) {
        if (line.startsWith(";;;") || line.startsWith("#")) {
            sink.unused(position, "comments", RouterOsProperties.withoutSecrets(line));
        } else if (line.startsWith("-- [Q quit")) {
            sink.warning(
                    "The list may be incomplete, because it has the pager's prompt. Print it with `without-paging`.");
        } else {
            return line.isEmpty() || LEGEND.matcher(line).lookingAt() || RouterOsReader.isPrompt(line);
        }
        return true;
    }

    /** Tells an entry's menu by its properties. Returns empty for another menu, or for an entry that is cut off. */
    private static String menu(Set<String> names) {
        if (names.contains("status") && !names.contains("interface")) {
            return names.contains("duid") ? RouterOsEntries.BINDINGS : RouterOsEntries.LEASES;
        } else if (names.contains("service") && names.contains("uptime")) {
            return names.contains("interface") ? "" : RouterOsEntries.SESSIONS;
        } else if (names.contains("service") && names.contains("profile")) {
            return RouterOsEntries.SECRETS;
        } else if (names.contains("shared-users") && names.contains("customer")) {
            return RouterOsEntries.VERSION_6_USERS;
        }
        return names.contains("shared-users") && names.contains("group") ? RouterOsEntries.USERS : "";
    }

    private void report(RowPosition position, String flags, String text) {
        try {
            RouterOsProperties entry = RouterOsProperties.ofListing(text);
            String menu = menu(entry.names());
            hasLeases |= entry.names().contains("status");
            if (menu.isEmpty()) {
                sink.invalid(position, "", "The entry is incomplete, or is not a DHCP lease, a user or a PPP session.");
            } else {
                entries.report(position, menu, entry, flags);
            }
        } catch (RouterOsProperties.SyntaxException e) {
            sink.invalid(position, "", String.valueOf(e.getMessage()));
        }
    }
}
