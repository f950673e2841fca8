package io.nexus.server.transport.grpc;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.nexus.api.v1.Call;
import io.nexus.api.v1.CallBatch;
import io.nexus.api.v1.Reply;
import io.nexus.api.v1.ReplyBatch;
import io.nexus.cluster.common.concurrent.CoalescingTask;
import io.nexus.cluster.error.GrpcErrors;
import io.nexus.cluster.error.Problem;
import io.nexus.cluster.error.ProblemException;
import io.nexus.server.access.AccessControl.Admission;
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
    private static final int REPLIES_PER_BATCH_MAX = 256;

    private static final int LOOKUPS_PER_TASK = 32;
    private static final long NANOS_PER_MILLI = 1_000_000;

    private final ServerCallStreamObserver<ReplyBatch> out;
    private final Admission admission;
    private final StreamedCalls calls;
    private final StreamEndpoint.Shared shared;
    private final Runnable onClosed;

    private final Queue<Reply> replies = new ConcurrentLinkedQueue<>();
    /** The number of calls that were read and whose replies have not been sent. */
    private final AtomicInteger inFlight = new AtomicInteger();

    private final CoalescingTask writeTask;
    /** True while the next message has not been requested because too many calls are in flight. */
    private volatile boolean readPaused;

    private volatile boolean inputClosed;
    private volatile @Nullable Problem closeReason;
    private volatile boolean cancelled;
    /** Confined to the writer task. */
    private boolean finished;

    CallStream(
            ServerCallStreamObserver<ReplyBatch> out,
            Admission admission,
            StreamedCalls calls,
            StreamEndpoint.Shared shared,
            Runnable onClosed) {
        this.out = out;
        this.admission = admission;
        this.calls = calls;
        this.shared = shared;
        this.onClosed = onClosed;
        this.writeTask = new CoalescingTask(shared.writer(), this::write, () -> {}); // rejected only at shutdown
        out.disableAutoRequest();
        out.setOnReadyHandler(writeTask::wake);
        out.setOnCancelHandler(this::cancel);
    }

    /** Requests the first message. */
    void start() {
        out.request(1);
    }

    int inFlight() {
        return inFlight.get();
    }

    @Override
    public void onNext(CallBatch batch) {
        int count = batch.getCallsCount();
        if (count == 0 || count > shared.limits().callsPerMessage()) {
            closeWith(Problem.field(
                    "calls",
                    "The message has %d calls, but must have 1 to %d.",
                    count,
                    shared.limits().callsPerMessage()));
            return;
        }
        inFlight.addAndGet(count);
        long now = System.nanoTime();
        List<Call> lookups = new ArrayList<>();
        for (Call call : batch.getCallsList()) {
            if (StreamedCalls.isLookup(call)) {
                lookups.add(call);
            } else {
                execute(call, now);
            }
        }
        for (int i = 0; i < lookups.size(); i += LOOKUPS_PER_TASK) {
            lookUp(lookups.subList(i, Math.min(lookups.size(), i + LOOKUPS_PER_TASK)), now);
        }
        if (inFlight.get() < shared.limits().callsInFlight()) {
            out.request(1);
        } else {
            readPaused = true;
            writeTask.wake(); // the writer may have drained the replies before the flag was set
        }
    }

    /** Runs several lookups in one task, because a thread handoff costs more than a lookup. */
    private void lookUp(List<Call> lookups, long arrivedNanos) {
        try {
            shared.lookups().execute(() -> lookups.forEach(call -> execute(call, arrivedNanos)));
        } catch (ProblemException e) {
            lookups.forEach(call -> enqueueReply(
                    StreamedCalls.error(e.problem()).setId(call.getId()).build()));
        }
    }

    private void execute(Call call, long arrivedNanos) {
        long millis = call.getTimeoutMs() & 0xffff_ffffL;
        long nanos = millis == 0
                ? shared.limits().defaultTimeout().toNanos()
                : Math.min(
                        millis * NANOS_PER_MILLI, shared.limits().maxTimeout().toNanos());
        var unused = calls.reply(call, admission, arrivedNanos + nanos).thenAccept(this::enqueueReply);
    }

    private void enqueueReply(Reply reply) {
        shared.meters().countReply(reply);
        replies.add(reply);
        writeTask.wake();
    }

    /** Handles the client's half-close. The calls already read still get their replies. */
    @Override
    public void onCompleted() {
        inputClosed = true;
        writeTask.wake();
    }

    @Override
    public void onError(Throwable cause) {
        cancel();
    }

    private void cancel() {
        cancelled = true;
        onClosed.run();
        writeTask.wake();
    }

    /** Stops reading at node shutdown. The calls already read still get their replies. */
    void stop(Problem problem) {
        closeWith(problem);
    }

    private void closeWith(Problem problem) {
        closeReason = problem;
        inputClosed = true;
        writeTask.wake();
    }

    /* Writer task */

    private void write() {
        while (!finished && !cancelled && out.isReady() && !replies.isEmpty()) {
            ReplyBatch.Builder batch = ReplyBatch.newBuilder();
            for (Reply next = replies.poll(); next != null; next = replies.poll()) {
                batch.addReplies(next);
                if (batch.getRepliesCount() == REPLIES_PER_BATCH_MAX) {
                    break;
                }
            }
            out.onNext(batch.build());
            inFlight.addAndGet(-batch.getRepliesCount());
        }
        if (cancelled) {
            replies.clear();
        } else if (inputClosed && !finished && inFlight.get() == 0) {
            finish();
        } else if (readPaused
                && !inputClosed
                && inFlight.get() < shared.limits().callsInFlight()) {
            readPaused = false;
            out.request(1);
        }
    }

    private void finish() {
        finished = true;
        Problem problem = closeReason;
        if (problem == null) {
            out.onCompleted();
        } else {
            out.onError(GrpcErrors.of(problem));
        }
        onClosed.run();
    }
}
