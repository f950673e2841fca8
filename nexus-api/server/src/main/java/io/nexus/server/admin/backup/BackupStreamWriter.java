package io.nexus.server.admin.backup;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.stub.ServerCallStreamObserver;
import io.nexus.cluster.error.Problem;
import io.nexus.crdt.RowChange;
import io.nexus.crdt.RowCodec;
import io.nexus.statemachine.model.Reason;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;

/**
 * Sends rows to a backup client in chunks, and blocks while the client is slow. It stops waiting {@value #TIMEOUT_MINUTES}
 * minutes after the start, because the rows come from a store snapshot. Belongs to one thread.
 */
final class BackupStreamWriter<M> {
    static final int TIMEOUT_MINUTES = 10;

    private static final int CHUNK_BYTES = 256 << 10;
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    private final ServerCallStreamObserver<M> out;
    private final Function<ByteString, M> toMessage;
    private final long deadlineNanos = System.nanoTime() + TimeUnit.MINUTES.toNanos(TIMEOUT_MINUTES);
    private final List<RowChange> rows = new ArrayList<>();
    private int bytes;

    /**
     * @param toMessage wraps a chunk of encoded rows in a response
     */
    BackupStreamWriter(ServerCallStreamObserver<M> out, Function<ByteString, M> toMessage) {
        this.out = out;
        this.toMessage = toMessage;
    }

    void add(RowChange row) {
        rows.add(row);
        bytes += RowCodec.size(row);
        if (bytes >= CHUNK_BYTES) {
            flush();
        }
    }

    void end(M last) {
        flush();
        emit(last);
    }

    private void flush() {
        if (!rows.isEmpty()) {
            emit(toMessage.apply(UnsafeByteOperations.unsafeWrap(RowCodec.encode(rows))));
            rows.clear();
            bytes = 0;
        }
    }

    private void emit(M next) {
        while (!out.isReady() || out.isCancelled() || Thread.currentThread().isInterrupted()) {
            if (out.isCancelled() || Thread.currentThread().isInterrupted()) {
                throw new CallCancelledException();
            }
            if (System.nanoTime() - deadlineNanos > 0) {
                throw Problem.of(
                                Reason.OVERLOADED,
                                "The backup was read too slowly: this node holds a snapshot for at most %d minutes. Read it"
                                        + " faster.",
                                TIMEOUT_MINUTES)
                        .exception();
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
        out.onNext(next);
    }

    /** Thrown when the client has cancelled the call or the sending thread is interrupted. */
    static final class CallCancelledException extends RuntimeException {
        private static final long serialVersionUID = 1;
    }
}
