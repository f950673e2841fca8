package io.nexus.api.client.gateway;

import com.google.protobuf.CodedOutputStream;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.TablePage;
import java.util.Iterator;
import java.util.List;

/** Divides one reading of a {@link SessionTable} into pages. Not thread-safe. */
final class TablePages {
    private static final int ENTRIES_MAX = 2_000;

    /** A page may take 500 KiB in the log, where each session also has the gateway id. */
    private static final int FULL_BYTES = 320 << 10;

    private final String token;
    private final Iterator<Allocation> sessions;
    private final Iterator<String> pending;
    private int number;

    TablePages(String token, List<Allocation> sessions, List<String> pending) {
        this.token = token;
        this.sessions = sessions.iterator();
        this.pending = pending.iterator();
    }

    /** Returns the next page. An empty table has one page. */
    TablePage next() {
        TablePage.Builder page = TablePage.newBuilder().setToken(token).setNumber(number++);
        int bytes = 0;
        while (pending.hasNext() && page.getPendingCount() < ENTRIES_MAX && bytes < FULL_BYTES) {
            String subscriber = pending.next();
            page.addPending(subscriber);
            bytes += CodedOutputStream.computeStringSize(TablePage.PENDING_FIELD_NUMBER, subscriber);
        }
        while (sessions.hasNext() && page.getSessionsCount() < ENTRIES_MAX && bytes < FULL_BYTES) {
            Allocation session = sessions.next();
            page.addSessions(session);
            bytes += CodedOutputStream.computeMessageSize(TablePage.SESSIONS_FIELD_NUMBER, session);
        }
        return page.setLast(!pending.hasNext() && !sessions.hasNext()).build();
    }
}
