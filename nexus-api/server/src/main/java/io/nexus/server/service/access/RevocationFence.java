package io.nexus.server.service.access;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.cluster.membership.PeerReport;
import io.nexus.cluster.raft.Author;
import io.nexus.cluster.raft.SubmitFailure;
import io.nexus.statemachine.model.Credential;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a credential that has <em>ended</em>, by revocation or expiry, from writing. The node that performs a write asks
 * the fence: the leader of a Raft group, or the receiving node for a record.
 *
 * <p>A change of a credential is acknowledged only when every node has applied it, or {@link #CURRENT} after its commit.
 * A node whose catalogue is at most that stale therefore knows every acknowledged change. A node with a staler one:
 *
 * <ul>
 *   <li>also refuses the credentials that any peer reports as ended in its heartbeat replies;
 *   <li>refuses administrative writes;
 *   <li>refuses all writes that have a credential once the staleness is unknown or exceeds {@code security.revocation_window}.
 * </ul>
 *
 * <p>The meta group's leader has applied every earlier entry, so it needs none of these rules. Thread-safe; never blocks.
 */
public final class RevocationFence implements Author.Check {
    /** The staleness up to which a node knows every acknowledged change of a credential. */
    static final Duration CURRENT = Duration.ofSeconds(3);

    /** Peers report an ended credential for this much longer than the window, because clocks differ. */
    private static final Duration REPORT_MARGIN = Duration.ofMinutes(5);

    private static final Executor NEXT_POLL =
            CompletableFuture.delayedExecutor(50, TimeUnit.MILLISECONDS, Runnable::run);

    private final Sources sources;
    private final Duration window;

    private volatile Ends ends = new Ends(List.of(), Map.of());

    /**
     * What the node knows.
     *
     * @param stalenessMillis the staleness of the local catalogue; -1 if unknown
     * @param reports the latest heartbeat reply of each peer
     * @param clock the cluster's time
     */
    public record Sources(
            Supplier<List<Credential>> credentials,
            LongSupplier stalenessMillis,
            Supplier<List<PeerReport>> reports,
            InstantSource clock,
            LongSupplier nanos) {}

    /** The end times of the credentials that have one, by credential id. */
    private record Ends(List<Credential> source, Map<Long, End> byId) {}

    private record End(long millis, boolean isRevocation) {
        boolean hasPassed(long nowMillis) {
            return isRevocation || nowMillis >= millis;
        }
    }

    public RevocationFence(Sources sources, Duration window) {
        this.sources = sources;
        this.window = window;
    }

    @Override
    public @Nullable SubmitFailure failure(Author author, int segment) {
        return segment != META_SEGMENT
                ? failure(author)
                : hasEndedLocally(author.credentialId()) ? SubmitFailure.CREDENTIAL_ENDED : null;
    }

    private @Nullable SubmitFailure failure(Author author) {
        if (author.credentialId() == 0) {
            return null;
        }
        // Read the staleness first, so that the credentials are at least as new.
        long stalenessMillis = sources.stalenessMillis().getAsLong();
        if (hasEndedLocally(author.credentialId())) {
            return SubmitFailure.CREDENTIAL_ENDED;
        }
        if (isCurrent(stalenessMillis)) {
            return null;
        }
        if (isReportedEnded(author.credentialId())) {
            return SubmitFailure.CREDENTIAL_ENDED;
        }
        return !author.isAdministrative() && isWithinWindow(stalenessMillis)
                ? null
                : SubmitFailure.CREDENTIAL_UNCONFIRMED;
    }

    /** Returns whether this node's catalogue is stale, and a peer reports that the credential has ended. */
    boolean hasEndedElsewhere(Credential credential) {
        // Every call comes here, and the staleness costs more than the reports.
        return isReportedEnded(Author.idOf(credential))
                && !isCurrent(sources.stalenessMillis().getAsLong());
    }

    /** Completes when the author may write a record. It waits up to {@link #CURRENT} for a stale catalogue to catch up. */
    CompletableFuture<Void> confirm(Author author, long deadlineNanos) {
        long now = sources.nanos().getAsLong();
        return poll(author, now + Math.min(CURRENT.toNanos(), (deadlineNanos - now) / 2));
    }

    private CompletableFuture<Void> poll(Author author, long untilNanos) {
        SubmitFailure failure = failure(author);
        if (failure == null) {
            return CompletableFuture.completedFuture(null);
        }
        return failure == SubmitFailure.CREDENTIAL_UNCONFIRMED
                        && sources.nanos().getAsLong() - untilNanos < 0
                ? CompletableFuture.runAsync(() -> {}, NEXT_POLL).thenCompose(elapsed -> poll(author, untilNanos))
                : CompletableFuture.failedFuture(
                        Author.problem(failure, "This node").exception());
    }

    /** Returns the ids of the ended credentials that a peer within its window may not know of. */
    public List<Long> recentlyEnded() {
        long now = sources.clock().millis();
        long since = now - window.plus(REPORT_MARGIN).toMillis();
        return ends().entrySet().stream()
                .filter(entry ->
                        entry.getValue().hasPassed(now) && entry.getValue().millis() >= since)
                .map(Map.Entry::getKey)
                .toList();
    }

    private static boolean isCurrent(long stalenessMillis) {
        return stalenessMillis >= 0 && stalenessMillis <= CURRENT.toMillis();
    }

    private boolean isWithinWindow(long stalenessMillis) {
        return stalenessMillis >= 0 && stalenessMillis <= window.toMillis();
    }

    private boolean hasEndedLocally(long credentialId) {
        End end = credentialId == 0 ? null : ends().get(credentialId);
        return end != null && end.hasPassed(sources.clock().millis());
    }

    private boolean isReportedEnded(long credentialId) {
        for (PeerReport report : sources.reports().get()) {
            if (report.endedCredentials().contains(credentialId)) {
                return true;
            }
        }
        return false;
    }

    @SuppressWarnings("ReferenceEquality") // the source returns the same list until a credential changes
    private Map<Long, End> ends() {
        List<Credential> credentials = sources.credentials().get();
        Ends known = ends;
        if (known.source() != credentials) {
            Map<Long, End> byId = new HashMap<>();
            for (Credential credential : credentials) {
                if (credential.isRevoked()) {
                    byId.put(Author.idOf(credential), new End(credential.revokedMillis(), true));
                } else if (credential.expiresMillis() != 0) {
                    byId.put(Author.idOf(credential), new End(credential.expiresMillis(), false));
                }
            }
            known = new Ends(credentials, byId);
            ends = known;
        }
        return known.byId();
    }
}
