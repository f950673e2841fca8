package io.nexus.server.radius.report;

import com.google.protobuf.ByteString;
import io.nexus.api.v1.RadiusBngCounts;
import io.nexus.api.v1.RadiusConflict;
import io.nexus.api.v1.RadiusConflictParty;
import io.nexus.api.v1.RadiusDrops;
import io.nexus.api.v1.RadiusSender;
import io.nexus.cluster.peer.v1.NodeCounters;
import io.nexus.cluster.peer.v1.UncoveredBlock;
import io.nexus.statemachine.model.AddressConflict;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.RadiusAttribute;
import java.time.Duration;
import java.time.InstantSource;
import java.util.BitSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;

/** Counts this node's RADIUS traffic in memory, in bounded tables. Thread-safe; does no I/O. */
public final class RadiusCounters {
    static final int SOURCES_MAX = 8;
    private static final int FAILURE_CHARS_MAX = 200;

    private final InstantSource clock;
    private final AllocatorCounters allocators;
    private final MissingAttributes missingAttributes;
    private final long startedNanos;
    private final LongSupplier nanos;
    private final BoundedTable<String, BngRow> bngs = new BoundedTable<>(BngRow::new);
    private final BoundedTable<String, SenderRow> senders = new BoundedTable<>(SenderRow::new);
    /** Anyone can forge a source address, so senders without an authentic packet must not evict the others. */
    private final BoundedTable<String, SenderRow> unknownSenders = new BoundedTable<>(SenderRow::new);

    private final BoundedTable<BlockKey, BitSet> uncovered = new BoundedTable<>(BitSet::new);
    private final BoundedTable<ConflictKey, Boolean> conflicts = new BoundedTable<>(() -> true, ConflictKey::poolId);

    private volatile BiConsumer<String, AddressConflict> conflictListener = (poolId, conflict) -> {};
    private volatile RestartListener restartListener = (pool, bng, leases) -> {};

    /** Hears how many leases of a pool an Accounting-On or Accounting-Off has ended. It must not block. */
    public interface RestartListener {
        void restarted(PoolEntry pool, Bng bng, long leases);
    }

    private static final class BngRow {
        final Set<String> sources = new TreeSet<>();
        final EventCounter reports = new EventCounter();
        final EventCounter interimUpdates = new EventCounter();
        final EventCounter firstSeenInInterim = new EventCounter();
        final EventCounter unrecorded = new EventCounter();
        String lastFailure = "";
    }

    private static final class SenderRow {
        final EventCounter packets = new EventCounter();
        final Map<String, EventCounter> dropsByCause = new TreeMap<>();
    }

    private record BlockKey(String bng, String space, RadiusAttribute attribute, Prefix firstUnit) {}

    private record ConflictKey(String poolId, AddressConflict conflict, boolean isRefusedReclaim) {}

    /**
     * Starts to count.
     *
     * @param clock the lease clock
     * @param nanos measures the uptime, because the lease clock may be set after the start
     */
    public RadiusCounters(InstantSource clock, LongSupplier nanos) {
        this.clock = clock;
        this.nanos = nanos;
        startedNanos = nanos.getAsLong();
        allocators = new AllocatorCounters(clock);
        missingAttributes = new MissingAttributes(clock);
    }

    public MissingAttributes missingAttributes() {
        return missingAttributes;
    }

    public AllocatorCounters allocators() {
        return allocators;
    }

    /** Sets the only listener, which gets the pool id of each reported conflict. It must not block. */
    public void onConflict(BiConsumer<String, AddressConflict> listener) {
        conflictListener = listener;
    }

    /** Sets the only listener for restarts. */
    public void onRestart(RestartListener listener) {
        restartListener = listener;
    }

    /** Passes a restart on to the listener. */
    public void restarted(PoolEntry pool, Bng bng, long leases) {
        restartListener.restarted(pool, bng, leases);
    }

    /** Counts an authentic UDP request. */
    public void received(String sender) {
        long now = clock.millis();
        senders.update(sender, now, row -> row.packets.add(now));
    }

    public void dropped(String sender, String cause) {
        long now = clock.millis();
        (senders.contains(sender) ? senders : unknownSenders)
                .update(
                        sender,
                        now,
                        row -> row.dropsByCause
                                .computeIfAbsent(cause, added -> new EventCounter())
                                .add(now));
    }

    /** Counts a Start, Interim-Update or Stop. */
    void reported(Bng bng, boolean isInterimUpdate) {
        long now = clock.millis();
        bngs.update(name(bng), now, row -> {
            row.reports.add(now);
            if (isInterimUpdate) {
                row.interimUpdates.add(now);
            }
            if (!bng.source().isEmpty() && row.sources.size() < SOURCES_MAX) {
                row.sources.add(bng.source());
            }
        });
    }

    void firstSeenInInterim(Bng bng) {
        long now = clock.millis();
        bngs.update(name(bng), now, row -> row.firstSeenInInterim.add(now));
    }

    void unrecorded(Bng bng, String cause) {
        long now = clock.millis();
        String shortened = cause.length() <= FAILURE_CHARS_MAX ? cause : cause.substring(0, FAILURE_CHARS_MAX) + "...";
        bngs.update(name(bng), now, row -> {
            row.unrecorded.add(now);
            row.lastFailure = shortened;
        });
    }

    void uncovered(Bng bng, String space, RadiusAttribute attribute, Prefix unit) {
        uncovered.update(
                new BlockKey(name(bng), space, attribute, AddressBlocks.firstUnit(unit)),
                clock.millis(),
                units -> units.set(AddressBlocks.index(unit)));
    }

    void conflict(String poolId, AddressConflict conflict) {
        addConflict(new ConflictKey(poolId, conflict, false));
    }

    /** Records that a BNG on the API has tried to reclaim an address that another subscriber has. */
    public void refusedReclaim(String poolId, AddressConflict conflict) {
        addConflict(new ConflictKey(poolId, conflict, true));
    }

    private void addConflict(ConflictKey key) {
        conflicts.update(key, clock.millis(), present -> {});
        conflictListener.accept(key.poolId, key.conflict);
    }

    static String name(Bng bng) {
        return bng.isAnonymous() ? bng.source() : bng.describe();
    }

    /** Returns the counts of the period that ends now. */
    public NodeCounters read(Duration period) {
        long now = clock.millis();
        long since = now - period.toMillis();
        long startedMillis = now - TimeUnit.NANOSECONDS.toMillis(nanos.getAsLong() - startedNanos);
        NodeCounters.Builder result = NodeCounters.newBuilder();
        result.getNodeBuilder().setStartedMs(startedMillis).setRestarted(startedMillis > since);
        new TreeMap<>(Map.<String, BoundedTable<?, ?>>of(
                        "bngs", bngs,
                        "senders", senders,
                        "unknown_senders", unknownSenders,
                        "uncovered", uncovered,
                        "conflicts", conflicts))
                .forEach((name, table) -> {
                    if (table.hasOverflowedSince(since)) {
                        result.getNodeBuilder().addOverflowedTables(name);
                    }
                });
        bngs.read(since, row -> result.addBngs(counts(row, since)));
        senders.read(since, row -> result.addSenders(sender(row.key, row.value, since)));
        unknownSenders.read(since, row -> result.addSenders(sender(row.key, row.value, since)));
        uncovered.read(
                since,
                row -> result.addUncovered(UncoveredBlock.newBuilder()
                        .setBng(row.key.bng)
                        .setSpace(row.key.space)
                        .setAttribute(row.key.attribute.text())
                        .setFirstUnit(row.key.firstUnit.toString())
                        .setUnits(ByteString.copyFrom(row.value.toByteArray()))));
        conflicts.read(
                since,
                row -> result.addConflicts(RadiusConflict.newBuilder()
                        .setState(row.key.isRefusedReclaim ? ConflictClassifier.State.RECLAIM_REFUSED.name() : "")
                        .setAddress(text(row.key.conflict.address()))
                        .setPoolId(row.key.poolId)
                        .setHolder(party(row.key.conflict.holder()))
                        .setReporter(party(row.key.conflict.reporter()))
                        .setFirstMs(row.firstMillis)
                        .setLastMs(row.lastMillis)));
        allocators.read(since, result);
        result.addAllMissingAttributes(missingAttributes.read(since));
        return result.build();
    }

    static String text(Prefix unit) {
        return unit.isAddress() ? unit.address() : unit.toString();
    }

    private static RadiusBngCounts counts(BoundedTable.Row<String, BngRow> row, long since) {
        long unrecorded = row.value.unrecorded.since(since);
        return RadiusBngCounts.newBuilder()
                .setBng(row.key)
                .addAllSources(row.value.sources)
                .setReports(row.value.reports.since(since))
                .setInterimUpdates(row.value.interimUpdates.since(since))
                .setFirstSeenInInterim(row.value.firstSeenInInterim.since(since))
                .setUnrecorded(unrecorded)
                .setLastFailure(unrecorded == 0 ? "" : row.value.lastFailure)
                .setFirstReportMs(row.firstMillis)
                .build();
    }

    private static RadiusSender sender(String address, SenderRow row, long since) {
        RadiusSender.Builder sender =
                RadiusSender.newBuilder().setAddress(address).setPackets(row.packets.since(since));
        row.dropsByCause.forEach((cause, drops) -> {
            long count = drops.since(since);
            if (count > 0) {
                sender.addDrops(RadiusDrops.newBuilder().setCause(cause).setCount(count));
            }
        });
        return sender.build();
    }

    private static RadiusConflictParty party(AddressConflict.Party party) {
        return RadiusConflictParty.newBuilder()
                .setSubscriberId(party.subscriber())
                .setBng(party.bng())
                .setSessionId(party.sessionId())
                .build();
    }
}
