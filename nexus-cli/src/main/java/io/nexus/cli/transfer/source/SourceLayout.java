package io.nexus.cli.transfer.source;

import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Describes a file, or one table of it, to validation and to the report.
 *
 * @param description the format as the report shows it, such as {@code CSV, separated by semicolons}
 * @param usedColumns maps each field, or another purpose such as {@code status}, to the column that the file has for it
 * @param ignoredColumns the file's other columns
 */
public record SourceLayout(
        String description, Map<String, String> usedColumns, List<String> ignoredColumns, Set<Trait> traits) {
    /** A property of a format that changes how its rows are validated. */
    public enum Trait {
        /** The last row of an address replaces its earlier rows. */
        JOURNAL,
        /** One subscriber may hold several addresses of a pool without an IAID that tells them apart. */
        SEVERAL_PER_SUBSCRIBER,
        /** {@code pool_id} is the other system's name for a pool, and counts only if that pool contains the address. */
        FOREIGN_POOL_NAMES,
        /** The reader infers {@code pool_id} from other entries, such as a PPP profile, so {@code --pool} overrides it. */
        INFERRED_POOL_NAMES,
        /** The rows accompany the file's main table, so one that no pool contains is skipped unless pools are created. */
        OPTIONAL_POOL
    }
}
