package io.nexus.cli.transfer.reader;

import io.nexus.cli.transfer.source.ReadOptions;
import io.nexus.cli.transfer.source.RowKind;
import io.nexus.cli.transfer.source.RowSink;
import io.nexus.cli.transfer.source.SourceFile;
import io.nexus.cli.transfer.source.SourceLayout;
import io.nexus.cli.transfer.source.SourceReader;
import io.nexus.cli.transfer.source.SourceRow;
import io.nexus.cli.transfer.table.DelimitedTable;
import io.nexus.cli.transfer.table.JsonTable;
import io.nexus.cli.transfer.table.TableColumn;
import io.nexus.cli.transfer.table.TableDialect;
import io.nexus.cli.transfer.table.TableHeader;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** Reads NetBox's IP addresses, as exported to CSV or as listed by its REST API. */
final class NetBoxReader implements SourceReader {
    private static final Pattern ADDRESS_WITH_LENGTH = Pattern.compile("[.:][0-9a-fA-F]{0,4}\\\\?/[0-9]");

    /** NetBox shows a VRF's route distinguisher after its name. */
    private static final Pattern ROUTE_DISTINGUISHER = Pattern.compile(" \\([0-9.]+:[0-9]+\\)$");

    private static final List<TableColumn> COLUMNS = List.of(
            TableColumn.of("ip", "IP Address", "address").required(),
            TableColumn.of("subscriber_id", "Tenant"),
            TableColumn.of("space", "VRF"),
            TableColumn.of(IpamRows.STATUS, "Status"));

    @Override
    public boolean recognizes(String head) {
        if (JsonTable.isJson(head)) {
            return List.of("\"address\"", "\"tenant\"", "\"vrf\"").stream().allMatch(head::contains)
                    && !head.contains("\"subscriber");
        }
        return TableHeader.find(head, NetBoxReader::isHeader)
                .filter(header -> header.keys().containsAll(Set.of("vrf", "tenant", "dnsname"))
                        || ADDRESS_WITH_LENGTH.matcher(head).find(header.offset()))
                .isPresent();
    }

    @Override
    public void read(SourceFile file, ReadOptions options, RowSink sink) throws IOException {
        Dialect dialect = new Dialect();
        if (JsonTable.isJson(file.head())) {
            JsonTable.read("NetBox JSON", file, dialect, options, sink);
        } else {
            DelimitedTable.read("NetBox CSV", file, dialect, options, sink);
        }
        dialect.rows.finish("a tenant", sink);
    }

    private static boolean isHeader(Set<String> keys) {
        return (keys.contains("ipaddress") || keys.contains("address"))
                && (keys.contains("tenant") || keys.contains("vrf") || keys.contains("dnsname"))
                && !keys.contains("section") // phpIPAM has a VRF column too.
                && !GenericDialect.hasLeaseColumns(keys);
    }

    private static final class Dialect implements TableDialect {
        private final IpamRows rows = new IpamRows();

        @Override
        public List<TableColumn> columns(RowKind kind) {
            return COLUMNS;
        }

        @Override
        public Set<SourceLayout.Trait> traits() {
            return Set.of(SourceLayout.Trait.SEVERAL_PER_SUBSCRIBER);
        }

        @Override
        public void accept(SourceRow row, RowSink sink) {
            row.cells().computeIfPresent("space", (field, vrf) -> space(vrf));
            row.cells().replace("subscriber_id", "\u2014", ""); // A table in the browser shows a dash for no tenant.
            rows.accept(row, sink);
        }

        private static String space(String vrf) {
            return vrf.isEmpty() || vrf.equalsIgnoreCase("Global")
                    ? "default"
                    : ROUTE_DISTINGUISHER.matcher(vrf).replaceFirst("");
        }
    }
}
