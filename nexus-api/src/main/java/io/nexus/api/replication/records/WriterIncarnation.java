package io.nexus.api.replication.records;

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
 * Under which incarnation this node writes. Sequence numbers must never be used twice, also when the disk is an older
 * image of itself. So a new incarnation is taken after an end that was not in order; after one in order the old name is
 * used again only if every other node said first that it knows no more of it. An incarnation is made of the time and a
 * random number, so that two runs from the same image do not draw the same. Here is remembered too whether the copy was
 * complete once, see {@link RecordFreshness}. Writer thread only.
 */
final class WriterIncarnation {
    private static final Logger LOG = LoggerFactory.getLogger(WriterIncarnation.class);
    private static final int RANDOM_BITS = 16;

    private final RecordDisk store;
    private final UUID node;
    private final RecordSettings settings;
    private final InstantSource time;
    private final SecureRandom random = new SecureRandom();
    private final Set<UUID> agreed = new TreeSet<>();
    private long openedMillis;
    private boolean proven;
    private boolean whole;

    WriterIncarnation(RecordDisk store, UUID node, RecordSettings settings, InstantSource time) {
        this.store = store;
        this.node = node;
        this.settings = settings;
        this.time = time;
    }

    RecordReplica open(RecordStore watched) {
        openedMillis = time.millis();
        RecordLife last = store.life();
        whole = last.whole();
        HybridClock clock = new HybridClock(
                settings.clockOffsetMax().toMillis(), store.state().clock());
        RecordReplica replica = new RecordReplica(new Origin(node, last.incarnation()), watched, clock);
        if (last.clean()) {
            store.keep(new RecordLife(last.incarnation(), false, whole));
        } else {
            renew(replica);
        }
        return replica;
    }

    /** False while the name of the last run may be used up: a write must take a new one. */
    boolean proven() {
        return proven;
    }

    /** A node knows no more of this one's writes than there are here. */
    void agrees(UUID other) {
        agreed.add(other);
    }

    void expect(Set<UUID> others) {
        proven |= agreed.containsAll(others);
    }

    void renew(RecordReplica replica) {
        long last = replica.self().incarnation() >> RANDOM_BITS; // by a clock that may have been ahead
        long incarnation = Math.max(time.millis(), last + 1) << RANDOM_BITS | random.nextInt(1 << RANDOM_BITS);
        store.keep(new RecordLife(incarnation, false, whole));
        replica.renew(new Origin(node, incarnation), openedMillis);
        proven = true;
        LOG.atInfo().addKeyValue("incarnation", incarnation).log("this node writes records under a new incarnation");
    }

    /** How far apart the clocks of two nodes may be. Any thread. */
    long offsetMaxMillis() {
        return settings.clockOffsetMax().toMillis();
    }

    /** This copy was complete, in this run or before. */
    boolean whole() {
        return whole;
    }

    void becomeWhole(RecordReplica replica) {
        if (!whole) {
            whole = true;
            store.keep(new RecordLife(replica.self().incarnation(), false, true));
        }
    }

    void endInOrder(RecordReplica replica) {
        store.keep(new RecordLife(replica.self().incarnation(), !replica.forgetful(), whole));
    }
}
