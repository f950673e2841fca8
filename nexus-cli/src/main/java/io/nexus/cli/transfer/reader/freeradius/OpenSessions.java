package io.nexus.cli.transfer.reader.freeradius;

import io.nexus.cli.common.TerminalText;
import io.nexus.cli.transfer.source.InvalidFileException;
import io.nexus.cli.transfer.source.PrefixUse;
import io.nexus.cli.transfer.source.RowKind;
import io.nexus.cli.transfer.source.RowOrigin;
import io.nexus.cli.transfer.source.RowPosition;
import io.nexus.cli.transfer.source.RowSink;
import io.nexus.cli.transfer.source.SourceRow;
import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.Parsed;
import io.nexus.statemachine.model.Prefix;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the latest open session of each address until the file ends. A lost Accounting-Stop leaves a row open for ever,
 * so several open rows can have one address. If the file has a pool table, that table alone decides who holds a lease,
 * and the sessions can only cause a warning.
 */
final class OpenSessions {
    private static final int ADDRESSES_MAX = 1_000_000;
    private static final String SEPARATOR = "\0";
    private static final String PLACE = RowSink.SESSIONS_PLACE + "table radacct";

    /** @param values the cells of {@code fields} in one string, which saves memory */
    private record Session(long line, long start, long sequence, List<String> fields, String values, PrefixUse use) {
        SourceRow row() {
            Map<String, String> cells = new LinkedHashMap<>();
            String[] parts = values.split(SEPARATOR, -1);
            for (int i = 0; i < fields.size(); i++) {
                cells.put(fields.get(i), parts[i]);
            }
            return new SourceRow(RowPosition.ofLine(line), RowKind.ALLOCATION, cells)
                    .with(RowOrigin.ACCOUNTING_SESSION, use);
        }

        boolean isBefore(Session other) {
            boolean differsInTime = start != 0 && other.start != 0 && start != other.start;
            return differsInTime ? start < other.start : sequence < other.sequence;
        }
    }

    private final RowSink sink;
    private Map<Prefix, Session> latest = new HashMap<>();
    private List<String> fields = List.of();
    private @Nullable InvalidFileException fault;
    private @Nullable String unreadableStart;
    private boolean hasPoolTable;

    OpenSessions(RowSink sink) {
        this.sink = sink;
    }

    /**
     * Adds one address of an open session.
     *
     * @param start the start time, or 0 if it is unknown
     * @param sequence the row's id, which orders sessions with equal or unknown start times
     */
    void add(SourceRow row, long start, long sequence) {
        String text = row.cells().getOrDefault("ip", "");
        int slash = text.indexOf('/');
        Parsed<Prefix> address = AddressText.parseAddress(slash < 0 ? text : text.substring(0, slash));
        if (hasPoolTable) {
            leaveOut(row);
        } else if (!address.isOk()) {
            reject(row.position(), TerminalText.quote(text) + " is neither an address nor a prefix.");
        } else if (row.cells().values().stream().anyMatch(cell -> cell.contains(SEPARATOR))) {
            reject(row.position(), "A value contains a NUL character.");
        } else if (latest.size() == ADDRESSES_MAX && !latest.containsKey(address.get())) {
            reject(row.position(), "The open sessions have more than 1,000,000 addresses. Split the file.");
            sink.unused(row.position(), PLACE, text);
        } else {
            List<String> names = List.copyOf(row.cells().keySet());
            fields = names.equals(fields) ? fields : names;
            String values = String.join(SEPARATOR, row.cells().values());
            latest.merge(
                    address.get(),
                    new Session(row.position().line(), start, sequence, fields, values, row.prefixUse()),
                    this::later);
        }
    }

    private Session later(Session earlierRow, Session laterRow) {
        boolean isStale = laterRow.isBefore(earlierRow);
        sink.skipped(
                RowPosition.ofLine((isStale ? laterRow : earlierRow).line()),
                "open session with a later one on its address");
        return isStale ? earlierRow : laterRow;
    }

    /** Notes a faulty row, which refuses the file unless it has a pool table. */
    void reject(RowPosition position, String message) {
        sink.skipped(position, "unreadable session");
        if (fault == null) {
            fault = new InvalidFileException(position, message);
        }
    }

    /** Notes why a start time is unknown. The first such problem becomes a warning. */
    void noteUnreadableStart(String problem) {
        if (unreadableStart == null) {
            unreadableStart = problem;
        }
    }

    /** Leaves out the earlier and all later sessions. */
    void yieldToPoolTable() {
        hasPoolTable = true;
        latest.values().forEach(session -> leaveOut(session.row()));
        latest = new HashMap<>();
    }

    private void leaveOut(SourceRow row) {
        sink.skipped(row.position(), "open session beside a pool table");
        sink.unused(row.position(), PLACE, row.cells().getOrDefault("ip", ""));
    }

    /** Reports the sessions, the newest first, because a user's next login takes the first of its leases. */
    void finish() {
        if (fault != null && !hasPoolTable) {
            throw fault;
        }
        if (unreadableStart != null && !hasPoolTable) {
            sink.warning(
                    unreadableStart
                            + " Without start times, radacctid or the file's order decides which session of an address is the latest.");
        }
        List<Session> sessions = new ArrayList<>(latest.values());
        latest = new HashMap<>();
        sessions.sort(Comparator.comparingLong(Session::start)
                .thenComparingLong(Session::sequence)
                .thenComparingLong(Session::line));
        while (!sessions.isEmpty()) {
            sink.row(sessions.remove(sessions.size() - 1).row());
        }
    }
}
