package io.nexus.statemachine.audit;

import io.nexus.crdt.Position;
import io.nexus.statemachine.allocator.SegmentEngine;
import io.nexus.statemachine.command.Batch;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Envelope;
import io.nexus.statemachine.engine.Applied;
import io.nexus.statemachine.engine.MemorySnapshot;
import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolSpecBuilder;
import io.nexus.statemachine.model.PoolTerms;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.rows.NexusIndexRule;
import io.nexus.statemachine.storage.RocksNodeStore;
import io.nexus.statemachine.storage.SegmentStore;
import io.nexus.statemachine.storage.StoreOptions;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** One segment on disk with an engine that writes it, and the audits of it. */
final class AuditedStore implements AutoCloseable {
    static final int SEGMENT = 3;
    static final int POOL = 1;
    private static final NexusIndexRule RULE = new NexusIndexRule();
    private static final StoreOptions SMALL = new StoreOptions(4 << 20, 2 << 20, 2, null, false);

    final RocksNodeStore store;
    final SegmentStore segment;
    final SegmentEngine engine = new SegmentEngine(SEGMENT);
    long clock = 1_790_000_000_000L;
    private long ids;
    private long seq;

    AuditedStore(Path dir) {
        store = RocksNodeStore.open(dir.resolve("store"), RULE, SMALL);
        segment = store.segment(SEGMENT);
        engine.load(segment, null);
    }

    static PoolEntry pool(int instance, String cidr, PoolTerms terms) {
        Prefix prefix = AddressText.parsePrefix(cidr).get();
        return new PoolEntry(
                new PoolSpecBuilder("pool-" + instance, "default", prefix, 32, null, List.of(), List.of(), 0, Map.of())
                        .terms(terms)
                        .build(),
                instance,
                SEGMENT);
    }

    /** A pool of 61 addresses, ten of them given, two left by those who had them. */
    void fill() {
        apply(new Command.OpenPool(pool(POOL, "10.0.0.0/26", PoolTerms.DEFAULT)));
        for (int i = 0; i < 12; i++) {
            apply(new Command.Allocate(POOL, Identity.of("sub-" + i), new byte[0], null, null, 0, Attachment.NONE));
        }
        clock += 5_000;
        apply(new Command.Release(POOL, Identity.of("sub-10"), null, 0, ""));
        apply(new Command.Release(POOL, Identity.of("sub-11"), null, 0, ""));
    }

    void apply(Command command) {
        Applied applied = engine.apply(new Batch(clock, List.of(new Envelope(++ids, command))), 1, seq + 1);
        if (!applied.updates().isEmpty()) {
            seq++;
            Position start = Position.start(SEGMENT, 1, 9);
            segment.commit(
                    new Position(SEGMENT, 1, 9, seq, 1, seq, applied.clockMillis(), start.digest(), 0),
                    applied.updates());
        }
    }

    AuditResult audit() {
        try (SegmentStore.StoreSnapshot snapshot = segment.snapshot()) {
            return SegmentAudit.run(snapshot, RULE, bytes -> {});
        }
    }

    /** Of all that the engine holds in memory. */
    AllocatorAudit allocator() {
        AllocatorAudit audit = new AllocatorAudit();
        try (SegmentStore.StoreSnapshot snapshot = segment.snapshot()) {
            MemorySnapshot next = engine.memorySnapshot(0, 0);
            while (next != null) {
                audit.compare(next, snapshot, bytes -> {});
                next = engine.memorySnapshot(next.instance(), next.end());
            }
        }
        return audit;
    }

    @Override
    public void close() {
        store.close();
    }
}
