package io.nexus.cli.apply;

import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.UnreserveRequest;
import io.nexus.cli.apply.Change.Action;
import io.nexus.cli.apply.Change.Difference;
import io.nexus.cli.apply.Change.Subject;
import io.nexus.cli.apply.DesiredConfig.Defined;
import io.nexus.cli.apply.RunningConfig.RunningReservation;
import io.nexus.cli.transfer.ImportRow.Unit;
import io.nexus.cli.transfer.ReservedRow;
import io.nexus.cluster.common.Remedy;
import io.nexus.statemachine.model.PoolSpec;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Decides what happens to the cluster's reservations that the files lack. It removes only those with the mark
 * {@code managed_by_file}, because any other may be the work of a billing system, an engineer or an import. A file that began as
 * an export has marked those too, so the plan also stops before it removes a reservation in use, or most reservations of a pool.
 */
final class ReservationPruner {
    /** Up to this many removals from a pool are an ordinary edit, however few reservations the pool has. */
    private static final int FEW = 10;

    private final Plan plan;
    private final DesiredConfig desired;
    private final RunningConfig running;
    private final Map<String, Long> listedByPool;
    private final Map<String, List<ReservedRow>> removalsByPool = new TreeMap<>();

    /** @param listed the addresses that the files reserve */
    ReservationPruner(Plan plan, DesiredConfig desired, RunningConfig running, Collection<Unit> listed) {
        this.plan = plan;
        this.desired = desired;
        this.running = running;
        this.listedByPool = listed.stream().collect(Collectors.groupingBy(Unit::poolId, Collectors.counting()));
    }

    /** Takes a reservation that the files lack, and returns whether the plan removes it. */
    boolean removes(RunningReservation reservation) {
        ReservedRow row = reservation.row();
        String poolId = row.unit().poolId();
        if (row.isStatic()
                || !running.pool(poolId).settled().contains(row.unit().prefix())) {
            return false; // the AAA server or the shrink removes it
        }
        boolean isPrunable = reservation.managedByFile() && manages(poolId);
        if (isPrunable && plan.options.prunes()) {
            removalsByPool.computeIfAbsent(poolId, id -> new ArrayList<>()).add(row);
            return true;
        }
        (isPrunable ? plan.toPrune : plan.notInFile).add(Subject.of(row));
        return false;
    }

    /**
     * Returns whether the files manage the pool's reservations. A file that only refers to a pool, or says nothing about
     * reservations, does not claim to list all of them.
     */
    boolean manages(String poolId) {
        Defined<PoolSpec> pool = desired.pools.get(poolId);
        return pool != null && (listedByPool.containsKey(poolId) || desired.files.isBesideReservations(pool.source()));
    }

    /** Adds the removals to the plan, after the last call of {@link #removes}. */
    void plan() {
        List<ReservedRow> plausible = new ArrayList<>();
        removalsByPool.forEach((poolId, rows) -> {
            rows.forEach(this::planRemoval);
            long listed = listedByPool.getOrDefault(poolId, 0L);
            if (rows.size() <= Math.max(FEW, listed) || plan.options.acceptsRisk()) {
                plausible.addAll(rows);
            } else {
                plan.stopAt(
                        Subject.of(ObjectKind.POOL, poolId),
                        source(poolId).position("id"),
                        "The file lacks " + rows.size() + " reservations of this pool and lists only " + listed
                                + ", so a part of the file may be missing. If nobody needs them, repeat"
                                + " the command with --accept-risk. Otherwise copy them into the file from:",
                        Remedy.nexus("export").option("--format", "config").option("--pool", poolId));
            }
        });
        Map<Unit, Allocation> holders =
                running.holders(plausible.stream().map(ReservedRow::unit).toList());
        for (ReservedRow row : plausible) {
            Allocation held = holders.get(row.unit());
            if (held != null) {
                plan.stopAt(
                        Subject.of(row),
                        source(row.unit().poolId()).position("id"),
                        "Subscriber " + held.getSubscriberId()
                                + " has the address now, and may still need the reservation."
                                + " If so, add it to the file. Otherwise remove it, which does not end the session:",
                        ReservationPlanner.removal(row));
            }
        }
    }

    /** The differences show the claimant, so that the output is enough to make the reservation again. */
    private void planRemoval(ReservedRow row) {
        List<Difference> differences = ConfigExport.statedValues(row).entrySet().stream()
                .map(field -> new Difference(field.getKey(), "", field.getValue(), null))
                .toList();
        Subject subject = Subject.of(row);
        UnreserveRequest request = UnreserveRequest.newBuilder()
                .setPoolId(subject.poolId())
                .setIp(subject.id())
                .setIfManagedByFile(true)
                .build();
        plan.add(new Change(
                subject,
                Action.REMOVE,
                differences,
                source(subject.poolId()),
                client -> client.reservations().unreserve(request)));
    }

    private Definition source(String poolId) {
        return Objects.requireNonNull(desired.pools.get(poolId)).source();
    }
}
