package io.nexus.statemachine.allocator.select;

import static io.nexus.statemachine.allocator.TestSegment.NO_MAC;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.allocator.TestSegment;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Envelope;
import io.nexus.statemachine.command.ExpiryCommand;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.SessionCommand;
import io.nexus.statemachine.model.AccessLine;
import io.nexus.statemachine.model.AllocPolicy;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.ExpiryLimits;
import io.nexus.statemachine.model.HoldPolicy;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.LeaseUsage.Binding;
import io.nexus.statemachine.model.LoginAttempt;
import io.nexus.statemachine.model.PoolOptions;
import io.nexus.statemachine.model.PoolTerms;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.ReportTiming;
import io.nexus.statemachine.model.SessionReport;
import io.nexus.statemachine.model.Thresholds;
import io.nexus.statemachine.rows.BlockSummaryRow;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * Simulates the subscribers of four BNGs in a pool with blocks of /27, and measures the share of leases that need host routes.
 * Each subscriber has a random home BNG, and connects by an allocation, an offer or a RADIUS login.
 */
final class BlockPopulation {
    private static final int BNGS = 4;
    private static final int NO_BNG = -1;
    private static final int DAY_HOURS = 24;
    private static final int OUTAGE_HOURS = 4;
    private static final long LEASE_SECONDS = 3 * 86_400;

    private final TestSegment segment = new TestSegment();
    private final List<Envelope> batch = new ArrayList<>();
    private final List<Subscriber> subscribers = new ArrayList<>();
    private final Map<Identity, SessionReport> stops = new HashMap<>();
    private final Map<Identity, Prefix> addresses = new HashMap<>();
    private final SplittableRandom random;
    private final int featureLevel;
    private int failed = NO_BNG;
    private int standby;

    private enum Access {
        ALLOCATION,
        OFFER,
        LOGIN
    }

    private record Subscriber(Identity identity, int home, Access access) {}

    BlockPopulation(long seed, int featureLevel, int poolLength, int size) {
        this.random = new SplittableRandom(seed);
        this.featureLevel = featureLevel;
        // These are the default terms without the history, which only costs memory here.
        PoolTerms terms = new PoolTerms(
                AllocPolicy.ROTATE,
                HoldPolicy.SOFT,
                PoolTerms.DEFAULT.holdSeconds(),
                0,
                0,
                60,
                0,
                0,
                false,
                Thresholds.NONE);
        segment.with(
                1,
                TestSegment.with(TestSegment.spec("10.0.0.0/" + poolLength, 32, 0), terms)
                        .withOptions(new PoolOptions(null, true).withBlockLength(27)));
        submit(new ExpiryCommand.SetLimits(ExpiryLimits.DEFAULT.at(featureLevel, false)));
        for (int i = 0; i < size; i++) {
            subscribers.add(connectNewSubscriber());
        }
        pass(60);
    }

    double hostRoutePercent() {
        assertThat(segment.engine.pool(1).allocated()).isEqualTo(subscribers.size());
        return 100.0 * BlockSummaryRow.of(segment.rows, 1).outsideLeases() / subscribers.size();
    }

    /** Replaces a random sixth of the subscribers by new ones, 18 times within the hold time. */
    void churnBurst() {
        for (int round = 0; round < 18; round++) {
            replace(subscribers.size() / 6);
            pass(180);
        }
    }

    /**
     * Returns the highest hourly {@link #hostRoutePercent} outside failovers. Every subscriber redials daily, and one is
     * replaced every hour. Each period has a {@link #churnBurst} and an outage of one BNG at random times. A failover ends a day
     * after its outage, when the last subscriber has redialled at its home BNG.
     */
    double worstPercentOf(int periods, int periodDays) {
        int periodHours = periodDays * DAY_HOURS;
        double worst = 0;
        for (int period = 0; period < periods; period++) {
            int burst = random.nextInt(periodHours);
            int outage = random.nextInt(periodHours - OUTAGE_HOURS - DAY_HOURS);
            for (int hour = 0; hour < periodHours; hour++) {
                if (hour == outage) {
                    failOver();
                } else if (hour == outage + OUTAGE_HOURS) {
                    failed = NO_BNG;
                }
                for (int i = hour % DAY_HOURS; i < subscribers.size(); i += DAY_HOURS) {
                    disconnect(subscribers.get(i));
                    connect(subscribers.get(i));
                }
                if (hour == burst) {
                    churnBurst();
                } else {
                    replace(1);
                    pass(3_600);
                }
                if (hour < outage || hour >= outage + OUTAGE_HOURS + DAY_HOURS) {
                    worst = Math.max(worst, hostRoutePercent());
                }
            }
            segment.restart();
        }
        segment.audit();
        return worst;
    }

    private void failOver() {
        failed = random.nextInt(BNGS);
        standby = (failed + random.nextInt(1, BNGS)) % BNGS;
        submit(new Command.ReleaseGateway(1, "bng-" + failed, 0, Command.ReleaseGateway.UNDIVIDED));
        pass(30);
        subscribers.stream().filter(subscriber -> subscriber.home == failed).forEach(this::connect);
    }

    private void replace(int count) {
        List<Integer> leaving = random.ints(0, subscribers.size())
                .distinct()
                .limit(count)
                .boxed()
                .toList();
        leaving.forEach(i -> disconnect(subscribers.get(i)));
        leaving.forEach(i -> subscribers.set(i, connectNewSubscriber()));
    }

    private Subscriber connectNewSubscriber() {
        Access access = List.of(Access.values()).get(random.nextInt(Access.values().length));
        Subscriber subscriber = new Subscriber(Identity.of("s" + segment.newId()), random.nextInt(BNGS), access);
        connect(subscriber);
        return subscriber;
    }

    private void connect(Subscriber subscriber) {
        String gateway = "bng-" + (subscriber.home == failed ? standby : subscriber.home);
        Attachment at = new Attachment(gateway, "");
        Command allocate = new Command.Allocate(1, subscriber.identity, NO_MAC, null, null, LEASE_SECONDS, at);
        switch (subscriber.access) {
            case ALLOCATION -> submit(allocate);
            case OFFER -> {
                submit(new Command.Offer(1, subscriber.identity, NO_MAC, null, 60, at));
                submit(allocate);
            }
            case LOGIN -> {
                long id = segment.newId();
                Binding binding = new Binding(AccessLine.UNKNOWN, 1, true, 0, 0);
                submit(new SessionCommand.Login(
                        allocate,
                        new LoginAttempt(
                                binding,
                                Bng.named(gateway),
                                "i" + id,
                                id,
                                id,
                                LEASE_SECONDS,
                                false,
                                featureLevel,
                                false,
                                List.of())));
                addresses.remove(subscriber.identity);
                stops.put(
                        subscriber.identity,
                        new SessionReport(
                                Set.of(SessionReport.Flag.STOP, SessionReport.Flag.HAS_TAGGED_LEASE),
                                subscriber.identity.subscriber(),
                                Bng.named(gateway),
                                AccessLine.UNKNOWN,
                                at,
                                "i" + id,
                                "",
                                id,
                                0,
                                segment.clock,
                                id,
                                new ReportTiming(0, 0, false, featureLevel)));
            }
        }
    }

    /** A RADIUS session ends by its Stop, because a release would leave its address suspect. */
    private void disconnect(Subscriber subscriber) {
        SessionReport stop = stops.remove(subscriber.identity);
        if (stop != null && !addresses.containsKey(subscriber.identity)) {
            applyBatch();
        }
        Prefix address = addresses.remove(subscriber.identity);
        submit(
                stop == null
                        ? new Command.Release(1, subscriber.identity, null, 0, "")
                        : new SessionCommand.Report(1, stop, List.of(address), -1, false, false, LEASE_SECONDS));
    }

    private void submit(Command command) {
        batch.add(new Envelope(segment.newId(), command));
    }

    /** A check of all rows after each batch would be too slow. */
    private void applyBatch() {
        for (Outcome outcome : segment.applyUnchecked(List.copyOf(batch)).outcomes()) {
            assertThat(outcome).isNotInstanceOf(Outcome.Rejected.class);
            if (outcome instanceof Outcome.Accepted accepted) {
                accepted.allocations().forEach(lease -> addresses.put(lease.holder(), lease.prefix()));
            }
        }
        batch.clear();
    }

    /** Applies the submitted commands and advances the clock. */
    private void pass(long seconds) {
        applyBatch();
        segment.pass(seconds);
        segment.engine.due(segment.clock, 10_000).forEach(this::submit);
    }
}
