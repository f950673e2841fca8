package io.nexus.api.admin.backup;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.stub.ServerCallStreamObserver;
import io.nexus.api.error.Problem;
import io.nexus.crdt.RowChange;
import io.nexus.crdt.RowCodec;
import io.nexus.statemachine.model.Reason;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;

/** Rows on their way to a caller who may be slow. For one thread, which blocks. */
final class BackupStreamWriter<M> {
    static final int MINUTES_MAX = 10;

    private static final int CHUNK_BYTES = 256 << 10;
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    private final ServerCallStreamObserver<M> out;
    private final Function<ByteString, M> message;
    private final long endNanos = System.nanoTime() + TimeUnit.MINUTES.toNanos(MINUTES_MAX);
    private final List<RowChange> rows = new ArrayList<>();
    private int bytes;

    /** @param message of some rows */
    BackupStreamWriter(ServerCallStreamObserver<M> out, Function<ByteString, M> message) {
        this.out = out;
        this.message = message;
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
            emit(message.apply(UnsafeByteOperations.unsafeWrap(RowCodec.encode(rows))));
            rows.clear();
            bytes = 0;
        }
    }

    private void emit(M next) {
        while (!out.isReady() || out.isCancelled() || Thread.currentThread().isInterrupted()) {
            if (out.isCancelled() || Thread.currentThread().isInterrupted()) {
                throw new HungUp();
            }
            if (System.nanoTime() - endNanos > 0) {
                throw Problem.of(
                                Reason.OVERLOADED,
                                "a snapshot is held for %d minutes at most: read faster",
                                MINUTES_MAX)
                        .exception();
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
        out.onNext(next);
    }

    /** The caller does not listen any more. */
    static final class HungUp extends RuntimeException {
        private static final long serialVersionUID = 1;
    }
}
