package io.nexus.cluster.raft.routing;

import io.grpc.Channel;
import io.nexus.cluster.common.concurrent.CoalescingTask;
import io.nexus.cluster.raft.SubmitFailure;
import io.nexus.cluster.raft.SubmitRefusal;
import io.nexus.cluster.raft.batch.CommandAttempt;
import io.nexus.cluster.raft.metrics.ConsensusMetrics;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Forwards commands to one other node. A command leaves the queue only when the stream is connected and writable, so a
 * queued command is certain not to have been applied. When the stream breaks, sent commands get an unknown outcome and
 * queued commands are refused. The next command after a backoff opens a new stream.
 *
 * <p>Any thread may call {@link #send}, {@link #check} and {@link #close}. All other work runs in one task, which is
 * on the worker unless a single command finds the link idle and connected. That command is sent by its own thread.
 */
final class ForwardLink {
    private static final Logger LOG = LoggerFactory.getLogger(ForwardLink.class);
    private static final long FIRST_BACKOFF_NANOS = 50_000_000;
    /** A deferred attempt leaves this long before it is due, so that it meets those of other nodes at the leader. */
    private static final long DEFERRAL_LEAD_NANOS = 25_000_000;

    private final String nodeId;
    private final Supplier<@Nullable Channel> channel;
    private final Sender sender;
    private final ForwardLinks.Limits limits;
    private final ConsensusMetrics metrics;

    private final Queue<CommandAttempt> queue = new ConcurrentLinkedQueue<>();
    /** The number of commands that are queued or awaiting a response. */
    private final AtomicInteger pending = new AtomicInteger();

    private final CoalescingTask sendTask;
    private volatile boolean closed;

    /** The checks of the stream and its failures, which wait for the task. */
    private final Queue<Runnable> events = new ConcurrentLinkedQueue<>();

    /** Keeps an event from sending deferred attempts early. */
    private volatile boolean isSendDue;

    // Written only by the task.
    private volatile @Nullable ForwardStream stream;
    private long reopenAtNanos = System.nanoTime();
    private int failures;

    /** The identity that this node sends in the first frame of a stream. */
    record Sender(String nodeId, String clusterId) {}

    ForwardLink(
            String nodeId,
            Supplier<@Nullable Channel> channel,
            Sender sender,
            Executor worker,
            ForwardLinks.Limits limits,
            ConsensusMetrics metrics) {
        this.nodeId = nodeId;
        this.channel = channel;
        this.sender = sender;
        this.limits = limits;
        this.metrics = metrics;
        this.sendTask = new CoalescingTask(worker, this::work, this::workerStopped);
    }

    int pending() {
        return pending.get();
    }

    void send(CommandAttempt attempt) {
        int pendingNow = pending.incrementAndGet();
        if (pendingNow > limits.maxPending()) {
            pending.decrementAndGet();
            metrics.overloaded();
            attempt.refused(SubmitRefusal.overloaded(100));
            return;
        }
        queue.add(attempt);
        if (attempt.isDeferred()) {
            return;
        }
        if (pendingNow == 1 && stream != null) {
            isSendDue = true;
            sendTask.runHereOrWake();
        } else {
            wakeToSend(); // the worker puts the commands that arrive meanwhile into one frame
        }
    }

    private void wakeToSend() {
        isSendDue = true;
        sendTask.wake();
    }

    /** Sends the queue if a deferred attempt is nearly due. Any thread may call this. */
    void sendIfDue(long nowNanos) {
        for (CommandAttempt attempt : queue) {
            if (attempt.nanosUntilDue(nowNanos) <= DEFERRAL_LEAD_NANOS) {
                wakeToSend();
                return;
            }
        }
    }

    /** Cancels the stream if it is stuck. Called periodically. */
    void check(long nowNanos) {
        if (pending.get() > 0) {
            inTask(() -> cancelIfStuck(nowNanos));
        }
    }

    void close() {
        closed = true;
        inTask(() -> {
            if (stream != null) {
                stream.cancel("This node is shutting down");
            }
            refuseQueue();
        });
    }

    private void inTask(Runnable event) {
        events.add(event);
        sendTask.wake();
    }

    /* --------------- in the task --------------- */

    private void work() {
        for (Runnable event = events.poll(); event != null; event = events.poll()) {
            try {
                event.run();
            } catch (RuntimeException e) { // the remaining work would otherwise wait for another wake-up
                LOG.atError()
                        .addKeyValue("peer", nodeId)
                        .setCause(e)
                        .log("Failed to check or close a forwarding stream");
            }
        }
        if (isSendDue) {
            isSendDue = false;
            sendQueued();
        }
    }

    private void workerStopped() {
        closed = true;
        events.clear();
        refuseQueue();
    }

    private void sendQueued() {
        if (queue.isEmpty()) {
            return;
        }
        ForwardStream open = closed ? null : openStream();
        if (open == null) {
            refuseQueue();
            return;
        }
        while (open.isReady() && !queue.isEmpty()) {
            List<CommandAttempt> frame = takeFrame();
            if (!frame.isEmpty()) {
                open.send(frame);
                metrics.forwarded(nodeId, frame.size());
            }
        }
    }

    private @Nullable ForwardStream openStream() {
        if (stream != null) {
            return stream;
        }
        Channel to = channel.get();
        if (to == null || System.nanoTime() - reopenAtNanos < 0) {
            return null;
        }
        stream = ForwardStream.open(to, sender, new StreamListener());
        return stream;
    }

    private List<CommandAttempt> takeFrame() {
        List<CommandAttempt> frame = new ArrayList<>();
        long now = System.nanoTime();
        int bytes = 0;
        CommandAttempt next = queue.peek();
        while (next != null && frame.size() < limits.maxFrameCommands()) {
            int size = next.encoded().length;
            if (!frame.isEmpty() && bytes + size > limits.maxFrameBytes()) {
                break;
            }
            queue.remove();
            boolean late = next.deadlineNanos() - now < 1_000_000;
            if (late ? next.withdraw() : next.take()) {
                if (late) {
                    pending.decrementAndGet();
                    next.refused(SubmitRefusal.of(SubmitFailure.EXPIRED));
                } else {
                    frame.add(next);
                    bytes += size;
                }
            } else {
                pending.decrementAndGet(); // the router has withdrawn the attempt
            }
            next = queue.peek();
        }
        return frame;
    }

    private void refuseQueue() {
        for (CommandAttempt next = queue.poll(); next != null; next = queue.poll()) {
            pending.decrementAndGet();
            if (next.withdraw()) {
                next.refused(SubmitRefusal.of(SubmitFailure.CLOSED));
            }
        }
    }

    private void cancelIfStuck(long nowNanos) {
        ForwardStream open = stream;
        if (open == null) {
            return;
        }
        if (open.silentNanos(nowNanos) > limits.responseTimeout().toNanos()) {
            open.cancel("The peer did not respond in time");
        } else if (!queue.isEmpty()
                && !open.isReady()
                && open.blockedNanos(nowNanos) > limits.writeTimeout().toNanos()) {
            open.cancel(open.wasReady() ? "The peer stopped reading" : "The peer is not reachable");
        }
    }

    private void handleFailure(ForwardStream broken, String reason) {
        if (stream == broken) {
            stream = null;
            failures = broken.hasResponded() ? 0 : Math.min(failures + 1, 10);
            long backoff = Math.min(limits.maxBackoff().toNanos(), FIRST_BACKOFF_NANOS << failures);
            reopenAtNanos = System.nanoTime()
                    + backoff / 2
                    + ThreadLocalRandom.current().nextLong(backoff / 2 + 1);
            if (!closed && failures <= 1) {
                LOG.atInfo()
                        .addKeyValue("peer", nodeId)
                        .addKeyValue("why", reason)
                        .log("Forwarding stream failed");
            }
            metrics.streamBroke(nodeId);
            refuseQueue();
        }
    }

    /** Handles the events of the stream, which arrive on gRPC threads. */
    private final class StreamListener implements ForwardStream.Listener {
        @Override
        public void ready() {
            wakeToSend();
        }

        @Override
        public void attemptCompleted() {
            pending.decrementAndGet();
        }

        @Override
        public void failed(ForwardStream stream, String reason) {
            inTask(() -> {
                stream.failInFlight();
                handleFailure(stream, reason);
            });
        }
    }
}
