package io.nexus.cli.command.record;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grpc.Status;
import io.nexus.api.client.NexusClientException;
import io.nexus.api.v1.AsOf;
import io.nexus.api.v1.ListRecordsRequest;
import io.nexus.api.v1.RecordVersion;
import io.nexus.cli.command.option.NodeNames;
import io.nexus.cli.command.option.ServerOptions;
import io.nexus.cli.command.option.Texts;
import io.nexus.cli.output.JsonOutput;
import io.nexus.cli.output.Table;
import io.nexus.server.service.record.RecordService;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code get}, {@code set}, {@code delete} and {@code list} once for all kinds of record. */
final class RecordSubcommands {
    private static final int MAX_ATTEMPTS = 5;

    private RecordSubcommands() {}

    abstract static class Base<R extends Message> implements Callable<Integer> {
        @Mixin
        ServerOptions server = new ServerOptions();

        abstract RecordType<R> type();

        final void show(Message record) {
            if (server.json()) {
                server.print(JsonOutput.pretty(JsonOutput.line(record))); // Omits as_of if it is not set.
            } else {
                server.show(table(type().name(), record, server.names()));
            }
        }
    }

    abstract static class Get<R extends Message> extends Base<R> {
        @Parameters(paramLabel = "ID", description = "Record id.")
        String id = "";

        @Override
        public Integer call() {
            show(server.call(client -> type().get().send(client.records(), id)));
            return 0;
        }
    }

    /** Changes the given fields with a conditional read-modify-write, and keeps the others. */
    abstract static class SetFields<R extends Message> extends Base<R> {
        @Parameters(paramLabel = "ID", description = "Record id.")
        String id = "";

        @Option(names = "--replace", description = "Clear the omitted fields instead of keeping them.")
        boolean replace;

        @Option(
                names = "--if-match",
                paramLabel = "VERSION",
                description = "Write only if the record has this version, which `get` shows.")
        String ifMatch = "";

        @Option(
                names = "--meta",
                paramLabel = "KEY=VALUE",
                description = "Metadata to store with the record. Repeatable.")
        Map<String, String> metadata = new LinkedHashMap<>();

        static void put(Map<String, Object> fields, String field, @Nullable Object value) {
            if (value != null) {
                fields.put(field, value);
            }
        }

        /** Returns the values that the command line sets, by API field name. */
        abstract Map<String, Object> specifiedFields();

        @Override
        public Integer call() {
            for (int attempt = 1; ; attempt++) {
                try {
                    show(put());
                    return 0;
                } catch (NexusClientException e) {
                    // The record changed after it was read. Read it again, unless the user set the condition.
                    boolean retryable = e.code() == Status.Code.ABORTED && ifMatch.isEmpty() && !replace;
                    if (!retryable || attempt == MAX_ATTEMPTS) {
                        throw e;
                    }
                }
            }
        }

        private R put() {
            R before = replace ? type().empty() : current();
            String readVersion = version(before).getVersion();
            R record = withChanges(before);
            // The write may go to a node with a newer record than the one read. The condition keeps its fields from
            // being lost.
            String expectedVersion = replace ? "" : readVersion.isEmpty() ? RecordService.NONE : readVersion;
            return server.call(client ->
                    type().put().send(client.records(), record, ifMatch.isEmpty() ? expectedVersion : ifMatch));
        }

        private R current() {
            try {
                return server.call(client -> type().get().send(client.records(), id));
            } catch (NexusClientException e) {
                if (e.code() != Status.Code.NOT_FOUND) {
                    throw e;
                }
                return type().empty();
            }
        }

        @SuppressWarnings("unchecked") // A message's builder builds the same message type.
        private R withChanges(R before) {
            Message.Builder builder = before.toBuilder();
            builder.setField(field(before, "id"), id);
            specifiedFields().forEach((name, value) -> {
                if (value instanceof Map<?, ?> map) {
                    map.forEach((key, text) -> putEntry(builder, name, (String) key, (String) text));
                } else {
                    builder.setField(field(before, name), value);
                }
            });
            metadata.forEach((key, value) -> putEntry(builder, "metadata", key, value));
            return (R) builder.build();
        }
    }

    abstract static class Delete<R extends Message> extends Base<R> {
        @Parameters(paramLabel = "ID", description = "Record id.")
        String id = "";

        @Option(
                names = "--if-match",
                paramLabel = "VERSION",
                description = "Delete only if the record has this version, which `get` shows.")
        String ifMatch = "";

        @Override
        public Integer call() {
            var response = server.call(client -> type().delete().send(client.records(), id, ifMatch));
            if (server.json()) {
                server.show(response);
            } else {
                server.print("deleted " + type().name() + " " + id);
            }
            return 0;
        }
    }

    abstract static class ListAll<R extends Message> extends Base<R> {
        @Option(names = "--prefix", paramLabel = "TEXT", description = "List only ids with this prefix.")
        String prefix = "";

        @Option(
                names = "--after",
                paramLabel = "ID",
                description = "List only ids after this one, to get the next page.")
        String after = "";

        @Option(
                names = "--limit",
                paramLabel = "N",
                defaultValue = "100",
                description = "Maximum number of records, up to 1000. Default: ${DEFAULT-VALUE}.")
        int limit;

        @Override
        public Integer call() {
            ListRecordsRequest request = ListRecordsRequest.newBuilder()
                    .setPrefix(prefix)
                    .setAfter(after)
                    .setLimit(limit)
                    .build();
            Message response = server.call(client -> type().list().send(client.records(), request));
            List<? extends Message> items = RecordType.items(response);
            if (server.json()) {
                server.print(JsonOutput.pretty(JsonOutput.line(response)));
                return 0;
            }
            if (items.isEmpty()) {
                server.print(
                        "No " + type().name() + " records were found. Create one with `" + type().setCommand() + "`.");
            } else {
                server.show(table(items));
                if (Boolean.TRUE.equals(response.getField(field(response, "more")))) {
                    server.print("For the next page, add --after " + text(items.get(items.size() - 1), "id"));
                }
            }
            server.print(Texts.freshness(server.names().of(text(response, "answered_by")), List.of(asOf(response))));
            return 0;
        }

        private Table table(List<? extends Message> items) {
            List<String> columns = new ArrayList<>(List.of("id"));
            columns.addAll(type().columns());
            columns.add("updated");
            Table table = new Table(columns.stream()
                    .map(column -> column.toUpperCase(Locale.ROOT).replace('_', ' '))
                    .toArray(String[]::new));
            for (Message item : items) {
                List<Object> cells = new ArrayList<>(List.of(text(item, "id")));
                type().columns().forEach(column -> cells.add(text(item, column)));
                cells.add(updated(version(item)));
                table.row(cells.toArray());
            }
            return table;
        }
    }

    private static Table table(String kind, Message record, NodeNames names) {
        Table table = new Table(kind.toUpperCase(Locale.ROOT), text(record, "id"));
        for (FieldDescriptor field : record.getDescriptorForType().getFields()) {
            String name = field.getName().replace('_', ' ');
            if (field.isMapField()) {
                entries(record, field).forEach((key, value) -> table.row(name + " " + key, value));
            } else if (field.getJavaType() != FieldDescriptor.JavaType.MESSAGE
                    && !field.getName().equals("id")
                    && !record.getField(field).equals(field.getDefaultValue())) {
                boolean time = field.getName().endsWith("_at");
                table.row(name, time ? Texts.time((Long) record.getField(field)) : record.getField(field));
            }
        }
        RecordVersion version = version(record);
        table.row("updated", updated(version))
                .row("by node", names.of(version.getNodeId()))
                .row("version", version.getVersion());
        return record.hasField(field(record, "as_of"))
                ? table.row("read", Texts.age(asOf(record).getStalenessMs()))
                : table;
    }

    private static AsOf asOf(Message response) {
        return (AsOf) response.getField(field(response, "as_of"));
    }

    static String updated(RecordVersion version) {
        return Instant.ofEpochMilli(version.getUpdatedAtMs()).toString();
    }

    private static RecordVersion version(Message record) {
        return (RecordVersion) record.getField(field(record, "version"));
    }

    private static String text(Message record, String name) {
        String text = String.valueOf(record.getField(field(record, name)));
        return text.isEmpty() ? "-" : text;
    }

    private static FieldDescriptor field(Message record, String name) {
        return java.util.Objects.requireNonNull(record.getDescriptorForType().findFieldByName(name), name);
    }

    private static Map<String, String> entries(Message record, FieldDescriptor field) {
        Map<String, String> entries = new java.util.TreeMap<>();
        for (Object entry : (List<?>) record.getField(field)) {
            Message pair = (Message) entry;
            entries.put(
                    String.valueOf(pair.getField(field(pair, "key"))),
                    String.valueOf(pair.getField(field(pair, "value"))));
        }
        return entries;
    }

    /** Sets an entry of a map field. An empty value removes the entry. */
    private static void putEntry(Message.Builder builder, String name, String key, String value) {
        FieldDescriptor map =
                java.util.Objects.requireNonNull(builder.getDescriptorForType().findFieldByName(name), name);
        Map<String, String> entries = entries(builder.build(), map);
        entries.remove(key);
        if (!value.isEmpty()) {
            entries.put(key, value);
        }
        builder.clearField(map);
        entries.forEach((entryKey, entryValue) -> {
            Message.Builder entry = builder.newBuilderForField(map);
            entry.setField(entry.getDescriptorForType().findFieldByName("key"), entryKey);
            entry.setField(entry.getDescriptorForType().findFieldByName("value"), entryValue);
            builder.addRepeatedField(map, entry.build());
        });
    }
}
