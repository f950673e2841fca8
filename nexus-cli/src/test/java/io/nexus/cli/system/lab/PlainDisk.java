package io.nexus.cli.system.lab;

import java.nio.file.Path;

/** A directory. */
record PlainDisk(Path dir) implements Disk {
    private static final String NEEDS = "needs " + Ability.DISKS.meaning();

    @Override
    public void fill() {
        throw new IllegalStateException(NEEDS);
    }

    @Override
    public void free() {
        throw new IllegalStateException(NEEDS);
    }

    @Override
    public Drive drive() {
        throw new IllegalStateException(NEEDS);
    }

    @Override
    public void mountAgain() {
        throw new IllegalStateException(NEEDS);
    }

    @Override
    public void wipe() {
        Trees.deleteBelow(dir);
    }

    @Override
    public void close() {}
}
