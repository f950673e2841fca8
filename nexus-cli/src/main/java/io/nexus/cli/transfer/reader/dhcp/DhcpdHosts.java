package io.nexus.cli.transfer.reader.dhcp;

import io.nexus.cli.common.TerminalText;
import io.nexus.cli.transfer.source.InvalidFileException;
import io.nexus.cli.transfer.source.RowPosition;
import io.nexus.cli.transfer.source.RowSink;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reports the fixed addresses of {@code host} blocks. The hosts of a configuration are reported at once. Those of a lease
 * file are kept until its end, because they form a journal by name rather than by address: a deletion names no address,
 * and a later free lease does not end a fixed address.
 */
final class DhcpdHosts {
    /** The number of words in all retained blocks, which limits their memory. A typical host has eight. */
    private static final int WORDS_MAX = 1_000_000;

    private static final Set<String> FIXED = Set.of("fixed-address", "fixed-address6", "fixed-prefix6");

    private static final Set<String> IDENTIFIERS = Set.of("hardware", "host-identifier", "uid");
    private static final Pattern HOST_NAME = Pattern.compile("[^:A-Za-z]*+[A-Za-z][^:]*+");

    private final Map<String, DhcpdStatement> byName = new LinkedHashMap<>();
    private final LeaseMapper mapper;
    private final RowSink sink;
    private long words;

    DhcpdHosts(LeaseMapper mapper, RowSink sink) {
        this.mapper = mapper;
        this.sink = sink;
    }

    /** Returns whether the block is an entry that dhcpd has written to its lease file. */
    static boolean isJournalEntry(DhcpdStatement host) {
        return host.children().stream()
                .anyMatch(child ->
                        child.keyword(0).equals("dynamic") || child.keyword(0).equals("deleted"));
    }

    /** Returns whether a statement of a host gives its address or identifies its client. */
    static boolean isImported(DhcpdStatement statement) {
        return FIXED.contains(statement.keyword(0)) || IDENTIFIERS.contains(statement.keyword(0));
    }

    /** Reports each fixed address of a host as a row. */
    void report(DhcpdStatement host) {
        List<String> addresses = addresses(host);
        if (addresses.isEmpty()) {
            sink.skipped(host.position(), "host without a fixed address");
        }
        DhcpdBinding binding = new DhcpdBinding(host);
        for (String address : addresses) {
            if (HOST_NAME.matcher(address).matches()) {
                sink.invalid(
                        host.position(),
                        "fixed-address",
                        TerminalText.quote(address)
                                + " is a host name, and host names are not resolved. Replace it with its address.");
            } else {
                binding.reportFixed(address, name(host), mapper);
            }
        }
    }

    /** Keeps a host of a lease file for {@link #finish}. */
    void add(DhcpdStatement host) {
        String name = name(host);
        DhcpdStatement earlier = byName.remove(name);
        if (earlier != null) {
            words -= words(earlier);
            sink.skipped(earlier.position(), "host that a later block replaces or deletes");
        }
        if (new DhcpdBinding(host).has("deleted")) {
            sink.skipped(host.position(), "deletion of a host");
        } else if (addresses(host).isEmpty()) {
            sink.skipped(host.position(), "host without a fixed address");
        } else {
            byName.put(name, host);
            words += words(host);
        }
        if (words > WORDS_MAX) {
            throw new InvalidFileException(
                    host.position(), "The host blocks have more than " + WORDS_MAX + " words. Split the file.");
        }
    }

    /** Reports the hosts that were kept. */
    void finish() {
        Map<String, RowPosition> byAddress = new HashMap<>();
        for (DhcpdStatement host : byName.values()) {
            for (String address : addresses(host)) {
                RowPosition earlier = byAddress.put(address, host.position());
                if (earlier != null && !earlier.equals(host.position())) {
                    sink.warning("The hosts in " + earlier + " and " + host.position() + " share the fixed address "
                            + TerminalText.quote(address) + ". Only the second gets it.");
                }
            }
            report(host);
        }
    }

    private static String name(DhcpdStatement host) {
        return host.word(1).replace("\"", "");
    }

    private static List<String> addresses(DhcpdStatement host) {
        return host.children().stream()
                .filter(statement -> FIXED.contains(statement.keyword(0)))
                .flatMap(statement -> statement.keyword(0).equals("fixed-prefix6")
                        ? Stream.of(String.join("", statement.operands()))
                        : statement.operands().stream())
                .toList();
    }

    /** Counts an empty statement as one word, and a long word as one for every 64 characters. */
    private static long words(DhcpdStatement statement) {
        long own = statement.words().stream()
                .mapToLong(word -> 1 + word.length() / 64)
                .sum();
        return Math.max(1, own)
                + statement.children().stream().mapToLong(DhcpdHosts::words).sum();
    }
}
