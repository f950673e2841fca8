package io.nexus.cli.backup;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.nexus.api.v1.BackupServiceGrpc.BackupServiceBlockingStub;
import io.nexus.api.v1.DescribeBackupRequest;
import io.nexus.api.v1.RestoreCatalogueRequest;
import io.nexus.api.v1.RestoreConflict;
import io.nexus.api.v1.RestoreRecordsRequest;
import io.nexus.api.v1.RestoreRecordsResponse;
import io.nexus.api.v1.RestoreServiceGrpc;
import io.nexus.api.v1.RestoreServiceGrpc.RestoreServiceBlockingStub;
import io.nexus.api.v1.RestoreStage;
import io.nexus.cli.backup.BackedSegment.RowTaker;
import io.nexus.cli.backup.BackedSegment.Share;
import io.nexus.cli.common.Plurals;
import io.nexus.crdt.Digest;
import io.nexus.crdt.RowChange;
import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.PoolEntry;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Restores a backup in the order that returns the network to service soonest: the addresses of each pool, then pool
 * groups and ISPs, then records, and finally history. Every request can be repeated, because the cluster tracks the
 * progress of each pool.
 */
public final class RestoreRun {
    private static final int AT_ONCE = 200;

    private final BackupServiceBlockingStub node;
    private final BackupChain backup;
    private final Terms terms;
    private final BackupRun.Progress progress;
    private final Consumer<RestoreConflict> conflicts;

    private final Map<Integer, PoolEntry> wanted = new TreeMap<>();
    private final Map<Integer, ReturningPool> pools = new TreeMap<>(); // Keyed by the instance number in the backup.
    private final Set<String> absentGroups = new HashSet<>();
    private long expected = 1;
    private long done;

    /**
     * Selects what to restore.
     *
     * @param pool the only pool to restore, or null to restore everything into an empty cluster
     * @param again whether to merge into existing pools, adding missing rows and reporting conflicts
     * @param lostRecords whether to restore only the records, even if this backup was restored before
     */
    public record Terms(@Nullable String pool, boolean again, boolean lostRecords) {
        public Terms(@Nullable String pool, boolean again) {
            this(pool, again, false);
        }
    }

    /**
     * The outcome of a restore.
     *
     * @param pools the number of restored pools, excluding deleted pools that have only history
     * @param rows the number of restored address, reservation and history rows
     * @param records the number of restored records
     * @param earlier the number of conflicts that earlier runs of this restore reported
     * @param known the number of pools that were already restored from this backup
     */
    public record Result(int pools, long rows, long records, long earlier, long known) {}

    /**
     * Prepares a restore.
     *
     * @param conflicts receives each item that is not restored, as soon as the cluster reports it
     */
    public RestoreRun(
            BackupServiceBlockingStub node,
            BackupChain backup,
            Terms terms,
            BackupRun.Progress progress,
            Consumer<RestoreConflict> conflicts) {
        this.node = node;
        this.backup = backup;
        this.terms = terms;
        this.progress = progress;
        this.conflicts = conflicts;
    }

    /** Blocks until the restore is complete. The caller should verify the backup first. */
    public Result run() throws IOException {
        String cluster = backup.manifest().cluster();
        long origin =
                Digest.of(cluster.getBytes(StandardCharsets.UTF_8), new byte[0]).hi();
        Target target = new Target(RestoreServiceGrpc.newBlockingStub(node.getChannel()), origin, backup.number());
        long records = terms.lostRecords ? restoreRecords(target) : restore(target);
        progress.at(expected, expected, "done");
        return result(records);
    }

    /** Restores the selected pools and, in a full restore, everything else. Returns the number of restored records. */
    private long restore(Target target) throws IOException {
        BackedCatalogue catalogue = readCatalogue();
        requireEmpty();
        List<BackedSegment> segments = new ArrayList<>();
        for (Manifest.SegmentPart part : backup.manifest().segments()) {
            if (part.segment() != META_SEGMENT) {
                segments.add(BackedSegment.of(backup, part.segment()));
            }
        }
        place(target, segments);
        enter(segments, BackedSegment::holdings, RestoreStage.RESTORE_SERVING);
        long records = 0;
        if (terms.pool == null) {
            restoreCatalogue(target, catalogue, segments);
            records = restoreRecords(target);
        }
        enter(segments, BackedSegment::history, RestoreStage.RESTORE_COMPLETE);
        return records;
    }

    private Result result(long records) {
        long rows = pools.values().stream().mapToLong(ReturningPool::returned).sum();
        long earlier =
                pools.values().stream().mapToLong(ReturningPool::leftOutBefore).sum();
        long known = pools.values().stream().filter(ReturningPool::isComplete).count();
        int there = (int) wanted.keySet().stream().filter(pools::containsKey).count();
        return new Result(there, rows, records, earlier, known);
    }

    private void requireEmpty() {
        int there =
                node.describeBackup(DescribeBackupRequest.getDefaultInstance()).getPools();
        if (terms.pool == null && there > 0 && !terms.again) {
            throw new BackupFailure("The cluster already has " + Plurals.count(there, "pool")
                    + ", and a full restore needs an empty cluster. Select one pool with --pool, or resume an"
                    + " interrupted restore with --again.");
        }
    }

    private BackedCatalogue readCatalogue() throws IOException {
        BackedCatalogue catalogue;
        try (BackupChain.Rows rows = backup.rows(META_SEGMENT)) {
            catalogue = BackedCatalogue.of(rows);
        }
        for (PoolEntry pool : catalogue.pools().values()) {
            if (isWanted(pool)) {
                wanted.put(pool.instance(), pool);
            }
        }
        if (terms.pool != null && wanted.isEmpty()) {
            throw new BackupFailure("The backup has no pool " + terms.pool + ".");
        }
        return catalogue;
    }

    private boolean isWanted(PoolEntry pool) {
        return terms.pool == null || terms.pool.equals(pool.spec().id());
    }

    /**
     * Creates the pools in instance order, so that they get the same numbers. A deleted pool is included only if it has
     * history.
     */
    private void place(Target target, List<BackedSegment> segments) {
        Map<Integer, Share> shares = new TreeMap<>();
        segments.forEach(segment -> shares.putAll(segment.shares()));
        wanted.forEach((instance, pool) -> shares.computeIfAbsent(instance, none -> Share.empty(pool)));
        shares.values()
                .removeIf(share -> !isWanted(share.entry())
                        || (share.history() == 0
                                && !wanted.containsKey(share.entry().instance())));
        expected = 1
                + shares.values().stream()
                        .mapToLong(share -> share.holdings() + share.history())
                        .sum();
        shares.forEach((instance, share) -> {
            PoolEntry pool = wanted.getOrDefault(instance, share.entry());
            boolean ended = !wanted.containsKey(instance);
            progress.at(done, expected, pool.spec().id());
            try {
                pools.put(instance, new ReturningPool(target, pool, share, ended, !terms.again, conflicts));
            } catch (StatusRuntimeException e) {
                leaveOut("pool " + pool.spec().id(), e);
            }
        });
    }

    /** When merging, reports a rejection as a conflict so that the restore continues. Rethrows any other failure. */
    private void leaveOut(String what, StatusRuntimeException refused) {
        if (!terms.again || !Target.isRefusal(refused)) {
            throw refused;
        }
        conflicts.accept(RestoreConflict.newBuilder()
                .setWhat(what)
                .setWhy(Objects.requireNonNullElse(
                        refused.getStatus().getDescription(),
                        refused.getStatus().getCode().name()))
                .build());
    }

    @FunctionalInterface
    private interface Part {
        void of(BackedSegment segment, RowTaker taker) throws IOException;
    }

    private void enter(List<BackedSegment> segments, Part part, RestoreStage then) throws IOException {
        for (BackedSegment segment : segments) {
            part.of(segment, (instance, row) -> {
                ReturningPool pool = pools.get(instance);
                if (pool != null) {
                    pool.add(row);
                    done++;
                    progress.at(Math.min(done, expected - 1), expected, pool.id());
                }
            });
            for (int instance : segment.shares().keySet()) {
                ReturningPool pool = pools.get(instance);
                if (pool != null) {
                    pool.reach(then);
                }
            }
        }
        pools.values().forEach(pool -> pool.reach(then)); // Includes pools that are only in the catalogue.
    }

    private void restoreCatalogue(Target target, BackedCatalogue catalogue, List<BackedSegment> segments)
            throws IOException {
        for (List<ByteString> groups : parts(catalogue.groupEntries())) {
            restore(target, RestoreCatalogueRequest.newBuilder().addAllGroups(groups));
        }
        for (List<ByteString> isps : parts(catalogue.ispEntries())) {
            restore(target, RestoreCatalogueRequest.newBuilder().addAllIsps(isps));
        }
        Map<Integer, List<ByteString>> claims = new TreeMap<>();
        for (BackedSegment segment : segments) {
            segment.claims((group, row) -> {
                List<ByteString> some = claims.computeIfAbsent(group, none -> new ArrayList<>());
                some.add(ByteString.copyFrom(Objects.requireNonNull(row.value())));
                if (some.size() == AT_ONCE) {
                    claim(target, catalogue.groups().get(group), some);
                }
            });
        }
        claims.forEach((group, some) -> claim(target, catalogue.groups().get(group), some));
    }

    /**
     * Sends a batch of bindings and clears the list.
     *
     * @param group null if the pool group was deleted, in which case its bindings are dropped
     */
    private void claim(Target target, @Nullable GroupEntry group, List<ByteString> claims) {
        if (group != null && !claims.isEmpty() && !absentGroups.contains(group.id())) {
            try {
                restore(
                        target,
                        RestoreCatalogueRequest.newBuilder()
                                .setClaimsOf(group.id())
                                .addAllClaims(claims));
            } catch (StatusRuntimeException e) {
                leaveOut("seats in group " + group.id(), e);
                absentGroups.add(group.id());
            }
        }
        claims.clear();
    }

    private void restore(Target target, RestoreCatalogueRequest.Builder request) {
        target.callOnce(request::build, RestoreServiceBlockingStub::restoreCatalogue)
                .getConflictsList()
                .forEach(conflicts);
    }

    private static <T> List<List<T>> parts(List<T> all) {
        List<List<T>> parts = new ArrayList<>();
        for (int from = 0; from < all.size(); from += AT_ONCE) {
            parts.add(all.subList(from, Math.min(all.size(), from + AT_ONCE)));
        }
        return parts;
    }

    private long restoreRecords(Target target) throws IOException {
        long restored = 0;
        List<ByteString> some = new ArrayList<>();
        try (BackupChain.Rows rows = backup.records()) {
            for (RowChange row = rows.next(); row != null; row = rows.next()) {
                some.add(ByteString.copyFrom(Objects.requireNonNull(row.value())));
                if (some.size() == AT_ONCE) {
                    RestoreRecordsResponse response = write(target, some, false);
                    if (response.getKnown()) {
                        return 0;
                    }
                    restored += response.getRestored();
                }
            }
        }
        return restored + write(target, some, true).getRestored();
    }

    private RestoreRecordsResponse write(Target target, List<ByteString> records, boolean complete) {
        RestoreRecordsRequest request = RestoreRecordsRequest.newBuilder()
                .setBackup(target.backup())
                .addAllRecords(records)
                .setComplete(complete)
                .setAgain(terms.lostRecords)
                .build();
        RestoreRecordsResponse response = target.call(node -> node.restoreRecords(request));
        response.getConflictsList().forEach(conflicts);
        progress.at(Math.min(done, expected - 1), expected, "records");
        records.clear();
        return response;
    }
}
