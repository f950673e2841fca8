package io.nexus.server.admin.diagnostics;

import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;

import io.nexus.api.v1.DiskProbe;
import io.nexus.cluster.common.concurrent.Threads;
import io.nexus.statemachine.files.PrivateFiles;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** Measures the free space and the fsync latency of the data directory. Thread-safe. */
final class DiskProber {
    private static final int BLOCK_BYTES = 4096;
    private static final int SAMPLES_MAX = 9;

    /** A slow disk gets fewer samples: none starts after this time. */
    private static final Duration SAMPLING_TIME = Duration.ofSeconds(1);

    private static final Duration TIMEOUT = Duration.ofSeconds(4);

    private final Path directory;
    private final Threads threads = Threads.daemons("disk-probe");
    private final AtomicBoolean running = new AtomicBoolean();

    DiskProber(Path directory) {
        this.directory = directory;
    }

    /** Never blocks or fails. A disk that hangs holds one thread, and later probes time out at once. */
    CompletableFuture<DiskProbe> probe() {
        DiskProbe timedOut = DiskProbe.newBuilder()
                .setPath(directory.toString())
                .setFailure("the disk did not respond within " + TIMEOUT.toSeconds() + " s")
                .build();
        if (!running.compareAndSet(false, true)) {
            return CompletableFuture.completedFuture(timedOut);
        }
        CompletableFuture<DiskProbe> result = new CompletableFuture<>();
        threads.start(() -> {
            DiskProbe measured;
            try {
                measured = measure();
            } finally {
                running.set(false);
            }
            result.complete(measured);
        });
        return result.completeOnTimeout(timedOut, TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }

    private DiskProbe measure() {
        File file = directory.toFile();
        DiskProbe.Builder disk = DiskProbe.newBuilder()
                .setPath(directory.toString())
                .setFileSystem(fileSystem())
                .setTotalBytes(file.getTotalSpace())
                .setFreeBytes(file.getUsableSpace());
        try {
            List<Long> micros = sampleFsyncMicros();
            Collections.sort(micros);
            disk.setFsyncMedianMicros(micros.get(micros.size() / 2)).setFsyncMaxMicros(Collections.max(micros));
        } catch (AccessDeniedException e) {
            disk.setFailure("permission denied");
        } catch (IOException e) {
            disk.setFailure(e.getMessage() == null ? e.toString() : e.getMessage());
        }
        return disk.build();
    }

    private String fileSystem() {
        try {
            return Files.getFileStore(directory).type();
        } catch (IOException e) {
            return ""; // A chroot may have no mount table.
        }
    }

    /** Overwrites one block, as the preallocated Raft log does. Unix unlinks the file as it opens it. */
    private List<Long> sampleFsyncMicros() throws IOException {
        List<Long> micros = new ArrayList<>();
        byte[] block = new byte[BLOCK_BYTES];
        Path path = directory.resolve("fsync-probe-" + UUID.randomUUID());
        try (FileChannel channel = PrivateFiles.open(path, DELETE_ON_CLOSE)) {
            long deadline = System.nanoTime() + SAMPLING_TIME.toNanos();
            do {
                ThreadLocalRandom.current().nextBytes(block); // Some file systems skip an unchanged block.
                long start = System.nanoTime();
                channel.write(ByteBuffer.wrap(block), 0);
                channel.force(false);
                micros.add(TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - start));
            } while (micros.size() < SAMPLES_MAX && System.nanoTime() - deadline < 0);
        }
        return micros;
    }
}
