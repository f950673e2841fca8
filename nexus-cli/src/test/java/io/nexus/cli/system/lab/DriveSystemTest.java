package io.nexus.cli.system.lab;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the simulated drive through a preallocated file that is written like a Raft log. */
class DriveSystemTest {
    private static final int LOG_BYTES = 1 << 20;
    private static final int ENTRY_BYTES = 300;
    private static final byte FILL = 'x';

    private LoopDisk disk;
    private Path log;

    @BeforeEach
    void mount(@TempDir Path dir) throws IOException {
        Machine machine = new Machine(dir.resolve("tools"));
        assumeTrue(machine.can(Ability.DISKS), () -> machine.missing().toString());
        disk = new LoopDisk(machine.tool("labdisk"), dir.resolve("disk"));
        log = disk.dir().resolve("log");
        writeAndSync(0, new byte[LOG_BYTES]);
    }

    @AfterEach
    void unmount() {
        if (disk != null) {
            disk.close();
        }
    }

    @Test
    void tornCut_keepsEverySyncedByte_andEitherPartOfTheLastAppend() throws Exception {
        Random random = new Random(1);
        Set<String> survivors = new HashSet<>();
        for (int round = 0; round < 20; round++) {
            writeAndSync(0, new byte[LOG_BYTES]);
            disk.drive().watch(disk.dir(), "log");
            disk.drive().beginTornCut(random, round % 4 == 0);
            CompletableFuture<Integer> appender = CompletableFuture.supplyAsync(this::appendUntilFailure);
            disk.drive().awaitTornCut();
            disk.drive().disconnect();
            int synced = appender.get(30, SECONDS);
            disk.mountAgain();

            byte[] bytes = Files.readAllBytes(log);
            assertThat(Arrays.copyOf(bytes, synced)).isEqualTo(filled(synced));
            boolean head = bytes[synced] == FILL;
            boolean tail = bytes[synced + ENTRY_BYTES - 1] == FILL;
            survivors.add(head == tail ? "both or neither" : head ? "head" : "tail");
        }
        assertThat(survivors).containsExactlyInAnyOrder("head", "tail");
    }

    @Test
    void cut_losesWhatReachedTheDriveWithoutAFlush() throws IOException {
        append(0);
        Shell.run("dd", "if=/dev/urandom", "of=" + log, "bs=4096", "count=1", "oflag=direct", "conv=notrunc");

        disk.drive().cut();
        disk.drive().disconnect();
        disk.mountAgain();

        assertThat(Files.readAllBytes(log)).isEqualTo(Arrays.copyOf(filled(ENTRY_BYTES), LOG_BYTES));
    }

    @Test
    void stall_holdsASyncUntilTheDriveHeals() throws Exception {
        disk.drive().stall();
        CompletableFuture<Void> sync = CompletableFuture.runAsync(() -> append(0));
        assertThatThrownBy(() -> sync.get(1, SECONDS)).isInstanceOf(TimeoutException.class);

        disk.drive().heal();

        assertThat(sync).succeedsWithin(Duration.ofSeconds(30));
    }

    /** A killed test closes the program's standard input in the same way. */
    @Test
    void stall_endsWithAnErrorWhenTheDriveIsDisconnected() {
        disk.drive().stall();
        CompletableFuture<Void> sync = CompletableFuture.runAsync(() -> append(0));
        assertThatThrownBy(() -> sync.get(1, SECONDS)).isInstanceOf(TimeoutException.class);

        disk.drive().disconnect();

        assertThatThrownBy(() -> sync.get(30, SECONDS)).hasCauseInstanceOf(UncheckedIOException.class);
    }

    @Test
    void slowDrive_delaysEverySync() {
        disk.drive().slowDown(new Random(1));
        for (int i = 0; i < 5; i++) {
            long start = System.nanoTime();
            append(i * ENTRY_BYTES);
            assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThanOrEqualTo(Duration.ofMillis(100));
        }
    }

    @Test
    void failingDrive_failsEverySync_andKeepsWhatWasSynced() throws IOException {
        append(0);
        disk.drive().fail();
        assertThatThrownBy(() -> append(ENTRY_BYTES)).isInstanceOf(UncheckedIOException.class);
        assertThatThrownBy(() -> append(ENTRY_BYTES)).isInstanceOf(UncheckedIOException.class);

        disk.drive().heal();
        disk.mountAgain();

        assertThat(Files.readAllBytes(log)).isEqualTo(Arrays.copyOf(filled(ENTRY_BYTES), LOG_BYTES));
    }

    @Test
    void singleFailure_failsOnlyOneSync() throws IOException {
        disk.drive().failOnce();
        assertThatThrownBy(() -> append(0)).isInstanceOf(UncheckedIOException.class);

        append(0);

        assertThat(Files.readAllBytes(log)).startsWith(filled(ENTRY_BYTES));
    }

    /** Returns the number of bytes whose sync returned. */
    private int appendUntilFailure() {
        int synced = 0;
        try {
            for (; synced + ENTRY_BYTES <= LOG_BYTES; synced += ENTRY_BYTES) {
                append(synced);
            }
            throw new AssertionError("The power did not fail.");
        } catch (UncheckedIOException powerCut) {
            return synced;
        }
    }

    private void append(int offset) {
        writeAndSync(offset, filled(ENTRY_BYTES));
    }

    private void writeAndSync(int offset, byte[] bytes) {
        try (FileChannel file = FileChannel.open(log, CREATE, WRITE)) {
            ByteBuffer buffer = ByteBuffer.wrap(bytes);
            while (buffer.hasRemaining()) {
                file.write(buffer, offset + buffer.position());
            }
            file.force(false);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static byte[] filled(int size) {
        byte[] bytes = new byte[size];
        Arrays.fill(bytes, FILL);
        return bytes;
    }
}
