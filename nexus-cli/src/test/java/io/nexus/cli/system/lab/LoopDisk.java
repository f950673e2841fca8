package io.nexus.cli.system.lab;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/**
 * An ext4 file system on a loop device whose {@link Drive} can tear, stall and fail. The image is in memory if there is
 * room. For root on Linux.
 */
final class LoopDisk implements Disk {
    private static final Path MEMORY = Path.of("/dev/shm");
    private static final String PREFIX = "nexuslab-";
    private static final String OWN_PREFIX = PREFIX + ProcessHandle.current().pid() + "-";
    private static final long SIZE = 1L << 30; // sparse
    private static final String FILLER = "filler";

    private final Path labdisk;
    private final Path image;
    private final Path mountPoint;
    private Drive drive;

    /** Why this cannot be had on this machine; empty: it can. */
    static Optional<String> problem(Path labdisk, Path directory) {
        try {
            new LoopDisk(labdisk, directory.resolve("probe")).close();
            return Optional.empty();
        } catch (IOException | IllegalStateException | UncheckedIOException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    /** Made, and mounted in the directory given. */
    LoopDisk(Path labdisk, Path directory) throws IOException {
        this.labdisk = labdisk;
        this.mountPoint = Files.createDirectories(directory);
        this.image = roomInMemory()
                ? Files.createTempFile(MEMORY, OWN_PREFIX, ".img")
                : directory.resolveSibling("disk.img");
        try {
            make(image, SIZE);
            this.drive = mount();
        } catch (IllegalStateException | UncheckedIOException e) {
            Files.deleteIfExists(image);
            throw e;
        }
    }

    private static void make(Path image, long size) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(image.toFile(), "rw")) {
            file.setLength(size);
        }
        Shell.run("mkfs.ext4", "-q", "-F", "-m", "0", image.toString());
    }

    private static boolean roomInMemory() throws IOException {
        if (!Files.isDirectory(MEMORY)) {
            return false;
        }
        FileStore store = Files.getFileStore(MEMORY);
        return store.type().equals("tmpfs") && store.getUsableSpace() > 8 * SIZE;
    }

    private Drive mount() {
        Drive started;
        try {
            started = new Drive(labdisk, image, mountPoint.resolveSibling(OWN_PREFIX + "drive"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        try {
            Shell.run(
                    "mount", "-t", "ext4", "-o", "loop,noatime", started.file().toString(), mountPoint.toString());
            return started;
        } catch (IllegalStateException e) {
            remove(started);
            throw e;
        }
    }

    private void unmount() {
        unmount(mountPoint);
        remove(drive);
    }

    private static void remove(Drive drive) {
        drive.disconnect();
        unmount(drive.file());
    }

    /** A process that was just killed may not be gone altogether. */
    private static void unmount(Path mountPoint) {
        Optional<String> problem = Shell.attempt("umount", mountPoint.toString());
        for (int i = 0; problem.isPresent() && i < 50; i++) {
            LockSupport.parkNanos(100_000_000);
            problem = Shell.attempt("umount", mountPoint.toString());
        }
        problem.ifPresent(text -> {
            throw new IllegalStateException(text);
        });
    }

    @Override
    public Path dir() {
        return mountPoint;
    }

    @Override
    public void fill() {
        byte[] chunk = new byte[1 << 20];
        // Takes most of the space without sending it through the drive, and fails when the disk is full.
        Shell.attempt(
                "fallocate",
                "-l",
                Long.toString(SIZE),
                mountPoint.resolve(FILLER).toString());
        for (int size = chunk.length; size > 0; size /= 16) {
            try (var out = Files.newOutputStream(
                    mountPoint.resolve(FILLER),
                    java.nio.file.StandardOpenOption.CREATE,
                    java.nio.file.StandardOpenOption.APPEND)) {
                while (true) {
                    out.write(chunk, 0, size);
                }
            } catch (IOException full) {
                // as it was meant: smaller pieces now
            }
        }
    }

    @Override
    public void free() {
        try {
            Files.deleteIfExists(mountPoint.resolve(FILLER));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public Drive drive() {
        return drive;
    }

    @Override
    public void mountAgain() {
        unmount();
        drive = mount();
    }

    @Override
    public void wipe() {
        unmount();
        Shell.run("mkfs.ext4", "-q", "-F", "-m", "0", image.toString());
        drive = mount();
    }

    @Override
    public void close() {
        drive.disconnect();
        Shell.attempt("umount", "-l", mountPoint.toString());
        Shell.attempt("umount", "-l", drive.file().toString());
        try {
            Files.deleteIfExists(image);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** What a run that was killed left behind: mounts and images whose process is gone. */
    static void removeLeftovers() {
        for (String line :
                Shell.run("losetup", "-n", "-O", "NAME,BACK-FILE").lines().toList()) {
            String[] words = line.strip().split("\\s+");
            if (words.length >= 2 && orphan(Path.of(words[1]))) {
                Shell.attempt("umount", "-l", words[0]);
            }
        }
        for (String line : Shell.run("cat", "/proc/mounts").lines().toList()) {
            String[] words = line.split(" ");
            if (words[2].equals("fuse") && orphan(Path.of(words[0]))) {
                Shell.attempt("umount", "-l", words[1]);
            }
        }
        try (var files = Files.newDirectoryStream(MEMORY, PREFIX + "*.img")) {
            for (Path file : files) {
                if (orphan(file)) {
                    Files.deleteIfExists(file);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean orphan(Path image) {
        String name = String.valueOf(image.getFileName());
        if (!name.startsWith(PREFIX)) {
            return false;
        }
        long pid = Long.parseLong(name.substring(PREFIX.length()).split("-")[0]);
        return ProcessHandle.of(pid).isEmpty();
    }
}
