package io.nexus.api.raft.routing;

import com.google.protobuf.UnsafeByteOperations;
import io.grpc.Channel;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.nexus.api.peer.v1.ForwardFrame;
import io.nexus.api.peer.v1.ForwardReply;
import io.nexus.api.peer.v1.ForwardServiceGrpc;
import io.nexus.api.peer.v1.ForwardedCommand;
import io.nexus.api.peer.v1.ForwardedOutcome;
import io.nexus.api.raft.CommandResult;
import io.nexus.api.raft.SubmitFailure;
import io.nexus.api.raft.SubmitRefusal;
import io.nexus.api.raft.batch.CommandAttempt;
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
    private final Events events;
    private final Map<Long, Sent> unanswered = new ConcurrentHashMap<>();
    private final long openedNanos = System.nanoTime();
    private volatile long heardNanos = openedNanos;
    private volatile boolean wasAnswered;
    private volatile long readyNanos;
    private volatile boolean wasReady;
    private volatile boolean ended;
    private @Nullable ClientCallStreamObserver<ForwardFrame> frames;
    private long lastId;
    private boolean introduced;

    private record Sent(CommandAttempt attempt, long nanos) {}

    /** Receives the events of a stream, on any thread. Must not block or throw. */
    interface Events {
        void ready();

        /** Reports that a sent attempt has received its result. */
        void answered();

        void broke(ForwardStream exchange, String why);
    }

    private ForwardStream(ForwardLink.Sender sender, Events events) {
        this.sender = sender;
        this.events = events;
    }

    static ForwardStream open(Channel channel, ForwardLink.Sender sender, Events events) {
        ForwardStream exchange = new ForwardStream(sender, events);
        // Responses are delivered directly on the event loop, because none of their callbacks blocks.
        ForwardServiceGrpc.newStub(channel).withExecutor(Runnable::run).forward(exchange);
        return exchange;
    }

    @Override
    public void beforeStart(ClientCallStreamObserver<ForwardFrame> requests) {
        frames = requests;
        requests.setOnReadyHandler(events::ready);
    }

    /** Returns whether the stream is connected and can send a frame without buffering it. */
    boolean isReady() {
        ClientCallStreamObserver<ForwardFrame> open = frames;
        boolean ready = open != null && !ended && open.isReady();
        if (ready) {
            wasReady = true;
            readyNanos = System.nanoTime();
        }
        return ready;
    }

    boolean wasReady() {
        return wasReady;
    }

    /** Returns whether the peer has ever responded on this stream. */
    boolean wasAnswered() {
        return wasAnswered;
    }

    /** Sends the attempts as one frame. They must have been taken, and their deadlines must not have passed. */
    void send(List<CommandAttempt> attempts) {
        long now = System.nanoTime();
        ForwardFrame.Builder frame = ForwardFrame.newBuilder();
        if (!introduced) {
            introduced = true;
            frame.setClusterId(sender.clusterId()).setFrom(sender.nodeId());
        }
        for (CommandAttempt attempt : attempts) {
            long id = ++lastId;
            unanswered.put(id, new Sent(attempt, now));
            frame.addCommands(ForwardedCommand.newBuilder()
                    .setId(id)
                    .setSegment(attempt.segment())
                    .setCommandId(attempt.envelope().commandId())
                    .setCommand(UnsafeByteOperations.unsafeWrap(attempt.encoded()))
                    .setBudgetMs(TimeUnit.NANOSECONDS.toMillis(attempt.deadlineNanos() - now)));
        }
        frames().onNext(frame.build());
    }

    /** Returns the age of the oldest attempt in flight, or the time since the last response if that is shorter. */
    long silentNanos(long nowNanos) {
        long oldest = nowNanos;
        for (Sent sent : unanswered.values()) {
            oldest = Math.min(oldest, sent.nanos);
        }
        return nowNanos - Math.max(oldest, heardNanos);
    }

    /** Returns the time since the stream was last writable, or since it was opened if it never was. */
    long blockedNanos(long nowNanos) {
        return nowNanos - (wasReady ? readyNanos : openedNanos);
    }

    /** Cancels the stream. The listener is notified when gRPC has closed it. */
    void cancel(String why) {
        ended = true;
        frames().cancel(why, null);
    }

    /** Reports an unknown outcome for each attempt in flight. Called after the stream has ended. */
    void giveUp() {
        for (Long id : List.copyOf(unanswered.keySet())) {
            Sent sent = unanswered.remove(id);
            if (sent != null) {
                events.answered();
                sent.attempt.refused(SubmitRefusal.of(SubmitFailure.UNKNOWN));
            }
        }
    }

    @Override
    public void onNext(ForwardReply reply) {
        heardNanos = System.nanoTime();
        wasAnswered = true;
        for (ForwardedOutcome outcome : reply.getOutcomesList()) {
            Sent sent = unanswered.remove(outcome.getId());
            if (sent != null) {
                events.answered();
                answer(sent.attempt, outcome);
            }
        }
    }

    @Override
    public void onError(Throwable failure) {
        ended = true;
        events.broke(this, String.valueOf(failure.getMessage()));
    }

    @Override
    public void onCompleted() {
        ended = true;
        frames().onCompleted();
        events.broke(this, "The peer closed the stream");
    }

    private static void answer(CommandAttempt attempt, ForwardedOutcome outcome) {
        if (!outcome.getFailure().isEmpty()) {
            attempt.refused(refusal(outcome));
            return;
        }
        CommandResult decided;
        try {
            Token token = new Token(attempt.segment(), outcome.getIncarnation(), outcome.getSeq());
            decided = new CommandResult(OutcomeCodec.decode(outcome.getOutcome().asReadOnlyByteBuffer()), token);
        } catch (RuntimeException malformed) {
            LOG.atError()
                    .addKeyValue("segment", attempt.segment())
                    .setCause(malformed)
                    .log("Failed to decode the outcome of a forwarded command");
            attempt.refused(SubmitRefusal.of(SubmitFailure.UNKNOWN));
            return;
        }
        attempt.decided(decided);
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
