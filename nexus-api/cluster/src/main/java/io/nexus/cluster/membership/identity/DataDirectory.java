package io.nexus.cluster.membership.identity;

import io.nexus.statemachine.files.DurableFile;
import io.nexus.statemachine.files.PrivateFiles;
import io.nexus.statemachine.model.AddressChangeValidator;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.NodeEntry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The data directory of a node: {@code node.json}, {@code node.lock}, {@code marks}, {@code raft/}, {@code store/} and
 * {@code records/}. A process opens it before anything else, and {@link #open} rejects every state in which starting
 * would be unsafe.
 */
public record DataDirectory(Path root) {
    private static final String IDENTITY_FILE = "node.json";

    public Path raft() {
        return root.resolve("raft");
    }

    public Path store() {
        return root.resolve("store");
    }

    /** The store that a repair fills before it replaces a corrupt one. */
    public Path rebuiltStore() {
        return root.resolve("store.new");
    }

    /** An empty file that makes the next start verify the checksums of all table files. */
    public Path verificationRequest() {
        return root.resolve("verify-tables");
    }

    /**
     * The store of records, which any node may write. A node that loses only this directory refills it from its peers.
     */
    public Path records() {
        return root.resolve("records");
    }

    /** The file of the {@link DiskMarks}, which reveal a rollback of this directory. */
    public Path marks() {
        return root.resolve("marks");
    }

    /** Holds a copy of the membership states at the latest removal of a node. */
    public Path removals() {
        return root.resolve("removals");
    }

    /** The utilization history of the pools. A node that loses it copies it from its peers. */
    public Path usage() {
        return root.resolve("usage");
    }

    /** The file of the node's recent events, which it can lose without harm. */
    public Path events() {
        return root.resolve("events");
    }

    /** The state and reports of disaster recovery. */
    public Path recovery() {
        return root.resolve("recovery");
    }

    /**
     * The operator creates this file to let the node start at a new address without its peers:
     * {@code AddressChangeGate}.
     */
    public Path addressConfirmation() {
        return root.resolve("confirm-address-change");
    }

    /** Returns the file of {@link FormerMembership}. */
    public Path formerMemberMarker() {
        return root.resolve("former-member");
    }

    private Path identity() {
        return root.resolve(IDENTITY_FILE);
    }

    /**
     * Creates the directory if necessary, locks it for this process, makes it private, and reads or generates the
     * node's identity. Blocks on disk.
     *
     * @throws DataDirectoryException if this process must not start with the directory
     * @throws UncheckedIOException if the disk fails
     */
    public NodeIdentity open(ImmutableSettings configured, NodeAddresses addresses) {
        FileChannel lock = lock();
        try {
            makePrivate();
            IdentityFile file = new IdentityFile(root, IDENTITY_FILE);
            StoredIdentity stored = file.read().orElse(null);
            if (stored == null) {
                checkNoOrphanedData();
                deleteRemovals();
                stored = StoredIdentity.blank(UUID.randomUUID().toString());
                file.write(stored);
            }
            finishStoreRepair();
            check(stored, configured, addresses);
            return new NodeIdentity(stored, file::write, () -> close(lock));
        } catch (RuntimeException e) {
            close(lock);
            throw e;
        }
    }

    private void makePrivate() {
        try {
            DataDirectoryPermissions.restrict(this);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot make " + root + " private", e);
        }
    }

    /** The file of an earlier cluster may have a higher version, which would hide the removals of the next one. */
    private void deleteRemovals() {
        try {
            Files.deleteIfExists(removals());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot delete " + removals(), e);
        }
    }

    /** A repair renames the corrupt store and then the rebuilt one, and the process may have ended in between. */
    private void finishStoreRepair() {
        try {
            if (Files.notExists(store()) && Files.exists(rebuiltStore())) {
                DurableFile.rename(rebuiltStore(), store());
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot rename " + rebuiltStore(), e);
        }
    }

    private FileChannel lock() {
        Path path = root.resolve("node.lock");
        try {
            PrivateFiles.createDirectories(root);
            FileChannel channel = PrivateFiles.open(path);
            if (tryLock(channel) == null) {
                channel.close();
                throw new DataDirectoryException("Another process is using the data directory " + root
                        + ". Stop that process, or give this node its own directory.");
            }
            return channel;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot lock " + path, e);
        }
    }

    private static @Nullable FileLock tryLock(FileChannel channel) throws IOException {
        try {
            return channel.tryLock();
        } catch (OverlappingFileLockException e) {
            return null;
        }
    }

    private void checkNoOrphanedData() {
        for (Path directory : List.of(raft(), store(), records())) {
            if (hasContent(directory)) {
                throw new DataDirectoryException(identity() + " is missing but " + directory
                        + " is not empty. A node must not use data without its identity. Restore node.json, or empty"
                        + " the data directory and start again as a new node.");
            }
        }
    }

    private void check(StoredIdentity stored, ImmutableSettings configured, NodeAddresses addresses) {
        ClusterPlan plan = stored.plan();
        if (!stored.stage().isCommitted() && hasContent(raft())) {
            throw new DataDirectoryException(identity() + " says that this node has no Raft groups yet, but " + raft()
                    + " is not empty, so the file is older than the directory. Restore the newest node.json, or"
                    + " empty the data directory and start again as a new node.");
        }
        if (plan == null) {
            return;
        }
        if (plan.featureLevel() > FeatureLevel.HIGHEST) {
            throw DataDirectoryException.configurationMismatch(root + " is at feature level " + plan.featureLevel()
                    + ", but this build supports only level " + FeatureLevel.HIGHEST
                    + ". A finalized upgrade cannot be rolled back: install the newer version again.");
        }
        for (ImmutableSettings.Difference difference :
                ImmutableSettings.of(plan).differences(configured)) {
            throw DataDirectoryException.configurationMismatch(difference.key() + " is " + difference.ours() + " in "
                    + identity()
                    + " but "
                    + difference.other()
                    + " in the configuration. This setting cannot change after bootstrap. Restore the old value.");
        }
        if (stored.stage() == BootstrapStage.FOUNDED) {
            checkNoDataLoss(stored);
        }
        checkAddresses(stored, plan, addresses.entry(stored.nodeId()));
    }

    private void checkNoDataLoss(StoredIdentity stored) {
        if (!hasContent(store()) || (!stored.groups().isEmpty() && !hasContent(raft()))) {
            Path missing = hasContent(store()) ? raft() : store();
            throw new DataDirectoryException(identity() + " belongs to a running cluster but " + missing
                    + " is missing or empty, so this node has lost durable state. Restore it, or empty the whole"
                    + " data directory; the node then rejoins as its own replacement.");
        }
    }

    /** Refuses the address changes that cannot succeed; {@code AddressChangeGate} decides on the others. */
    private void checkAddresses(StoredIdentity stored, ClusterPlan plan, NodeEntry configured) {
        NodeEntry recorded = plan.node(stored.nodeId()).orElse(configured);
        if (plan.nodes().size() == 1 || recorded.equals(configured)) {
            return;
        }
        boolean canRecord = plan.featureLevel() >= FeatureLevel.LEVEL_1;
        if (!recorded.hasSameInternalAddresses(configured)
                && (!canRecord || stored.stage() != BootstrapStage.FOUNDED)) {
            String change = recorded.peerAddr().equals(configured.peerAddr())
                    ? describe("Raft address", recorded.raftAddr(), configured.raftAddr())
                    : describe("peer address", recorded.peerAddr(), configured.peerAddr());
            String remedy = stored.stage() == BootstrapStage.FOUNDED
                    ? " An address change needs feature level 1. Start the node at its old address, upgrade every node,"
                            + " run `nexus upgrade finalize`, then change the address."
                    : " The node has not finished joining its cluster. Start it at its old address until it is ready,"
                            + " then change the address.";
            throw DataDirectoryException.configurationMismatch(
                    change + remedy
                            + " If the old address is gone, run `nexus remove"
                            + " --dead " + recorded.name() + "` on another node. Then empty this data directory and run"
                            + " `nexus join HOST:PORT --token TOKEN --config FILE`. First read \"Change a node's address\" in docs/operations/membership.md.");
        }
        if (canRecord) {
            AddressChangeValidator.conflict(plan, configured).ifPresent(conflict -> {
                throw DataDirectoryException.configurationMismatch(
                        "This node cannot take its configured name and addresses: " + conflict + ".");
            });
        }
    }

    private String describe(String label, String recorded, String configured) {
        return "The " + label + " of this node is " + recorded + " in " + identity() + " but " + configured
                + " in the configuration.";
    }

    private static boolean hasContent(Path directory) {
        if (!Files.isDirectory(directory)) {
            return false;
        }
        try (DirectoryStream<Path> children = Files.newDirectoryStream(directory)) {
            return children.iterator().hasNext();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot list " + directory, e);
        }
    }

    private static void close(FileChannel lock) {
        try {
            lock.close();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot unlock the data directory", e);
        }
    }
}
