package io.nexus.cluster.replication.records;

import io.nexus.crdt.records.HybridClock;
import io.nexus.crdt.records.Origin;
import io.nexus.crdt.records.RecordReplica;
import io.nexus.crdt.records.RecordStore;
import io.nexus.statemachine.storage.RecordDisk;
import io.nexus.statemachine.storage.RecordLife;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses the incarnation under which this node writes records.
 *
 * <p>A sequence number must never be used twice within an incarnation, even if the disk was rolled back to an older
 * image. So the node takes a new incarnation after an unclean shutdown. After a clean shutdown it reuses the old one
 * only if, before its first write, every other node has confirmed that it knows no later write. An incarnation combines
 * the time with a random number, so that two runs from the same disk image choose different ones.
 *
 * <p>This class also persists whether the replica was ever complete (see {@link RecordFreshness}). Writer thread only.
 */
final class WriterIncarnation {
    private static final Logger LOG = LoggerFactory.getLogger(WriterIncarnation.class);
    private static final int RANDOM_BITS = 16;

    private final RecordDisk store;
    private final UUID node;
    private final RecordSettings settings;
    private final InstantSource time;
    private final SecureRandom random = new SecureRandom();
    private final Set<UUID> confirmedBy = new TreeSet<>();
    private long openedMillis;
    private boolean safeToUse;
    private boolean wasComplete;

    WriterIncarnation(RecordDisk store, UUID node, RecordSettings settings, InstantSource time) {
        this.store = store;
        this.node = node;
        this.settings = settings;
        this.time = time;
    }

    RecordReplica open(RecordStore notifyingStore) {
        openedMillis = time.millis();
        RecordLife last = store.life();
        wasComplete = last.whole();
        HybridClock clock = new HybridClock(
                settings.clockOffsetMax().toMillis(), store.state().clock());
        RecordReplica replica = new RecordReplica(new Origin(node, last.incarnation()), notifyingStore, clock);
        if (last.clean()) {
            store.keep(new RecordLife(last.incarnation(), false, wasComplete));
        } else {
            renew(replica);
        }
        return replica;
    }

    /** Returns false while reusing the previous incarnation is unsafe. A write must then take a new one first. */
    boolean isSafeToUse() {
        return safeToUse;
    }

    /** Records that a peer has no writes from this node that the local replica lacks. */
    void confirm(UUID other) {
        confirmedBy.add(other);
    }

    /** Marks the previous incarnation as safe to reuse if all the given members have confirmed it. */
    void checkConfirmations(Set<UUID> others) {
        safeToUse |= confirmedBy.containsAll(others);
    }

    void renew(RecordReplica replica) {
        long last = replica.self().incarnation() >> RANDOM_BITS; // The clock may have been ahead then.
        long incarnation = Math.max(time.millis(), last + 1) << RANDOM_BITS | random.nextInt(1 << RANDOM_BITS);
        store.keep(new RecordLife(incarnation, false, wasComplete));
        replica.renew(new Origin(node, incarnation), openedMillis);
        safeToUse = true;
        LOG.atInfo().addKeyValue("incarnation", incarnation).log("This node writes records under a new incarnation");
    }

    /** Returns the maximum offset between the clocks of two nodes. Any thread. */
    long offsetMaxMillis() {
        return settings.clockOffsetMax().toMillis();
    }

    /** Returns true if the replica has been complete, in this run or an earlier one. */
    boolean wasComplete() {
        return wasComplete;
    }

    void markComplete(RecordReplica replica) {
        if (!wasComplete) {
            wasComplete = true;
            store.keep(new RecordLife(replica.self().incarnation(), false, true));
        }
    }

    void recordCleanShutdown(RecordReplica replica) {
        store.keep(new RecordLife(replica.self().incarnation(), !replica.forgetful(), wasComplete));
    }
}
