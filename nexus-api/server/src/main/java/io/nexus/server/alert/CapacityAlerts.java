package io.nexus.server.alert;

import io.nexus.api.v1.Alert;
import io.nexus.api.v1.ListAlertsResponse;
import io.nexus.cluster.common.Remedy;
import io.nexus.server.alert.AlertKind.Severity;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.bng.BngStatus;
import io.nexus.server.service.directory.Capacity;
import io.nexus.server.service.directory.PoolDirectory;
import io.nexus.server.service.directory.ShareRoom;
import io.nexus.server.service.directory.UnitCounts;
import io.nexus.server.service.directory.UnitStatus.Cause;
import io.nexus.server.service.directory.UnitStatus.State;
import io.nexus.statemachine.model.Family;
import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.RadiusAttribute;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds each {@link Capacity} that is full or nearly full. It is nearly full once 90% of it is {@linkplain UnitCounts#used used}, or if
 * the forecast gives it less than a day. For a pool outside every group, the pool's own thresholds replace the 90%.
 */
final class CapacityAlerts {
    private static final double NEARLY_FULL = 0.9;
    private static final Duration FULL_SOON = Duration.ofDays(1);

    private CapacityAlerts() {}

    /** Returns the alerts, fullest first, and lists their pools in the response. */
    static List<Alert> of(
            CallContext context,
            List<GroupEntry> groups,
            OverdueLeases overdue,
            List<BngStatus> bngs,
            ListAlertsResponse.Builder response) {
        PoolDirectory directory = context.directory();
        List<Capacity> capacities = new ArrayList<>(Capacity.all(directory, groups));
        capacities.sort(Comparator.comparingDouble(
                        (Capacity capacity) -> capacity.counts().used())
                .reversed());
        List<Alert> alerts = new ArrayList<>();
        Set<String> full = new TreeSet<>();
        Set<String> nearlyFull = new TreeSet<>();
        for (Capacity capacity : capacities) {
            long secondsToFull = capacity.forecast(directory).secondsToFull();
            boolean isFullSoon = secondsToFull >= 0 && secondsToFull < FULL_SOON.toSeconds();
            ShareRoom share = capacity.isFull() ? null : ShareRoom.of(capacity);
            Alert alert;
            if (share != null && (share.isFull() || share.isNearlyFull())) {
                alert = shareAlert(capacity, share);
            } else if (capacity.isFull() || isFullSoon || isHigh(capacity)) {
                alert = alert(capacity, isFullSoon ? forecast(secondsToFull) : "");
            } else {
                continue;
            }
            alerts.add(WithheldAddresses.addRemedy(
                    overdue.addRemedy(alert, capacity.pools(), bngs), capacity, bngs, context));
            Set<String> ids = capacity.isFull() || (share != null && share.isFull()) ? full : nearlyFull;
            capacity.pools().forEach(pool -> ids.add(pool.spec().id()));
        }
        nearlyFull.removeAll(full);
        response.addAllFullPools(full).addAllNearlyFullPools(nearlyFull);
        return alerts;
    }

    /** The pool itself crosses its thresholds only by its leases, so withheld addresses need a comparison of their own. */
    private static boolean isHigh(Capacity capacity) {
        UnitCounts counts = capacity.counts();
        List<Integer> percents = capacity.group() == null
                ? capacity.pools().get(0).spec().terms().thresholds().percents()
                : List.of();
        if (percents.isEmpty()) {
            return counts.used() >= NEARLY_FULL;
        }
        return capacity.crossedThreshold() > 0
                || (counts.of(State.WITHHELD) > 0 && counts.used() > Collections.min(percents) / 100.0);
    }

    private static String forecast(long seconds) {
        return " and will be full within " + (seconds / 3_600 + 1) + " h at the current rate";
    }

    private static Alert alert(Capacity capacity, String forecast) {
        GroupEntry group = capacity.group();
        UnitCounts counts = capacity.counts();
        String name = (group == null ? "Pool " : "Group ") + capacity.id();
        Alert.Builder alert = capacity.isFull()
                ? (group == null ? AlertKind.POOL_FULL : AlertKind.GROUP_FULL)
                        .alert(
                                Severity.CRITICAL,
                                capacity.id(),
                                name + describeFull(counts) + " and cannot serve new subscribers")
                : (group == null ? AlertKind.POOL_NEARLY_FULL : AlertKind.GROUP_NEARLY_FULL)
                        .alert(
                                Severity.WARNING,
                                capacity.id(),
                                name + " is " + (int) (100 * counts.used() + 1e-9) + "% used" + forecast);
        String free = capacity.isFull()
                ? describeReserved(counts)
                : String.format(Locale.ROOT, "It has room for %,d more. ", counts.room());
        PoolSpec last = capacity.pools().get(capacity.pools().size() - 1).spec();
        return (group == null
                        ? alert.setAdvice(free + "Grow the pool. Replace "
                                        + (last.range() == null ? "WIDER_CIDR" : "FIRST-LAST")
                                        + " with addresses of yours that include " + last.addressesText() + ".")
                                .addCommands(grow(last))
                        : alert.setAdvice(free + "Add a pool to the group, with the settings of " + last.id()
                                        + ". Replace NEW_POOL with its id, and CIDR with unused addresses.")
                                .addCommands(createLike(last))
                                .addCommands(extend(group)))
                .build();
    }

    private static Alert shareAlert(Capacity capacity, ShareRoom share) {
        boolean isPool = capacity.group() == null;
        AlertKind full = isPool ? AlertKind.POOL_FULL : AlertKind.GROUP_FULL;
        AlertKind nearlyFull = isPool ? AlertKind.POOL_NEARLY_FULL : AlertKind.GROUP_NEARLY_FULL;
        String summary = "Nexus' share of " + (isPool ? "pool " : "group ") + capacity.id() + " has " + share.free()
                + " of " + share.size() + " addresses free";
        return (share.isFull()
                        ? full.alert(Severity.CRITICAL, capacity.id(), summary)
                        : nearlyFull.alert(Severity.WARNING, capacity.id(), summary))
                .setAdvice("Make the old allocator's share smaller, or grow the pool.")
                .addAllCommands(shareCommands(capacity))
                .build();
    }

    static Alert oldShareAlert(Capacity capacity) {
        String name = (capacity.group() == null ? "pool " : "group ") + capacity.id();
        return AlertKind.OLD_SHARE_FULL
                .alert(Severity.CRITICAL, capacity.id(), "The old allocator's share of " + name + " is full")
                .setAdvice(
                        "Its BNGs get no address for new subscribers. Make that share larger, or move a BNG to Nexus.")
                .addAllCommands(shareCommands(capacity))
                .build();
    }

    private static List<String> shareCommands(Capacity capacity) {
        return capacity.pools().stream()
                .map(pool -> pool.spec())
                .filter(pool -> pool.options().sharedRange() != null)
                .map(pool -> Remedy.nexus("pool share").operand(pool.id()).text())
                .toList();
    }

    private static String describeFull(UnitCounts counts) {
        String left = Stream.of(State.RESERVED, State.WITHHELD)
                .filter(state -> counts.of(state) > 0)
                .map(state -> state.name().toLowerCase(Locale.ROOT))
                .collect(Collectors.joining(" or "));
        return left.isEmpty() ? " is full" : " has only " + left + " addresses left";
    }

    private static String describeReserved(UnitCounts counts) {
        long onRequest = counts.of(Cause.ON_REQUEST);
        long reservations = counts.of(Cause.RESERVATION);
        return (onRequest == 0 ? "" : "Ranges on request cover " + onRequest + ". ")
                + (reservations == 0 ? "" : "Static reservations cover " + reservations + ". ");
    }

    private static String grow(PoolSpec pool) {
        Remedy update = Remedy.nexus("pool update").operand(pool.id());
        return (pool.range() == null ? update.option("--cidr", "WIDER_CIDR") : update.option("--range", "FIRST-LAST"))
                .text();
    }

    private static String createLike(PoolSpec pool) {
        Remedy create = Remedy.nexus("pool create")
                .operand("NEW_POOL")
                .option("--cidr", "CIDR")
                .space(pool.space());
        RadiusAttribute attribute = pool.radiusAttribute();
        if (attribute != null) {
            create.option("--radius-attribute", attribute.text()); // the pools of a group must agree on it
        }
        if (pool.cidr().family() == Family.IPV6) {
            create.option("--prefix-length", pool.unitLength());
        }
        if (pool.options().blockLength() != 0) {
            create.option("--block-length", pool.options().blockLength());
        }
        if (pool.defaultTtlSeconds() > 0) {
            create.option("--ttl", pool.defaultTtlSeconds());
        }
        return create.text();
    }

    private static String extend(GroupEntry group) {
        Remedy update = Remedy.nexus("group update").operand(group.id());
        group.pools().forEach(update::operand);
        return update.operand("NEW_POOL")
                .option("--if-revision", group.revision())
                .text();
    }
}
