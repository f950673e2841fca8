package io.nexus.statemachine.storage;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fills the {@link HeapIndex} from the disk: when the store is opened, and when rows were swept that took their room. What
 * cannot be read stays where it is, and is searched for there. Thread-safe.
 */
final class HeapIndexLoader {
    private static final Logger LOG = LoggerFactory.getLogger(HeapIndexLoader.class);
    /** Tens of milliseconds. */
    private static final int INLINE_LOAD_ENTRIES = 50_000;

    private final HeapIndex index;
    private final HeapIndex.Disk disk;
    private final AtomicBoolean busy = new AtomicBoolean();
    /* Of whoever made it busy. */
    private int nextPart;
    private long entries;

    HeapIndexLoader(HeapIndex index, HeapIndex.Disk disk) {
        this.index = index;
        this.disk = disk;
    }

    /** Loads what is not kept, as far as there is room: a little at once, the rest on a thread of its own. */
    void start() {
        if (index.residentParts() == HeapIndex.PARTS || !busy.compareAndSet(false, true)) {
            return;
        }
        nextPart = 0;
        entries = 0;
        if (read(INLINE_LOAD_ENTRIES)) {
            Thread thread = new Thread(() -> read(Long.MAX_VALUE), "heap-index");
            thread.setDaemon(true);
            thread.start();
        }
    }

    /** True if there is more to read; else it is not busy any more. */
    private boolean read(long entriesMax) {
        boolean keepLoading = true;
        try {
            while (keepLoading && nextPart < HeapIndex.PARTS && entries < entriesMax) {
                keepLoading = index.isResident(nextPart) || index.load(nextPart, this::readAndCount);
                nextPart++;
            }
        } catch (StorageFailure e) {
            LOG.atWarn().setCause(e).log("cannot read the subscriber index, subscribers are searched for on disk");
            keepLoading = false;
        }
        if (keepLoading && nextPart < HeapIndex.PARTS) {
            return true;
        }
        LOG.atInfo()
                .addKeyValue("entries", entries)
                .addKeyValue("parts", index.residentParts() + "/" + HeapIndex.PARTS)
                .log("subscriber index is in memory");
        busy.set(false);
        return false;
    }

    private boolean readAndCount(long from, long to, Consumer<HeapIndex.Entry> consumer) {
        return disk.read(from, to, entry -> {
            entries++;
            consumer.accept(entry);
        });
    }
}
