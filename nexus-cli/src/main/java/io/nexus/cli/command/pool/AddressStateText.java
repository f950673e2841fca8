package io.nexus.cli.command.pool;

import io.nexus.api.v1.AddressCounts;
import io.nexus.api.v1.AddressStatus;
import io.nexus.api.v1.AddressWait;
import io.nexus.cli.output.Table;
import io.nexus.server.service.bng.AddressStatusText;
import java.time.Instant;
import java.util.Locale;

/** Writes the states of addresses as the node has reported them, so that every command shows the same words and numbers. */
public final class AddressStateText {
    private AddressStateText() {}

    /** Adds a row for each state, and one for each wait. */
    public static void addRows(long size, AddressCounts counts, boolean isGroup, Table table) {
        table.row("size", size)
                .row("leased", figure(counts, counts.getLeased()))
                .row("reserved", figure(counts, counts.getReserved()))
                .row("withheld", figure(counts, counts.getWithheld()))
                .row("free", figure(counts, counts.getFree()))
                .row("used", used(counts));
        for (AddressWait wait : counts.getWithheldForList()) {
            table.row(
                    "wait",
                    AddressStatusText.sentence(wait, isGroup)
                            + (wait.getCommand().isEmpty() ? "" : " " + AddressStatusText.remedy(wait.getCommand())));
        }
    }

    public static String inOneLine(AddressCounts counts) {
        return figure(
                counts,
                counts.getLeased() + " leased, " + counts.getReserved() + " reserved, " + counts.getWithheld()
                        + " withheld, " + counts.getFree() + " free");
    }

    public static String used(AddressCounts counts) {
        return figure(counts, String.format(Locale.ROOT, "%.1f %%", counts.getUsed() * 100));
    }

    /** Returns a text such as "withheld (RESTART) until 2027-01-05T10:00:00Z". */
    public static String describe(AddressStatus status) {
        return status.getState().toLowerCase(Locale.ROOT)
                + (status.getCause().isEmpty() ? "" : " (" + status.getCause() + ")")
                + (status.getUntilMs() == 0 ? "" : " until " + Instant.ofEpochMilli(status.getUntilMs()));
    }

    /** Returns a dash if there is nothing to count, or if the node has version 0.5.0 and so reports no states. */
    public static String figure(AddressCounts counts, Object value) {
        return counts.equals(AddressCounts.getDefaultInstance()) ? "-" : value.toString();
    }
}
