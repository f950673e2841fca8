package io.nexus.server.simulation;

import io.nexus.cluster.error.Problem;
import io.nexus.server.simulation.Violation.Kind;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Starts the {@link ListingRun}s of one BNG, as the timer of {@code nexus bng sync --every} does. A second machine may run the same
 * timer, and a slow run delays no other, so runs overlap.
 */
final class ListingTimer {
    /** At the short periods, two tables fit into the two minutes for which a BNG may not list a new session. */
    private static final List<Integer> PERIOD_SECONDS = List.of(30, 45, 60, 90, 120, 300);

    /** The operator starts the first runs by hand, so that the pools get the promise soon. */
    private static final int FIRST_PERIOD_MILLIS = 30_000;

    private final Run run;
    private final EventLoop loop;
    private final SimulatedCluster cluster;
    private final RandomStream random;
    private final SessionListings listings;
    private final String label;
    private final ListingChannel channel;
    private final int periodMillis;
    private final int machines;
    private long pausedUntilMillis;
    private boolean hasTwoTables;

    /** @param label the name or address that only this BNG has */
    ListingTimer(Run run, SimulatedCluster cluster, String label, SessionListings listings) {
        this.run = run;
        this.loop = run.loop();
        this.cluster = cluster;
        this.random = run.random("timer of " + label);
        this.listings = listings;
        periodMillis = 1_000 * random.oneOf(PERIOD_SECONDS);
        machines = random.chance(0.3) ? 2 : 1;
        this.label = label;
        channel = new ListingChannel(run, cluster, random);
    }

    void start() {
        int first = random.between(0, FIRST_PERIOD_MILLIS);
        for (int machine = 0; machine < machines; machine++) {
            loop.after(first + machine * random.between(0, random.oneOf(List.of(500, periodMillis))), null, this::fire);
        }
    }

    void pause(long millis) {
        run.trace().reached(ListingScenario.TIMER_PAUSED);
        run.trace().log(null, () -> "the timer of " + label + " pauses for " + millis + " ms");
        pausedUntilMillis = loop.now() + millis;
    }

    /** True once every pool has shown that this BNG does not keep it from having the promise. A later restore does not change that. */
    boolean hasTwoTables() {
        hasTwoTables = hasTwoTables
                || cluster.pools().stream()
                        .map(pool -> cluster.optIn(pool, label))
                        .allMatch(row -> row != null && row.hasTwoTables());
        return hasTwoTables;
    }

    private void fire() {
        loop.after((hasTwoTables() ? periodMillis : FIRST_PERIOD_MILLIS) + random.between(0, 1_000), null, this::fire);
        if (loop.now() < pausedUntilMillis && !run.isHealed()) {
            return;
        }
        Listing listing = new Listing(loop.now());
        var unused = new ListingRun(run, cluster, channel, label, periodMillis / 1_000, listing)
                .start(() -> channel.awaitBng()
                        .thenRun(() -> listings.fill(listing))
                        .thenCompose(done -> channel.awaitBng()))
                .thenAccept(failure -> loop.after(0, null, () -> ended(listing, failure)));
    }

    /** A run may fail by an injected fault, or because a restore or a step of the clock has made its tokens invalid. */
    private void ended(Listing listing, @Nullable Problem failure) {
        listings.ended(listing, failure == null);
        if (failure != null
                && !new Answer(Map.of(), failure.reason()).isTransient()
                && !failure.message().contains("List the sessions again")) {
            run.finding(Kind.UNEXPECTED_ANSWER, null, null).report(label + " got " + failure.message());
        }
    }

    @Override
    public String toString() {
        return label + " lists every " + periodMillis / 1_000 + " s on " + machines + " machines, " + listings;
    }
}
