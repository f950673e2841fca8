package io.nexus.api.client.gateway;

import io.grpc.Status;
import io.nexus.api.client.NexusClient;
import io.nexus.api.client.NexusClientException;
import io.nexus.api.client.Outcome;
import io.nexus.api.client.call.Failure;
import io.nexus.api.v1.SessionEnd;
import io.nexus.api.v1.SyncGatewayRequest;
import io.nexus.api.v1.SyncGatewayResponse;
import io.nexus.api.v1.TablePage;
import io.nexus.api.v1.TablePageResult;
import io.nexus.api.v1.UnplacedSession;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Calls {@code SyncGateway} for one BNG. A <em>round</em> is a call without a page, followed by the table or the answer that
 * its response asks for. Rounds never overlap, and the timer pauses after each. Thread-safe.
 */
final class SyncLoop {
    static final String UPGRADE_REQUIRED = "UPGRADE_REQUIRED";
    static final String CLOSED_MESSAGE = "The gateway is closed.";

    private static final System.Logger LOG = System.getLogger(SyncingGateway.class.getName());
    private static final long PAUSE_MILLIS_MIN = 100;
    private static final long RETRY_MILLIS = 5_000;
    private static final long UNASKED_TABLE_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final NexusClient client;
    private final SyncGatewayRequest plainCall;
    private final SessionTable table;
    private final SyncingGateway.Listener listener;
    private final AtomicReference<CompletableFuture<?>> latestRound =
            new AtomicReference<>(CompletableFuture.completedFuture(true));
    private final AtomicLong rounds = new AtomicLong();
    private final AtomicLong leaks = new AtomicLong();

    // Only the current round uses these three fields.
    private final Set<SessionLease> toldToEnd = new HashSet<>();
    private long repairedLeaks;
    private long unaskedTableDueNanos = System.nanoTime();

    private volatile @Nullable String problem;
    private volatile boolean needsUpgrade;
    private volatile boolean hasOptedIn;
    private volatile boolean closed;

    SyncLoop(NexusClient client, String gatewayId, SessionTable table, SyncingGateway.Listener listener) {
        this.client = client;
        this.plainCall = SyncGatewayRequest.newBuilder()
                .setGatewayId(gatewayId)
                .setProcessId(UUID.randomUUID().toString())
                .build();
        this.table = table;
        this.listener = listener;
    }

    static <R> Outcome<R> upgradeRequired() {
        return new Outcome.Rejected<>(
                UPGRADE_REQUIRED,
                "",
                "A gateway that synchronizes needs feature level 4. Upgrade all nodes, and run `nexus upgrade finalize`.");
    }

    /** Runs a round after the current one, in place of the timer's next. Returns the outcome of its last call. */
    CompletableFuture<Outcome<SyncGatewayResponse>> runRound() {
        long number = rounds.incrementAndGet();
        CompletableFuture<Boolean> finished = new CompletableFuture<>();
        return latestRound
                .getAndSet(finished)
                .thenCompose(previous -> round())
                .whenComplete((outcome, thrown) -> {
                    long pause =
                            outcome instanceof Outcome.Success ? outcome.value().getNextCallMs() : RETRY_MILLIS;
                    client.later(
                            () -> runRoundUnlessReplaced(number), Duration.ofMillis(Math.max(PAUSE_MILLIS_MIN, pause)));
                    finished.complete(true);
                })
                .copy();
    }

    private void runRoundUnlessReplaced(long number) {
        if (!closed && number == rounds.get()) {
            var unused = runRound();
        }
    }

    private CompletableFuture<Outcome<SyncGatewayResponse>> round() {
        toldToEnd.clear();
        long leaksBeforeToken = leaks.get();
        return call(plainCall)
                .thenCompose(outcome -> outcome instanceof Outcome.Success
                        ? respond(outcome.value(), leaksBeforeToken)
                        : CompletableFuture.completedFuture(outcome))
                .thenApply(this::report);
    }

    private CompletableFuture<Outcome<SyncGatewayResponse>> respond(
            SyncGatewayResponse response, long leaksBeforeToken) {
        if (leaksBeforeToken > repairedLeaks && System.nanoTime() - unaskedTableDueNanos >= 0) {
            unaskedTableDueNanos = System.nanoTime() + UNASKED_TABLE_INTERVAL_NANOS;
        } else if (!response.getTableWanted()) {
            if (response.getAskedCount() == 0) {
                return CompletableFuture.completedFuture(new Outcome.Success<>(response));
            }
            TablePage answer = table.read(response.getTableToken(), response.getAskedList())
                    .next();
            if (answer.getLast()) { // An answer has one page, so the whole table replaces a longer one.
                return call(plainCall.toBuilder()
                        .setTable(answer.toBuilder().addAllAsked(response.getAskedList()))
                        .build());
            }
        }
        return send(table.read(response.getTableToken(), List.of())).whenComplete((outcome, thrown) -> {
            if (outcome instanceof Outcome.Success) {
                repairedLeaks = leaksBeforeToken;
            }
        });
    }

    private CompletableFuture<Outcome<SyncGatewayResponse>> send(TablePages pages) {
        TablePage page = pages.next();
        return call(plainCall.toBuilder().setTable(page).build())
                .thenCompose(outcome -> outcome instanceof Outcome.Success && !page.getLast()
                        ? send(pages)
                        : CompletableFuture.completedFuture(outcome));
    }

    private CompletableFuture<Outcome<SyncGatewayResponse>> call(SyncGatewayRequest request) {
        if (closed) {
            return CompletableFuture.completedFuture(
                    new Outcome.NotDone<>(Failure.CLIENT_CLOSED, CLOSED_MESSAGE, Optional.empty()));
        }
        long startedBefore = table.started();
        CompletableFuture<SyncGatewayResponse> call = client.syncGateway(request)
                .whenComplete((response, thrown) -> {
                    needsUpgrade = thrown instanceof NexusClientException failure
                            && (failure.reason().equals(UPGRADE_REQUIRED)
                                    || failure.code() == Status.Code.UNIMPLEMENTED);
                    if (needsUpgrade) {
                        hasOptedIn = false;
                    } else if (thrown == null) {
                        hasOptedIn = true;
                        logUnplaced(response.getResult());
                        for (SessionEnd end : response.getEndList()) {
                            table.named(end, startedBefore).forEach(lease -> tellToEnd(lease, end.getReason()));
                        }
                    }
                });
        return Outcome.of(call).thenApply(outcome -> needsUpgrade ? upgradeRequired() : outcome);
    }

    private void logUnplaced(TablePageResult result) {
        if (result.getUnplacedSessionsCount() > 0) {
            UnplacedSession first = result.getUnplacedSessions(0);
            LOG.log(
                    Level.WARNING,
                    "Nexus could not place %d of the sessions in a page of %s, such as that of %s on %s (%s), so the table does not keep their addresses."
                            .formatted(
                                    result.getUnplaced(),
                                    plainCall.getGatewayId(),
                                    first.getSubscriberId(),
                                    first.getIp(),
                                    first.getReason()));
        }
    }

    private void tellToEnd(SessionLease lease, String reason) {
        try {
            if (!closed && toldToEnd.add(lease)) {
                listener.endSession(lease, reason);
            }
        } catch (RuntimeException e) {
            LOG.log(Level.WARNING, "The listener failed to end the session on " + lease + ".", e);
        }
    }

    private Outcome<SyncGatewayResponse> report(Outcome<SyncGatewayResponse> outcome) {
        String text = outcome.fold(
                        response -> "",
                        rejected -> rejected.reason() + " " + rejected.message(),
                        notDone -> notDone.reason() + " " + notDone.message(),
                        unknown -> unknown.reason() + " " + unknown.message())
                .strip();
        if (!text.isEmpty() && !text.equals(problem) && !closed) {
            LOG.log(Level.WARNING, plainCall.getGatewayId() + " cannot synchronize: " + text);
        }
        problem = text.isEmpty() ? null : text;
        return outcome;
    }

    /** Notes that the cluster may have a lease without a session, which a table has to end. */
    void noteLeak() {
        leaks.incrementAndGet();
    }

    Optional<String> problem() {
        return Optional.ofNullable(problem);
    }

    boolean needsUpgrade() {
        return needsUpgrade;
    }

    boolean hasOptedIn() {
        return hasOptedIn;
    }

    boolean isClosed() {
        return closed;
    }

    void close() {
        closed = true;
    }
}
