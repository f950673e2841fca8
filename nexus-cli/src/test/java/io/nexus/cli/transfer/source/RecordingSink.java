package io.nexus.cli.transfer.source;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Keeps everything that a reader reports, for assertions. */
public final class RecordingSink implements RowSink {
    public final List<SourceLayout> layouts = new ArrayList<>();
    public final List<SourceRow> rows = new ArrayList<>();
    public final List<String> vacant = new ArrayList<>();
    public final List<String> skipped = new ArrayList<>();
    public final List<String> invalid = new ArrayList<>();
    public final List<String> notes = new ArrayList<>();
    public final List<String> warnings = new ArrayList<>();
    public final List<String> unused = new ArrayList<>();
    public final List<String> nextPools = new ArrayList<>();
    public final List<NetworkFact> networks = new ArrayList<>();

    public static RecordingSink read(SourceReader reader, String text) throws IOException {
        return read(reader, text, ReadOptions.DEFAULTS);
    }

    public static RecordingSink read(SourceReader reader, String text, ReadOptions options) throws IOException {
        RecordingSink sink = new RecordingSink();
        try (SourceFile file = SourceFile.of(new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)), null)) {
            reader.read(file, options, sink);
        }
        return sink;
    }

    public List<Map<String, String>> cells() {
        return rows.stream().map(SourceRow::cells).toList();
    }

    @Override
    public void layout(SourceLayout layout) {
        layouts.add(layout);
    }

    @Override
    public void row(SourceRow row) {
        rows.add(row);
    }

    @Override
    public void vacant(RowPosition position, String address, Vacancy vacancy) {
        vacant.add(position + ": " + address + " " + vacancy);
    }

    @Override
    public void skipped(RowPosition position, String reason) {
        skipped.add(position + ": " + reason);
    }

    @Override
    public void invalid(RowPosition position, String column, String message) {
        invalid.add(position + (column.isEmpty() ? "" : ", " + column) + ": " + message);
    }

    @Override
    public void note(String sentence) {
        notes.add(sentence);
    }

    @Override
    public void warning(String sentence) {
        warnings.add(sentence);
    }

    @Override
    public void unused(RowPosition position, String place, String text) {
        unused.add(position + ", " + place + ": " + text);
    }

    @Override
    public void network(NetworkFact fact) {
        networks.add(fact);
    }

    @Override
    public void nextPool(String name, String next) {
        nextPools.add(name + " " + next);
    }
}
