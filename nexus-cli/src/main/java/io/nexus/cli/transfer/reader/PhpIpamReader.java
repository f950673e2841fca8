package io.nexus.cli.transfer.reader;

import io.nexus.cli.transfer.source.ReadOptions;
import io.nexus.cli.transfer.source.RowKind;
import io.nexus.cli.transfer.source.RowSink;
import io.nexus.cli.transfer.source.SourceFile;
import io.nexus.cli.transfer.source.SourceLayout;
import io.nexus.cli.transfer.source.SourceReader;
import io.nexus.cli.transfer.source.SourceRow;
import io.nexus.cli.transfer.table.DelimitedTable;
import io.nexus.cli.transfer.table.TableColumn;
import io.nexus.cli.transfer.table.TableDialect;
import io.nexus.cli.transfer.table.TableHeader;
import io.nexus.statemachine.model.AddressText;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Reads phpIPAM's address exports after they were saved as CSV. The export of a subnet or a section names each subnet
 * in a title row above a header. The administrator's export has a column for the subnet instead.
 */
final class PhpIpamReader implements SourceReader {
    private static final Pattern SUBNET_TITLE = Pattern.compile("(?m)^[\" ]*+[0-9a-fA-F.:]++/[0-9]");

    /** An address, perhaps mistyped or turned into a number by a spreadsheet, which must not pass as a title. */
    private static final Pattern ADDRESS_LIKE =
            Pattern.compile("[0-9.,/ E+]+|[0-9a-fA-F]*:[0-9a-fA-F]*:\\S*|[0-9]+(\\.\\w+){3}\\S*");

    private static final List<TableColumn> COLUMNS = List.of(
            TableColumn.of("ip", "ip address", "ip_addr").orElse("ip").required(),
            TableColumn.of("subscriber_id", "owner"),
            TableColumn.of("mac", "mac").orElse("mac address"),
            TableColumn.of("space", "VRF"),
            TableColumn.of(IpamRows.NETWORK, "Subnet"),
            TableColumn.of(IpamRows.STATUS, "ip state").orElse("Tag", "state"));

    @Override
    public boolean recognizes(String head) {
        return TableHeader.find(head, keys -> keys.contains("ipaddress") && !GenericDialect.hasLeaseColumns(keys))
                .filter(header -> hasOwnColumns(header.keys())
                        || (hasCommonColumns(header.keys())
                                && SUBNET_TITLE
                                        .matcher(head)
                                        .region(0, header.offset())
                                        .find()))
                .isPresent();
    }

    @Override
    public void read(SourceFile file, ReadOptions options, RowSink sink) throws IOException {
        Dialect dialect = new Dialect();
        DelimitedTable.read("phpIPAM CSV", file, dialect, options, sink);
        dialect.rows.finish("an owner", sink);
    }

    private static boolean hasOwnColumns(Set<String> keys) {
        return keys.contains("ipstate") || (keys.contains("section") && keys.contains("subnet"));
    }

    private static boolean hasCommonColumns(Set<String> keys) {
        return keys.contains("owner") || keys.contains("hostname") || keys.contains("description");
    }

    private static final class Dialect implements TableDialect {
        private final IpamRows rows = new IpamRows();
        private String subnet = "";

        @Override
        public List<TableColumn> columns(RowKind kind) {
            return COLUMNS;
        }

        @Override
        public Set<SourceLayout.Trait> traits() {
            return Set.of(SourceLayout.Trait.SEVERAL_PER_SUBSCRIBER);
        }

        /** A title is a single value: a subnet, its description, its VLAN or the remark that it has no hosts. */
        @Override
        public boolean acceptTitle(List<String> cells) {
            List<String> values = cells.stream().filter(cell -> !cell.isEmpty()).toList();
            if (values.size() != 1) {
                return false;
            }
            String firstWord = values.get(0).split(" ", 2)[0];
            if (firstWord.indexOf('/') > 0 && AddressText.parseSubnet(firstWord).isOk()) {
                subnet = firstWord;
                return true;
            }
            String title = values.get(0);
            return !AddressText.parseAddress(firstWord).isOk()
                    && !ADDRESS_LIKE.matcher(title).matches();
        }

        @Override
        public void accept(SourceRow row, RowSink sink) {
            if (!subnet.isEmpty()) {
                row.cells().putIfAbsent(IpamRows.NETWORK, subnet);
            }
            rows.accept(row, sink);
        }
    }
}
