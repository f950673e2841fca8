package io.nexus.api.raft.batch;

import io.nexus.api.raft.Author;
import io.nexus.api.raft.CommandResult;
import io.nexus.api.raft.SubmitFailure;
import io.nexus.api.raft.SubmitRefusal;
import io.nexus.statemachine.command.Envelope;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to submit a command, queued in a local batcher or on a forwarding link. An attempt can be withdrawn until
 * it is taken from the queue, and a withdrawn attempt is guaranteed not to have been proposed. Thread-safe.
 */
public final class CommandAttempt {
    private static final int QUEUED = 0;
    private static final int TAKEN = 1;
    private static final int WITHDRAWN = 2;

    private final int segment;
    private final Envelope envelope;
    private final byte[] encoded;
    private final long deadlineNanos;
    private final Callback callback;
    private final long createdNanos = System.nanoTime();
    private final AtomicInteger state = new AtomicInteger(QUEUED);

    /**
     * Creates an attempt in the queued state.
     *
     * @param encoded the command as it is stored in the log; must not be modified afterwards
     * @param deadlineNanos the {@link System#nanoTime} after which the command must not be proposed
     */
    public CommandAttempt(int segment, Envelope envelope, byte[] encoded, long deadlineNanos, Callback callback) {
        this.segment = segment;
        this.envelope = envelope;
        this.encoded = encoded;
        this.deadlineNanos = deadlineNanos;
        this.callback = callback;
    }

    public int segment() {
        return segment;
    }

    public Envelope envelope() {
        return envelope;
    }

    public byte[] encoded() {
        return encoded;
    }

    /** Returns the {@link System#nanoTime} at which the attempt was created. */
    public long createdNanos() {
        return createdNanos;
    }

    public long deadlineNanos() {
        return deadlineNanos;
    }

    /** Returns whether a client waits for the response. Such a client may send its next command right afterwards. */
    boolean hasCaller() {
        return callback.hasCaller();
    }

    public Author author() {
        return callback.author();
    }

    /** Returns the reason why this node must not append the command for its author, or null. */
    @Nullable
    SubmitFailure authorFailure() {
        return callback.authorFailure(segment);
    }

    /** Claims the attempt for sending, after which the command may take effect. Returns false if it was withdrawn. */
    public boolean take() {
        return state.compareAndSet(QUEUED, TAKEN);
    }

    /**
     * Withdraws the attempt. Returns false if it was already taken, in which case the command may still take effect.
     * After a successful withdrawal, only the withdrawing thread may report a result.
     */
    public boolean withdraw() {
        return state.compareAndSet(QUEUED, WITHDRAWN);
    }

    public void applied(CommandResult result) {
        callback.applied(this, result);
    }

    public void refused(SubmitRefusal refusal) {
        callback.refused(this, refusal);
    }

    /** Receives the result of an attempt, at most once and on any thread. Must not block or throw. */
    public interface Callback {
        void applied(CommandAttempt attempt, CommandResult result);

        void refused(CommandAttempt attempt, SubmitRefusal refusal);

        /** Returns false for commands that the node proposes by itself, such as lease expiry. */
        default boolean hasCaller() {
            return true;
        }

        default Author author() {
            return Author.NONE;
        }

        /** Applies this node's {@link Author.Check} to the author. */
        default @Nullable SubmitFailure authorFailure(int segment) {
            return null;
        }
    }
}
