package io.nexus.cli.transfer.reader;

import io.nexus.cli.transfer.source.Vacancy;
import io.nexus.cli.transfer.table.ColumnNames;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The values of a status column that say that nobody holds the address. */
final class Statuses {
    private static final Set<String> SPARE =
            Set.of("free", "available", "unused", "unassigned", "unallocated", "vacant");
    private static final Set<String> ENDED = Set.of("released", "expired", "reclaimed", "expiredreclaimed", "deleted");
    private static final Set<String> WITHHELD = Set.of("declined", "abandoned");

    private Statuses() {}

    /** Returns whether the status describes a spare address, as opposed to a lease or an account that has ended. */
    static boolean isSpare(String status) {
        return SPARE.contains(ColumnNames.key(status));
    }

    /** Returns whether the status may describe an unpaid account, whose subscriber keeps a static address. */
    static boolean isExpired(String status) {
        return ColumnNames.key(status).equals("expired");
    }

    /** Returns null for any other value: a suspended or inactive subscriber may still use the address. */
    static @Nullable Vacancy vacancy(String status) {
        String key = ColumnNames.key(status);
        if (SPARE.contains(key) || ENDED.contains(key)) {
            return Vacancy.FREE;
        }
        return WITHHELD.contains(key) ? Vacancy.WITHHELD : null;
    }
}
