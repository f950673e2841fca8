package io.nexus.statemachine.ratis;

import io.nexus.statemachine.files.DurableFile;
import io.nexus.statemachine.files.PrivateFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * An empty file in a Raft group's directory, which says that the store may be ahead of the group's log.
 *
 * <p>A replica normally applies only entries that it has synced. The store's position then proves that the log was
 * durable up to there, and that damage below it is not the result of a torn write. There are two exceptions: rows that
 * came from another node, through the feed or a pull, and entries that Ratis applies while a truncation is still on its
 * way to the disk. The flag is durable before such rows are, and is removed once the log has reached them. Thread-safe.
 */
public final class StoreAheadFlag {
    private static final String NAME = "store-ahead";

    private final Path group;
    private volatile boolean set;

    StoreAheadFlag(Path group) {
        this.group = group;
        this.set = isSet(group);
    }

    /** Returns whether the flag is set in the directory of a Raft group. */
    public static boolean isSet(Path group) {
        return Files.exists(group.resolve(NAME));
    }

    /** Sets the flag durably. Does no I/O if it is set. */
    synchronized void set() {
        if (set) {
            return;
        }
        try {
            PrivateFiles.create(group.resolve(NAME));
            DurableFile.sync(group);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        set = true;
    }

    /** Removes the flag. Does no I/O if it is not set. */
    void clear() throws IOException {
        if (set) {
            synchronized (this) {
                Files.deleteIfExists(group.resolve(NAME));
                DurableFile.sync(group);
                set = false;
            }
        }
    }
}
