package io.nexus.cli.backup;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.nexus.api.v1.BackupServiceGrpc.BackupServiceBlockingStub;
import io.nexus.api.v1.DescribeBackupRequest;
import io.nexus.api.v1.DescribeBackupResponse;
import io.nexus.api.v1.RestoreCatalogueRequest;
import io.nexus.api.v1.RestoreCatalogueResponse;
import io.nexus.api.v1.RestoreConflict;
import io.nexus.api.v1.RestoreRecordsRequest;
import io.nexus.api.v1.RestoreRecordsResponse;
import io.nexus.api.v1.RestoreServiceGrpc;
import io.nexus.api.v1.RestoreServiceGrpc.RestoreServiceBlockingStub;
import io.nexus.api.v1.RestoreStage;
import io.nexus.cli.backup.BackupSegment.PoolSummary;
import io.nexus.cli.backup.BackupSegment.RowConsumer;
import io.nexus.cli.common.Plurals;
import io.nexus.cli.common.ServedLevel;
import io.nexus.crdt.RowChange;
import io.nexus.server.admin.backup.PoolRestorer;
import io.nexus.server.service.check.PoolsByAddress;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.Prefix;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Restores a backup in the order that returns the network to service soonest: the clients' credentials, the addresses
 * of each pool, pool groups and ISPs, records, and history. Revoked credentials come last, because one of them may be
 * the configured admin key that runs the restore. Every request can be repeated, because the cluster tracks the
 * progress of each pool.
 */
public final class RestoreRun {
    private static final int BATCH_SIZE = 200;

    /** With one more credential of the largest size, a batch still fits the 64 KiB limit of a request. */
    private static final int CREDENTIAL_BATCH_BYTES = 16 << 10;

    private final BackupServiceBlockingStub node;
    private final BackupChain backup;
    private final Options options;
    private final BackupRun.Progress progress;
    private final Consumer<RestoreConflict> conflicts;

    private final Map<Integer, PoolEntry> selectedPools = new TreeMap<>();
    private final Map<Integer, PoolRestoreSender> pools =
            new TreeMap<>(); // Keyed by the instance number in the backup.
    private final Set<String> absentGroups = new HashSet<>();
    private long expected = 1;
    private long done;
    private long credentials;

    /**
     * Selects what to restore.
     *
     * @param pool the only pool to restore, or null to restore everything into an empty cluster
     * @param merge whether to merge into existing pools, adding missing rows and reporting conflicts
     * @param lostRecords whether to restore only the records, even if this backup was restored before
     * @param waitSeconds how long each restored pool learns at least, even if RADIUS does not use it
     */
    public record Options(@Nullable String pool, boolean merge, boolean lostRecords, long waitSeconds) {}

    /**
     * The outcome of a restore.
     *
     * @param pools the number of restored pools, excluding deleted pools that have only history
     * @param rows the number of restored address, reservation and history rows
     * @param records the number of restored records
     * @param earlierConflicts the number of conflicts that earlier runs of this restore reported
     * @param alreadyRestored the number of pools that were already restored from this backup
     * @param credentials the number of restored credentials, including revoked ones
     */
    public record Result(
            int pools, long rows, long records, long earlierConflicts, long alreadyRestored, long credentials) {}

    /**
     * Prepares a restore.
     *
     * @param conflicts receives each item that is not restored, as soon as the cluster reports it
     */
    public RestoreRun(
            BackupServiceBlockingStub node,
            BackupChain backup,
            Options options,
            BackupRun.Progress progress,
            Consumer<RestoreConflict> conflicts) {
        this.node = node;
        this.backup = backup;
        this.options = options;
        this.progress = progress;
        this.conflicts = conflicts;
    }

    /** Blocks until the restore is complete. The caller should verify the backup first. */
    public Result run() throws IOException {
        long origin = PoolRestorer.originOf(backup.manifest().cluster());
        RestoreTarget target =
                new RestoreTarget(RestoreServiceGrpc.newBlockingStub(node.getChannel()), origin, backup.id());
        long records = options.lostRecords ? restoreRecords(target) : restore(target);
        progress.update(expected, expected, "done");
        return result(records);
    }

    /** Restores the selected pools and, in a full restore, everything else. Returns the number of restored records. */
    private long restore(RestoreTarget target) throws IOException {
        BackupCatalogue catalogue = readCatalogue();
        requireSuitableCluster();
        List<BackupSegment> segments = new ArrayList<>();
        for (Manifest.SegmentPart part : backup.manifest().segments()) {
            if (part.segment() != META_SEGMENT) {
                segments.add(BackupSegment.of(backup, part.segment()));
            }
        }
        SegmentMapping mapping =
                SegmentMapping.of(catalogue.ringSegments(), catalogue.pools().values(), target.ring());
        createPools(target, segments, mapping);
        restoreCredentials(target, catalogue.credentialEntries(false));
        sendRows(segments, BackupSegment::forEachAddressRow, RestoreStage.RESTORE_SERVING);
        long records = 0;
        if (options.pool == null) {
            restoreCatalogue(target, catalogue, segments, mapping);
            records = restoreRecords(target);
        }
        sendRows(segments, BackupSegment::forEachHistoryRow, RestoreStage.RESTORE_COMPLETE);
        restoreCredentials(target, catalogue.credentialEntries(true));
        return records;
    }

    private Result result(long records) {
        long rows = pools.values().stream()
                .mapToLong(PoolRestoreSender::restoredRows)
                .sum();
        long earlierConflicts = pools.values().stream()
                .mapToLong(PoolRestoreSender::earlierConflicts)
                .sum();
        long alreadyRestored =
                pools.values().stream().filter(PoolRestoreSender::isComplete).count();
        int poolCount =
                (int) selectedPools.keySet().stream().filter(pools::containsKey).count();
        return new Result(poolCount, rows, records, earlierConflicts, alreadyRestored, credentials);
    }

    private void requireSuitableCluster() {
        DescribeBackupResponse cluster = node.describeBackup(DescribeBackupRequest.getDefaultInstance());
        int level = Objects.requireNonNullElse(backup.manifest().featureLevel(), FeatureLevel.BASE);
        ServedLevel.require(cluster.getFeatureLevel());
        if (level > cluster.getFeatureLevel()) {
            throw new BackupException("The backup has feature level " + level + ", but the cluster has level "
                    + cluster.getFeatureLevel() + ". Upgrade all nodes, and run `nexus upgrade finalize`.");
        }
        int poolCount = cluster.getPools();
        if (options.pool == null && poolCount > 0 && !options.merge) {
            throw new BackupException("The cluster already has " + Plurals.count(poolCount, "pool")
                    + ", and a full restore needs an empty cluster. Select one pool with --pool, or resume an"
                    + " interrupted restore with --again.");
        }
    }

    private BackupCatalogue readCatalogue() throws IOException {
        BackupCatalogue catalogue;
        try (BackupChain.Rows rows = backup.rows(META_SEGMENT)) {
            catalogue = BackupCatalogue.of(rows);
        }
        for (PoolEntry pool : catalogue.pools().values()) {
            if (isSelected(pool)) {
                selectedPools.put(pool.instance(), pool);
            }
        }
        if (options.pool != null && selectedPools.isEmpty()) {
            throw new BackupException("The backup has no pool " + options.pool + ".");
        }
        excludeDefaultGateways(catalogue.pools().values());
        return catalogue;
    }

    /** In a backup of 0.5.0 or older, a pool may be able to allocate another's default gateway. It must not do so even for a moment. */
    private void excludeDefaultGateways(Collection<PoolEntry> all) {
        Map<String, Integer> instances = new HashMap<>();
        selectedPools.forEach((instance, pool) -> instances.put(pool.spec().id(), instance));
        PoolsByAddress byAddress =
                new PoolsByAddress(selectedPools.values().stream().map(PoolEntry::spec));
        for (PoolEntry owner : all) {
            Prefix gateway = owner.spec().outsideGateway();
            PoolSpec other =
                    gateway == null ? null : byAddress.containing(owner.spec().space(), gateway);
            if (gateway != null && other != null) {
                selectedPools.computeIfPresent(
                        instances.get(other.id()),
                        (instance, pool) -> AddressPlan.mayAllocate(pool.spec(), gateway)
                                ? pool.changed(pool.spec().excluding(gateway))
                                : pool);
            }
        }
    }

    private boolean isSelected(PoolEntry pool) {
        return options.pool == null || options.pool.equals(pool.spec().id());
    }

    /**
     * Creates the pools in instance order, so that they get the same numbers. A deleted pool is included only if it has
     * history.
     */
    private void createPools(RestoreTarget target, List<BackupSegment> segments, SegmentMapping mapping) {
        Map<Integer, PoolSummary> summaries = new TreeMap<>();
        segments.forEach(segment -> summaries.putAll(segment.summaries()));
        selectedPools.forEach((instance, pool) ->
                summaries.computeIfAbsent(instance, unused -> PoolSummary.empty(pool, backup.manifest())));
        summaries
                .values()
                .removeIf(summary -> !isSelected(summary.entry())
                        || (summary.historyRowCount() == 0
                                && !selectedPools.containsKey(summary.entry().instance())));
        expected = 1
                + summaries.values().stream()
                        .mapToLong(summary -> summary.addressRowCount() + summary.historyRowCount())
                        .sum();
        summaries.forEach((instance, summary) -> {
            PoolEntry pool = mapping.map(selectedPools.getOrDefault(instance, summary.entry()));
            boolean deleted = !selectedPools.containsKey(instance);
            progress.update(done, expected, pool.spec().id());
            try {
                pools.put(instance, new PoolRestoreSender(target, pool, summary, deleted, options, conflicts));
            } catch (StatusRuntimeException e) {
                reportConflict("pool " + pool.spec().id(), e);
            }
        });
    }

    /** When merging, reports a rejection as a conflict so that the restore continues. Rethrows any other failure. */
    private void reportConflict(String item, StatusRuntimeException failure) {
        if (!options.merge || !RestoreTarget.isRejection(failure)) {
            throw failure;
        }
        conflicts.accept(RestoreConflict.newBuilder()
                .setWhat(item)
                .setWhy(Objects.requireNonNullElse(
                        failure.getStatus().getDescription(),
                        failure.getStatus().getCode().name()))
                .build());
    }

    @FunctionalInterface
    private interface RowSource {
        void forEach(BackupSegment segment, RowConsumer consumer) throws IOException;
    }

    private void sendRows(List<BackupSegment> segments, RowSource source, RestoreStage nextStage) throws IOException {
        for (BackupSegment segment : segments) {
            source.forEach(segment, (instance, row) -> {
                PoolRestoreSender pool = pools.get(instance);
                if (pool != null) {
                    pool.add(row);
                    done++;
                    progress.update(Math.min(done, expected - 1), expected, pool.id());
                }
            });
            for (int instance : segment.summaries().keySet()) {
                PoolRestoreSender pool = pools.get(instance);
                if (pool != null) {
                    pool.advanceTo(nextStage);
                }
            }
        }
        pools.values().forEach(pool -> pool.advanceTo(nextStage)); // Includes pools that are only in the catalogue.
    }

    /** Restores credentials, unless only one pool is selected. */
    private void restoreCredentials(RestoreTarget target, List<ByteString> entries) {
        Iterator<ByteString> remaining = entries.iterator();
        while (options.pool == null && remaining.hasNext()) {
            RestoreCatalogueRequest.Builder request = RestoreCatalogueRequest.newBuilder();
            int bytes = 0;
            while (remaining.hasNext()
                    && request.getCredentialsCount() < BATCH_SIZE
                    && bytes < CREDENTIAL_BATCH_BYTES) {
                ByteString entry = remaining.next();
                request.addCredentials(entry);
                bytes += entry.size();
            }
            credentials += sendCatalogue(target, request).getCredentials();
        }
    }

    private void restoreCatalogue(
            RestoreTarget target, BackupCatalogue catalogue, List<BackupSegment> segments, SegmentMapping mapping)
            throws IOException {
        for (List<ByteString> groups : batches(catalogue.groupEntries(mapping))) {
            sendCatalogue(target, RestoreCatalogueRequest.newBuilder().addAllGroups(groups));
        }
        for (List<ByteString> isps : batches(catalogue.ispEntries())) {
            sendCatalogue(target, RestoreCatalogueRequest.newBuilder().addAllIsps(isps));
        }
        Map<Integer, List<ByteString>> bindings = new TreeMap<>();
        for (BackupSegment segment : segments) {
            segment.forEachBinding((group, row) -> {
                List<ByteString> batch = bindings.computeIfAbsent(group, unused -> new ArrayList<>());
                batch.add(ByteString.copyFrom(Objects.requireNonNull(row.value())));
                if (batch.size() == BATCH_SIZE) {
                    sendBindings(target, catalogue.groups().get(group), batch);
                }
            });
        }
        bindings.forEach(
                (group, batch) -> sendBindings(target, catalogue.groups().get(group), batch));
    }

    /**
     * Sends a batch of bindings and clears the list.
     *
     * @param group null if the pool group was deleted, in which case its bindings are dropped
     */
    private void sendBindings(RestoreTarget target, @Nullable GroupEntry group, List<ByteString> bindings) {
        if (group != null && !bindings.isEmpty() && !absentGroups.contains(group.id())) {
            try {
                sendCatalogue(
                        target,
                        RestoreCatalogueRequest.newBuilder()
                                .setClaimsOf(group.id())
                                .addAllClaims(bindings));
            } catch (StatusRuntimeException e) {
                reportConflict("seats in group " + group.id(), e);
                absentGroups.add(group.id());
            }
        }
        bindings.clear();
    }

    private RestoreCatalogueResponse sendCatalogue(RestoreTarget target, RestoreCatalogueRequest.Builder request) {
        RestoreCatalogueResponse response =
                target.callOnce(request::build, RestoreServiceBlockingStub::restoreCatalogue);
        response.getConflictsList().forEach(conflicts);
        return response;
    }

    private static <T> List<List<T>> batches(List<T> all) {
        List<List<T>> batches = new ArrayList<>();
        for (int from = 0; from < all.size(); from += BATCH_SIZE) {
            batches.add(all.subList(from, Math.min(all.size(), from + BATCH_SIZE)));
        }
        return batches;
    }

    private long restoreRecords(RestoreTarget target) throws IOException {
        long restored = 0;
        List<ByteString> batch = new ArrayList<>();
        try (BackupChain.Rows rows = backup.records()) {
            for (RowChange row = rows.next(); row != null; row = rows.next()) {
                batch.add(ByteString.copyFrom(Objects.requireNonNull(row.value())));
                if (batch.size() == BATCH_SIZE) {
                    RestoreRecordsResponse response = sendRecords(target, batch, false);
                    if (response.getKnown()) {
                        return 0;
                    }
                    restored += response.getRestored();
                }
            }
        }
        return restored + sendRecords(target, batch, true).getRestored();
    }

    private RestoreRecordsResponse sendRecords(RestoreTarget target, List<ByteString> records, boolean complete) {
        RestoreRecordsRequest request = RestoreRecordsRequest.newBuilder()
                .setBackup(target.backup())
                .addAllRecords(records)
                .setComplete(complete)
                .setAgain(options.lostRecords)
                .build();
        RestoreRecordsResponse response = target.call(node -> node.restoreRecords(request));
        response.getConflictsList().forEach(conflicts);
        progress.update(Math.min(done, expected - 1), expected, "records");
        records.clear();
        return response;
    }
}
