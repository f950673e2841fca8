package io.nexus.server.transport.http;

import io.nexus.cluster.error.Problem;
import io.nexus.server.access.AccessControl.Admission;
import io.nexus.server.watch.WatchEvent;
import io.nexus.server.watch.WatchSink;
import io.nexus.server.watch.Watches;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.thread.Invocable.InvocationType;
import org.jspecify.annotations.Nullable;

/**
 * Writes one watch to a client as server-sent events. At most one write is in flight, and the sink is not ready until
 * it completes, so little more than the final event is ever buffered.
 *
 * <p>No method blocks. The mutable fields are guarded by this. Write callbacks run on Jetty's threads, where they only
 * start the next write and notify the watch.
 */
final class WatchConnection implements WatchSink {
    private static final String PREAMBLE = "retry: 1000\n\n";

    private final Response response;
    private final Callback callback;
    private final Admission admission;
    private final StringBuilder pending = new StringBuilder(PREAMBLE);
    private Watches.@Nullable Watch watch;
    private boolean writing;
    private boolean ending;
    private boolean closed;

    WatchConnection(Response response, Callback callback, Admission admission) {
        this.response = response;
        this.admission = admission;
        this.callback = callback;
        response.setStatus(200);
        response.getHeaders()
                .put(HttpHeader.CONTENT_TYPE, "text/event-stream;charset=utf-8")
                .put(HttpHeader.CACHE_CONTROL, "no-store")
                .put("X-Accel-Buffering", "no"); // otherwise a proxy would buffer the events
    }

    /** Attaches the watch and sends the response headers at once, so that the client knows that it is connected. */
    void open(Watches.Watch opened) {
        boolean isClosed;
        synchronized (this) {
            watch = opened;
            isClosed = closed;
        }
        if (isClosed) {
            opened.cancel();
        } else {
            write();
            opened.ready();
        }
    }

    @Override
    public synchronized boolean ready() {
        return watch != null && !writing && !ending && !closed && pending.isEmpty();
    }

    synchronized boolean isWriting() {
        return writing;
    }

    /** Sends the event, or ends the watch if the client's credential has expired or was revoked. */
    @Override
    public void send(WatchEvent event, String token) {
        Problem lapse = admission.recheck();
        if (lapse == null) {
            append(WatchEventEncoder.encode(event, token), false);
            return;
        }
        Watches.Watch open;
        synchronized (this) {
            open = watch;
        }
        end(lapse);
        if (open != null) {
            open.cancel();
        }
    }

    @Override
    public void end(@Nullable Problem problem) {
        if (append(problem == null ? "" : WatchEventEncoder.encodeEnd(problem), true) && problem != null) {
            admission.finish(problem.reason().name(), Map::of);
        }
    }

    /** Returns false if the watch has already ended. */
    private boolean append(String text, boolean last) {
        synchronized (this) {
            if (ending) {
                return false;
            }
            pending.append(text);
            ending |= last;
        }
        write();
        return true;
    }

    private void write() {
        ByteBuffer bytes;
        boolean last;
        synchronized (this) {
            if (writing || closed || (pending.isEmpty() && !ending)) {
                return;
            }
            writing = true;
            last = ending;
            closed = last;
            bytes = ByteBuffer.wrap(pending.toString().getBytes(StandardCharsets.UTF_8));
            pending.setLength(0);
        }
        response.write(last, bytes, last ? callback : new WriteCallback());
    }

    private final class WriteCallback implements Callback {
        @Override
        public InvocationType getInvocationType() {
            return InvocationType.NON_BLOCKING;
        }

        @Override
        public void succeeded() {
            Watches.Watch open;
            synchronized (WatchConnection.this) {
                writing = false;
                open = watch;
            }
            write();
            if (open != null) {
                open.ready();
            }
        }

        @Override
        public void failed(Throwable cause) {
            Watches.Watch open;
            synchronized (WatchConnection.this) {
                closed = true;
                open = watch;
            }
            if (open != null) {
                open.cancel();
            }
            callback.failed(cause);
        }
    }
}
