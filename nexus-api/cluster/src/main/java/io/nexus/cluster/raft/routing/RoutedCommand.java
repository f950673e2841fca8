package io.nexus.cluster.raft.routing;

import io.nexus.cluster.raft.Author;
import io.nexus.cluster.raft.CommandResult;
import io.nexus.cluster.raft.SubmitFailure;
import io.nexus.cluster.raft.SubmitRefusal;
import io.nexus.cluster.raft.batch.CommandAttempt;
import io.nexus.statemachine.codec.CommandCodec;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.DedupCommand.Retry;
import io.nexus.statemachine.command.Envelope;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The state of a client command from submission to response. At most one attempt is current at a time; earlier ones
 * have failed or were abandoned. Thread-safe.
 *
 * <p>A refusal and {@link #abandon} can race to end an attempt. Only the thread that clears {@code current} may schedule
 * or start the next attempt.
 */
final class RoutedCommand implements CommandAttempt.Callback {
    /** An attempt that states its age is proposed within this time or not at all, and the age includes this time. */
    private static final long AGED_ATTEMPT_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final long submittedNanos = System.nanoTime();
    private final int segment;
    private final Envelope envelope;
    private final byte[] encoded;
    private final long responseDeadlineNanos;
    private final CompletableFuture<CommandResult> future = new CompletableFuture<>();
    private final Author author;
    private final Listener listener;
    private final AtomicReference<@Nullable CommandAttempt> current = new AtomicReference<>();
    private volatile boolean possiblyApplied;
    private volatile boolean wasUnconfirmed;
    private volatile @Nullable String target;
    private volatile @Nullable String leader;
    private volatile long retryAtNanos = never();
    /** Written only by the thread that starts an attempt, and only one thread does so at a time. */
    private int attemptCount;

    private long firstDeferralNanos;

    /** Receives the results of attempts, on any thread. */
    interface Listener {
        void applied(RoutedCommand command, CommandResult result);

        /** Reports that the current attempt has failed. Not called for an abandoned attempt. */
        void refused(RoutedCommand command, SubmitRefusal refusal);

        /** Applies this node's {@link Author.Check}. */
        default @Nullable SubmitFailure authorFailure(Author author, int segment) {
            return null;
        }
    }

    /**
     * @param responseDeadlineNanos the {@link System#nanoTime} at which the router gives up, shortly before the
     *     caller's deadline
     */
    RoutedCommand(
            int segment,
            Envelope envelope,
            byte[] encoded,
            long responseDeadlineNanos,
            Author author,
            Listener listener) {
        this.author = author;
        this.segment = segment;
        this.envelope = envelope;
        this.encoded = encoded;
        this.responseDeadlineNanos = responseDeadlineNanos;
        this.listener = listener;
    }

    int segment() {
        return segment;
    }

    CompletableFuture<CommandResult> future() {
        return future;
    }

    /** Returns whether any attempt has ended with an unknown outcome. */
    boolean possiblyApplied() {
        return possiblyApplied;
    }

    /** Returns the node id to which the last attempt was sent. */
    @Nullable
    String target() {
        return target;
    }

    /** Returns the target of the last attempt if it was believed to be the leader, or null if it was just a replica. */
    @Nullable
    String leader() {
        return leader;
    }

    /** Records that a leader could not confirm the author's credential, which then explains a timeout. */
    void markUnconfirmed() {
        wasUnconfirmed = true;
    }

    boolean wasUnconfirmed() {
        return wasUnconfirmed;
    }

    @Override
    public Author author() {
        return author;
    }

    @Override
    public @Nullable SubmitFailure authorFailure(int ofSegment) {
        return listener.authorFailure(author, ofSegment);
    }

    /** Defers the first attempt, which the same thread must start. A retry is late already, so it is never deferred. */
    void deferBy(long nanos) {
        firstDeferralNanos = nanos;
    }

    @Override
    public long deferralNanos() {
        return attemptCount == 0 ? firstDeferralNanos : 0;
    }

    int attemptCount() {
        return attemptCount;
    }

    boolean isTimedOut(long nowNanos) {
        return nowNanos - responseDeadlineNanos >= 0;
    }

    /** Returns whether no attempt is in flight and the pause after the last one has passed. */
    boolean isRetryDue(long nowNanos) {
        return current.get() == null && nowNanos - retryAtNanos >= 0;
    }

    /**
     * Returns the presumed leader that has the attempt in flight; null if none is in flight or it went to another
     * replica.
     */
    @Nullable
    String inFlightLeader() {
        return current.get() == null ? null : leader;
    }

    /**
     * Creates the next attempt and makes it the current one. Must not be called while there is a current attempt.
     *
     * @param isLeader whether the node is believed to be the leader, rather than just a replica
     */
    CommandAttempt nextAttempt(@Nullable String nodeId, boolean isLeader) {
        Command command = envelope.command();
        boolean statesAge = command instanceof Retry || (possiblyApplied && Retry.dependsOnWindow(command));
        CommandAttempt attempt =
                statesAge ? agedAttempt() : new CommandAttempt(segment, envelope, encoded, responseDeadlineNanos, this);
        target = nodeId;
        leader = isLeader ? nodeId : null;
        attemptCount++;
        retryAtNanos = never(); // after a refusal, prevents a retry until the listener has set the pause
        current.set(attempt);
        return attempt;
    }

    /**
     * Creates a retry that states its age. The engine rejects it if an earlier attempt may have left the deduplication
     * window.
     */
    private CommandAttempt agedAttempt() {
        long now = System.nanoTime();
        long proposeBy = now + Math.min(responseDeadlineNanos - now, AGED_ATTEMPT_NANOS);
        long ageMillis = TimeUnit.NANOSECONDS.toMillis(Math.max(0, proposeBy - submittedNanos));
        Retry retry = Retry.of(envelope.command(), ageMillis);
        return new CommandAttempt(
                segment, new Envelope(envelope.commandId(), retry), CommandCodec.encode(retry), proposeBy, this);
    }

    void pauseUntil(long nanos) {
        retryAtNanos = nanos;
    }

    /**
     * Abandons the current attempt. If it can no longer be withdrawn, the command may have been applied.
     *
     * @return false if no attempt was in flight
     */
    boolean abandon() {
        CommandAttempt abandoned = current.getAndSet(null);
        if (abandoned != null && !abandoned.withdraw()) {
            possiblyApplied = true;
        }
        return abandoned != null;
    }

    @Override
    public void applied(CommandAttempt attempt, CommandResult result) {
        listener.applied(this, result); // the result of any attempt is valid, because all share the command id
    }

    @Override
    public void refused(CommandAttempt attempt, SubmitRefusal refusal) {
        if (refusal.outcomeUnknown()) {
            possiblyApplied = true;
        }
        if (current.compareAndSet(attempt, null)) {
            listener.refused(this, refusal);
        }
    }

    private static long never() {
        return System.nanoTime() + Long.MAX_VALUE / 2;
    }
}
