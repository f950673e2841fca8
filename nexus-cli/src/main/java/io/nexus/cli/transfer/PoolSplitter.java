package io.nexus.cli.transfer;

import io.nexus.api.client.NexusClient;
import io.nexus.api.client.NexusClientException;
import io.nexus.api.client.ReadAt;
import io.nexus.api.v1.Group;
import io.nexus.api.v1.ListGroupsRequest;
import io.nexus.api.v1.ListRecordsRequest;
import io.nexus.api.v1.Pool;
import io.nexus.api.v1.PoolSpec;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.common.Responses;
import io.nexus.cluster.error.ProblemException;
import io.nexus.statemachine.files.PrivateFiles;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.GroupEntry;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Decides whether a pool may be {@linkplain PoolSplit split}, and runs splits under a journal. Blocks. */
public final class PoolSplitter {
    /** Limits the memory for one pool's rows. */
    private static final int ALLOCATIONS_MAX = 100_000;

    private final NexusClient client;
    private final Path receiptsFile;
    private final ImportReceipts earlierReceipts;

    public PoolSplitter(NexusClient client, Path receiptsFile) {
        this.client = client;
        this.receiptsFile = receiptsFile;
        this.earlierReceipts = new ImportReceipts(receiptsFile);
    }

    /** Reads the pool ids of each pool group linearizably. */
    public static Map<String, List<String>> groups(NexusClient client) {
        ListGroupsRequest all = ListGroupsRequest.newBuilder()
                .setConsistency(ReadAt.OWNER.consistency())
                .build();
        return Responses.await(client.catalogue().listGroups(all)).getGroupsList().stream()
                .collect(Collectors.toMap(Group::getId, Group::getPoolsList));
    }

    /** Returns the rows of a pool if they are as imports left them, and if the pool would grant them again after a release. */
    public Optional<PoolRows> unusedRows(String id) {
        Pool pool = new ImportPoolReader(client, List.of()).pool(id);
        PoolSpec spec = pool.getSpec();
        if (!pool.getState().equals("ACTIVE")
                || pool.hasLearning()
                || pool.getResting() + pool.getSuspect() > 0
                || pool.getAllocated() > ALLOCATIONS_MAX
                || spec.getQuarantineSeconds() > 0
                || spec.getSubscriberLimit() > 0
                || !pool.getNode().isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(PoolRows.read(client, id))
                .filter(rows -> rows.allocations().stream().allMatch(earlierReceipts::isUntouched));
    }

    /** Returns whether the cluster is going to accept every step of the split. */
    public boolean isPossible(PoolSplit split) {
        try {
            split.pieces().forEach(TargetPool::validate);
            TargetPool closed = new TargetPool(
                    Pool.newBuilder().setSpec(SplitRun.closed(split.source())).build());
            Set<String> deleted = new HashSet<>(Set.of(split.source().getId()));
            split.groupsBefore().stream()
                    .filter(group -> group.getPoolsCount() == 1)
                    .forEach(group -> deleted.add(group.getId()));
            return split.rows().addresses().stream().allMatch(address -> closed.addressRefusal(address) == null)
                    && split.groupsAfter().stream()
                            .allMatch(group -> group.getPoolsCount() <= GroupEntry.poolsMax(FeatureLevel.LOWEST_SERVED))
                    && hasUnlimitedCredential(client)
                    && Responses.await(client.catalogue().listIsps()).getIspsList().stream()
                            .allMatch(isp -> Collections.disjoint(deleted, isp.getPoolsList()));
        } catch (ProblemException invalid) {
            return false;
        }
    }

    /** A limited credential may be able to delete the pool but not to create its pieces. Only an unlimited one can list sessions. */
    static boolean hasUnlimitedCredential(NexusClient client) {
        try {
            Responses.await(client.records()
                    .listSessions(ListRecordsRequest.newBuilder().setLimit(1).build()));
            return true;
        } catch (NexusClientException failure) {
            if (ExitCode.of(failure) != ExitCode.DENIED) {
                throw failure;
            }
            return false;
        }
    }

    /** Returns false if the pool stays as it was, because it has changed or come into use. */
    public boolean split(PoolSplit split) throws IOException {
        return run(split);
    }

    /** Returns whether an interrupted import has left a split of this cluster unfinished. */
    public boolean isInterrupted() {
        return Files.exists(journal().file());
    }

    /** Completes or undoes the split of an interrupted import. */
    public void resume() throws IOException {
        run(null);
    }

    private boolean run(@Nullable PoolSplit next) throws IOException {
        SplitJournal journal = journal();
        PrivateFiles.createDirectories(journal.file().resolveSibling("."));
        try (FileChannel lockFile = journal.openLockFile();
                ImportReceipts receipts = new ImportReceipts(receiptsFile)) {
            if (lockFile.tryLock() == null || (next != null && Files.exists(journal.file()))) {
                throw new CommandException(
                        ExitCode.UNAVAILABLE, "Another import is splitting a pool. Try again when it has ended.");
            }
            SplitRun run = new SplitRun(client, next == null ? journal.read() : next, receipts);
            if (next != null) {
                if (!run.isCurrent()) {
                    return false;
                }
                journal.write(next);
                if (!run.start()) {
                    journal.delete();
                    return false;
                }
                journal.markStarted();
                if (run.emptySource()) {
                    run.deleteSourceIfUnchanged();
                }
            }
            // A split that never started has nothing to finish, and another import may have outdated its rows.
            boolean isCommitted = (journal.isStarted() || run.ownsMarker()) && run.finish();
            journal.delete();
            return isCommitted;
        } catch (NexusClientException failure) {
            throw new CommandException(
                    ExitCode.of(failure),
                    "The import stopped while it split a pool: " + failure.getMessage() + System.lineSeparator()
                            + "The pool's rows are kept in " + journal.file()
                            + ". Remove the cause, and run the same command again.");
        }
    }

    SplitJournal journal() {
        String cluster = URLEncoder.encode(Responses.await(client.status()).getClusterId(), StandardCharsets.UTF_8);
        return new SplitJournal(Path.of(receiptsFile.toAbsolutePath() + ".split-" + cluster));
    }
}
