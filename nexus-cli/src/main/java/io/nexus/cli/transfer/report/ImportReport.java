package io.nexus.cli.transfer.report;

import io.nexus.cli.common.Plurals;
import io.nexus.cli.output.Table;
import io.nexus.cli.transfer.ImportResult;
import io.nexus.cli.transfer.ImportResult.Counts;
import io.nexus.cli.transfer.validation.ImportFile;
import io.nexus.cli.transfer.validation.RowCounts;
import io.nexus.cli.transfer.validation.RowCounts.Omission;
import io.nexus.cli.transfer.validation.SourceSummary;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.ToLongFunction;

/** Describes how a file was read and what became of each row. The caller escapes the lines for the terminal. */
public final class ImportReport {
    private final ImportFile file;
    private final String encoding;

    public ImportReport(ImportFile file, String encoding) {
        this.file = file;
        this.encoding = encoding;
    }

    /** Returns the outcomes by kind. Scripts read this table, so new columns go to its end. */
    public Table table(ImportResult result, boolean isApplied) {
        Table table = new Table(
                "", isApplied ? "IMPORTED" : "NEW", "UNCHANGED", "CONFLICTING", "ENDED", "EXTENDED", "REPLACED");
        addRow(table, "pools", result.pools(), 0);
        addRow(table, "reservations", result.reservations(), 0);
        addRow(table, "allocations", result.allocations(), file.counts().of(Omission.ENDED));
        return table;
    }

    private static void addRow(Table table, String kind, Counts counts, long endedInFile) {
        table.row(
                kind,
                counts.added(),
                counts.unchanged(),
                counts.conflicting(),
                counts.ended() + endedInFile,
                counts.extended(),
                counts.replaced());
    }

    /** Returns the lines about the format, the encoding and the columns, and the reader's notes. */
    public List<String> source() {
        SourceSummary summary = file.summary();
        List<String> lines = new ArrayList<>();
        if (!summary.descriptions().isEmpty()) {
            lines.add("Format: " + String.join("; ", summary.descriptions()));
            lines.add("Encoding: " + encoding);
        }
        if (!summary.usedColumns().isEmpty()) {
            StringJoiner used = new StringJoiner(", ", "Columns used: ", "");
            summary.usedColumns()
                    .forEach((column, fields) -> used.add(
                            fields.equals(Set.of(column)) ? column : column + " (" + String.join(", ", fields) + ")"));
            lines.add(used.toString());
            List<String> ignored = summary.ignoredColumns();
            lines.add("Columns ignored: " + (ignored.isEmpty() ? "none" : String.join(", ", ignored)));
        }
        lines.addAll(summary.notes());
        return lines;
    }

    /** Returns the lines that account for every row of the file, and the warnings. */
    public List<String> rows(ImportResult result, boolean isApplied) {
        RowCounts counts = file.counts();
        Map<String, Long> parts = new LinkedHashMap<>();
        parts.put(
                isApplied ? "imported" : "new",
                Math.max(0, sum(result, Counts::added) - file.proposedPools().size()));
        parts.put("extended", sum(result, Counts::extended));
        parts.put("replaced", sum(result, Counts::replaced));
        parts.put("unchanged", sum(result, Counts::unchanged));
        parts.put("conflicting", sum(result, Counts::conflicting));
        parts.put("ended", sum(result, Counts::ended));
        for (Omission omission : Omission.values()) {
            parts.merge(omission.name().toLowerCase(Locale.ROOT), counts.of(omission), Long::sum);
        }
        counts.skipped().forEach((reason, count) -> parts.put("skipped (" + reason + ")", count));
        parts.values().removeIf(count -> count == 0);

        List<String> lines = new ArrayList<>();
        StringJoiner total = new StringJoiner(", ", "Read " + Plurals.count(counts.read(), "row") + ": ", ".");
        parts.forEach((outcome, count) -> total.add(count + " " + outcome));
        String withoutRows = file.networks().isEmpty()
                ? "The file is empty: it has no rows."
                : "The file describes networks, and has no leases or fixed addresses.";
        lines.add(counts.read() == 0 ? withoutRows : total.toString());
        long withoutSubscriber = counts.skipped().getOrDefault(ImportFile.NO_SUBSCRIBER, 0L);
        if (withoutSubscriber > 0) {
            lines.add("Skipped " + Plurals.count(withoutSubscriber, "row") + " without a subscriber.");
        }
        file.warnings().forEach(warning -> lines.add("Warning: " + warning));
        return lines;
    }

    private static long sum(ImportResult result, ToLongFunction<Counts> outcome) {
        return outcome.applyAsLong(result.pools())
                + outcome.applyAsLong(result.reservations())
                + outcome.applyAsLong(result.allocations());
    }
}
