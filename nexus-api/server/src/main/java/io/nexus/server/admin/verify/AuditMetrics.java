package io.nexus.server.admin.verify;

import static java.util.Map.entry;

import com.codahale.metrics.Counter;
import io.nexus.cluster.metrics.Meters;
import io.nexus.statemachine.audit.Violation.Kind;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;

/** The counters for audits and the violations that they find. Thread-safe. */
public final class AuditMetrics {
    private static final String VIOLATIONS = "nexus_invariant_violations_total";
    private static final String AUDITS = "nexus_audits_total";
    private static final String ROWS = "nexus_audited_rows_total";
    private static final String REPAIRED_ENTRIES = "nexus_index_entries_mended_total";

    /** The help text of each metric, by name. */
    public static final Map<String, String> HELP = Map.ofEntries(
            entry(VIOLATIONS, "Invariant violations found by audits, by kind; alert if above 0"),
            entry(AUDITS, "Completed replica audits"),
            entry(ROWS, "Rows audited"),
            entry(REPAIRED_ENTRIES, "Subscriber index entries repaired"));

    private final Map<Kind, Counter> violations = new EnumMap<>(Kind.class);
    private final Counter audits;
    private final Counter rows;
    private final Counter repairedEntries;

    /** Registers a counter for every kind of violation, so that alerts can see it before the first violation occurs. */
    public AuditMetrics(Meters meters) {
        for (Kind kind : Kind.values()) {
            violations.put(kind, meters.counter(VIOLATIONS, "kind", name(kind)));
        }
        audits = meters.counter(AUDITS);
        rows = meters.counter(ROWS);
        repairedEntries = meters.counter(REPAIRED_ENTRIES);
    }

    static String name(Kind kind) {
        return kind.name().toLowerCase(Locale.ROOT);
    }

    void recordAudit(long rowsRead, Map<Kind, Long> violationCounts) {
        audits.inc();
        rows.inc(rowsRead);
        violationCounts.forEach((kind, count) -> {
            Counter counter = violations.get(kind);
            if (counter != null) {
                counter.inc(count);
            }
        });
    }

    void recordIndexRepairs(long entries) {
        repairedEntries.inc(entries);
    }
}
