package io.nexus.cli.transfer;

import com.google.protobuf.Parser;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.Group;
import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.Reservation;
import io.nexus.statemachine.files.DurableFile;
import io.nexus.statemachine.files.PrivateFiles;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads the file in which an import has kept a running {@link PoolSplit}, because the cluster lacks its rows between their release and their allocation. The
 * file is {@link #MAGIC}, six lists, the split's id, and a byte that is 1 once the split has started.
 * A list is a count and that many length-delimited protobuf messages.
 */
record SplitJournal(Path file) {
    static final long MAGIC = 0x4e58_5350_4c54_3031L; // NXSPLT01

    /** Opens the file whose lock keeps an import from resuming the split of a running one. */
    FileChannel openLockFile() throws IOException {
        return PrivateFiles.open(Path.of(file + ".lock"));
    }

    /** Returns false if the split has released no row. */
    boolean isStarted() throws IOException {
        try (RandomAccessFile journal = new RandomAccessFile(file.toFile(), "r")) {
            journal.seek(journal.length() - 1);
            return journal.readBoolean();
        }
    }

    PoolSplit read() throws IOException {
        try (DataInputStream in = new DataInputStream(new BufferedInputStream(Files.newInputStream(file)))) {
            if (in.readLong() != MAGIC) {
                throw new IOException(file + " is not the journal of an import.");
            }
            return new PoolSplit(
                    readList(in, PoolSpec.parser()).get(0),
                    readList(in, PoolSpec.parser()),
                    readList(in, Group.parser()),
                    readList(in, Group.parser()),
                    new PoolRows(readList(in, Allocation.parser()), readList(in, Reservation.parser())),
                    in.readUTF());
        }
    }

    private <T> List<T> readList(DataInputStream in, Parser<T> parser) throws IOException {
        List<T> list = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            T message = parser.parseDelimitedFrom(in);
            if (message == null) {
                throw new IOException(file + " is truncated.");
            }
            list.add(message);
        }
        return list;
    }

    void delete() throws IOException {
        Files.delete(file);
        DurableFile.sync(file.resolveSibling("."));
    }
}
