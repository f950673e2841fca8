package io.nexus.cli.transfer.reader.dhcp;

import io.nexus.cli.transfer.reader.dhcp.LeaseMapper.Use;
import io.nexus.cli.transfer.source.InvalidFileException;
import io.nexus.cli.transfer.source.LineReader;
import io.nexus.cli.transfer.source.ReadOptions;
import io.nexus.cli.transfer.source.RowPosition;
import io.nexus.cli.transfer.source.RowSink;
import io.nexus.cli.transfer.source.SourceFile;
import io.nexus.cli.transfer.source.SourceLayout.Trait;
import io.nexus.cli.transfer.source.SourceReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** Reads ISC dhcpd's journals {@code dhcpd.leases} and {@code dhcpd6.leases}, as described in dhcpd.leases(5). */
public final class DhcpdReader implements SourceReader {
    private static final Pattern FIRST_STATEMENT = Pattern.compile("(?:authoring-byte-order|server-duid)\\s.*;.*"
            + "|lease\\s+[0-9]+(?:\\.[0-9]+){3}\\s*(?:\\{.*)?"
            + "|(?:ia-na|ia-ta|ia-pd|failover peer|class|subclass)\\s.*\\{.*"
            + "|(?:host|group)\\s+\\S+\\s*\\{.*");
    private static final List<Use> USES = List.of(
            new Use("ip", DhcpdBinding.ADDRESS),
            new Use("ip", "fixed-address"),
            new Use("ip", "fixed-address6"),
            new Use("ip", "fixed-prefix6"),
            new Use(LeaseCells.HOLDER, DhcpdBinding.HARDWARE),
            new Use(LeaseCells.HOLDER, DhcpdBinding.UID),
            new Use(LeaseCells.HOLDER, DhcpdBinding.DUID),
            new Use("mac", DhcpdBinding.HARDWARE),
            new Use("duid", DhcpdBinding.DUID),
            new Use("iaid", DhcpdBinding.IAID),
            new Use(LeaseCells.EXPIRY, DhcpdBinding.ENDS),
            new Use("circuit_id", DhcpdBinding.CIRCUIT_ID),
            new Use("status", DhcpdBinding.STATE),
            new Use("status", DhcpdBinding.RESERVED),
            new Use("status", DhcpdBinding.ABANDONED));

    @Override
    public boolean recognizes(String head) {
        return head.lines()
                .map(String::strip)
                .filter(line -> !line.isEmpty() && (!line.startsWith("#") || line.contains("dhcpd.leases(5)")))
                .limit(1)
                .anyMatch(line ->
                        line.startsWith("#") || FIRST_STATEMENT.matcher(line).matches());
    }

    @Override
    public void read(SourceFile file, ReadOptions options, RowSink sink) throws IOException {
        LeaseMapper mapper = new LeaseMapper(
                "ISC dhcpd lease file", Set.of(Trait.JOURNAL, Trait.SEVERAL_PER_SUBSCRIBER), USES, options, sink);
        mapper.reportLayout();
        DhcpdParser parser = new DhcpdParser(new LineReader(file.text(), ""));
        DhcpdHosts hosts = new DhcpdHosts(sink);
        ByteOrder order = ByteOrder.LITTLE_ENDIAN;
        boolean hasStatements = false;
        for (DhcpdStatement statement = parser.next(); statement != null; statement = parser.next()) {
            hasStatements = true;
            if (statement.block() == null) {
                if (statement.word(0).equals("authoring-byte-order")) {
                    order = statement.word(1).equals("big-endian") ? ByteOrder.BIG_ENDIAN : ByteOrder.LITTLE_ENDIAN;
                } else if (!statement.words().isEmpty() && !statement.word(0).equals("server-duid")) {
                    sink.skipped(statement.position(), "statement outside a lease");
                }
            } else if (statement.word(0).equals("lease") && statement.words().size() == 2) {
                new DhcpdBinding(statement).reportLease(statement.word(1), mapper, sink);
            } else if (statement.word(0).startsWith("ia-")) {
                readAssociation(statement, order, mapper, sink);
            } else if (statement.word(0).equals("lease") || statement.containsLeaseKeyword()) {
                sink.invalid(statement.position(), "", "The block does not begin with the word lease and an address.");
            } else if (!readHosts(statement, hosts)) {
                sink.skipped(statement.position(), "block that is not a lease");
            }
        }
        hosts.report(mapper);
        RowPosition truncated = parser.truncated();
        if (truncated != null && !hasStatements) {
            throw new InvalidFileException(truncated, "The file has no complete statement of a dhcpd lease file.");
        }
        if (truncated != null) {
            sink.skipped(truncated, "incomplete last block");
            sink.note("The last block (" + truncated + ") is incomplete and was not read. dhcpd may have been writing"
                    + " it; copy the file again after stopping dhcpd.");
        }
        mapper.requireMappedColumns();
    }

    /** Reads an identity association, whose name is the IAID in the server's byte order, followed by the DUID. */
    private static void readAssociation(DhcpdStatement association, ByteOrder order, LeaseMapper mapper, RowSink sink) {
        byte[] name = DhcpdStatement.octets(association.word(1));
        if (name == null || name.length <= Integer.BYTES) {
            sink.invalid(association.position(), "", "The name of the block is not an IAID followed by a DUID.");
            return;
        }
        String iaid =
                Integer.toUnsignedString(ByteBuffer.wrap(name).order(order).getInt());
        String duid = Identifiers.withColons(Arrays.copyOfRange(name, Integer.BYTES, name.length));
        boolean hasAddress = false;
        for (DhcpdStatement child : association.children()) {
            if (child.word(0).equals("iaaddr") || child.word(0).equals("iaprefix")) {
                hasAddress = true;
                new DhcpdBinding(child)
                        .with(DhcpdBinding.DUID, duid)
                        .with(DhcpdBinding.IAID, iaid)
                        .reportLease(child.word(1), mapper, sink);
            }
        }
        if (!hasAddress) {
            sink.skipped(association.position(), "identity association without an address");
        }
    }

    /** Reads a host, or the hosts in a group or subnet. Returns whether there was any. */
    private static boolean readHosts(DhcpdStatement statement, DhcpdHosts hosts) {
        if (statement.word(0).equals("host") && statement.block() != null) {
            hosts.add(statement);
            return true;
        }
        boolean hasHost = false;
        for (DhcpdStatement child : statement.children()) {
            hasHost |= readHosts(child, hosts);
        }
        return hasHost;
    }
}
