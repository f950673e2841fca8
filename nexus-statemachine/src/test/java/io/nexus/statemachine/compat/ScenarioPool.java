package io.nexus.statemachine.compat;

import static io.nexus.statemachine.compat.LineComponent.MAC;

import io.nexus.statemachine.allocator.SegmentWorkload;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.ExpiryCommand;
import io.nexus.statemachine.command.LearningCommand;
import io.nexus.statemachine.command.SyncCommand;
import io.nexus.statemachine.model.AddressRange;
import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.PoolSpecBuilder;
import io.nexus.statemachine.model.PoolTerms;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.rows.RowKeys;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;

/**
 * The small pool of a scenario for claims, tables or listings, with the commands that concern the whole pool.
 *
 * <p>A scenario sends the requests of a BNG through {@code ApiSession}, its session tables through {@code SyncingBng}, and the steps of
 * {@code nexus bng sync} through {@code Listing}.
 */
final class ScenarioPool {
    /** The address that the sessions of a scenario use, unless it gives them another. */
    static final Prefix ADDRESS = PoolSpecs.prefix("10.0.0.50");

    static final Prefix OTHER_ADDRESS = PoolSpecs.prefix("10.0.0.51");
    static final int TTL_SECONDS = 120;

    /** The value of {@code silent_bng_max}. It is short, so that a log reaches it with a few entries. */
    static final int SILENCE_SECONDS = 600;

    private final CommandScript script;
    private PoolEntry entry;
    private long lossId;

    /** Opens the pool, and leaves the segment at its feature level. */
    ScenarioPool(CommandScript script, int instance, PoolSpec spec) {
        this.script = script;
        entry = new PoolEntry(spec, instance, SegmentWorkload.SEGMENT);
        script.accept(new Command.OpenPool(entry));
    }

    static PoolSpec spec(String addresses, int ttlSeconds) {
        return PoolSpecs.pool("q", addresses, PoolSpec.DEFAULT_SPACE, 32, ttlSeconds, PoolTerms.DEFAULT);
    }

    /** Opens 10.0.0.48/29 in a segment of the highest feature level. */
    static ScenarioPool open(Scenario s) {
        return open(s, TTL_SECONDS);
    }

    static ScenarioPool open(Scenario s, int ttlSeconds) {
        return open(s, spec("10.0.0.48/29", ttlSeconds));
    }

    static ScenarioPool open(Scenario s, PoolSpec spec) {
        ScenarioPool pool = new ScenarioPool(s.script(), Scenario.POOL + 1, spec);
        pool.setLimits(SILENCE_SECONDS, 0);
        return pool;
    }

    CommandScript script() {
        return script;
    }

    int instance() {
        return entry.instance();
    }

    /** Returns jane's session at bng-1, which renews its leases. */
    ApiSession renewingSession() {
        return new ApiSession(this);
    }

    /** Returns jane's session at bng-1, whose requests say that it synchronizes. */
    ApiSession syncingSession() {
        ApiSession session = new ApiSession(this);
        session.synchronizes = true;
        return session;
    }

    /** Returns jane's RADIUS session s1 at bng-1, whose login asks for {@link #ADDRESS}. */
    RadiusSession radiusSession() {
        RadiusSession session = new RadiusSession(script, instance(), "jane", "s1");
        session.set(MAC, 1);
        session.requested = ADDRESS;
        session.addresses = List.of(ADDRESS);
        return session;
    }

    /** Also raises the segment to the highest feature level, from which it records claims. */
    void setLimits(int silenceSeconds, int graceSeconds) {
        script.accept(HighestLevels.setLimits(1_000L * silenceSeconds, 1_000L * graceSeconds, false));
    }

    /** Makes the pool distrust its present rows, as a forced recovery does, with a pause of a second before and after. */
    void loseWrites() {
        script.advanceClock(1_000);
        beginLearning();
        script.advanceClock(1_000);
    }

    void beginLearning() {
        lossId = script.lastCommandId();
        script.accept(new LearningCommand.Begin(instance(), lossId, 0, 0, 0));
    }

    /** Makes the pool wait for ten more seconds after the same loss. */
    void prolongLearning() {
        script.accept(new LearningCommand.Begin(instance(), lossId, 10_000, 0, 0));
    }

    /** Like {@link #loseWrites}, but the rows come from a backup, so their claims lose their positions in the log. */
    void restore() {
        PoolBackup backup = backUpForNewInstance();
        script.advanceClock(1_000);
        backup.restore(entry, this::beginLearning);
        script.advanceClock(1_000);
    }

    /** The pool grants addresses again, but still distrusts the rows from before the loss. */
    void endLearning() {
        script.apply(new LearningCommand.End(instance(), false));
    }

    /** The pool trusts all its rows again. */
    void endDistrust() {
        script.apply(new LearningCommand.End(instance(), true));
    }

    /** Restores the pool with its generation floor at the limit, so that no further lease can begin. It loses no writes. */
    void useUpGenerations() {
        PoolBackup backup = backUpForNewInstance();
        backup.restore(entry, Integer.MAX_VALUE - 3, () -> {});
    }

    private PoolBackup backUpForNewInstance() {
        PoolBackup backup = new PoolBackup(script, entry);
        entry = new PoolEntry(entry.spec(), instance() + 10, entry.segment());
        return backup;
    }

    /** Lets a RADIUS session of a third user report a prefix that is wider than its lease, and that covers {@link #ADDRESS}. */
    void reportWidePrefix() {
        RadiusSession router = radiusSession().next("router");
        router.holder = Identity.of("router");
        router.addresses = List.of(PoolSpecs.prefix("10.0.0.54"), PoolSpecs.prefix("10.0.0.48/29"));
        router.update();
    }

    void reserveFor(String subscriber) {
        script.apply(new Command.Reserve(instance(), ADDRESS, Claimant.subscriber(subscriber)));
    }

    /** Begins a shrink that removes {@link #ADDRESS}. */
    void beginShrink() {
        entry = entry.changed(entry.spec().shrinkingTo(PoolSpecs.prefix("10.0.0.52/30")));
        script.apply(new Command.OpenPool(entry));
    }

    /** Widens the pool. The listers are the BNGs of whose unplaced sessions the node knows. */
    void grow(String cidr, List<SyncCommand.Lister> listers) {
        entry = entry.changed(spec(cidr, TTL_SECONDS).after(entry.spec()));
        script.apply(
                listers.isEmpty() ? new Command.OpenPool(entry) : new SyncCommand.OpenPoolAwaiting(entry, listers));
    }

    void exclude(Prefix address) {
        PoolSpec spec = entry.spec();
        entry = entry.changed(new PoolSpecBuilder(
                        spec.id(),
                        spec.space(),
                        spec.cidr(),
                        spec.unitLength(),
                        null,
                        List.of(AddressRange.of(address)),
                        List.of(),
                        spec.defaultTtlSeconds(),
                        Map.of())
                .terms(spec.terms())
                .build()
                .after(spec));
        script.accept(new Command.OpenPool(entry));
    }

    void seal() {
        script.apply(new Command.SealPool(instance()));
    }

    void releaseSuspects() {
        script.apply(new ExpiryCommand.ReleaseSuspects(instance(), false));
    }

    /** Advances the clock, and then proposes the expiry of every unit with a row, whether or not it is due. */
    void expireAfter(int seconds) {
        script.advanceClock(1_000L * seconds);
        LongStream.Builder units = LongStream.builder();
        script.rows().scan(RowKeys.allocationsOf(instance()), (key, value) -> units.add(RowKeys.unit(key)));
        script.apply(new Command.Expire(instance(), units.build().toArray()));
    }

    /** Steps the log's clock forward, as a leader does whose wall clock has jumped. */
    void stepClock(int seconds) {
        long from = script.nowMillis();
        script.advanceClock(1_000L * seconds);
        script.apply(new ExpiryCommand.SkipTime(from));
    }
}
