package io.nexus.server.service.bng;

import io.nexus.server.service.access.Scope;
import io.nexus.server.service.bng.BngStatus.InPool;
import io.nexus.server.service.bng.BngStatus.State;
import io.nexus.server.service.bng.GatewayIdSurvey.Member;
import io.nexus.server.service.directory.PoolDirectory;
import io.nexus.server.service.read.ReadPosition;
import io.nexus.statemachine.command.SyncCommand;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.rows.BngRow;
import io.nexus.statemachine.rows.BngWait;
import io.nexus.statemachine.rows.LearningRow;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Groups the {@link BngRow}s of many pools into BNGs, and judges each BNG's state. Rows belong to one BNG if they have the
 * same identity, or if a chain of aliases connects their identities. A shared name or address is not enough, because
 * factory settings repeat both. The source of a copied report is the AAA server, so such rows join the BNG with equal NAS attributes.
 * The rows of a gateway id on the API join the only RADIUS BNG with that name or address, because a release covers both.
 * If several scopes use that id, {@link GatewayIdSurvey} divides its rows, and the resulting BNGs join no other.
 *
 * <p>A session from shadow mode counts for the BNG with the same NAS attributes. If several have them, it counts for the one whose
 * source address is its NAS address, and otherwise such sessions form a BNG of their own.
 */
public final class BngSurvey {
    private static final int INTERVALS_WITHOUT_INTERIM_UPDATE = 3;

    /** An identity that occurs only as an alias has an empty list. */
    private final Map<Bng, List<Row>> rowsByIdentity = new HashMap<>();
    /** A disjoint-set forest of identities. A root has no entry. */
    private final Map<Bng, Bng> parents = new HashMap<>();

    /** The gateway ids that only one BNG uses. */
    private final Map<Bng, Member> onApi = new HashMap<>();

    /**
     * @param poolRank the position of the pool in the order of ids
     * @param asOfMillis the replica has every report up to this time
     * @param learning the pool's learning row, if it has one
     */
    record Row(
            PoolEntry pool,
            int poolRank,
            BngRow value,
            long asOfMillis,
            @Nullable LearningRow learning) {
        /**
         * True if the claims show that their BNG synchronizes. A backup has no record of the calls, so this is the
         * only evidence between a restore and the BNG's next call. The interval alone is no proof, because a
         * one-minute lease has the same.
         */
        boolean hasSynchronizedClaims() {
            return value.onApi().kept() > 0
                    || (value.requestedMillis() == SyncCommand.OUTAGE_MILLIS
                            && learning != null
                            && learning.bngs().stream()
                                    .anyMatch(each -> each.bng().equals(value.bng()) && each instanceof BngWait.Table));
        }

        boolean isOnApi() {
            return value.bng().isOnApi();
        }

        boolean isCopied() {
            return value.paths().isCopied();
        }
    }

    private BngSurvey() {}

    /**
     * Returns the BNGs of the pools, ordered by state and then by identity. Time for which a replica is stale does not
     * count as silence, so that a node that is cut off does not take every BNG for silent.
     *
     * @param positions the local replicas by segment
     * @param nowMillis the lease clock
     */
    public static List<BngStatus> of(
            List<PoolEntry> pools, PoolDirectory directory, Map<Integer, ReadPosition> positions, long nowMillis) {
        return matching(
                identity -> true, pools, directory::bngsIn, directory, positions, List.of(), Scope.ALL, nowMillis);
    }

    /** Like {@link #of}, but returns only the BNGs of which an identity passes the filter. A BNG that synchronizes needs no lease while it calls. */
    static List<BngStatus> matching(
            Predicate<Bng> filter,
            List<PoolEntry> pools,
            IntFunction<List<BngRow>> rowsInPool,
            PoolDirectory directory,
            Map<Integer, ReadPosition> positions,
            Collection<SyncCaller> callers,
            Scope reader,
            long nowMillis) {
        BngSurvey survey = new BngSurvey();
        Map<Bng, GatewayIdSurvey> gatewayIds = new HashMap<>();
        for (SyncCaller caller : callers) {
            gatewayIds
                    .computeIfAbsent(Bng.ofApi(caller.key().gateway()), absent -> new GatewayIdSurvey())
                    .add(caller);
        }
        List<PoolEntry> byId = pools.stream()
                .sorted(Comparator.comparing(pool -> pool.spec().id()))
                .toList();
        for (int rank = 0; rank < byId.size(); rank++) {
            PoolEntry pool = byId.get(rank);
            long asOfMillis = asOfMillis(positions.get(pool.segment()), nowMillis);
            LearningRow learning = directory.learning(pool.instance());
            for (BngRow row : rowsInPool.apply(pool.instance())) {
                Row found = new Row(pool, rank, row, asOfMillis, learning);
                if (found.isOnApi()) {
                    gatewayIds
                            .computeIfAbsent(row.bng(), absent -> new GatewayIdSurvey())
                            .add(found);
                } else {
                    survey.add(found);
                }
            }
        }
        List<BngStatus> namesakes = new ArrayList<>();
        gatewayIds.forEach((identity, users) -> {
            List<Member> members = users.members(byId, reader);
            if (members.size() == 1) {
                survey.onApi.put(identity, members.get(0));
                survey.rowsOf(identity).addAll(members.get(0).rows());
            } else if (filter.test(identity)) {
                members.forEach(member -> namesakes.add(status(List.of(identity), member.rows(), member)));
            }
        });
        survey.joinCopies();
        survey.joinApiCallers();
        Stream<BngStatus> joined =
                survey.rowsByIdentity.keySet().stream().collect(Collectors.groupingBy(survey::root)).values().stream()
                        .filter(identities -> identities.stream().anyMatch(filter))
                        .map(survey::status);
        return Stream.concat(joined, namesakes.stream())
                .sorted(Comparator.comparing(BngStatus::state)
                        .thenComparing(bng -> bng.identities().get(0)))
                .toList();
    }

    static long asOfMillis(@Nullable ReadPosition position, long nowMillis) {
        return nowMillis - (position == null ? 0 : Math.max(0, position.stalenessMillis()));
    }

    private void add(Row row) {
        rowsOf(row.value.bng()).add(row);
        Bng alias = row.value.alias();
        if (alias != null) {
            rowsByIdentity.putIfAbsent(alias, new ArrayList<>());
            join(row.value.bng(), alias);
        }
    }

    private void join(Bng one, Bng other) {
        Bng oneRoot = root(one);
        Bng otherRoot = root(other);
        if (!oneRoot.equals(otherRoot)) {
            parents.put(oneRoot, otherRoot);
        }
    }

    /** If several BNGs have a copy's NAS attributes, only the one that sends from its NAS address can claim the copy. */
    private void joinCopies() {
        List<Bng> copied = new ArrayList<>();
        Map<Bng, List<Bng>> direct = new HashMap<>();
        rowsByIdentity.forEach((identity, rows) -> {
            if (rows.stream().anyMatch(Row::isCopied)) {
                copied.add(identity);
            } else if (!rows.isEmpty() && !identity.isAnonymous() && !identity.isOnApi()) {
                direct.computeIfAbsent(withoutSource(identity), absent -> new ArrayList<>())
                        .add(identity);
            }
        });
        for (Bng copy : copied) {
            List<Bng> senders = direct.getOrDefault(withoutSource(copy), List.of());
            boolean isOneBng = senders.stream().map(this::root).distinct().count() == 1;
            senders.stream()
                    .filter(sender -> isOneBng || sender.isSentFromNasAddress())
                    .forEach(sender -> join(copy, sender));
        }
    }

    private void joinApiCallers() {
        Map<Boolean, List<Bng>> byApi =
                rowsByIdentity.keySet().stream().collect(Collectors.partitioningBy(Bng::isOnApi));
        for (Bng caller : byApi.getOrDefault(true, List.of())) {
            List<Bng> namesakes = byApi.getOrDefault(false, List.of()).stream()
                    .filter(bng -> bng.hasLabel(caller.name()))
                    .map(this::root)
                    .distinct()
                    .toList();
            if (namesakes.size() == 1) {
                join(caller, namesakes.get(0));
            }
        }
    }

    /** True for the same identity, and for two that {@link #joinCopies} or {@link #joinApiCallers} compares. */
    static boolean mayJoin(Bng one, Bng other) {
        return (one.name().equals(other.name())
                        && one.ipv4().equals(other.ipv4())
                        && one.ipv6().equals(other.ipv6()))
                || (one.isOnApi() && other.hasLabel(one.name()))
                || (other.isOnApi() && one.hasLabel(other.name()));
    }

    private static Bng withoutSource(Bng bng) {
        return new Bng(bng.name(), bng.ipv4(), bng.ipv6(), "");
    }

    private List<Row> rowsOf(Bng identity) {
        return rowsByIdentity.computeIfAbsent(identity, absent -> new ArrayList<>());
    }

    private Bng root(Bng identity) {
        Bng root = identity;
        for (Bng parent = parents.get(root); parent != null; parent = parents.get(root)) {
            root = parent;
        }
        parents.replace(identity, root);
        return root;
    }

    private BngStatus status(List<Bng> identities) {
        List<Bng> sorted = identities.stream()
                .sorted(Comparator.comparing(Bng::isOnApi)
                        .thenComparing(bng -> bng.name().isEmpty())
                        .thenComparing(bng -> !bng.hasAddress())
                        .thenComparing(bng -> rowsOf(bng).isEmpty())
                        .thenComparing(Comparator.naturalOrder()))
                .toList();
        List<Row> rows = new ArrayList<>();
        sorted.forEach(identity -> rows.addAll(rowsOf(identity)));
        rows.sort(Comparator.comparingInt(Row::poolRank));
        return status(
                sorted,
                rows,
                sorted.stream()
                        .map(onApi::get)
                        .filter(Objects::nonNull)
                        .max(Comparator.comparingLong(member -> member.sync().calledAtMillis()))
                        .orElse(Member.NONE));
    }

    /** Takes the rows in the order of their pools. */
    private static BngStatus status(List<Bng> identities, List<Row> rows, Member member) {
        List<InPool> pools = new ArrayList<>();
        int previousRank = -1;
        for (Row row : rows) {
            BngRow value = row.value;
            // Where a pool has rows of both protocols, the interval of RADIUS counts.
            long requestedMillis = row.isOnApi() && row.poolRank == previousRank
                    ? pools.get(pools.size() - 1).requestedMillis()
                    : value.requestedMillis();
            InPool part = new InPool(
                    row.pool,
                    value.leases(),
                    value.onApi().kept(),
                    value.conflicts(),
                    value.reportedAtMillis(),
                    requestedMillis,
                    value.observedMillis());
            pools.add(
                    row.poolRank == previousRank
                            ? pools.remove(pools.size() - 1).plus(part)
                            : part);
            previousRank = row.poolRank;
        }
        List<Row> radius = rows.stream().filter(row -> !row.isOnApi()).toList();
        return new BngStatus(
                identities,
                state(rows, radius, member.sync()),
                List.copyOf(pools),
                radius.isEmpty() ? BngEvidence.NONE : BngEvidence.of(radius),
                member.sync(),
                member.use());
    }

    private static State state(List<Row> all, List<Row> radius, SyncStatus sync) {
        long reportedAt = all.stream()
                .mapToLong(row -> row.value.reportedAtMillis())
                .max()
                .orElse(0);
        List<Row> renewing = all.stream()
                .filter(row -> row.isOnApi() && row.value.requestedMillis() > 0)
                .toList();
        State accounting = accountingState(radius, reportedAt);
        if (renewing.isEmpty()) {
            return accounting;
        }
        if (!sync.isCalling() && missesRenewals(renewing, reportedAt)) {
            return radius.isEmpty() ? State.SILENT : accounting;
        }
        return accounting == State.SILENT ? State.NO_INTERIM_UPDATES : accounting;
    }

    /**
     * True if a BNG on the API has not called for the lease time of one pool. A pool does not decide alone if the BNG has called
     * since its leases there expired: a BNG that has dropped its one-minute lease may renew its others only hourly.
     */
    private static boolean missesRenewals(List<Row> rows, long calledAt) {
        Predicate<Row> isOverdue = row -> withReport(row.value, calledAt).isSilent(row.asOfMillis);
        return rows.stream().allMatch(isOverdue)
                || rows.stream().filter(isOverdue).anyMatch(row -> !row.value.isSilent(calledAt));
    }

    /** A report in any pool counts for all pools, and the pool that expects reports most often decides. */
    private static State accountingState(List<Row> rows, long reportedAt) {
        long heardUntil = rows.stream()
                .mapToLong(row -> row.value.heard().untilMillis())
                .max()
                .orElse(0);
        if (rows.stream().anyMatch(row -> withReport(row.value, reportedAt).isSilent(row.asOfMillis))) {
            return State.SILENT;
        }
        boolean hasDirect = !rows.stream().allMatch(Row::isCopied); // a copy that has stopped is then a silent path
        return rows.stream()
                        .anyMatch(row -> row.asOfMillis
                                        - (row.value.acceptsRelays() || (hasDirect && row.isCopied())
                                                ? heardUntil
                                                : row.value.heard().untilMillis())
                                > INTERVALS_WITHOUT_INTERIM_UPDATE * row.value.expectedMillis())
                ? State.NO_INTERIM_UPDATES
                : State.REPORTING;
    }

    private static BngRow withReport(BngRow row, long reportedAtMillis) {
        return new BngRow(
                row.bng(),
                row.alias(),
                row.leases(),
                row.conflicts(),
                reportedAtMillis,
                row.requestedMillis(),
                row.observedMillis(),
                row.heard(),
                row.paths());
    }
}
