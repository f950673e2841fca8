package io.nexus.server.service;

import io.nexus.cluster.replication.FeedListener;
import io.nexus.crdt.Position;
import io.nexus.crdt.RowChange;
import io.nexus.crdt.Step;
import io.nexus.statemachine.allocator.SegmentEngine;
import io.nexus.statemachine.catalogue.CatalogueKeys;
import io.nexus.statemachine.codec.GroupEntryCodec;
import io.nexus.statemachine.codec.IspEntryCodec;
import io.nexus.statemachine.codec.PoolEntryCodec;
import io.nexus.statemachine.command.Batch;
import io.nexus.statemachine.command.BlockCommand;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Envelope;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.RestoreCommand;
import io.nexus.statemachine.engine.Applied;
import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Incarnation;
import io.nexus.statemachine.model.IspEntry;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.PoolSpecBuilder;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Restoration;
import io.nexus.statemachine.rows.CutoffsRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.storage.NodeStore;
import io.nexus.statemachine.storage.RowUpdate;
import io.nexus.statemachine.storage.SegmentStore;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The log of one group without Raft: what is applied here is decided by the real engine. */
public final class TestLog {
    private final SegmentStore store;
    private final FeedListener listener;
    private final Position genesis;
    private final @Nullable SegmentEngine engine;
    private long commandId = 1;
    private long clockMillis = 1_000_000;

    public TestLog(int segment, NodeStore store, FeedListener listener) {
        this.store = store.segment(segment);
        this.listener = listener;
        this.genesis = Position.start(segment, 1, 7);
        this.engine = segment == 0 ? null : new SegmentEngine(segment);
        if (engine != null) {
            engine.load(this.store, null);
        }
    }

    public static PoolEntry pool(String id, String cidr, int instance, int segment) {
        return pool(id, cidr, cidr.contains(":") ? 56 : 32, instance, segment);
    }

    public static PoolEntry pool(String id, String cidr, int unitLength, int instance, int segment) {
        PoolSpec spec = new PoolSpecBuilder(
                        id, "default", prefix(cidr), unitLength, null, List.of(), List.of(), 0, Map.of())
                .build();
        return new PoolEntry(spec, instance, segment);
    }

    public static Prefix prefix(String text) {
        return AddressText.parsePrefix(text).get();
    }

    /* --------------- segments --------------- */

    public Step open(PoolEntry pool) {
        return apply(new Command.OpenPool(pool));
    }

    public Step seal(PoolEntry pool) {
        return apply(new Command.SealPool(pool.instance()));
    }

    public Step allocate(PoolEntry pool, String subscriber) {
        return apply(new Command.Allocate(
                pool.instance(), Identity.of(subscriber), new byte[0], null, null, 0, Attachment.NONE));
    }

    public Step move(PoolEntry pool, String subscriber, String gateway) {
        Attachment there = new Attachment(gateway, "");
        return apply(new Command.Renew(pool.instance(), Identity.of(subscriber), 0, 0, there));
    }

    public Step reserve(PoolEntry pool, String address, String subscriber) {
        return apply(new Command.Reserve(pool.instance(), prefix(address), Claimant.subscriber(subscriber)));
    }

    public Step bindBlock(PoolEntry pool, String block, String gateway) {
        return apply(new BlockCommand.BindBlock(pool.instance(), prefix(block), gateway, false));
    }

    public Step release(PoolEntry pool, String subscriber) {
        return apply(new Command.Release(pool.instance(), Identity.of(subscriber), null, 0, ""));
    }

    /** The release of all that came through the gateway is decided, and no allocation's row is changed yet. */
    public Step beginRelease(PoolEntry pool, String gateway) {
        Position now = now();
        var cutoff = new CutoffsRow.Cutoff(gateway, now.incarnation(), now.seq() + 1, clockMillis, 1, 0);
        byte[] row = new CutoffsRow(List.of(cutoff)).encode();
        return commit(List.of(new RowUpdate(RowKeys.cutoffs(pool.instance()), null, row)));
    }

    /**
     * The pool comes back from a backup.
     *
     * @param rows before it serves
     * @param later history that comes while it does
     */
    public void restore(PoolEntry pool, List<RowChange> rows, List<RowChange> later) {
        long backup = 77;
        apply(new RestoreCommand.BeginRestore(pool, false, backup, 0, 0, 0, 0));
        apply(new RestoreCommand.RestoreRows(pool.instance(), backup, 0, rows.size(), rows, Restoration.Stage.FILLING));
        apply(new RestoreCommand.RestoreRows(
                pool.instance(), backup, rows.size(), rows.size(), List.of(), Restoration.Stage.SERVING));
        apply(new RestoreCommand.RestoreRows(
                pool.instance(), backup, rows.size(), rows.size() + later.size(), later, Restoration.Stage.COMPLETE));
    }

    /** The segment goes on from this copy, and others are still to say what they held. */
    public Step rebuild() {
        Position parent = now();
        return apply(new Command.BeginIncarnation(new Incarnation(parent.stream(), 2, 5, parent, List.of("a"), true)));
    }

    /** Nobody held anything else. */
    public Step settle() {
        return apply(new Command.AdoptOrphans(2, List.of(), true));
    }

    /** What the last command gave. */
    public Allocation given() {
        return ((Outcome.Accepted) last).allocations().get(0);
    }

    private Outcome last = Outcome.Accepted.UNCHANGED;

    private Step apply(Command command) {
        SegmentEngine deciding = java.util.Objects.requireNonNull(engine);
        Position now = now();
        clockMillis += 1_000;
        Batch batch = new Batch(clockMillis, List.of(new Envelope(commandId++, command)));
        Applied applied = deciding.apply(batch, now.incarnation(), now.seq() + 1);
        last = applied.outcomes().get(0);
        if (!(last instanceof Outcome.Accepted || last instanceof Outcome.Restored)) {
            throw new IllegalStateException(last.toString());
        }
        return commit(applied.updates());
    }

    /* --------------- meta group --------------- */

    public Step enter(PoolEntry pool) {
        return write(RowKeys.entry(pool.instance()), PoolEntryCodec.encode(pool));
    }

    public Step enter(GroupEntry group) {
        return write(CatalogueKeys.group(group.instance()), GroupEntryCodec.encode(group));
    }

    public Step enter(IspEntry isp) {
        return write(CatalogueKeys.isp(isp.spec().id()), IspEntryCodec.encode(isp));
    }

    public Step remove(PoolEntry pool) {
        return write(RowKeys.entry(pool.instance()), null);
    }

    public Step remove(GroupEntry group) {
        return write(CatalogueKeys.group(group.instance()), null);
    }

    public Step remove(IspEntry isp) {
        return write(CatalogueKeys.isp(isp.spec().id()), null);
    }

    private Step write(byte[] key, byte @Nullable [] value) {
        return commit(List.of(new RowUpdate(key, store.get(key), value)));
    }

    private Step commit(List<RowUpdate> updates) {
        Position now = now();
        Position next = new Position(
                now.stream(),
                now.incarnation(),
                now.nonce(),
                now.seq() + 1,
                1,
                now.index() + 1,
                clockMillis,
                now.digest(),
                now.live());
        Position stored = store.commit(next, updates);
        Step step = new Step(
                stored,
                updates.stream()
                        .map(update -> new RowChange(update.key(), update.after()))
                        .toList());
        listener.onStep(step);
        return step;
    }

    private Position now() {
        Position stored = store.position();
        return stored == null ? genesis : stored;
    }
}
