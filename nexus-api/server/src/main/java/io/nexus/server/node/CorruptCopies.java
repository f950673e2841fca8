package io.nexus.server.node;

import io.nexus.cluster.common.Warning;
import io.nexus.cluster.replication.records.RecordSalvage;
import io.nexus.server.admin.recovery.replay.Directories;
import io.nexus.statemachine.files.DurableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;

/**
 * The <em>corrupt copies</em> in a data directory: the stores that a repair has replaced, such as {@code store.corrupt-1}.
 * Only the operator deletes them. Thread-safe.
 */
final class CorruptCopies {
    private static final String INFIX = ".corrupt-";

    private final List<Path> copies = new CopyOnWriteArrayList<>();

    /** Finds the copies of earlier repairs. */
    void load(Path dataDirectory) throws IOException {
        Directories.list(dataDirectory).stream()
                .filter(path -> String.valueOf(path.getFileName()).contains(INFIX))
                .sorted()
                .forEach(copies::add);
    }

    /** Renames a closed store, and returns its new path. */
    Path setAside(Path store) throws IOException {
        Path copy = IntStream.iterate(1, number -> number + 1)
                .mapToObj(number -> store.resolveSibling(store.getFileName() + INFIX + number))
                .filter(path -> !Files.exists(path))
                .findFirst()
                .orElseThrow();
        DurableFile.rename(store, copy);
        copies.add(copy);
        return copy;
    }

    /** Returns the copies that still exist. It touches the disk only if this node has had one. */
    List<Path> list() {
        copies.removeIf(Files::notExists);
        return List.copyOf(copies);
    }

    List<Warning> warnings() {
        return list().stream()
                .map(copy -> Warning.Kind.STORE_REPLACED
                        .of("This node replaced a corrupt store, and kept it in " + copy)
                        .withRemedy("Check the disk. "
                                + (RecordSalvage.mayHoldUniqueWrites(copy)
                                        ? "The directory may hold record writes that no other node has. "
                                                + StoreOpener.SEE_MANUAL
                                        : "Delete the directory once the node is ready and `nexus verify` passes.")))
                .toList();
    }
}
