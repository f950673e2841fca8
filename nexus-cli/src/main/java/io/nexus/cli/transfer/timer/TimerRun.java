package io.nexus.cli.transfer.timer;

import io.nexus.api.client.ClientSecurity;
import io.nexus.api.client.ClientSettings;
import io.nexus.api.client.NexusClient;
import io.nexus.api.client.NexusClientException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.transfer.listing.BngSyncResult;
import io.nexus.cli.transfer.listing.BngSyncRun;
import io.nexus.cli.transfer.listing.ListingClient;
import io.nexus.cli.transfer.listing.ListingCommand;
import io.nexus.cli.transfer.listing.SessionListing;
import io.nexus.cli.transfer.timer.TimerConfig.Bng;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Sends one table of every BNG. Each BNG has its own thread and all share one deadline, so a BNG that hangs delays no other. */
public final class TimerRun {
    private static final Duration ATTEMPT_TIMEOUT_MAX = Duration.ofSeconds(10);

    /** The time in which the interrupted threads kill their commands. */
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(1);

    private final TimerConfig config;
    private final Duration limit;
    private final ClientSettings settings;

    public TimerRun(TimerConfig config, List<String> servers, ClientSecurity security) {
        this.config = config;
        this.limit = TimerConfig.runLimit(config.period());
        // Nobody waits for this command, so a slow cluster gets much more time than an interactive command gives it. A
        // call still
        // fails early enough for a second try, and for a result that names the cause.
        Duration callTimeout = limit.dividedBy(3);
        Duration attemptTimeout = callTimeout.dividedBy(2);
        this.settings = ClientSettings.only(servers, callTimeout)
                .withAttemptTimeout(
                        attemptTimeout.compareTo(ATTEMPT_TIMEOUT_MAX) < 0 ? attemptTimeout : ATTEMPT_TIMEOUT_MAX)
                .withSecurity(security);
    }

    /** Blocks until every BNG has a result, and returns them. The listener gets each result at once, on the calling thread. */
    public List<BngOutcome> run(Consumer<BngOutcome> listener) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + limit.toNanos();
        List<BngOutcome> outcomes = new ArrayList<>();
        ExecutorService threads = Executors.newCachedThreadPool(task -> {
            Thread thread = new Thread(task, "bng-sync");
            thread.setDaemon(true);
            return thread;
        });
        try (NexusClient client = new NexusClient(settings)) {
            ListingClient listings = new ListingClient(client);
            CompletionService<BngSyncResult> finished = new ExecutorCompletionService<>(threads);
            IdentityHashMap<Future<BngSyncResult>, Bng> running = new IdentityHashMap<>();
            config.bngs().forEach(bng -> running.put(finished.submit(() -> syncWithRetry(listings, bng)), bng));
            while (!running.isEmpty()) {
                Future<BngSyncResult> next = finished.poll(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
                Future<BngSyncResult> reported =
                        next != null ? next : running.keySet().iterator().next();
                Bng bng = running.remove(reported);
                if (bng != null) { // otherwise it has finished after it was reported as late
                    BngOutcome outcome = next != null ? outcome(bng, next) : BngOutcome.late(bng, limit);
                    outcomes.add(outcome);
                    listener.accept(outcome);
                }
            }
        } finally {
            threads.shutdownNow();
            threads.awaitTermination(STOP_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
        }
        return outcomes;
    }

    private static BngOutcome outcome(Bng bng, Future<BngSyncResult> finished) throws InterruptedException {
        try {
            return BngOutcome.of(bng, finished.get());
        } catch (ExecutionException e) {
            return BngOutcome.failed(bng, Objects.requireNonNullElse(e.getCause(), e));
        }
    }

    /** The client retries each call. If one still fails for a passing reason, the run begins once more, with a new listing. */
    private BngSyncResult syncWithRetry(ListingClient client, Bng bng) throws IOException, InterruptedException {
        try {
            return sync(client, bng);
        } catch (NexusClientException e) {
            ExitCode code = ExitCode.of(e);
            if (code != ExitCode.UNAVAILABLE && code != ExitCode.UNKNOWN) {
                throw e;
            }
            return sync(client, bng);
        }
    }

    private BngSyncResult sync(ListingClient client, Bng bng) throws IOException, InterruptedException {
        BngSyncRun.Options options =
                new BngSyncRun.Options(bng.name(), bng.poolIds(), bng.space(), true, true, false, (int)
                        config.period().toSeconds());
        ListingCommand command =
                ListingCommand.unattended(bng.command(), bng.commandTimeout().toSeconds(), bng.endText());
        // Only a run that applies nothing gives warnings.
        return new BngSyncRun(client, options, warning -> {})
                .run(() -> 0, () -> new SessionListing(new ByteArrayInputStream(command.run())));
    }
}
