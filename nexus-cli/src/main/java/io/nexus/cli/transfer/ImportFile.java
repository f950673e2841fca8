package io.nexus.cli.transfer;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nexus.api.mapping.CsvLine;
import io.nexus.api.v1.PoolSpec;
import io.nexus.cli.common.Plurals;
import io.nexus.cli.transfer.ExportWriter.Kind;
import java.io.BufferedReader;
import java.io.IOException;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Reads and validates an import file: the output of {@link ExportWriter}, or another tool's CSV with a header line. The whole
 * file is held in memory before anything is applied, which takes about 0.6 GB for a million rows.
 */
public final class ImportFile {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** Maps the column names of other tools, such as FreeRADIUS's sqlippool, to Nexus fields. */
    private static final Map<String, String> ALIASES = Map.ofEntries(
            Map.entry("pool_name", "pool_id"),
            Map.entry("pool", "pool_id"),
            Map.entry("framedipaddress", "ip"),
            Map.entry("address", "ip"),
            Map.entry("ip_address", "ip"),
            Map.entry("username", "subscriber_id"),
            Map.entry("subscriber", "subscriber_id"),
            Map.entry("nasipaddress", "gateway_id"),
            Map.entry("expiry_time", "expires_at"),
            Map.entry("expire", "expires_at"),
            Map.entry("hwaddr", "mac"),
            Map.entry("type", "alloc_type"));

    private static final Map<Kind, List<String>> REQUIRED_COLUMNS = Map.of(
            Kind.POOL, List.of("id"),
            Kind.ALLOCATION, List.of("subscriber_id", "ip"),
            Kind.RESERVATION, List.of("ip"));

    private final Settings settings;
    private final RowParser parser;
    private final Map<String, PoolSpec> pools = new TreeMap<>();
    private final List<ImportRow> rows = new ArrayList<>();
    private final List<ReservedRow> reserved = new ArrayList<>();
    private final List<Problem> problems = new ArrayList<>();
    private long problemCount;
    private long skipped;

    /**
     * The options for reading a file.
     *
     * @param columns the file's column name for each Nexus field
     * @param poolId the pool for rows that name none, or empty if every row must name one
     * @param skipsFree whether rows without a subscriber are skipped instead of rejected
     * @param isReservations whether CSV rows are reservations instead of allocations
     * @param zone the zone for times without an offset, or null to reject them
     */
    public record Settings(
            Map<String, String> columns,
            String poolId,
            boolean skipsFree,
            boolean isReservations,
            @Nullable ZoneId zone) {}

    /** A validation error in one line. */
    public record Problem(long line, String column, String message) {
        @Override
        public String toString() {
            return "line " + line + (column.isEmpty() ? "" : ", " + column) + ": " + message;
        }
    }

    private static final int MAX_PROBLEMS = 1_000;

    /**
     * Creates a reader for one file.
     *
     * @param existingPools the cluster's pools by id
     */
    public ImportFile(Settings settings, Map<String, PoolSpec> existingPools) {
        this.settings = settings;
        this.parser = new RowParser(existingPools, settings.zone);
    }

    public Map<String, PoolSpec> pools() {
        return pools;
    }

    public List<ImportRow> rows() {
        return rows;
    }

    public ReservationPlan reservations() {
        return new ReservationPlan(reserved);
    }

    /** Returns the first thousand validation errors. */
    public List<Problem> problems() {
        return problems;
    }

    public long problemCount() {
        return problemCount;
    }

    /** Returns the number of lines that were skipped for having no subscriber. */
    public long skipped() {
        return skipped;
    }

    /** Reads the file. Call this only once. */
    public void read(BufferedReader in) throws IOException {
        in.mark(1);
        int first = in.read();
        boolean hasByteOrderMark = first == '\ufeff';
        if (!hasByteOrderMark) {
            in.reset();
        }
        in.mark(1);
        int start = in.read();
        in.reset();
        if (start == '{') {
            readLines(in);
        } else {
            readCsv(new Csv(in));
        }
        parser.clearIndexes();
    }

    private void readCsv(Csv csv) throws IOException {
        List<String> header = csv.next();
        if (header == null) {
            return;
        }
        List<String> names = header.stream().map(this::fieldName).toList();
        boolean isPools = (names.contains("cidr") || names.contains("range")) && !names.contains("subscriber_id");
        Kind kind = isPools ? Kind.POOL : settings.isReservations ? Kind.RESERVATION : Kind.ALLOCATION;
        for (String required : REQUIRED_COLUMNS.getOrDefault(kind, List.of())) {
            if (!names.contains(required)) {
                problem(
                        1,
                        required,
                        "The column is missing. Name it with --map " + required + "=NAME. The file has these columns: "
                                + String.join(", ", header));
                return;
            }
        }
        for (List<String> record = csv.next(); record != null; record = csv.next()) {
            if (record.size() != names.size()) {
                problem(
                        csv.line(),
                        "",
                        "The line has " + Plurals.count(record.size(), "value") + ", but the header has "
                                + Plurals.count(names.size(), "column") + ".");
                continue;
            }
            Map<String, String> cells = new LinkedHashMap<>();
            for (int i = 0; i < names.size(); i++) {
                cells.put(names.get(i), text(names.get(i), record.get(i), csv.wasQuoted(i)));
            }
            addRow(csv.line(), kind, cells);
        }
    }

    /**
     * Undoes the escaping of {@link CsvLine}. An unquoted apostrophe is data, because unescaped exports can have one in a
     * gateway or circuit id. They cannot have one in a subscriber id, so that column survives a spreadsheet, which drops
     * the quotes.
     */
    private static String text(String column, String cell, boolean wasQuoted) {
        String candidate = wasQuoted ? cell : cell.strip();
        boolean mayBeEscaped = wasQuoted || column.equals("subscriber_id");
        return mayBeEscaped && CsvLine.isEscaped(candidate) ? candidate.substring(1) : cell.strip();
    }

    private String fieldName(String columnName) {
        String plain = columnName.strip();
        for (Map.Entry<String, String> column : settings.columns.entrySet()) {
            if (column.getValue().equalsIgnoreCase(plain)) {
                return column.getKey();
            }
        }
        String lower = plain.toLowerCase(Locale.ROOT).replace('-', '_');
        String field = ALIASES.getOrDefault(lower, lower);
        return settings.columns.containsKey(field) ? "" : field; // --map assigns another column to this field.
    }

    private void readLines(BufferedReader in) throws IOException {
        long line = 0;
        for (String text = in.readLine(); text != null; text = in.readLine()) {
            line++;
            if (!text.isBlank()) {
                readLine(line, text);
            }
        }
    }

    private void readLine(long line, String text) {
        JsonNode tree;
        try {
            tree = JSON.readTree(text);
        } catch (JsonProcessingException e) {
            problem(line, "", "The line is not valid JSON: " + e.getOriginalMessage());
            return;
        }
        Kind kind = tree.has("cidr") || (tree.has("range") && !tree.has("subscriber_id")) ? Kind.POOL : Kind.ALLOCATION;
        JsonNode body = tree;
        for (Kind candidate : Kind.values()) {
            String name = candidate.name().toLowerCase(Locale.ROOT);
            if (tree.has(name)) {
                kind = candidate;
                body = tree.get(name);
            }
        }
        if (!body.isObject()) {
            problem(line, "", "Expected {\"pool\": {...}}, {\"reservation\": {...}} or {\"allocation\": {...}}.");
            return;
        }
        Map<String, String> cells = new LinkedHashMap<>();
        body.fields().forEachRemaining(field -> cells.put(fieldName(field.getKey()), text(field.getValue())));
        addRow(line, kind, cells);
    }

    private static String text(JsonNode value) {
        if (value.isArray()) {
            List<String> parts = new ArrayList<>();
            value.forEach(part -> parts.add(FieldText.escaped(part.asText())));
            return String.join(";", parts);
        }
        return value.isNull() ? "" : value.asText();
    }

    private void addRow(long line, Kind kind, Map<String, String> cells) {
        try {
            if (kind != Kind.POOL && cells.getOrDefault("pool_id", "").isEmpty()) {
                cells.put("pool_id", settings.poolId);
            }
            if (kind == Kind.POOL) {
                PoolSpec pool = parser.pool(cells);
                if (pools.putIfAbsent(pool.getId(), pool) != null) {
                    throw new RowParser.InvalidCellException(
                            "id", "Pool " + pool.getId() + " is already defined in an earlier line.");
                }
            } else if (kind == Kind.RESERVATION) {
                reserved.add(parser.reservation(line, cells));
            } else if (settings.skipsFree
                    && cells.getOrDefault("subscriber_id", "").isEmpty()) {
                skipped++;
            } else {
                @Nullable ImportRow row = parser.allocation(line, cells);
                if (row != null) {
                    rows.add(row);
                }
            }
        } catch (RowParser.InvalidCellException invalid) {
            problem(line, invalid.column(), String.valueOf(invalid.getMessage()));
        }
    }

    private void problem(long line, String column, String message) {
        problemCount++;
        if (problems.size() < MAX_PROBLEMS) {
            problems.add(new Problem(line, column, message));
        }
    }
}
