package io.nexus.cli.transfer.validation;

import java.util.Collections;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.Map;

/** Counts the rows of a file, and those among them that leave nothing to import. */
public final class RowCounts {
    private static final int REASONS_MAX = 100;
    private static final int REASON_CHARS_MAX = 200;

    private final Map<Omission, Long> counts = new EnumMap<>(Omission.class);
    private final Map<String, Long> skipped = new LinkedHashMap<>();
    private long read;

    /** The reason why a valid row leaves nothing to import. */
    public enum Omission {
        /** The lease has expired. */
        ENDED,
        /** Nobody holds the address. */
        FREE,
        /** The other system gives the address to nobody. */
        WITHHELD,
        /** A later row of the journal has the same address. */
        SUPERSEDED,
        /** An earlier row has the same address and holder. */
        REPEATED
    }

    void countRead() {
        read++;
    }

    void count(Omission omission) {
        counts.merge(omission, 1L, Long::sum);
    }

    void countSkipped(String reason) {
        String key = SourceSummary.truncated(reason, REASON_CHARS_MAX);
        skipped.merge(skipped.size() < REASONS_MAX || skipped.containsKey(key) ? key : "other reasons", 1L, Long::sum);
    }

    public long read() {
        return read;
    }

    public long of(Omission omission) {
        return counts.getOrDefault(omission, 0L);
    }

    /** Returns the number of rows that describe no lease, by reason. */
    public Map<String, Long> skipped() {
        return Collections.unmodifiableMap(skipped);
    }
}
