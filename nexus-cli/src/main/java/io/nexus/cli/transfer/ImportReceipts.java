package io.nexus.cli.transfer;

import io.nexus.api.v1.Allocation;
import io.nexus.statemachine.files.PrivateFiles;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the allocations that imports have written. The cluster cannot tell an imported lease from one that a login
 * has just created, so the import keeps this evidence itself. A receipt is a 64-bit hash of the allocation as the import
 * left it. Every renewal or login changes {@code last_renewed}, after which the receipt no longer matches.
 *
 * <p>The file is {@link #MAGIC} followed by receipts. A lost receipt is safe, because the allocation then counts as in
 * use. An I/O error therefore does not stop the import. Thread-safe.
 */
final class ImportReceipts implements AutoCloseable {
    /** An import that finds more receipts than this drops the older half. */
    private static final int RECEIPTS_MAX = 8_000_000;

    private static final long MAGIC = 0x4e58_5243_5054_3031L; // NXRCPT01
    private static final int BUFFER_BYTES = 4_096;

    private final Path file;
    private final ByteBuffer unwritten = ByteBuffer.allocate(BUFFER_BYTES);
    private long @Nullable [] earlier;
    private @Nullable FileChannel out;
    private @Nullable IOException failure;

    ImportReceipts(Path file) {
        this.file = file.toAbsolutePath();
    }

    /** Returns whether the allocation is exactly as an earlier import left it. */
    synchronized boolean isUntouched(Allocation allocation) {
        return contains(receipt(allocation));
    }

    /** Returns whether an import has written the allocation as a running session, which no read of the cluster shows. */
    synchronized boolean isSession(Allocation allocation) {
        return contains(sessionReceipt(allocation));
    }

    private boolean contains(long receipt) {
        if (earlier == null) {
            try {
                earlier = readNewest(RECEIPTS_MAX);
            } catch (IOException e) {
                failure = e;
                earlier = new long[0];
            }
            Arrays.sort(earlier);
        }
        return Arrays.binarySearch(earlier, receipt) >= 0;
    }

    /** Records an allocation that this import has written and that no session has used. */
    synchronized void add(Allocation allocation, boolean isSession) {
        if (isSession) {
            append(sessionReceipt(allocation));
        }
        append(receipt(allocation));
    }

    private void append(long receipt) {
        if (!unwritten.putLong(receipt).hasRemaining()) {
            flush();
        }
    }

    /** Lets {@link #isUntouched} also see the receipts that this import has added so far. */
    synchronized void reload() {
        flush();
        earlier = null;
    }

    /** Returns a sentence for the report if the file could not be used. */
    synchronized Optional<String> warning() {
        return Optional.ofNullable(failure)
                .map(cause -> "The receipts file " + file + " cannot be used (" + cause.getMessage()
                        + "). --replace needs it; name another with --receipts.");
    }

    /** Unlike the other receipt, this one still matches after a later file has extended the allocation. */
    private static long sessionReceipt(Allocation held) {
        return hash(held.getPoolId() + " " + held.getIp() + " " + held.getGeneration() + " " + held.getAllocatedAt());
    }

    private static long receipt(Allocation held) {
        String text = String.join(
                "\n",
                held.getPoolId(),
                held.getIp(),
                held.getStoredSubscriberId().isEmpty() ? held.getSubscriberId() : held.getStoredSubscriberId(),
                held.getGatewayId(),
                held.getCircuitId(),
                held.getGeneration() + " " + held.getAllocatedAt() + " " + held.getLastRenewed() + " "
                        + held.getExpiresAt());
        return hash(text);
    }

    private static long hash(String text) {
        UUID digest = UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8));
        return digest.getMostSignificantBits() ^ digest.getLeastSignificantBits();
    }

    private long[] readNewest(int limit) throws IOException {
        try (DataInputStream in = new DataInputStream(new BufferedInputStream(Files.newInputStream(file)))) {
            long size = Files.size(file);
            if (size == 0) {
                return new long[0];
            }
            if (size < Long.BYTES || in.readLong() != MAGIC) {
                throw new IOException("it has another format");
            }
            long stored = size / Long.BYTES - 1;
            long[] receipts = new long[(int) Math.min(stored, limit)];
            in.skipNBytes((stored - receipts.length) * Long.BYTES);
            for (int i = 0; i < receipts.length; i++) {
                receipts[i] = in.readLong();
            }
            return receipts;
        } catch (NoSuchFileException e) {
            return new long[0];
        }
    }

    private FileChannel openForAppend() throws IOException {
        boolean isFull = Files.exists(file) && Files.size(file) / Long.BYTES > RECEIPTS_MAX;
        long[] kept = readNewest(isFull ? RECEIPTS_MAX / 2 : 0); // Also refuses a file of another format.
        PrivateFiles.createDirectories(file.resolveSibling("."));
        FileChannel channel = PrivateFiles.open(file, StandardOpenOption.APPEND);
        channel.truncate(isFull ? 0 : channel.size() / Long.BYTES * Long.BYTES); // A crash may have cut a receipt.
        if (channel.size() == 0) {
            ByteBuffer start = ByteBuffer.allocate(Long.BYTES * (1 + kept.length));
            start.asLongBuffer().put(MAGIC).put(kept);
            write(channel, start);
        }
        return channel;
    }

    private static void write(FileChannel channel, ByteBuffer bytes) throws IOException {
        while (bytes.hasRemaining()) {
            channel.write(bytes);
        }
    }

    private void flush() {
        try {
            if (failure == null && unwritten.position() > 0) {
                if (out == null) {
                    out = openForAppend();
                }
                write(out, unwritten.flip());
            }
        } catch (IOException e) {
            failure = e;
        }
        unwritten.clear();
    }

    @Override
    public synchronized void close() {
        flush();
        try {
            if (out != null) {
                out.close();
            }
        } catch (IOException e) {
            failure = e;
        }
    }
}
