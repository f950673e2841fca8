package io.nexus.cli.transfer;

import io.nexus.statemachine.model.Prefix;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Finds the rows of one pool by address and by subscriber id. It takes about 50 bytes for each row. */
final class RowIndex {
    private final List<ImportRow> byAddress;
    private final List<Prefix> addresses;
    private final Map<String, ImportRow> firstRows = new HashMap<>();
    /** Only for subscribers with more than one row. */
    private final Map<String, List<ImportRow>> allRows = new HashMap<>();

    RowIndex(List<ImportRow> rows) {
        byAddress = new ArrayList<>(rows);
        byAddress.sort(Comparator.comparing(ImportRow::prefix));
        addresses = byAddress.stream().map(ImportRow::prefix).toList();
        for (ImportRow row : rows) {
            ImportRow first = firstRows.putIfAbsent(row.subscriberId(), row);
            if (first != null) {
                allRows.computeIfAbsent(row.subscriberId(), id -> new ArrayList<>(List.of(first)))
                        .add(row);
            }
        }
    }

    @Nullable
    ImportRow atAddress(Prefix address) {
        int position = Collections.binarySearch(addresses, address);
        return position < 0 ? null : byAddress.get(position);
    }

    /** Returns the rows that have this spelling of the id in the file, in file order. */
    List<ImportRow> ofSubscriber(String id) {
        ImportRow first = firstRows.get(id);
        return first == null ? List.of() : allRows.getOrDefault(id, List.of(first));
    }
}
