package io.nexus.cli.transfer.reader.dhcp;

import io.nexus.cli.transfer.reader.dhcp.LeaseMapper.Use;
import io.nexus.cli.transfer.source.InvalidFileException;
import io.nexus.cli.transfer.source.LineReader;
import io.nexus.cli.transfer.source.ReadOptions;
import io.nexus.cli.transfer.source.RowPosition;
import io.nexus.cli.transfer.source.RowSink;
import io.nexus.cli.transfer.source.SourceLayout.Trait;
import io.nexus.cli.transfer.table.ColumnNames;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reads the files of one Kea journal, each under its own header, since an upgrade of Kea adds columns. */
final class KeaJournal {
    /** The number of lines at the start of a file among which the header must be. */
    static final int HEADER_LINE_MAX = 20;

    private static final List<Use> USES = List.of(
            new Use("ip", KeaHeader.ADDRESS),
            new Use(LeaseCells.HOLDER, KeaHeader.HWADDR),
            new Use(LeaseCells.HOLDER, KeaHeader.CLIENT_ID),
            new Use(LeaseCells.HOLDER, KeaHeader.DUID),
            new Use("mac", KeaHeader.HWADDR),
            new Use("duid", KeaHeader.DUID),
            new Use("iaid", KeaHeader.IAID),
            new Use("prefix_length", KeaHeader.PREFIX_LENGTH),
            new Use(LeaseCells.EXPIRY, KeaHeader.EXPIRE),
            new Use("circuit_id", KeaRow.CIRCUIT_ID),
            new Use("context", KeaHeader.CONTEXT),
            new Use("lifetime", KeaHeader.LIFETIME),
            new Use("lease type", KeaHeader.LEASE_TYPE),
            new Use("status", KeaHeader.STATE));
    /** Fields that a user may have added to the file as columns. Kea's own {@code pool_id} is not a Nexus pool. */
    private static final List<String> ADDED_FIELDS = List.of(LeaseCells.HOLDER, "gateway_id", "circuit_id");

    private final ReadOptions options;
    private final RowSink sink;
    private @Nullable LeaseMapper mapper;

    KeaJournal(ReadOptions options, RowSink sink) {
        this.options = options;
        this.sink = sink;
    }

    /** Reads the next file, which may be empty. */
    void read(LineReader lines) throws IOException {
        KeaHeader header = firstHeader(lines);
        if (header == null) {
            return;
        }
        LeaseMapper leases = register(lines.position(), header);
        RowPosition truncated = null;
        for (String line = lines.next(); line != null; line = lines.next()) {
            if (line.isBlank()) {
                continue;
            }
            if (truncated != null) {
                sink.invalid(truncated, "", "The row has fewer cells than the header.");
                truncated = null;
            }
            RowPosition position = lines.position();
            KeaHeader repeated = mayBeHeader(line) ? KeaHeader.parse(line) : null;
            List<String> cells = header.cells(line);
            if (repeated != null) {
                header = repeated;
                register(position, header);
                sink.skipped(position, "repeated header");
            } else if (line.startsWith("#")) {
                sink.skipped(position, "comment");
            } else if (cells.get(0).isBlank() && cells.stream().allMatch(String::isBlank)) {
                sink.skipped(position, "empty row");
            } else if (cells.get(0).equalsIgnoreCase("total")) {
                sink.skipped(position, "summary row");
            } else if (header.isTruncated(cells)) {
                truncated = position;
            } else if (header.hasSurplus(cells)) {
                sink.invalid(position, "", "The row has more cells than the header.");
            } else {
                header.row(position, cells).report(leases, sink);
            }
        }
        if (truncated != null) {
            sink.skipped(truncated, "incomplete last row");
            sink.note("The last row (" + truncated + ") is incomplete and was not read. Kea may have been writing it;"
                    + " copy the file again after stopping Kea.");
        }
    }

    /** Checks the journal after its last file. */
    void finish() {
        if (mapper == null) {
            throw new InvalidFileException("The file is empty.");
        }
        mapper.requireMappedColumns();
    }

    /** Avoids parsing each row as a header: every header names {@code expire}. */
    private static boolean mayBeHeader(String line) {
        return line.contains("xpire") || line.contains("XPIRE");
    }

    /** Skips title rows. Returns null if the file has no text. */
    private static @Nullable KeaHeader firstHeader(LineReader lines) throws IOException {
        RowPosition firstText = null;
        for (String line = lines.next(); line != null; line = lines.next()) {
            KeaHeader header = line.isBlank() ? null : KeaHeader.parse(line);
            if (header != null) {
                return header;
            }
            if (firstText == null && !line.isBlank()) {
                firstText = lines.position();
            }
            if (firstText != null && (isLease(line) || lines.position().line() >= HEADER_LINE_MAX)) {
                break;
            }
        }
        if (firstText != null) {
            throw new InvalidFileException(
                    firstText,
                    "A Kea lease file begins with a header that names address, valid_lifetime, expire, and hwaddr or"
                            + " duid.");
        }
        return null;
    }

    /** Tells a lease above the first header, which must not be lost, from a title. */
    private static boolean isLease(String line) {
        return line.matches("\"?(?:[0-9]+(?:\\.[0-9]+){3}|\\p{XDigit}+:[\\p{XDigit}:]*:\\p{XDigit}*)\"?[,;\t|].*");
    }

    private LeaseMapper register(RowPosition position, KeaHeader header) {
        boolean isIpv6 = header.has(KeaHeader.DUID);
        if (mapper == null) {
            Map<String, String> columns = new LinkedHashMap<>(options.columns());
            for (String field : ADDED_FIELDS) {
                header.names().stream()
                        .filter(name -> ColumnNames.key(name).equals(ColumnNames.key(field)))
                        .forEach(name -> columns.putIfAbsent(field, name));
            }
            mapper = new LeaseMapper(
                    isIpv6 ? "Kea DHCPv6 lease file" : "Kea DHCPv4 lease file",
                    Set.of(Trait.JOURNAL, Trait.SEVERAL_PER_SUBSCRIBER),
                    USES,
                    new ReadOptions(columns, options.isReservations()),
                    sink);
        }
        List<String> names = new ArrayList<>(header.names());
        names.removeIf(String::isEmpty);
        if (!isIpv6 && header.has(KeaHeader.CONTEXT)) {
            names.addAll(List.of(KeaRow.CIRCUIT_ID, KeaRow.REMOTE_ID));
        }
        mapper.addColumns(position, names);
        return mapper;
    }
}
