package io.nexus.server.alert;

import io.nexus.api.v1.Alert;
import io.nexus.api.v1.ListAlertsResponse;
import io.nexus.cluster.common.Remedy;
import io.nexus.server.alert.AlertKind.Severity;
import io.nexus.server.alert.ReservedRoom.Reserved;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.bng.BngStatus;
import io.nexus.server.service.directory.Capacity;
import io.nexus.server.service.directory.PoolDirectory;
import io.nexus.server.service.directory.ShareRoom;
import io.nexus.statemachine.model.Claim;
import io.nexus.statemachine.model.Family;
import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.RadiusAttribute;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds each {@link Capacity} that is full or nearly full. It is nearly full from 90%, if the forecast gives it less
 * than a day, or if all its room may be quarantined. For a pool outside every group, the pool's own thresholds replace
 * the 90%.
 */
final class CapacityAlerts {
    private static final double NEARLY_FULL = 0.9;
    private static final Duration FULL_SOON = Duration.ofDays(1);

    private CapacityAlerts() {}

    /** Returns the alerts, fullest first, and lists their pools in the response. */
    static List<Alert> of(
            CallContext context,
            List<GroupEntry> groups,
            ReservedRoom reservedRoom,
            OverdueLeases overdue,
            List<BngStatus> bngs,
            ListAlertsResponse.Builder response) {
        PoolDirectory directory = context.directory();
        List<Capacity> capacities = new ArrayList<>(Capacity.all(directory, groups));
        capacities.sort(Comparator.comparingDouble(Capacity::utilization).reversed());
        List<Alert> alerts = new ArrayList<>();
        Set<String> full = new TreeSet<>();
        Set<String> nearlyFull = new TreeSet<>();
        Map<String, Reserved> exhausted = reservedRoom.exhausted(capacities);
        Map<String, ShareRoom> shares = reservedRoom.scarceShares(capacities);
        for (Capacity capacity : capacities) {
            Reserved reserved = exhausted.get(capacity.id());
            long secondsToFull = capacity.forecast(directory).secondsToFull();
            boolean isFullSoon = secondsToFull >= 0 && secondsToFull < FULL_SOON.toSeconds();
            ShareRoom share = shares.get(capacity.id());
            if (share != null && reserved == null) {
                alerts.add(overdue.addRemedy(shareAlert(capacity, share), capacity.pools(), bngs));
                Set<String> ids = share.isFull() ? full : nearlyFull;
                capacity.pools().forEach(pool -> ids.add(pool.spec().id()));
            } else if (reserved != null || capacity.mayBeFull() || isFullSoon || isHigh(capacity)) {
                Alert alert = alert(capacity, reserved, isFullSoon ? forecast(secondsToFull) : "");
                alerts.add(WithheldAddresses.addRemedy(
                        overdue.addRemedy(alert, capacity.pools(), bngs), capacity.pools(), bngs, context));
                Set<String> ids = capacity.isFull() || reserved != null ? full : nearlyFull;
                capacity.pools().forEach(pool -> ids.add(pool.spec().id()));
            }
        }
        nearlyFull.removeAll(full);
        response.addAllFullPools(full).addAllNearlyFullPools(nearlyFull);
        return alerts;
    }

    private static boolean isHigh(Capacity capacity) {
        boolean hasThresholds = capacity.group() == null
                && !capacity.pools()
                        .get(0)
                        .spec()
                        .terms()
                        .thresholds()
                        .percents()
                        .isEmpty();
        return hasThresholds ? capacity.crossedThreshold() > 0 : capacity.utilization() >= NEARLY_FULL;
    }

    private static String forecast(long seconds) {
        return " and will be full within " + (seconds / 3_600 + 1) + " h at the current rate";
    }

    private static Alert alert(Capacity capacity, @Nullable Reserved reserved, String forecast) {
        GroupEntry group = capacity.group();
        String name = (group == null ? "Pool " : "Group ") + capacity.id();
        Alert.Builder alert = capacity.isFull() || reserved != null
                ? (group == null ? AlertKind.POOL_FULL : AlertKind.GROUP_FULL)
                        .alert(
                                Severity.CRITICAL,
                                capacity.id(),
                                name
                                        + (reserved == null
                                                ? " is full"
                                                : " has only " + kinds(reserved) + " addresses left")
                                        + " and cannot serve new subscribers")
                : (group == null ? AlertKind.POOL_NEARLY_FULL : AlertKind.GROUP_NEARLY_FULL)
                        .alert(
                                Severity.WARNING,
                                capacity.id(),
                                capacity.mayBeFull()
                                        ? name + " has no free address and may refuse new subscribers"
                                        : name + " is " + (int) (100 * capacity.allocated() / capacity.size())
                                                + "% allocated" + forecast);
        String free = reserved == null ? describeRoom(capacity) : describe(reserved);
        if (reserved == null ? capacity.isFull() && capacity.blocked() > 0 : reserved.declined() > 0) {
            free += "If a faulty device has declined them, run `"
                    + Remedy.nexus("pool release-declined")
                            .operand(group == null ? capacity.id() : "POOL")
                            .text() + "`, which also frees declined addresses that are in use. ";
        }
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

    /** Returns a text such as "declined or kept", with only the kinds of addresses that are left. */
    private static String kinds(Reserved reserved) {
        return Stream.of(
                        reserved.declined() > 0 ? "declined" : "",
                        reserved.forLines() > 0 ? "kept" : "",
                        reserved.onRequest() > 0 ? "on-request" : "",
                        reserved.byOperator() > 0 ? "reserved" : "")
                .filter(kind -> !kind.isEmpty())
                .reduce((first, second) -> first + " or " + second)
                .orElse("unavailable");
    }

    private static String describe(Reserved reserved) {
        return (reserved.onRequest() == 0 ? "" : "Ranges on request cover " + reserved.onRequest() + ". ")
                + (reserved.byOperator() == 0 ? "" : "Static reservations cover " + reserved.byOperator() + ". ")
                + (reserved.forLines() == 0
                        ? ""
                        : "Nexus keeps " + reserved.forLines() + " for lines that may still be online, "
                                + (reserved.firstEndMillis() == Claim.SYNCHRONIZED
                                        ? "until their BNGs confirm that the sessions have ended, or until no call"
                                                + " of those BNGs has reached the pool for silent_bng_max"
                                        : "as after an Accounting-On, and frees the first at "
                                                + Instant.ofEpochSecond(reserved.firstEndMillis() / 1_000))
                                + ". ")
                + (reserved.declined() == 0 ? "" : "Declines and conflicts block " + reserved.declined() + ". ");
    }

    private static String describeRoom(Capacity capacity) {
        if (!capacity.mayBeFull()) {
            return String.format(Locale.ROOT, "It has room for %,.0f more. ", capacity.room());
        }
        double held = capacity.blocked() + capacity.possiblyBlocked();
        return held == 0
                ? ""
                : String.format(Locale.ROOT, "Holds, quarantines or declines cover the remaining %,.0f. ", held);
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
