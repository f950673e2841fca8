package io.nexus.cli.transfer.reader.dhcp;

import io.nexus.cli.transfer.source.InvalidFileException;
import io.nexus.cli.transfer.source.LineReader;
import io.nexus.cli.transfer.source.ReadOptions;
import io.nexus.cli.transfer.source.RowPosition;
import io.nexus.cli.transfer.source.RowSink;
import io.nexus.cli.transfer.source.SourceLimits;
import java.io.IOException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads DHCP leases and DHCPv6 bindings as {@code print terse} and {@code print detail} list them: a number, flags and
 * properties, which may continue on the following lines.
 */
final class RouterOsListing {
    /** An entry's number and flags, before its first property or its comment. */
    private static final Pattern ENTRY = Pattern.compile("[0-9]+\\s([A-Z\\s]*+)(?=[a-z.][a-z0-9.-]*+=|;;;)");
    /** Properties that leases and bindings have, but ARP entries, addresses and DHCP clients do not. */
    private static final Pattern LEASE_PROPERTY = Pattern.compile("\\s(?:last-seen|active-server)=");

    private final RouterOsEntries entries;
    private final RowSink sink;

    RouterOsListing(ReadOptions options, RowSink sink) {
        this.entries = new RouterOsEntries("RouterOS lease list", options, sink);
        this.sink = sink;
    }

    /** Returns whether the first line of content begins a list of leases, including one in table form. */
    static boolean recognizes(String firstLine, String head) {
        boolean isList =
                firstLine.startsWith("Flags:") || ENTRY.matcher(firstLine).lookingAt();
        return isList
                && (LEASE_PROPERTY.matcher(head).find() || (head.contains("MAC-ADDRESS") && head.contains("SERVER")));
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
            if (text.isEmpty() || isDecoration(text)) {
                continue;
            }
            if (start == null) {
                throw new InvalidFileException(
                        lines.position(),
                        "RouterOS shortens the values in this table. List the leases with `print terse` instead.");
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
        sink.note("The list does not say when it was printed, so the remaining time of each dynamic lease counts from"
                + " the import.");
    }

    private static boolean isDecoration(String line) {
        return line.startsWith(";;;")
                || line.startsWith("#")
                || line.startsWith("Flags:")
                || RouterOsReader.isPrompt(line);
    }

    private void report(RowPosition position, String flags, String text) {
        try {
            RouterOsProperties entry = RouterOsProperties.ofListing(text);
            if (entry.names().contains("status") && !entry.names().contains("interface")) {
                entries.lease(position, entry, flags);
            } else {
                sink.invalid(position, "", "The entry is incomplete, or is not a DHCP lease.");
            }
        } catch (RouterOsProperties.SyntaxException e) {
            sink.invalid(position, "", String.valueOf(e.getMessage()));
        }
    }
}
