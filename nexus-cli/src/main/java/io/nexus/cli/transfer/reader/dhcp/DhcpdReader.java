package io.nexus.cli.transfer.reader.dhcp;

import io.nexus.cli.transfer.source.ReadOptions;
import io.nexus.cli.transfer.source.RowSink;
import io.nexus.cli.transfer.source.SourceFile;
import io.nexus.cli.transfer.source.SourceReader;
import java.io.IOException;
import java.util.regex.Pattern;

/**
 * Reads ISC dhcpd's configuration and its journals {@code dhcpd.leases} and {@code dhcpd6.leases}, as described in
 * dhcpd.conf(5) and dhcpd.leases(5).
 */
public final class DhcpdReader implements SourceReader {
    private static final Pattern FIRST_STATEMENT = Pattern.compile("(?:authoring-byte-order|server-duid)\\s.*;.*"
            + "|lease\\s+[0-9]+(?:\\.[0-9]+){3}\\s*(?:\\{.*)?"
            + "|(?:ia-na|ia-ta|ia-pd|failover peer|class|subclass)\\s.*\\{.*"
            + "|(?:host|group)\\s+\\S+\\s*\\{.*");

    private static final Pattern KEYWORD = Pattern.compile("[A-Za-z][A-Za-z0-9-]*+(?:[\\s;{].*)?");
    /** Matches a statement that only a configuration has. */
    private static final Pattern DECLARATION = Pattern.compile(
            "(?im)(?:^|[;{}])[ \\t]*+(?:(?:host|shared-network)\\s++(?:\"[^\"\\n]*+\"|[^\\s;{]++)\\s*+\\{|group\\s*+\\{"
                    + "|subnet\\s++[0-9.]++\\s++netmask\\s++[0-9.]++\\s*+\\{|subnet6\\s++[0-9a-f:]++\\s*+/"
                    + "|include\\s*+\"[^\"\\n]++\"\\s*+;|(?:default|max)-lease-time\\s++[0-9]++\\s*+;|ddns-update-style\\s++\\w++\\s*+;"
                    + "|option\\s++[\\w.-]++\\s++code\\s++[0-9]++\\s*+=)");
    /** Matches a statement that only a lease file has. */
    private static final Pattern JOURNAL_ENTRY = Pattern.compile(
            "(?m)^[ \\t]*+(?:authoring-byte-order\\s|lease\\s++[0-9.]++\\s*+\\{|ia-(?:na|ta|pd)\\s|deleted;|failover peer \\S++ state\\s)"
                    + "|\\A# The format of this file is documented in the dhcpd\\.leases");

    @Override
    public boolean recognizes(String head) {
        String first = head.lines()
                .map(String::strip)
                .filter(line -> !line.isEmpty() && (!line.startsWith("#") || line.contains("dhcpd.leases(5)")))
                .findFirst()
                .orElse("");
        return first.startsWith("#")
                || FIRST_STATEMENT.matcher(first).matches()
                || (KEYWORD.matcher(first).matches()
                        && DECLARATION.matcher(head).find());
    }

    @Override
    public void read(SourceFile file, ReadOptions options, RowSink sink) throws IOException {
        new DhcpdInterpreter(file, options, sink)
                .read(JOURNAL_ENTRY.matcher(file.head()).find());
    }
}
