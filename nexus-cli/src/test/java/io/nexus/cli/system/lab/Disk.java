package io.nexus.cli.system.lab;

import java.nio.file.Path;

/** What a node keeps, on a disk of its own if there is one. One thread. */
interface Disk extends AutoCloseable {
    /** Where the node may write. */
    Path dir();

    /** No byte is left; fails if that cannot be had here. */
    void fill();

    /** Space again. */
    void free();

    /** Returns the hardware below the file system; fails if that cannot be had here. */
    Drive drive();

    /** What a new start of the machine finds; nobody may use the disk. */
    void mountAgain();

    /** An empty disk. */
    void wipe();

    @Override
    void close();
}
