package io.nexus.server.radius.transport;

import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Keeps responses for clients that retransmit (RFC 5080, section 2.2.2). It evicts the oldest. Not thread-safe. */
final class ResponseCache {
    private static final long LIFETIME_NANOS = TimeUnit.SECONDS.toNanos(15);
    private static final int ENTRIES_MAX = 262_144;
    private static final long BYTES_MAX = 64 << 20;
    /** An estimate of the heap that an entry and its key take besides the datagram. */
    private static final int ENTRY_OVERHEAD_BYTES = 256;

    private final Map<PendingRequest.Key, Entry> entries = new LinkedHashMap<>();
    private long bytes;

    @SuppressWarnings("ArrayRecordComponent") // entries are never compared
    private record Entry(byte[] requestAuthenticator, byte[] datagram, long sentNanos) {
        int size() {
            return ENTRY_OVERHEAD_BYTES + datagram.length;
        }
    }

    /** Returns the response to this very request. An entry for another authenticator is obsolete, and is removed. */
    byte @Nullable [] find(PendingRequest.Key key, byte[] requestAuthenticator) {
        Entry entry = entries.get(key);
        if (entry != null && Arrays.equals(entry.requestAuthenticator, requestAuthenticator)) {
            return entry.datagram;
        }
        if (entry != null) {
            entries.remove(key);
            bytes -= entry.size();
        }
        return null;
    }

    /** Unlike {@link #find}, changes nothing, so the request need not be authentic. */
    boolean contains(PendingRequest.Key key, byte[] requestAuthenticator) {
        Entry entry = entries.get(key);
        return entry != null && Arrays.equals(entry.requestAuthenticator, requestAuthenticator);
    }

    /** Adds the response to a request for which {@link #find} has returned null. */
    void put(PendingRequest.Key key, byte[] requestAuthenticator, byte[] datagram, long nowNanos) {
        Entry entry = new Entry(requestAuthenticator, datagram, nowNanos);
        entries.put(key, entry);
        bytes += entry.size();
        evict(nowNanos);
    }

    void evict(long nowNanos) {
        for (Iterator<Entry> oldest = entries.values().iterator(); oldest.hasNext(); ) {
            Entry entry = oldest.next();
            if (nowNanos - entry.sentNanos < LIFETIME_NANOS && entries.size() <= ENTRIES_MAX && bytes <= BYTES_MAX) {
                return;
            }
            oldest.remove();
            bytes -= entry.size();
        }
    }
}
