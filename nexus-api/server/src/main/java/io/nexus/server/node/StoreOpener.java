package io.nexus.server.node;

import io.nexus.cluster.common.FileContent;
import io.nexus.cluster.common.UnreadableFileException;
import io.nexus.cluster.common.concurrent.ShutdownSequence;
import io.nexus.cluster.membership.identity.DataDirectory;
import io.nexus.cluster.membership.identity.DataDirectoryException;
import io.nexus.cluster.membership.identity.NodeIdentity;
import io.nexus.cluster.raft.FatalHandler;
import io.nexus.cluster.replication.records.RecordSalvage;
import io.nexus.server.admin.recovery.replay.Directories;
import io.nexus.statemachine.files.DurableFile;
import io.nexus.statemachine.files.PrivateFiles;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.rows.NexusIndexRule;
import io.nexus.statemachine.storage.CorruptStoreReader;
import io.nexus.statemachine.storage.NodeStore;
import io.nexus.statemachine.storage.RocksNodeStore;
import io.nexus.statemachine.storage.RocksRecordStore;
import io.nexus.statemachine.storage.StorageFailureException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the segment store and the record store of a node, and replaces one that has a corrupt file. RocksDB can neither
 * read nor compact such a file, so overwriting its rows would not remove the fault.
 *
 * <p>A new segment store gets every segment that is still readable. The node fetches the others as any lagging replica
 * does. Its identity, Raft logs, terms and votes lie outside the store and do not change. A new record store fills from
 * the peers and from {@link RecordSalvage}.
 *
 * <p>The node refuses to start instead if it is the only voter of an unreadable segment, or has no peer for its records.
 */
final class StoreOpener {
    static final String SEE_MANUAL = "See \"Corrupt table files\" in docs/operations/troubleshooting.md.";

    private static final Logger LOG = LoggerFactory.getLogger(StoreOpener.class);

    /** Verifying a larger store would delay each start, so the scrubbers find its faults. */
    private static final long ALWAYS_VERIFIED_BYTES = 256L << 20;

    private final NodeSetup setup;
    private final DataDirectory directory;
    private final NodeIdentity identity;
    private final CorruptCopies copies;
    private final FatalHandler fatal;

    StoreOpener(NodeSetup setup, NodeIdentity identity, CorruptCopies copies, FatalHandler fatal) {
        this.setup = setup;
        this.directory = setup.directory();
        this.identity = identity;
        this.copies = copies;
        this.fatal = fatal;
    }

    /** Makes the next start verify both stores, if a corrupt file caused the failure. */
    static void noteFailure(DataDirectory directory, Throwable failure) {
        if (CorruptStoreReader.isCorruption(failure)) {
            LOG.atError()
                    .log(
                            "A file of a store is corrupt. Start the node again, which then tries to repair it. {}",
                            SEE_MANUAL);
            try {
                PrivateFiles.create(directory.verificationRequest());
            } catch (IOException e) {
                failure.addSuppressed(e);
            }
        }
    }

    RocksNodeStore openSegments() throws IOException {
        deleteUnreadableDatabaseId(directory.store());
        RocksNodeStore store = null;
        try {
            store = openSegments(directory.store());
            if (needsVerification(directory.store())) {
                store.verifyChecksums();
            }
            return store;
        } catch (StorageFailureException e) {
            ShutdownSequence.closeInOrder(store);
            replaceSegments(describeOrRethrow(directory.store(), e));
            return openSegments(directory.store());
        }
    }

    private RocksNodeStore openSegments(Path path) {
        return RocksNodeStore.open(
                path,
                new NexusIndexRule(),
                setup.storeOptions(),
                failure -> fatal.fatal("The store could not be synced to disk.", failure));
    }

    private void replaceSegments(String fault) throws IOException {
        ClusterPlan plan = identity.plan();
        Directories.delete(directory.rebuiltStore());
        List<Integer> unreadable;
        try (CorruptStoreReader source = new CorruptStoreReader(directory.store());
                RocksNodeStore target = openSegments(directory.rebuiltStore())) {
            unreadable = plan == null ? List.of() : copySegments(plan, source, target, fault);
        } catch (RuntimeException e) {
            Directories.delete(directory.rebuiltStore());
            throw e;
        }
        Path copy = copies.setAside(directory.store());
        DurableFile.rename(directory.rebuiltStore(), directory.store());
        LOG.atError()
                .log("{} The node moved it to {}, and fetches segments {} from its peers", fault, copy, unreadable);
    }

    /** Returns the unreadable segments. */
    private List<Integer> copySegments(ClusterPlan plan, CorruptStoreReader source, NodeStore target, String fault) {
        List<Integer> unreadable = new ArrayList<>();
        for (int segment = 0; segment < plan.groupCount(); segment++) {
            if (source.copyTo(target.segment(segment))) {
                continue;
            }
            if (plan.voters(segment).equals(List.of(identity.nodeId()))) {
                throw refusal(
                        fault,
                        "This node is the only voter of segment " + segment + ", which is unreadable. "
                                + (hasPeers()
                                        ? "Leave it stopped, keep its data directory, and run `nexus segment recover` on another node."
                                        : "Move the data directory away, start the node, and run `nexus restore BACKUP`."));
            }
            unreadable.add(segment);
        }
        return unreadable;
    }

    RocksRecordStore openRecords() throws IOException {
        deleteUnreadableDatabaseId(directory.records());
        RocksRecordStore store = null;
        try {
            store = openRecords(directory.records());
            if (needsVerification(directory.records())) {
                store.verifyChecksums();
            }
            return store;
        } catch (StorageFailureException e) {
            ShutdownSequence.closeInOrder(store);
            replaceRecords(describeOrRethrow(directory.records(), e));
            return openRecords(directory.records());
        }
    }

    RocksRecordStore openRecords(Path path) {
        return RocksRecordStore.open(
                path,
                setup.recordStoreOptions(),
                failure -> fatal.fatal("The record store could not be synced to disk.", failure));
    }

    private void replaceRecords(String fault) throws IOException {
        if (!hasPeers()) {
            throw refusal(
                    fault,
                    "No other node has the records. Move that directory away, start the node, and run"
                            + " `nexus restore BACKUP --lost-records`.");
        }
        RecordSalvage.markPending(directory.records());
        Path copy = copies.setAside(directory.records());
        LOG.atError().log("{} The node moved it to {}, and fetches the records from its peers", fault, copy);
    }

    /**
     * RocksDB writes its file {@code IDENTITY} again if that is damaged or missing, but cannot open a store at all if the file is
     * unreadable. The file holds no data, so the store need not be replaced for it.
     */
    private static void deleteUnreadableDatabaseId(Path store) throws IOException {
        Path file = store.resolve("IDENTITY");
        try {
            if (Files.isReadable(file)) {
                FileContent.read(file);
            }
        } catch (UnreadableFileException e) {
            LOG.atWarn()
                    .log("{} is unreadable ({}), so RocksDB writes it again. Check the disk.", file, e.getMessage());
            Files.delete(file);
        }
    }

    private boolean hasPeers() {
        ClusterPlan plan = identity.plan();
        return plan != null && plan.nodes().size() > 1;
    }

    private boolean needsVerification(Path store) throws IOException {
        long bytes = Directories.list(store).stream()
                .mapToLong(file -> file.toFile().length())
                .sum();
        return bytes <= ALWAYS_VERIFIED_BYTES || Files.exists(directory.verificationRequest());
    }

    /** Describes a corruption, and throws any other failure. */
    private static String describeOrRethrow(Path store, StorageFailureException failure) {
        if (!CorruptStoreReader.isCorruption(failure)) {
            throw failure;
        }
        return store + " is corrupt ("
                + Objects.requireNonNull(failure.getCause()).getMessage() + ").";
    }

    private static DataDirectoryException refusal(String fault, String remedy) {
        return new DataDirectoryException(fault + " Check the disk. " + remedy + " " + SEE_MANUAL);
    }
}
