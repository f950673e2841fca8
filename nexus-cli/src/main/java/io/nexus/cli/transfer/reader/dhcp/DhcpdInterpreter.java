package io.nexus.cli.transfer.reader.dhcp;

import io.nexus.cli.transfer.reader.dhcp.LeaseMapper.Use;
import io.nexus.cli.transfer.source.InvalidFileException;
import io.nexus.cli.transfer.source.LineReader;
import io.nexus.cli.transfer.source.ReadOptions;
import io.nexus.cli.transfer.source.RowPosition;
import io.nexus.cli.transfer.source.RowSink;
import io.nexus.cli.transfer.source.SourceFile;
import io.nexus.cli.transfer.source.SourceLayout.Trait;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;

/** Interprets the statements of one dhcpd configuration or lease file, and of the files that it includes. */
final class DhcpdInterpreter {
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

    private final RowSink sink;
    private final LeaseMapper mapper;
    private final DhcpdHosts hosts;
    private final DynamicRanges ranges;
    private final IncludedFiles includes;
    private final SourceFile file;
    private ByteOrder order = ByteOrder.LITTLE_ENDIAN;
    private boolean isJournal;
    private boolean hasStatements;

    DhcpdInterpreter(SourceFile file, ReadOptions options, RowSink sink) {
        this.file = file;
        this.sink = sink;
        this.mapper =
                new LeaseMapper("ISC dhcpd configuration", Set.of(Trait.SEVERAL_PER_SUBSCRIBER), USES, options, sink);
        this.hosts = new DhcpdHosts(mapper, sink);
        this.ranges = new DynamicRanges(sink);
        this.includes = new IncludedFiles(file, sink);
    }

    /** Reads the file. A configuration becomes a lease file at its first lease, since users concatenate the two. */
    void read(boolean isLeaseFile) throws IOException {
        if (isLeaseFile) {
            beginJournal();
        } else {
            mapper.reportLayout();
        }
        readStatements(file, "", new RangeScope(null));
        ranges.finish();
        hosts.finish();
        includes.report();
        mapper.requireMappedColumns();
    }

    private void beginJournal() {
        if (!isJournal) {
            isJournal = true;
            mapper.describe("ISC dhcpd lease file", Set.of(Trait.JOURNAL, Trait.SEVERAL_PER_SUBSCRIBER));
        }
    }

    private void readStatements(SourceFile source, String name, RangeScope outermost) throws IOException {
        List<RangeScope> scopes = new ArrayList<>(List.of(outermost));
        DhcpdParser parser = new DhcpdParser(new LineReader(source.text(), name), !isJournal);
        for (DhcpdStatement statement = parser.next(); statement != null; statement = parser.next()) {
            hasStatements = true;
            scopes.subList(parser.depth() + 1, scopes.size()).clear();
            RangeScope scope = DhcpdScopes.read(statement, scopes.get(parser.depth()));
            scopes.add(scope);
            interpret(statement, scope);
        }
        RowPosition truncated = parser.truncated();
        if (truncated == null) {
            return;
        }
        if (!hasStatements) {
            throw new InvalidFileException(truncated, "The file has no complete statement of dhcpd.");
        }
        if (!isJournal) {
            throw new InvalidFileException(
                    truncated, "The file ends inside this statement. A semicolon, brace or quote is missing.");
        }
        sink.skipped(truncated, "incomplete last block");
        sink.note("The last block (" + truncated + ") is incomplete and was not read. dhcpd may have been writing"
                + " it; copy the file again after stopping dhcpd.");
    }

    private void interpret(DhcpdStatement statement, RangeScope scope) throws IOException {
        String keyword = statement.keyword(0);
        boolean isBlock = statement.block() != null;
        if (keyword.equals("authoring-byte-order")) {
            order = statement.keyword(1).equals("big-endian") ? ByteOrder.BIG_ENDIAN : ByteOrder.LITTLE_ENDIAN;
        } else if (isBlock && keyword.equals("lease") && statement.words().size() == 2) {
            beginJournal();
            new DhcpdBinding(statement).reportLease(statement.word(1), mapper, sink);
        } else if (isBlock && keyword.startsWith("ia-")) {
            beginJournal();
            readAssociation(statement);
        } else if (isBlock && (keyword.equals("lease") || statement.containsLeaseKeyword())) {
            sink.invalid(statement.position(), "", "The block does not begin with the word lease and an address.");
        } else if (isBlock || !(keyword.isEmpty() || keyword.equals("server-duid"))) {
            boolean declaresHosts = keyword.equals("host") || keyword.equals("group") || keyword.equals("include");
            if (isJournal && !declaresHosts) {
                sink.skipped(statement.position(), isBlock ? "block that is not a lease" : "statement outside a lease");
            }
            readDeclaration(statement, scope, false);
        }
    }

    /** Reads a statement of the configuration. Every branch of a conditional counts, since any may apply to a client. */
    private void readDeclaration(DhcpdStatement statement, RangeScope scope, boolean isInHost) throws IOException {
        boolean isHost = statement.keyword(0).equals("host") && statement.block() != null;
        if (isHost) {
            if (DhcpdHosts.isJournalEntry(statement)) {
                beginJournal();
            }
            if (isJournal) {
                hosts.add(statement);
            } else {
                hosts.report(statement);
            }
        } else if (statement.keyword(0).equals("include")) {
            include(statement, scope, isInHost);
        } else if (!DhcpdNetworks.report(statement, scope, ranges, sink)) {
            statement.reportUnused(sink);
        }
        for (DhcpdStatement child : statement.children()) {
            if (!isHost || !DhcpdHosts.isImported(child)) {
                readDeclaration(child, DhcpdScopes.read(child, scope), isInHost || isHost);
            }
        }
    }

    private void include(DhcpdStatement statement, RangeScope scope, boolean isInHost) throws IOException {
        String name = statement.word(1).replace("\"", "");
        if (isInHost) {
            sink.warning(
                    "The include in " + statement.position()
                            + " was not read, because it is inside a host. If the file has the host's address or identifier, move that statement into the host.");
            return;
        }
        SourceFile included = includes.open(statement.position(), name);
        if (included != null) {
            try {
                readStatements(included, includes.name(), scope);
            } finally {
                includes.close(included);
            }
        }
    }

    /** Reads an identity association, whose name is the IAID in the server's byte order, followed by the DUID. */
    private void readAssociation(DhcpdStatement association) {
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
            if (child.keyword(0).equals("iaaddr") || child.keyword(0).equals("iaprefix")) {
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
}
