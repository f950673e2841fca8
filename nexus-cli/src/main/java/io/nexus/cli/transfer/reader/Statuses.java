package io.nexus.cli.transfer.reader;

import io.nexus.cli.transfer.source.Vacancy;
import io.nexus.cli.transfer.table.ColumnNames;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The values of a status column that say that nobody holds the address. */
final class Statuses {
    private static final Set<String> FREE = Set.of(
            "free",
            "available",
            "unused",
            "unassigned",
            "unallocated",
            "vacant",
            "released",
            "expired",
            "reclaimed",
            "expiredreclaimed",
            "deleted");
    private static final Set<String> WITHHELD = Set.of("declined", "abandoned");

    private Statuses() {}

    /** Returns null for any other value: a suspended or inactive subscriber may still use the address. */
    static @Nullable Vacancy vacancy(String status) {
        String key = ColumnNames.key(status);
        if (FREE.contains(key)) {
            return Vacancy.FREE;
        }
        return WITHHELD.contains(key) ? Vacancy.WITHHELD : null;
    }
}
