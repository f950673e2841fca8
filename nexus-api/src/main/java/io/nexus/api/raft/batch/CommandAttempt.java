package io.nexus.api.raft.batch;

import io.nexus.api.raft.CommandResult;
import io.nexus.api.raft.SubmitRefusal;
import io.nexus.statemachine.command.Envelope;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * One try to get a command decided, in the queue of a batcher or of a forwarding stream. Until it is taken it can be
 * withdrawn, and then the command certainly was not proposed by it. Thread-safe.
 */
public final class CommandAttempt {
    private static final int QUEUED = 0;
    private static final int TAKEN = 1;
    private static final int WITHDRAWN = 2;

    private final int segment;
    private final Envelope envelope;
    private final byte[] encoded;
    private final long deadlineNanos;
    private final Answers answers;
    private final long sinceNanos = System.nanoTime();
    private final AtomicInteger state = new AtomicInteger(QUEUED);

    /**
     * @param encoded the command in its durable form; not modified afterwards
     * @param deadlineNanos of {@link System#nanoTime}; not proposed after it
     */
    public CommandAttempt(int segment, Envelope envelope, byte[] encoded, long deadlineNanos, Answers answers) {
        this.segment = segment;
        this.envelope = envelope;
        this.encoded = encoded;
        this.deadlineNanos = deadlineNanos;
        this.answers = answers;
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

    /** When it was made, by {@link System#nanoTime}. */
    public long sinceNanos() {
        return sinceNanos;
    }

    public long deadlineNanos() {
        return deadlineNanos;
    }

    /** Whoever is answered may have the next command at hand, so that it is worth waiting for. */
    boolean hasCaller() {
        return answers.isCaller();
    }

    /** From here on the command may be decided; false if it was withdrawn before. */
    public boolean take() {
        return state.compareAndSet(QUEUED, TAKEN);
    }

    /** Gives the attempt up; false if it was taken before, so that its outcome is open. Never answered if true. */
    public boolean withdraw() {
        return state.compareAndSet(QUEUED, WITHDRAWN);
    }

    public void decided(CommandResult decided) {
        answers.decided(this, decided);
    }

    public void refused(SubmitRefusal refusal) {
        answers.refused(this, refusal);
    }

    /** Hears of the end of an attempt, once, on any thread. Must not block and must not throw. */
    public interface Answers {
        void decided(CommandAttempt attempt, CommandResult decided);

        void refused(CommandAttempt attempt, SubmitRefusal refusal);

        /** False for what the node proposes by itself: nobody comes back with more when it is answered. */
        default boolean isCaller() {
            return true;
        }
    }
}
