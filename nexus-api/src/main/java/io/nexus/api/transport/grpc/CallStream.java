package io.nexus.api.transport.grpc;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.nexus.api.common.concurrent.CoalescingTask;
import io.nexus.api.error.GrpcErrors;
import io.nexus.api.error.Problem;
import io.nexus.api.error.ProblemException;
import io.nexus.api.v1.Call;
import io.nexus.api.v1.CallBatch;
import io.nexus.api.v1.Reply;
import io.nexus.api.v1.ReplyBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Serves one client's stream of calls. Replies queue up while the writer is busy or the client is not reading, and are
 * sent in batches. The queue is bounded, because the stream stops reading calls while too many are in flight.
 *
 * <p>Calls arrive on the event loop and complete on any thread. Only the writer task sends replies, and it never runs
 * concurrently with itself.
 */
final class CallStream implements StreamObserver<CallBatch> {
    /** A reply has about 200 bytes, so a batch stays below a client's default message size limit. */
    private static final int REPLIES_MAX = 256;

    private static final int LOOKUPS_IN_TASK = 32;
    private static final long NANOS_PER_MILLI = 1_000_000;

    private final ServerCallStreamObserver<ReplyBatch> out;
    private final StreamedCalls calls;
    private final StreamEndpoint.Means means;
    private final Runnable ended;

    private final Queue<Reply> replies = new ConcurrentLinkedQueue<>();
    /** The number of calls that were read and whose replies have not been sent. */
    private final AtomicInteger open = new AtomicInteger();

    private final CoalescingTask writing;
    /** True while the next message has not been requested because too many calls are in flight. */
    private volatile boolean pausing;

    private volatile boolean noMore;
    private volatile @Nullable Problem end;
    private volatile boolean cancelled;
    /** Confined to the writer task. */
    private boolean over;

    CallStream(
            ServerCallStreamObserver<ReplyBatch> out, StreamedCalls calls, StreamEndpoint.Means means, Runnable ended) {
        this.out = out;
        this.calls = calls;
        this.means = means;
        this.ended = ended;
        this.writing = new CoalescingTask(means.writer(), this::write, () -> {}); // rejected only at shutdown
        out.disableAutoRequest();
        out.setOnReadyHandler(writing::wake);
        out.setOnCancelHandler(this::cancel);
    }

    /** Requests the first message. */
    void begin() {
        out.request(1);
    }

    int open() {
        return open.get();
    }

    @Override
    public void onNext(CallBatch batch) {
        int count = batch.getCallsCount();
        if (count == 0 || count > means.limits().callsInMessage()) {
            end(Problem.field(
                    "calls",
                    "The message has %d calls, but must have 1 to %d.",
                    count,
                    means.limits().callsInMessage()));
            return;
        }
        open.addAndGet(count);
        long now = System.nanoTime();
        List<Call> lookups = new ArrayList<>();
        for (Call call : batch.getCallsList()) {
            if (StreamedCalls.isLookup(call)) {
                lookups.add(call);
            } else {
                make(call, now);
            }
        }
        for (int i = 0; i < lookups.size(); i += LOOKUPS_IN_TASK) {
            lookUp(lookups.subList(i, Math.min(lookups.size(), i + LOOKUPS_IN_TASK)), now);
        }
        if (open.get() < means.limits().open()) {
            out.request(1);
        } else {
            pausing = true;
            writing.wake(); // the writer may have drained the replies before the flag was set
        }
    }

    /** Runs several lookups in one task, because a thread handoff costs more than a lookup. */
    private void lookUp(List<Call> lookups, long arrivedNanos) {
        try {
            means.lookups().execute(() -> lookups.forEach(call -> make(call, arrivedNanos)));
        } catch (ProblemException e) {
            lookups.forEach(call ->
                    replied(StreamedCalls.error(e.problem()).setId(call.getId()).build()));
        }
    }

    private void make(Call call, long arrivedNanos) {
        long millis = call.getTimeoutMs() & 0xffff_ffffL;
        long nanos = millis == 0
                ? means.limits().defaultTimeout().toNanos()
                : Math.min(millis * NANOS_PER_MILLI, means.limits().maxTimeout().toNanos());
        var unused = calls.reply(call, arrivedNanos + nanos).thenAccept(this::replied);
    }

    private void replied(Reply reply) {
        means.meters().replied(reply);
        replies.add(reply);
        writing.wake();
    }

    /** Handles the client's half-close. The calls already read still get their replies. */
    @Override
    public void onCompleted() {
        noMore = true;
        writing.wake();
    }

    @Override
    public void onError(Throwable gone) {
        cancel();
    }

    private void cancel() {
        cancelled = true;
        ended.run();
        writing.wake();
    }

    /** Stops reading at node shutdown. The calls already read still get their replies. */
    void stop(Problem why) {
        end(why);
    }

    private void end(Problem why) {
        end = why;
        noMore = true;
        writing.wake();
    }

    /* Writer task */

    private void write() {
        while (!over && !cancelled && out.isReady() && !replies.isEmpty()) {
            ReplyBatch.Builder batch = ReplyBatch.newBuilder();
            for (Reply next = replies.poll(); next != null; next = replies.poll()) {
                batch.addReplies(next);
                if (batch.getRepliesCount() == REPLIES_MAX) {
                    break;
                }
            }
            out.onNext(batch.build());
            open.addAndGet(-batch.getRepliesCount());
        }
        if (cancelled) {
            replies.clear();
        } else if (noMore && !over && open.get() == 0) {
            finish();
        } else if (pausing && !noMore && open.get() < means.limits().open()) {
            pausing = false;
            out.request(1);
        }
    }

    private void finish() {
        over = true;
        Problem why = end;
        if (why == null) {
            out.onCompleted();
        } else {
            out.onError(GrpcErrors.of(why));
        }
        ended.run();
    }
}
