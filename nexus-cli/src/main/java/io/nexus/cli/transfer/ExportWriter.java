package io.nexus.cli.transfer;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.Block;
import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.Reservation;
import io.nexus.api.v1.ReserveRequest;
import io.nexus.server.mapping.CsvLine;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Writes pools, blocks, reservations and allocations, one per line, for {@code nexus import}. A CSV file holds only one kind. */
public final class ExportWriter {
    /** The file format. */
    public enum Format {
        csv,
        jsonl
    }

    private static final ObjectMapper JSON = new ObjectMapper();

    private final PrintWriter out;
    private final Format format;
    private final int omittedPoolColumns;
    private long lines;

    public ExportWriter(PrintWriter out, Format format) {
        this(out, format, List.of());
    }

    /** A CSV file of pools omits the trailing columns from {@code block_length} on unless a pool needs them. */
    public ExportWriter(PrintWriter out, Format format, List<PoolSpec> pools) {
        boolean hasBlocks = pools.stream().anyMatch(pool -> pool.getBlockLength() != 0);
        boolean isShared =
                pools.stream().anyMatch(pool -> !pool.getSharedRange().isEmpty());
        boolean hasOnRequest = pools.stream().anyMatch(pool -> pool.getOnRequestCount() > 0);
        this.omittedPoolColumns = hasOnRequest ? 0 : isShared ? 1 : hasBlocks ? 2 : 3;
        this.out = out;
        this.format = format;
    }

    /** The kind of object on a line. */
    public enum Kind {
        POOL(Columns.ofPools()),
        BLOCK(Columns.ofBlocks()),
        ALLOCATION(Columns.ofAllocations()),
        /** Omits the mark of a pools file, because an import must not make a reservation that {@code --prune} may remove. */
        RESERVATION(ReserveRequest.getDescriptor().getFields().stream()
                .filter(field -> field.getNumber() != ReserveRequest.MANAGED_BY_FILE_FIELD_NUMBER)
                .toList());

        @SuppressWarnings("ImmutableEnumChecker") // The list is unmodifiable.
        private final List<FieldDescriptor> fields;

        Kind(List<FieldDescriptor> fields) {
            this.fields = List.copyOf(fields);
        }
    }

    /** Writes the CSV header line. Does nothing for JSON lines. */
    public void header(Kind kind) {
        if (format == Format.csv) {
            out.println(CsvLine.of(Columns.names(fields(kind))));
        }
    }

    public void pool(PoolSpec spec) {
        write(Kind.POOL, spec);
    }

    public void block(Block block) {
        write(Kind.BLOCK, block);
    }

    public void allocation(Allocation allocation) {
        write(Kind.ALLOCATION, allocation);
    }

    public void reservation(String poolId, Reservation reservation) {
        write(Kind.RESERVATION, ReservedRow.of(poolId, reservation).request());
    }

    /** Returns the number of lines written, excluding the header. */
    public long lines() {
        return lines;
    }

    private List<FieldDescriptor> fields(Kind kind) {
        return kind == Kind.POOL ? kind.fields.subList(0, kind.fields.size() - omittedPoolColumns) : kind.fields;
    }

    private void write(Kind kind, Message message) {
        lines++;
        out.println(
                format == Format.csv
                        ? CsvLine.of(Columns.cells(message, fields(kind)))
                        : json(Map.of(kind.name().toLowerCase(Locale.ROOT), Columns.object(message, kind.fields))));
    }

    private static String json(Object tree) {
        try {
            return JSON.writeValueAsString(tree);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("Cannot write JSON.", e);
        }
    }
}
