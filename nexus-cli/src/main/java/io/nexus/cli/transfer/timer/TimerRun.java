package io.nexus.cli.transfer.timer;

import io.nexus.api.client.ClientSecurity;
import io.nexus.api.client.ClientSettings;
import io.nexus.api.client.NexusClient;
import io.nexus.api.client.NexusClientException;
import io.nexus.cli.common.CommandException;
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
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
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
            List<CompletableFuture<Void>> reports = new ArrayList<>();
            CompletionService<BngOutcome> finished = new ExecutorCompletionService<>(threads);
            IdentityHashMap<Future<BngOutcome>, Bng> running = new IdentityHashMap<>();
            config.bngs().forEach(bng -> running.put(finished.submit(() -> syncWithRetry(listings, bng)), bng));
            while (!running.isEmpty()) {
                Future<BngOutcome> next = finished.poll(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
                Future<BngOutcome> reported =
                        next != null ? next : running.keySet().iterator().next();
                Bng bng = running.remove(reported);
                if (bng != null) { // otherwise it has finished after it was reported as late
                    BngOutcome outcome = next != null ? outcome(bng, next) : BngOutcome.late(bng, limit);
                    outcomes.add(outcome);
                    listener.accept(outcome);
                    if (outcome.isFailure()) {
                        reports.add(listings.reportFailure(options(bng), outcome.failure()));
                    }
                }
            }
            threads.shutdownNow(); // a late BNG must not go on while the reports are awaited
            ListingClient.awaitReports(reports);
        } finally {
            threads.shutdownNow();
            threads.awaitTermination(STOP_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
        }
        return outcomes;
    }

    private static BngOutcome outcome(Bng bng, Future<BngOutcome> finished) throws InterruptedException {
        try {
            return finished.get();
        } catch (ExecutionException e) {
            return BngOutcome.failed(bng, Objects.requireNonNullElse(e.getCause(), e));
        }
    }

    /** The client retries each call. If one still fails for a passing reason, the run begins once more, with a new listing. */
    private BngOutcome syncWithRetry(ListingClient client, Bng bng) throws IOException, InterruptedException {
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

    private BngSyncRun.Options options(Bng bng) {
        return new BngSyncRun.Options(bng.name(), bng.poolIds(), bng.space(), true, true, false, (int)
                config.period().toSeconds());
    }

    /** Returns the pools of the BNG's other entries. The file's check cannot see whether a pool group makes two entries overlap. */
    private Set<String> poolsOfOtherEntries(ListingClient client, Bng bng) {
        Set<String> others = new HashSet<>();
        for (Bng other : config.bngs()) {
            if (other.name().equals(bng.name()) && !other.equals(bng)) {
                for (String name : other.poolIds()) {
                    others.addAll(client.poolsCalled(name, other.space()));
                }
            }
        }
        List<String> shared = client.resolve(bng.poolIds(), bng.space()).stream()
                .filter(others::contains)
                .toList();
        if (!shared.isEmpty()) {
            throw new CommandException(
                    ExitCode.USAGE,
                    "Another entry of this BNG also covers " + String.join(", ", shared)
                            + ". Give the entries different pools, because each session table would otherwise end the sessions of the other.");
        }
        return others;
    }

    private BngOutcome sync(ListingClient client, Bng bng) throws IOException, InterruptedException {
        Set<String> ofOtherEntries = poolsOfOtherEntries(client, bng);
        ListingCommand command =
                ListingCommand.unattended(bng.command(), bng.commandTimeout().toSeconds(), bng.endText());
        // Only a run that applies nothing gives warnings.
        BngSyncResult result = new BngSyncRun(client, options(bng), warning -> {})
                .run(() -> 0, () -> new SessionListing(new ByteArrayInputStream(command.run())));
        return BngOutcome.of(bng, result, ofOtherEntries);
    }
}
