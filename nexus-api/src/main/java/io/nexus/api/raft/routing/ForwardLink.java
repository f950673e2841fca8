package io.nexus.api.raft.routing;

import io.grpc.Channel;
import io.nexus.api.common.concurrent.CoalescingTask;
import io.nexus.api.raft.SubmitFailure;
import io.nexus.api.raft.SubmitRefusal;
import io.nexus.api.raft.batch.CommandAttempt;
import io.nexus.api.raft.metrics.ConsensusMetrics;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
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
 * <p>Any thread may call {@link #send}, {@link #check} and {@link #close}. All other work runs on the worker.
 */
final class ForwardLink {
    private static final Logger LOG = LoggerFactory.getLogger(ForwardLink.class);
    private static final long FIRST_BACKOFF_NANOS = 50_000_000;

    private final String nodeId;
    private final Supplier<@Nullable Channel> channel;
    private final Sender sender;
    private final Executor worker;
    private final ForwardLinks.Limits limits;
    private final ConsensusMetrics metrics;

    private final Queue<CommandAttempt> queue = new ConcurrentLinkedQueue<>();
    /** The number of commands that are queued or awaiting a response. */
    private final AtomicInteger load = new AtomicInteger();

    private final CoalescingTask stepping;
    private volatile boolean closed;

    // Used only on the worker.
    private @Nullable ForwardStream exchange;
    private long openAgainNanos = System.nanoTime();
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
        this.worker = worker;
        this.limits = limits;
        this.metrics = metrics;
        this.stepping = new CoalescingTask(worker, this::step, this::ended);
    }

    int load() {
        return load.get();
    }

    void send(CommandAttempt attempt) {
        if (load.incrementAndGet() > limits.loadMax()) {
            load.decrementAndGet();
            metrics.overloaded();
            attempt.refused(SubmitRefusal.overloaded(100));
            return;
        }
        queue.add(attempt);
        stepping.wake();
    }

    /** Cancels the stream if it is stuck. Called periodically. */
    void check(long nowNanos) {
        if (load.get() > 0) {
            onWorker(() -> breakIfStuck(nowNanos));
        }
    }

    void close() {
        closed = true;
        onWorker(() -> {
            if (exchange != null) {
                exchange.cancel("This node is shutting down");
            }
            refuseQueue();
        });
    }

    /* --------------- on the worker --------------- */

    private void onWorker(Runnable task) {
        try {
            worker.execute(task);
        } catch (RejectedExecutionException shutDown) {
            ended();
        }
    }

    private void ended() {
        closed = true;
        refuseQueue();
    }

    private void step() {
        if (queue.isEmpty()) {
            return;
        }
        ForwardStream open = closed ? null : opened();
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

    private @Nullable ForwardStream opened() {
        if (exchange != null) {
            return exchange;
        }
        Channel to = channel.get();
        if (to == null || System.nanoTime() - openAgainNanos < 0) {
            return null;
        }
        exchange = ForwardStream.open(to, sender, new ExchangeEvents());
        return exchange;
    }

    private List<CommandAttempt> takeFrame() {
        List<CommandAttempt> frame = new ArrayList<>();
        long now = System.nanoTime();
        int bytes = 0;
        CommandAttempt next = queue.peek();
        while (next != null && frame.size() < limits.frameCommandsMax()) {
            int size = next.encoded().length;
            if (!frame.isEmpty() && bytes + size > limits.frameBytesMax()) {
                break;
            }
            queue.remove();
            boolean late = next.deadlineNanos() - now < 1_000_000;
            if (late ? next.withdraw() : next.take()) {
                if (late) {
                    load.decrementAndGet();
                    next.refused(SubmitRefusal.of(SubmitFailure.EXPIRED));
                } else {
                    frame.add(next);
                    bytes += size;
                }
            } else {
                load.decrementAndGet(); // the router has withdrawn the attempt
            }
            next = queue.peek();
        }
        return frame;
    }

    private void refuseQueue() {
        for (CommandAttempt next = queue.poll(); next != null; next = queue.poll()) {
            load.decrementAndGet();
            if (next.withdraw()) {
                next.refused(SubmitRefusal.of(SubmitFailure.CLOSED));
            }
        }
    }

    private void breakIfStuck(long nowNanos) {
        ForwardStream open = exchange;
        if (open == null) {
            return;
        }
        if (open.silentNanos(nowNanos) > limits.silenceMax().toNanos()) {
            open.cancel("The peer did not respond in time");
        } else if (!queue.isEmpty()
                && open.blockedNanos(nowNanos) > limits.blockedMax().toNanos()) {
            open.cancel(open.wasReady() ? "The peer stopped reading" : "The peer is not reachable");
        }
    }

    private void handleFailure(ForwardStream broken, String why) {
        if (exchange == broken) {
            exchange = null;
            failures = broken.wasAnswered() ? 0 : Math.min(failures + 1, 10);
            long pause = Math.min(limits.backoffMax().toNanos(), FIRST_BACKOFF_NANOS << failures);
            openAgainNanos =
                    System.nanoTime() + pause / 2 + ThreadLocalRandom.current().nextLong(pause / 2 + 1);
            if (!closed && failures <= 1) {
                LOG.atInfo().addKeyValue("peer", nodeId).addKeyValue("why", why).log("Forwarding stream failed");
            }
            metrics.streamBroke(nodeId);
            refuseQueue();
        }
    }

    /** Handles the events of the stream, which arrive on gRPC threads. */
    private final class ExchangeEvents implements ForwardStream.Events {
        @Override
        public void ready() {
            stepping.wake();
        }

        @Override
        public void answered() {
            load.decrementAndGet();
        }

        @Override
        public void broke(ForwardStream exchange, String why) {
            onWorker(() -> {
                exchange.giveUp();
                handleFailure(exchange, why);
            });
        }
    }
}
