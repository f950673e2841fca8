package io.nexus.server.service.events;

import io.grpc.stub.StreamObserver;
import io.nexus.cluster.common.concurrent.Threads;
import io.nexus.cluster.peer.v1.CallerLimits;
import io.nexus.cluster.peer.v1.JournalEntries;
import io.nexus.cluster.peer.v1.JournalQuery;
import io.nexus.cluster.peer.v1.JournalServiceGrpc;
import io.nexus.server.service.access.Scope;
import io.nexus.statemachine.model.Credential;
import io.nexus.statemachine.model.Grants;
import java.nio.file.Path;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves this node's events and refusals to the other nodes, and runs the background work that records and saves them.
 * Thread-safe.
 */
public final class Journal extends JournalServiceGrpc.JournalServiceImplBase implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Journal.class);
    private static final long UPDATE_MILLIS = 200;
    private static final long OBSERVE_MILLIS = 1_000;
    private static final long SAVE_MILLIS = 2_000;
    private static final long CLOSE_TIMEOUT_SECONDS = 2;

    private final String selfId;
    private final EventTable events;
    private final RefusalTable refusals;
    private final Function<Credential.Limits, Scope> scopes;
    private final ScheduledExecutorService recorder = Threads.daemons("journal").scheduler();
    /** A stalled disk blocks only this thread, so the stall itself is still recorded. */
    private final ScheduledExecutorService writer =
            Threads.daemons("journal-writer").scheduler();

    private volatile Runnable lastTask = () -> {};

    public Journal(String selfId, EventTable events, RefusalTable refusals, Function<Credential.Limits, Scope> scopes) {
        this.selfId = selfId;
        this.events = events;
        this.refusals = refusals;
        this.scopes = scopes;
    }

    /**
     * Loads the saved events, which blocks on disk, and starts the background work.
     *
     * @param hasJoined tells whether this node is in a cluster
     */
    public void start(Path path, ClusterObserver observer, BooleanSupplier hasJoined) {
        EventFile file = new EventFile(path);
        events.load(file.read());
        Runnable save = () -> {
            if (events.takeUnsaved()) {
                file.write(events.all());
            }
        };
        lastTask = () -> {
            observer.stopping();
            save.run();
        };
        repeat(recorder, UPDATE_MILLIS, refusals::update);
        repeat(recorder, UPDATE_MILLIS, events::update);
        repeat(recorder, OBSERVE_MILLIS, () -> {
            if (hasJoined.getAsBoolean()) {
                observer.observe();
            }
        });
        repeat(writer, SAVE_MILLIS, save);
    }

    private static void repeat(ScheduledExecutorService executor, long millis, Runnable task) {
        Runnable guarded = () -> {
            try {
                task.run();
            } catch (RuntimeException e) {
                LOG.atWarn().setCause(e).log("Failed to record events or refusals; the next round will retry");
            }
        };
        ScheduledFuture<?> unused = executor.scheduleWithFixedDelay(guarded, millis, millis, TimeUnit.MILLISECONDS);
    }

    @Override
    public void readJournal(JournalQuery query, StreamObserver<JournalEntries> observer) {
        observer.onNext(read(query));
        observer.onCompleted();
    }

    JournalEntries read(JournalQuery query) {
        CallerLimits limits = query.getCaller();
        Scope reader = scopes.apply(new Credential.Limits(
                limits.getPoolsList(), limits.getSpacesList(), limits.getIspsList(), Grants.NONE, ""));
        JournalEntries.Builder entries = JournalEntries.newBuilder().setNodeId(selfId);
        if (query.hasEvents()) {
            entries.addAllEvents(events.read(query.getEvents(), reader));
        } else if (query.hasRefusals()) {
            entries.addAllRefusals(refusals.read(query.getRefusals(), reader));
        }
        return entries.build();
    }

    /** Records the shutdown and saves the events. It waits at most two seconds for the disk. */
    @Override
    public void close() {
        recorder.shutdownNow();
        if (!writer.isShutdown()) {
            writer.execute(lastTask);
            writer.shutdown();
            Threads.awaitTermination(writer, CLOSE_TIMEOUT_SECONDS, "journal-writer");
        }
    }
}
