package io.nexus.statemachine.storage;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fills the {@link HeapIndex} from disk when the store opens and after a sweep has freed memory. Parts that cannot be
 * loaded are searched on disk. Thread-safe.
 */
final class HeapIndexLoader {
    private static final Logger LOG = LoggerFactory.getLogger(HeapIndexLoader.class);
    /** Loading this many entries takes tens of milliseconds. */
    private static final int INLINE_LOAD_ENTRIES = 50_000;

    private final HeapIndex index;
    private final HeapIndex.Disk disk;
    private final AtomicBoolean busy = new AtomicBoolean();
    /* Only the thread that set the busy flag accesses the fields below. */
    private int nextPart;
    private long entries;

    HeapIndexLoader(HeapIndex index, HeapIndex.Disk disk) {
        this.index = index;
        this.disk = disk;
    }

    /** Loads missing parts while memory lasts: the first entries inline, the rest on a background thread. */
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

    /** Returns true if more remains to be loaded; otherwise clears the busy flag. */
    private boolean read(long entriesMax) {
        boolean keepLoading = true;
        try {
            while (keepLoading && nextPart < HeapIndex.PARTS && entries < entriesMax) {
                keepLoading = index.isResident(nextPart) || index.load(nextPart, this::readAndCount);
                nextPart++;
            }
        } catch (StorageFailureException e) {
            LOG.atWarn().setCause(e).log("Cannot load the subscriber index; subscriber lookups will read from disk");
            keepLoading = false;
        }
        if (keepLoading && nextPart < HeapIndex.PARTS) {
            return true;
        }
        LOG.atInfo()
                .addKeyValue("entries", entries)
                .addKeyValue("parts", index.residentParts() + "/" + HeapIndex.PARTS)
                .log("Loaded the subscriber index into memory");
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
