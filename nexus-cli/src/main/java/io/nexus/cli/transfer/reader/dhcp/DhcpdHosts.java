package io.nexus.cli.transfer.reader.dhcp;

import io.nexus.cli.transfer.source.InvalidFileException;
import io.nexus.cli.transfer.source.RowSink;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Keeps the {@code host} blocks of a dhcpd lease file until its end. They form a journal by name rather than by address: a
 * deletion names no address, and a later free lease does not end a fixed address.
 */
final class DhcpdHosts {
    /** The number of words in all retained blocks, which limits their memory. A typical host has eight. */
    private static final int WORDS_MAX = 1_000_000;

    private static final Set<String> FIXED = Set.of("fixed-address", "fixed-address6", "fixed-prefix6");

    private final Map<String, DhcpdStatement> byName = new LinkedHashMap<>();
    private final RowSink sink;
    private long words;

    DhcpdHosts(RowSink sink) {
        this.sink = sink;
    }

    void add(DhcpdStatement host) {
        String name = host.word(1).replace("\"", "");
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

    /** Reports each fixed address as a row. */
    void report(LeaseMapper mapper) {
        byName.forEach((name, host) -> {
            DhcpdBinding binding = new DhcpdBinding(host);
            addresses(host).forEach(address -> binding.reportFixed(address, name, mapper));
        });
    }

    private static List<String> addresses(DhcpdStatement host) {
        return host.children().stream()
                .filter(statement -> FIXED.contains(statement.word(0)))
                .flatMap(statement -> statement.words().stream().skip(1))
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
