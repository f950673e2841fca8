package io.nexus.cluster.raft.routing;

import com.google.protobuf.UnsafeByteOperations;
import io.grpc.Channel;
import io.grpc.Context;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.nexus.cluster.peer.v1.ForwardFrame;
import io.nexus.cluster.peer.v1.ForwardReply;
import io.nexus.cluster.peer.v1.ForwardServiceGrpc;
import io.nexus.cluster.peer.v1.ForwardedCommand;
import io.nexus.cluster.peer.v1.ForwardedOutcome;
import io.nexus.cluster.raft.CommandResult;
import io.nexus.cluster.raft.SubmitFailure;
import io.nexus.cluster.raft.SubmitRefusal;
import io.nexus.cluster.raft.batch.CommandAttempt;
import io.nexus.crdt.Token;
import io.nexus.statemachine.codec.OutcomeCodec;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The sending side of one forwarding stream. Each sent attempt receives exactly one result: the leader's response, or
 * an unknown outcome if the stream fails first. One thread at a time may send, and responses arrive on the gRPC event
 * loop.
 */
final class ForwardStream implements ClientResponseObserver<ForwardFrame, ForwardReply> {
    private static final Logger LOG = LoggerFactory.getLogger(ForwardStream.class);

    private final ForwardLink.Sender sender;
    private final Listener listener;
    private final Map<Long, Sent> inFlight = new ConcurrentHashMap<>();
    private final long openedNanos = System.nanoTime();
    private volatile long lastResponseNanos = openedNanos;
    private volatile boolean hasResponded;
    private volatile long lastReadyNanos;
    private volatile boolean wasReady;
    private volatile boolean ended;
    private @Nullable ClientCallStreamObserver<ForwardFrame> frames;
    private long lastId;
    private boolean identitySent;

    private record Sent(CommandAttempt attempt, long sentNanos) {}

    /** Receives the events of a stream, on any thread. Must not block or throw. */
    interface Listener {
        void ready();

        /** Reports that a sent attempt has received its result. */
        void attemptCompleted();

        void failed(ForwardStream stream, String reason);
    }

    private ForwardStream(ForwardLink.Sender sender, Listener listener) {
        this.sender = sender;
        this.listener = listener;
    }

    static ForwardStream open(Channel channel, ForwardLink.Sender sender, Listener listener) {
        ForwardStream stream = new ForwardStream(sender, listener);
        // Responses are delivered directly on the event loop, because none of their callbacks blocks.
        // The root context keeps the stream from ending with the client's call on whose thread it was opened.
        Context.ROOT.run(() ->
                ForwardServiceGrpc.newStub(channel).withExecutor(Runnable::run).forward(stream));
        return stream;
    }

    @Override
    public void beforeStart(ClientCallStreamObserver<ForwardFrame> requests) {
        frames = requests;
        requests.setOnReadyHandler(listener::ready);
    }

    /** Returns whether the stream is connected and can send a frame without buffering it. */
    boolean isReady() {
        ClientCallStreamObserver<ForwardFrame> open = frames;
        boolean ready = open != null && !ended && open.isReady();
        if (ready) {
            wasReady = true;
            lastReadyNanos = System.nanoTime();
        }
        return ready;
    }

    boolean wasReady() {
        return wasReady;
    }

    /** Returns whether the peer has ever responded on this stream. */
    boolean hasResponded() {
        return hasResponded;
    }

    /** Sends the attempts as one frame. They must have been taken, and their deadlines must not have passed. */
    void send(List<CommandAttempt> attempts) {
        long now = System.nanoTime();
        ForwardFrame.Builder frame = ForwardFrame.newBuilder();
        if (!identitySent) {
            identitySent = true;
            frame.setClusterId(sender.clusterId()).setFrom(sender.nodeId());
        }
        for (CommandAttempt attempt : attempts) {
            long id = ++lastId;
            inFlight.put(id, new Sent(attempt, now));
            frame.addCommands(ForwardedCommand.newBuilder()
                    .setId(id)
                    .setSegment(attempt.segment())
                    .setCommandId(attempt.envelope().commandId())
                    .setCommand(UnsafeByteOperations.unsafeWrap(attempt.encoded()))
                    .setCredentialId(attempt.author().credentialId())
                    .setAdministrative(attempt.author().isAdministrative())
                    .setDeferMs((int) TimeUnit.NANOSECONDS.toMillis(attempt.nanosUntilDue(now)))
                    .setBudgetMs(TimeUnit.NANOSECONDS.toMillis(attempt.deadlineNanos() - now)));
        }
        frames().onNext(frame.build());
    }

    /** Returns the age of the oldest attempt in flight, or the time since the last response if that is shorter. */
    long silentNanos(long nowNanos) {
        long oldest = nowNanos;
        for (Sent sent : inFlight.values()) {
            oldest = Math.min(oldest, sent.sentNanos);
        }
        return nowNanos - Math.max(oldest, lastResponseNanos);
    }

    /** Returns the time since the stream was last writable, or since it was opened if it never was. */
    long blockedNanos(long nowNanos) {
        return nowNanos - (wasReady ? lastReadyNanos : openedNanos);
    }

    /** Cancels the stream. The listener is notified when gRPC has closed it. */
    void cancel(String reason) {
        ended = true;
        frames().cancel(reason, null);
    }

    /** Reports an unknown outcome for each attempt in flight. Called after the stream has ended. */
    void failInFlight() {
        for (Long id : List.copyOf(inFlight.keySet())) {
            Sent sent = inFlight.remove(id);
            if (sent != null) {
                listener.attemptCompleted();
                sent.attempt.refused(SubmitRefusal.of(SubmitFailure.UNKNOWN));
            }
        }
    }

    @Override
    public void onNext(ForwardReply reply) {
        lastResponseNanos = System.nanoTime();
        hasResponded = true;
        for (ForwardedOutcome outcome : reply.getOutcomesList()) {
            Sent sent = inFlight.remove(outcome.getId());
            if (sent != null) {
                listener.attemptCompleted();
                deliverResult(sent.attempt, outcome);
            }
        }
    }

    @Override
    public void onError(Throwable failure) {
        ended = true;
        listener.failed(this, String.valueOf(failure.getMessage()));
    }

    @Override
    public void onCompleted() {
        ended = true;
        frames().onCompleted();
        listener.failed(this, "The peer closed the stream");
    }

    private static void deliverResult(CommandAttempt attempt, ForwardedOutcome outcome) {
        if (!outcome.getFailure().isEmpty()) {
            attempt.refused(refusal(outcome));
            return;
        }
        CommandResult result;
        try {
            Token token = new Token(attempt.segment(), outcome.getIncarnation(), outcome.getSeq());
            result = new CommandResult(OutcomeCodec.decode(outcome.getOutcome().asReadOnlyByteBuffer()), token);
        } catch (RuntimeException malformed) {
            LOG.atError()
                    .addKeyValue("segment", attempt.segment())
                    .setCause(malformed)
                    .log("Failed to decode the outcome of a forwarded command");
            attempt.refused(SubmitRefusal.of(SubmitFailure.UNKNOWN));
            return;
        }
        attempt.applied(result);
    }

    private static SubmitRefusal refusal(ForwardedOutcome outcome) {
        String hint = outcome.getLeaderHint().isEmpty() ? null : outcome.getLeaderHint();
        return new SubmitRefusal(failure(outcome.getFailure()), hint, outcome.getRetryAfterMs());
    }

    /**
     * Parses a failure name. A name from a later version counts as UNKNOWN, because the command may have been applied.
     */
    private static SubmitFailure failure(String name) {
        for (SubmitFailure failure : SubmitFailure.values()) {
            if (failure.name().equals(name)) {
                return failure;
            }
        }
        return SubmitFailure.UNKNOWN;
    }

    private ClientCallStreamObserver<ForwardFrame> frames() {
        ClientCallStreamObserver<ForwardFrame> open = frames;
        if (open == null) {
            throw new IllegalStateException("The stream has not been started");
        }
        return open;
    }
}
