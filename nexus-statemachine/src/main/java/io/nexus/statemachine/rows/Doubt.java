package io.nexus.statemachine.rows;

import io.nexus.statemachine.model.LeaseUsage;
import io.nexus.statemachine.model.ListingMark;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** A period for which the history may be wrong or incomplete. The end is exclusive. */
public record Doubt(Kind kind, long fromMillis, long toMillis) {
    /** The end of a period that still lasts. */
    public static final long OPEN = Long.MAX_VALUE;

    /** The cause. The order is part of the durable format, and the API returns the names. */
    public enum Kind {
        /** A restore or a forced recovery may have lost writes. */
        LOST_WRITES,
        /** The stored times may differ from the real ones. */
        MISDATED,
        /** A session whose end Nexus has only inferred may have gone on, or only a listing has shown a session. */
        SUSPECT,
        /** A restore has not loaded all of the history yet. */
        RESTORING
    }

    /** Returns the period of each {@link ListingMark} in the row whose session the history may not name. */
    public static List<Doubt> ofMarks(UnitRow row) {
        Suspicion suspicion = row.suspicion();
        LeaseUsage usage = row instanceof AllocationRow lease
                ? lease.usage()
                : suspicion == null ? LeaseUsage.NONE : suspicion.lease().usage();
        return usage.marks().stream()
                .filter(mark -> suspicion != null || !mark.isOfHolder())
                .map(mark -> new Doubt(Kind.SUSPECT, mark.listedAtMillis(), mark.untilMillis()))
                .toList();
    }

    public boolean overlaps(long from, long to) {
        return Math.max(fromMillis, from) < Math.min(toMillis, to);
    }

    public Doubt endingAt(long millis) {
        return new Doubt(kind, fromMillis, millis);
    }

    /** Sorts periods by kind and start, drops the empty ones, and joins those of one kind that touch. */
    public static List<Doubt> merge(List<Doubt> doubts) {
        List<Doubt> sorted = new ArrayList<>(doubts);
        sorted.removeIf(doubt -> doubt.toMillis <= doubt.fromMillis);
        sorted.sort(Comparator.comparing(Doubt::kind).thenComparingLong(Doubt::fromMillis));
        List<Doubt> merged = new ArrayList<>();
        for (Doubt next : sorted) {
            Doubt last = merged.isEmpty() ? null : merged.get(merged.size() - 1);
            if (last != null && last.kind == next.kind && next.fromMillis <= last.toMillis) {
                merged.set(merged.size() - 1, last.endingAt(Math.max(last.toMillis, next.toMillis)));
            } else {
                merged.add(next);
            }
        }
        return merged;
    }
}
