package io.nexus.cli.system.nemesis;

import io.nexus.cli.local.LocalCluster;
import io.nexus.cli.local.NodeProcess;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Random;
import java.util.concurrent.CompletionException;

/** The last bytes that were written to the busiest Raft log of a node that does not run. */
record LogTail(Path file, long end) {
    /** The open log file with the most in it: allocated beforehand, with zeros after its end. */
    static LogTail of(Path data) throws IOException {
        return OpenLog.below(data).stream()
                .map(log -> new LogTail(log.file(), log.end()))
                .max(Comparator.comparingLong(LogTail::end))
                .orElseThrow(() -> new IOException("no open log below " + data));
    }

    /** In the last bytes, which are an entry's data or its checksum. */
    String flipABit(Random random) throws IOException {
        long place = end - 1 - random.nextInt(8);
        try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
            bytes.seek(place);
            int value = bytes.read();
            bytes.seek(place);
            bytes.write(value ^ 1 << random.nextInt(8));
        }
        return "a bit of byte " + place + " of " + end + " flipped in " + file.getFileName();
    }

    String cutOff(int count) throws IOException {
        try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
            bytes.setLength(end - count);
        }
        return count + " of " + end + " bytes cut off " + file.getFileName();
    }

    static boolean ready(NodeProcess process) {
        try {
            return LocalCluster.status(process).getReady();
        } catch (CompletionException e) {
            return false;
        }
    }
}
