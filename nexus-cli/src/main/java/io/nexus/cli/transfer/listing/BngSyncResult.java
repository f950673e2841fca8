package io.nexus.cli.transfer.listing;

import io.nexus.cli.transfer.listing.ListingRow.Result;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What a {@link BngSyncRun} found and did.
 *
 * @param doubts the signs that the listing is cut short, as sentences
 * @param isRefused the listing was given as complete, but ended no session because of the doubts
 * @param learningPools the selected pools that were learning before the run
 * @param usedPools the pools in which the BNG has addresses, according to Nexus or to the listing
 * @param omittedPools the pools whose sessions stay only because the listing has none of their addresses
 */
public record BngSyncResult(
        List<ListingRow> rows,
        List<String> doubts,
        boolean isRefused,
        Set<String> learningPools,
        Set<String> usedPools,
        List<String> omittedPools,
        IgnoredAddresses ignored) {
    /** Returns why a refused listing has ended no session. */
    public String refusal() {
        return "The session table looks cut short, so no session was ended. " + String.join(" ", doubts);
    }

    /** Returns whether differences remain that the run has not repaired. */
    public boolean hasOpenDifferences() {
        return rows.stream().anyMatch(ListingRow::isOpen);
    }

    /** Returns the number of addresses for each result, by the result's name in lower case. */
    public Map<String, Long> counts() {
        Map<String, Long> counts = new LinkedHashMap<>();
        for (Result result : Result.values()) {
            counts.put(
                    result.name().toLowerCase(Locale.ROOT),
                    rows.stream().filter(row -> row.result() == result).count());
        }
        return counts;
    }

    /** Returns the counts as text, such as "12 agreed, 1 only_bng". */
    public String summary() {
        return counts().entrySet().stream()
                .filter(count -> count.getValue() > 0 || count.getKey().equals("agreed"))
                .map(count -> count.getValue() + " " + count.getKey())
                .collect(Collectors.joining(", "));
    }
}
