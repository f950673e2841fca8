package io.nexus.cli.transfer;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nexus.api.mapping.CsvLine;
import io.nexus.api.v1.PoolSpec;
import io.nexus.cli.transfer.Export.Kind;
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
 * A file of pools, reservations and allocations: what {@link Export} writes, or a CSV of another tool with a line of names. Everything
 * is read and looked at before anything is done: about 0.6 GB of memory for a million rows.
 */
public final class ImportFile {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** What other tools call the columns; the first is that of FreeRADIUS' sqlippool. */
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

    private static final Map<Kind, List<String>> NEEDED = Map.of(
            Kind.POOL, List.of("id"),
            Kind.ALLOCATION, List.of("subscriber_id", "ip"),
            Kind.RESERVATION, List.of("ip"));

    private final Settings settings;
    private final RowRules rules;
    private final Map<String, PoolSpec> pools = new TreeMap<>();
    private final List<ImportRow> rows = new ArrayList<>();
    private final List<ReservedRow> reserved = new ArrayList<>();
    private final List<Problem> problems = new ArrayList<>();
    private long problemCount;
    private long skipped;

    /**
     * How to read it.
     *
     * @param columns names of the file, by ours
     * @param poolId of rows that name none; empty: every row names one
     * @param skipsFree rows without a subscriber are free addresses, and no mistakes
     * @param reserves a CSV with subscribers or clients says for whom addresses are reserved, not who has them
     * @param zone of times that name none; null: they are mistakes
     */
    public record Settings(
            Map<String, String> columns,
            String poolId,
            boolean skipsFree,
            boolean reserves,
            @Nullable ZoneId zone) {}

    /** What is wrong with a line. */
    public record Problem(long line, String column, String what) {
        @Override
        public String toString() {
            return "line " + line + (column.isEmpty() ? "" : ", " + column) + ": " + what;
        }
    }

    private static final int PROBLEMS_KEPT = 1_000;

    /** @param known pools of the cluster, by id */
    public ImportFile(Settings settings, Map<String, PoolSpec> known) {
        this.settings = settings;
        this.rules = new RowRules(known, settings.zone);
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

    /** The first thousand. */
    public List<Problem> problems() {
        return problems;
    }

    public long problemCount() {
        return problemCount;
    }

    /** Lines without a subscriber. */
    public long skipped() {
        return skipped;
    }

    /** Once. */
    public void read(BufferedReader in) throws IOException {
        in.mark(1);
        int first = in.read();
        boolean isMarked = first == '\ufeff'; // byte order mark
        if (!isMarked) {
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
        rules.forget();
    }

    private void readCsv(Csv csv) throws IOException {
        List<String> head = csv.next();
        if (head == null) {
            return;
        }
        List<String> names = head.stream().map(this::name).toList();
        boolean isPools = (names.contains("cidr") || names.contains("range")) && !names.contains("subscriber_id");
        Kind kind = isPools ? Kind.POOL : settings.reserves ? Kind.RESERVATION : Kind.ALLOCATION;
        for (String needed : NEEDED.getOrDefault(kind, List.of())) {
            if (!names.contains(needed)) {
                problem(
                        1,
                        needed,
                        "there is no such column; name it with --map " + needed + "=NAME. The file has: "
                                + String.join(", ", head));
                return;
            }
        }
        for (List<String> record = csv.next(); record != null; record = csv.next()) {
            if (record.size() != names.size()) {
                problem(csv.line(), "", "has " + record.size() + " values, but there are " + names.size() + " columns");
                continue;
            }
            Map<String, String> cells = new LinkedHashMap<>();
            for (int i = 0; i < names.size(); i++) {
                cells.put(names.get(i), text(names.get(i), record.get(i), csv.wasQuoted(i)));
            }
            take(csv.line(), kind, cells);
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

    private String name(String theirs) {
        String plain = theirs.strip();
        for (Map.Entry<String, String> column : settings.columns.entrySet()) {
            if (column.getValue().equalsIgnoreCase(plain)) {
                return column.getKey();
            }
        }
        String lower = plain.toLowerCase(Locale.ROOT).replace('-', '_');
        String ours = ALIASES.getOrDefault(lower, lower);
        return settings.columns.containsKey(ours) ? "" : ours; // another column was named for it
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
            problem(line, "", "is no JSON: " + e.getOriginalMessage());
            return;
        }
        Kind kind = tree.has("cidr") || (tree.has("range") && !tree.has("subscriber_id")) ? Kind.POOL : Kind.ALLOCATION;
        JsonNode body = tree;
        for (Kind named : Kind.values()) {
            String name = named.name().toLowerCase(Locale.ROOT);
            if (tree.has(name)) {
                kind = named;
                body = tree.get(name);
            }
        }
        if (!body.isObject()) {
            problem(line, "", "is none of {\"pool\": {...}}, {\"reservation\": {...}} and {\"allocation\": {...}}");
            return;
        }
        Map<String, String> cells = new LinkedHashMap<>();
        body.fields().forEachRemaining(field -> cells.put(name(field.getKey()), text(field.getValue())));
        take(line, kind, cells);
    }

    private static String text(JsonNode value) {
        if (value.isArray()) {
            List<String> parts = new ArrayList<>();
            value.forEach(part -> parts.add(FieldText.escaped(part.asText())));
            return String.join(";", parts);
        }
        return value.isNull() ? "" : value.asText();
    }

    private void take(long line, Kind kind, Map<String, String> cells) {
        try {
            if (kind != Kind.POOL && cells.getOrDefault("pool_id", "").isEmpty()) {
                cells.put("pool_id", settings.poolId);
            }
            if (kind == Kind.POOL) {
                PoolSpec pool = rules.pool(cells);
                if (pools.putIfAbsent(pool.getId(), pool) != null) {
                    throw new RowRules.Wrong("id", "pool " + pool.getId() + " is in an earlier line already");
                }
            } else if (kind == Kind.RESERVATION) {
                reserved.add(rules.reservation(line, cells));
            } else if (settings.skipsFree
                    && cells.getOrDefault("subscriber_id", "").isEmpty()) {
                skipped++;
            } else {
                @Nullable ImportRow row = rules.row(line, cells);
                if (row != null) {
                    rows.add(row);
                }
            }
        } catch (RowRules.Wrong wrong) {
            problem(line, wrong.column(), String.valueOf(wrong.getMessage()));
        }
    }

    private void problem(long line, String column, String what) {
        problemCount++;
        if (problems.size() < PROBLEMS_KEPT) {
            problems.add(new Problem(line, column, what));
        }
    }
}
