package io.nexus.cluster.raft.batch;

import io.nexus.cluster.raft.Author;
import io.nexus.cluster.raft.CommandResult;
import io.nexus.cluster.raft.SubmitFailure;
import io.nexus.cluster.raft.SubmitRefusal;
import io.nexus.statemachine.command.Envelope;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to submit a command, queued in a local batcher or on a forwarding link. An attempt can be withdrawn until
 * it is taken from the queue, and a withdrawn attempt is guaranteed not to have been proposed. Thread-safe.
 *
 * <p>A <em>deferred</em> attempt causes no frame or log entry until it is due. It keeps its place in the queue, so it
 * leaves earlier if another command does, and no command overtakes it.
 */
public final class CommandAttempt {
    private static final int QUEUED = 0;
    private static final int TAKEN = 1;
    private static final int WITHDRAWN = 2;
    /** A deferral takes at most one part in this many of the time until the deadline. */
    private static final int DEFERRAL_DIVISOR = 4;

    private final int segment;
    private final Envelope envelope;
    private final byte[] encoded;
    private final long deadlineNanos;
    private final long deferralNanos;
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
        this.deferralNanos = Math.min(callback.deferralNanos(), (deadlineNanos - createdNanos) / DEFERRAL_DIVISOR);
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

    public boolean isDeferred() {
        return deferralNanos > 0;
    }

    /** Returns how much longer the attempt may wait; 0 if it is due or not deferred. */
    public long nanosUntilDue(long nowNanos) {
        return isDeferred() ? Math.max(0, createdNanos + deferralNanos - nowNanos) : 0;
    }

    /** Returns whether a client needs the response at once. Such a client may send its next command right afterwards. */
    boolean hasCaller() {
        return callback.hasCaller() && !isDeferred();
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

        /** Returns how long a new attempt may be deferred. */
        default long deferralNanos() {
            return 0;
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
