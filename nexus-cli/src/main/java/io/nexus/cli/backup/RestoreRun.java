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
 * Brings a backup back in the order in which a network needs it: who has what in each pool, then what names pools, then
 * records, and history last. Everything may be sent again; the cluster remembers how far each pool has come.
 */
public final class RestoreRun {
    private static final int AT_ONCE = 200;

    private final BackupServiceBlockingStub node;
    private final BackupChain backup;
    private final Terms terms;
    private final BackupRun.Progress progress;
    private final Consumer<RestoreConflict> conflicts;

    private final Map<Integer, PoolEntry> wanted = new TreeMap<>();
    private final Map<Integer, ReturningPool> pools = new TreeMap<>(); // by instance in the backup
    private final Set<String> absentGroups = new HashSet<>();
    private long expected = 1;
    private long done;

    /**
     * What is wanted.
     *
     * @param pool id of the only pool to bring back; null: all, into an empty cluster
     * @param again also where pools exist already: what they lack is entered, what contradicts is named
     * @param lostRecords only records, but all of them, also if they came back from it before: the cluster has lost them since
     */
    public record Terms(@Nullable String pool, boolean again, boolean lostRecords) {
        public Terms(@Nullable String pool, boolean again) {
            this(pool, again, false);
        }
    }

    /**
     * What became of it.
     *
     * @param pools that exist, without those that were gone when the backup was made
     * @param rows of addresses, reservations and history that are back
     * @param records that are back
     * @param earlier how many conflicts earlier runs of the same restore told of
     * @param known pools that were back already, from the same backup
     */
    public record Result(int pools, long rows, long records, long earlier, long known) {}

    /** @param conflicts hears of everything that is not entered, as soon as it is known */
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

    /** Blocks until everything is there. The backup should have been verified. */
    public Result run() throws IOException {
        String cluster = backup.manifest().cluster();
        long origin =
                Digest.of(cluster.getBytes(StandardCharsets.UTF_8), new byte[0]).hi();
        Target target = new Target(RestoreServiceGrpc.newBlockingStub(node.getChannel()), origin, backup.number());
        long records = terms.lostRecords ? restoreRecords(target) : restore(target);
        progress.at(expected, expected, "done");
        return result(records);
    }

    /** Answers how many records are back. */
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
            throw new BackupFailure("the cluster has " + there
                    + " pools already: a whole backup goes into an empty cluster. Name one pool with --pool, or go on with a"
                    + " restore that broke off with --again");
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
            throw new BackupFailure("the backup has no pool " + terms.pool);
        }
        return catalogue;
    }

    private boolean isWanted(PoolEntry pool) {
        return terms.pool == null || terms.pool.equals(pool.spec().id());
    }

    /* --------------- pools --------------- */

    /** In the order of their numbers, so that they keep them; of those that were gone only what has a history. */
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

    /** What has its place by now, or its name, stays, and everything else goes on. */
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
        pools.values().forEach(pool -> pool.reach(then)); // also what its segment never heard of
    }

    /* --------------- what else there is --------------- */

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

    /** @param group null: it was gone, and its claims mean nothing */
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
