package io.nexus.cli.transfer.table;

import io.nexus.cli.transfer.source.ReadOptions;
import io.nexus.cli.transfer.source.RowKind;
import io.nexus.cli.transfer.source.RowPosition;
import io.nexus.cli.transfer.source.RowSink;
import io.nexus.cli.transfer.source.SourceLayout;
import io.nexus.cli.transfer.source.SourceLimits;
import io.nexus.cli.transfer.source.SourceRow;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Turns JSON objects into rows. The keys of each object are its header, so the layout grows as the file is read. */
final class JsonRows {
    private static final Map<String, RowKind> KINDS =
            Map.of("pool", RowKind.POOL, "allocation", RowKind.ALLOCATION, "reservation", RowKind.RESERVATION);

    /** Stands for a nested value that has no text. The NUL keeps it apart from any valid value. */
    private static final String NESTED = "\0nested";

    private static final int CACHED_HEADERS_MAX = 128;
    private static final int CACHED_KEYS_MAX = 64;

    private final String description;
    private final TableDialect dialect;
    private final ReadOptions options;
    private final RowSink sink;
    private final Map<Header, ColumnBinding> bindings = new HashMap<>();
    private final Map<String, String> usedColumns = new LinkedHashMap<>();
    private final Set<String> usedKeys = new LinkedHashSet<>();
    private final Set<String> keys = new LinkedHashSet<>();

    private record Header(List<String> names, @Nullable RowKind kind) {}

    /** An object without the envelopes of Nexus' exports and responses, and the kind that they or its array name. */
    private record Body(Map<?, ?> fields, @Nullable RowKind kind) {
        List<String> names() {
            List<String> names = new ArrayList<>(fields.size());
            fields.keySet().forEach(name -> names.add((String) name));
            return names;
        }
    }

    JsonRows(String description, TableDialect dialect, ReadOptions options, RowSink sink) {
        this.description = description;
        this.dialect = dialect;
        this.options = options;
        this.sink = sink;
        ColumnBinding.checkMappedFields(dialect, options);
        reportLayout();
    }

    /** Returns whether the object has an address or a network. */
    boolean isRow(Map<?, ?> object) {
        return hasAddress(binding(body(object, null)));
    }

    /**
     * Reports one value to the sink, once for each of its addresses.
     *
     * @param arrayName the key of the enclosing array, or empty
     */
    void accept(RowPosition position, Object value, String arrayName) {
        if (!(value instanceof Map<?, ?> object)) {
            sink.invalid(
                    position,
                    "",
                    "Expected a JSON object, such as {\"pool\": {...}}, {\"reservation\": {...}} or"
                            + " {\"allocation\": {...}}.");
            return;
        }
        if (object.isEmpty()) {
            sink.skipped(position, "empty row");
            return;
        }
        if (object.size() == 1 && object.get("block") instanceof Map<?, ?> block) {
            sink.block(position, string(block, "pool_id"), string(block, "prefix"), string(block, "gateway_id"));
            return;
        }
        Body body = body(object, arrayName.equals("reservations") ? RowKind.RESERVATION : null);
        ColumnBinding binding = binding(body);
        addToLayout(body, binding);
        if (binding.kind() != RowKind.POOL && !hasAddress(binding)) {
            sink.invalid(
                    position,
                    "ip",
                    "The JSON object has no address. Name its key with --map ip=NAME. "
                            + ColumnNames.listing(body.names()));
            return;
        }
        List<String> values = new ArrayList<>(body.fields.size());
        body.fields.forEach((name, field) -> values.add(text(name, field)));
        SourceRow row = binding.row(position, values);
        for (Map.Entry<String, String> cell : row.cells().entrySet()) {
            if (!cell.getValue().contains(NESTED)) {
                continue;
            }
            if (row.guessedFields().contains(cell.getKey())
                    && !Set.of("ip", "subscriber_id").contains(cell.getKey())) {
                cell.setValue("");
            } else {
                sink.invalid(position, cell.getKey(), "Expected a string or a number, not a nested JSON value.");
                return;
            }
        }
        binding.deliver(row, values, sink);
    }

    private static String string(Map<?, ?> object, String key) {
        return object.get(key) instanceof String text ? text : "";
    }

    /** Refuses a {@code --map} whose key no object had. */
    void finish() {
        if (!keys.isEmpty()) {
            ColumnBinding.checkMappedColumns(List.copyOf(keys), options);
        }
    }

    private Body body(Map<?, ?> object, @Nullable RowKind arrayKind) {
        Body body = new Body(object, arrayKind);
        for (Map.Entry<?, ?> field : object.entrySet()) {
            RowKind kind = KINDS.get(field.getKey());
            if (kind != null
                    && field.getValue() instanceof Map<?, ?> inner
                    && (object.size() == 1 || !hasAddress(binding(new Body(object, arrayKind))))) {
                body = new Body(inner, kind);
            }
        }
        boolean isReservation = body.kind == RowKind.RESERVATION || (body.kind == null && options.isReservations());
        return isReservation ? new Body(withClaimant(body.fields), body.kind) : body;
    }

    /** The HTTP API lists a reservation's claimant as {@code kind} and {@code name}. */
    private static Map<?, ?> withClaimant(Map<?, ?> fields) {
        if (!(fields.get("kind") instanceof String kind) || !(fields.get("name") instanceof String name)) {
            return fields;
        }
        Map<Object, Object> converted = new LinkedHashMap<>(fields);
        converted.remove("kind");
        converted.remove("name");
        switch (ColumnNames.key(kind)) {
            case "subscriber" -> converted.put("subscriber_id", name);
            case "mac" -> converted.put("mac", name);
            case "duid" -> {
                String[] parts = name.split("/", 2);
                converted.put("duid", parts[0]);
                converted.put("iaid", parts.length > 1 ? parts[1] : "");
            }
            default -> {
                return fields;
            }
        }
        return converted;
    }

    private ColumnBinding binding(Body body) {
        Header header = new Header(body.names(), body.kind);
        ColumnBinding binding = bindings.get(header);
        if (binding == null) {
            RowKind kind = body.kind != null ? body.kind : dialect.kind(header.names, options);
            binding = new ColumnBinding(header.names, kind, dialect, options);
            if (bindings.size() == CACHED_HEADERS_MAX) {
                bindings.clear();
            }
            if (header.names.size() <= CACHED_KEYS_MAX) {
                bindings.put(header, binding);
            }
        }
        return binding;
    }

    private static boolean hasAddress(ColumnBinding binding) {
        return binding.addressIndex() >= 0;
    }

    private void addToLayout(Body body, ColumnBinding binding) {
        boolean isChanged = false;
        for (Object name : body.fields.keySet()) {
            isChanged |= keys.size() < SourceLimits.COLUMNS_MAX && keys.add((String) name);
        }
        for (Map.Entry<String, String> used : binding.usedColumns().entrySet()) {
            isChanged |= usedColumns.putIfAbsent(used.getKey(), used.getValue()) == null;
            if (keys.contains(used.getValue()) && usedKeys.add(used.getValue())) {
                usedColumns.put(used.getKey(), used.getValue());
                isChanged = true;
            }
        }
        if (isChanged) {
            reportLayout();
        }
    }

    private void reportLayout() {
        List<String> ignored =
                keys.stream().filter(key -> !usedKeys.contains(key)).toList();
        sink.layout(new SourceLayout(description, new LinkedHashMap<>(usedColumns), ignored, dialect.traits()));
    }

    /** Writes lists and metadata as CSV exports do. A reference to another object, as in NetBox, becomes its name. */
    private static String text(Object name, Object value) {
        if (value instanceof List<?> list) {
            return list.stream().map(JsonRows::listItem).collect(Collectors.joining(";"));
        }
        if (!(value instanceof Map<?, ?> object)) {
            return (String) value;
        }
        if (name.equals("metadata")) {
            return object.entrySet().stream()
                    .map(entry -> listItem(entry.getKey()) + "=" + listItem(entry.getValue()))
                    .collect(Collectors.joining(";"));
        }
        Object label = object.containsKey("name") ? object.get("name") : object.get("value");
        return label instanceof String text ? text : NESTED;
    }

    private static String listItem(Object value) {
        return value instanceof String text ? text.replace("\\", "\\\\").replace(";", "\\;") : NESTED;
    }
}
