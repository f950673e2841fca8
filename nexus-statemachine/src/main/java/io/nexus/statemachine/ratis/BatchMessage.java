package io.nexus.statemachine.ratis;

import io.nexus.crdt.Token;
import io.nexus.statemachine.command.Batch;
import io.nexus.statemachine.command.Outcome;
import java.util.List;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.jspecify.annotations.Nullable;

/**
 * A batch proposed by this JVM. It is encoded once for Ratis and also passed as an object to the local apply, which
 * stores the outcomes in it. The reply that Ratis caches stays empty.
 */
public final class BatchMessage implements Message {
    private final Batch batch;
    private final ByteString encoded;
    private volatile boolean perhapsInLog;
    private volatile @Nullable Result result;

    /**
     * @param encoded the batch as it is written to the log; must not be modified afterwards
     */
    public BatchMessage(Batch batch, byte[] encoded) {
        this.batch = batch;
        this.encoded = UnsafeByteOperations.unsafeWrap(encoded);
    }

    public Batch batch() {
        return batch;
    }

    @Override
    public ByteString getContent() {
        return encoded;
    }

    /**
     * Returns false only if the batch is certainly not in the log, because it was never accepted or was cancelled
     * before the append. A true result can revert to false only before Ratis responds.
     */
    public boolean perhapsInLog() {
        return perhapsInLog;
    }

    /**
     * Returns the result, which the leader sets when it applies the batch, before Ratis responds. Returns null if this
     * JVM did not apply the batch through this object.
     */
    public @Nullable Result result() {
        return result;
    }

    void started() {
        perhapsInLog = true;
    }

    void cancelled() {
        perhapsInLog = false;
    }

    void setResult(Result applied) {
        this.result = applied;
    }

    /**
     * The result of applying a batch.
     *
     * @param outcomes one per command, in order
     * @param token the consistency token after the batch
     * @param beganNanos the {@link System#nanoTime} at which the apply began; only for metrics, never stored
     * @param endedNanos the time at which the apply ended
     */
    public record Result(List<Outcome> outcomes, Token token, long beganNanos, long endedNanos) {}
}
