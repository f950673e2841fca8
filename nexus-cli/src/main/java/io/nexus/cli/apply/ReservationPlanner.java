package io.nexus.cli.apply;

import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.ReserveRequest;
import io.nexus.cli.apply.Change.Action;
import io.nexus.cli.apply.Change.Difference;
import io.nexus.cli.apply.Change.Subject;
import io.nexus.cli.apply.DesiredConfig.Defined;
import io.nexus.cli.apply.RunningConfig.RunningReservation;
import io.nexus.cli.transfer.ImportRow.Unit;
import io.nexus.cli.transfer.ReservedRow;
import io.nexus.cli.transfer.ReservedRow.Claim;
import io.nexus.cli.transfer.source.RowPosition;
import io.nexus.cluster.common.Remedy;
import io.nexus.server.mapping.PoolMapper;
import io.nexus.server.service.RequestValidator;
import io.nexus.statemachine.allocator.index.ReservationIndex;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.PoolSpec;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Plans the new reservations. It passes those that the files lack to {@link ReservationPruner}. */
final class ReservationPlanner {
    private final Plan plan;
    private final DesiredConfig desired;
    private final RunningConfig running;
    private final Map<Unit, Defined<ReservedRow>> wanted = new LinkedHashMap<>();
    private final Map<Claim, Definition> wantedClaims = new HashMap<>();
    private final Map<Unit, ReservedRow> existing = new LinkedHashMap<>();
    private final Map<Claim, ReservedRow> existingClaims = new HashMap<>();
    private final Map<String, Integer> countByPool = new HashMap<>();
    private final Map<String, AddressPlan> addressPlans = new HashMap<>();

    ReservationPlanner(Plan plan, DesiredConfig desired, RunningConfig running) {
        this.plan = plan;
        this.desired = desired;
        this.running = running;
    }

    void plan() {
        desired.files.of(ObjectKind.RESERVATION).forEach(this::read);
        desired.files.requireNoErrors();
        Set<String> poolIds = new TreeSet<>(desired.pools.keySet());
        wanted.keySet().forEach(address -> poolIds.add(address.poolId()));
        poolIds.retainAll(running.pools.keySet());
        ReservationPruner pruner = new ReservationPruner(plan, desired, running, wanted.keySet());
        Set<Unit> marked = new HashSet<>();
        for (RunningReservation reservation : running.reservations(List.copyOf(poolIds))) {
            ReservedRow row = reservation.row();
            if (reservation.managedByFile()) {
                marked.add(row.unit());
            }
            Defined<ReservedRow> listed = wanted.get(row.unit());
            boolean isListed = listed != null && listed.value().claimant().equals(row.claimant());
            if (isListed || !pruner.removes(reservation)) {
                existing.put(row.unit(), row);
                countByPool.merge(row.unit().poolId(), 1, Integer::sum);
                if (!row.isStatic()) {
                    existingClaims.put(row.claim(), row);
                }
            }
        }
        pruner.plan();
        Map<Unit, Allocation> holders = running.holders(wanted.keySet().stream()
                .filter(address -> !isUnchanged(address))
                .toList());
        wanted.forEach((address, reservation) -> {
            boolean isManaged = pruner.manages(address.poolId());
            ReserveRequest request = request(reservation.value()).toBuilder()
                    .setManagedByFile(isManaged)
                    .build();
            if (isUnchanged(address)) {
                plan.unchanged++;
                if (marked.contains(address) != isManaged) {
                    plan.marks.add(Subject.of(reservation.value()), reservation.source(), request);
                }
                checkStillInEffect(address, reservation.source());
            } else {
                checkPool(address, reservation.source());
                planChange(reservation.value(), request, reservation.source(), holders.get(address));
            }
        });
    }

    private void read(Definition source) {
        ReserveRequest request = (ReserveRequest) source.message();
        String poolId = request.getPoolId();
        if (!desired.pools.containsKey(poolId) && !running.pools.containsKey(poolId)) {
            source.error(
                    "pool_id",
                    poolId.isEmpty()
                            ? "this field is required"
                            : "neither the file nor the cluster has a pool " + poolId
                                    + " (a pool group cannot have reservations)");
            return;
        }
        if (source.states("iaid") && request.getDuid().isEmpty()) {
            source.error("iaid", "this field needs a duid");
        }
        source.validated(() -> new ReservedRow(
                        RowPosition.ofLine(0),
                        new Unit(poolId, RequestValidator.unit(request.getIp(), pool(poolId))),
                        RequestValidator.claimant(PoolMapper.request(request)),
                        ""))
                .ifPresent(row -> {
                    Defined<ReservedRow> sameAddress = wanted.putIfAbsent(row.unit(), new Defined<>(row, source));
                    Definition sameClaimant = wantedClaims.putIfAbsent(row.claim(), source);
                    if (sameAddress != null) {
                        source.error(
                                "ip",
                                "this address is already reserved at "
                                        + sameAddress.source().position("ip"));
                    } else if (sameClaimant != null) {
                        source.error(
                                null,
                                row.claimant() + " can have only one reservation in a pool, and has another at "
                                        + sameClaimant.position("ip"));
                    }
                });
    }

    /** Returns the settings that the pool will have. */
    private PoolSpec pool(String id) {
        Defined<PoolSpec> defined = desired.pools.get(id);
        return defined == null ? running.pool(id).settled() : defined.value();
    }

    private boolean isUnchanged(Unit address) {
        ReservedRow row = existing.get(address);
        return row != null
                && row.equals(Objects.requireNonNull(wanted.get(address)).value());
    }

    private AddressPlan addresses(String poolId) {
        return addressPlans.computeIfAbsent(poolId, id -> AddressPlan.of(pool(id)));
    }

    /** This is no error, because the cluster permits such a state and its export must apply. */
    private void checkStillInEffect(Unit address, Definition source) {
        AddressPlan addresses = addresses(address.poolId());
        if (addresses.unit(address.prefix()).stream().anyMatch(addresses::isWithheld)) {
            plan.warnings.add(source.position("ip") + " this reservation has no effect while pool " + address.poolId()
                    + " excludes its address. To keep a range for reservations, list it under on_request.");
        }
    }

    private void checkPool(Unit address, Definition source) {
        AddressPlan addresses = addresses(address.poolId());
        OptionalLong unit = addresses.unit(address.prefix());
        if (unit.isEmpty()) {
            source.error("ip", "the address is not in pool " + address.poolId());
        } else if (addresses.isWithheld(unit.getAsLong())) {
            source.error(
                    "ip",
                    "pool " + address.poolId()
                            + " withholds this address, as an exclusion or as its network, broadcast or gateway"
                            + " address; to keep a range for reservations, list it under on_request");
        } else if (!existing.containsKey(address)
                && countByPool.merge(address.poolId(), 1, Integer::sum) > ReservationIndex.RESERVATIONS_MAX) {
            source.error("ip", "a pool can have at most " + ReservationIndex.RESERVATIONS_MAX + " reservations");
        }
    }

    private void planChange(ReservedRow row, ReserveRequest request, Definition source, @Nullable Allocation held) {
        Subject subject = Subject.of(row);
        ReservedRow sameAddress = existing.get(row.unit());
        List<Difference> differences = sameAddress == null
                ? Difference.between(Map.of(), ConfigExport.statedValues(row))
                : Difference.between(
                        ObjectKind.RESERVATION.values(request(sameAddress)), ObjectKind.RESERVATION.values(request));
        if (sameAddress != null && sameAddress.isStatic()) {
            differences.add(new Difference("static_origin", "", sameAddress.staticOrigin(), ""));
        }
        plan.add(new Change(
                subject,
                sameAddress == null ? Action.CREATE : Action.UPDATE,
                differences,
                source,
                client -> client.reservations().reserve(request).thenApply(response -> request)));
        ReservedRow sameClaimant = existingClaims.get(row.claim());
        String position = source.position("ip");
        if (sameAddress != null && !sameAddress.claimant().equals(row.claimant())) {
            plan.stopAt(
                    subject,
                    position,
                    "The address is " + (sameAddress.isStatic() ? "the static address of " : "reserved for ")
                            + sameAddress.claimant() + ". To take it away:",
                    removal(sameAddress));
        } else if (held != null && !row.isFor(held)) {
            plan.stopAt(
                    subject,
                    position,
                    "Subscriber " + held.getSubscriberId()
                            + " has the address. Choose another, or wait until that allocation has ended:",
                    Remedy.nexus("explain")
                            .operand(subject.id())
                            .space(pool(subject.poolId()).space()));
        }
        if (sameClaimant != null) {
            plan.stopAt(
                    subject,
                    position,
                    "The pool already reserves " + Subject.of(sameClaimant).id() + " for " + row.claimant()
                            + ", who can have only one reservation in it. To remove that one:",
                    removal(sameClaimant));
        }
    }

    /** Returns the reservation as a file spells it, where a single address has no prefix length. */
    static ReserveRequest request(ReservedRow row) {
        return row.request().toBuilder().setIp(Subject.of(row).id()).build();
    }

    static Remedy removal(ReservedRow row) {
        Subject subject = Subject.of(row);
        return Remedy.nexus("reservation remove").operand(subject.poolId()).operand(subject.id());
    }
}
