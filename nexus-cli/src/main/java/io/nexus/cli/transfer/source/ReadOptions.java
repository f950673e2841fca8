package io.nexus.cli.transfer.source;

import io.nexus.cluster.common.TimeText;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The options of {@code nexus import} that readers use.
 *
 * @param columns the file's column name for each Nexus field that {@code --map} names
 * @param isReservations whether rows that name no kind are reservations instead of allocations
 * @param ignoredColumns the columns that {@code --ignore} names
 * @param dateOrder the value of {@code --date-order}, or null
 */
public record ReadOptions(
        Map<String, String> columns,
        boolean isReservations,
        List<String> ignoredColumns,
        TimeText.@Nullable DateOrder dateOrder) {
    public static final ReadOptions DEFAULTS = new ReadOptions(Map.of(), false);

    public ReadOptions(Map<String, String> columns, boolean isReservations) {
        this(columns, isReservations, List.of(), null);
    }
}
