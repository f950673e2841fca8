package io.nexus.server.radius.report;

import io.nexus.api.v1.RadiusBngCounts;
import io.nexus.api.v1.RadiusConflict;
import io.nexus.api.v1.RadiusNodeStatus;
import io.nexus.api.v1.RadiusObstacle;
import io.nexus.api.v1.RadiusReport;
import io.nexus.api.v1.RadiusUncoveredRange;
import io.nexus.cluster.common.DurationText;
import io.nexus.server.service.bng.BngStatus;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Lists the obstacles to a cut-over, which is the moment when Nexus replaces the old allocator. Nexus could then give
 * away the address of any session that it does not know. Every session reports once in its BNG's interim interval, so
 * Nexus knows them all if it has missed nothing for one interval, and has met no new session in an Interim-Update.
 *
 * <p>A BNG is blocked by NO_POOL if a user of its copied accounting would get no pool. That is judged by the pools of the proxy
 * entry that covers the NAS address, or else of the shadow entry: all must exist, and one must serve IPv4 if the user has an IPv4
 * address. A user whom a {@code no_address} rule of that entry matches needs no pool.
 */
final class CutOverCheck {
    private static final int NAMES_MAX = 5;
    private static final String POOL_ADVICE = " Set `pools` in the clients file, or create an ISP for the realm.";

    /** What the operator must check, because accounting shows neither Access-Requests nor the replies to them. */
    static final List<String> BLIND_SPOTS = List.of(
            "Static addresses and routed blocks of users who are offline. Import, reserve or exclude them.",
            "Pools that replies name, as in Framed-Pool. Nexus serves only the names of its own pools and groups.",
            "Netmasks and routes in replies. A routed block must lie outside the dynamic addresses.",
            "The netmask of DHCP subscribers. Nexus sends that of the pool, which needs its real subnet and gateway.",
            "Logins of administrators, health checks and service downloads. Try each kind through a node.",
            "Each BNG's secret, and whether the BNGs and the AAA server send Message-Authenticator. See `unsigned`.",
            "Whether the AAA server accepts the nodes as clients, and whether its replies change User-Name.",
            "Who assigns IPv6 to dual-stack users. If the old allocator does, `pools` must name IPv6 pools too.",
            "BNGs and sessions that send no accounting.");

    private final List<RadiusObstacle> obstacles = new ArrayList<>();

    /** The names are part of the API. */
    private enum Obstacle {
        NODE_UNREACHABLE("The counts lack the nodes that did not answer"),
        NODE_RESTARTED("The counts lack the time before a node started", " Wait, or shorten the period."),
        TABLE_OVERFLOWED("The counts are incomplete, because a table exceeded " + BoundedTable.ROWS_MAX + " rows"),
        REPLICA_STALE("The responding node could not confirm that its leases are current"),
        NO_ACCOUNTING("No accounting arrived in the period"),
        BNG_NOT_REPORTING("Some BNGs are silent or send no Interim-Updates, so their sessions may be unknown"),
        PATH_SILENT(
                "Some nodes or RADIUS servers no longer deliver a BNG's accounting packets, so sessions may be unknown"),
        BNG_WITHOUT_LEASES(
                "Some BNGs send accounting for sessions but have no lease",
                " Check that their accounting has the addresses."),
        PERIOD_TOO_SHORT(
                "Not every session had to send accounting in the period",
                " Wait, or lengthen it to the interim interval."),
        UNKNOWN_SESSIONS(
                "Nexus still meets new sessions in Interim-Updates",
                " If that persists, Starts are lost or" + " lack the address, or a pool's ttl is too short."),
        UNMEASURED_SESSIONS(
                "Some sessions have sent no Interim-Update on time, so older ones like them may be unknown",
                " Give them the BNG's interim interval, or release those that have ended."),
        UNRECORDED_REPORTS("Some accounting packets were not recorded"),
        UNCOVERED_ADDRESSES("Some addresses in accounting packets are outside every pool"),
        UNLEASED_ADDRESSES(
                "Some addresses got no lease, because their pool did not exist yet, is smaller than the prefix,"
                        + " or is outside the scope of the sender's credential"),
        CONFLICTS("Two subscribers use one address"),
        DROPS(
                "Dropped packets may have carried the accounting of sessions",
                " Follow the advice for each cause, then shorten the period."),
        NO_POOL("Some users would get no address at their next login, because no pool applies", POOL_ADVICE),
        LOGINS_WITHOUT_ADDRESS("Nexus passed logins without an address, because no pool applies", POOL_ADVICE),
        TWO_ALLOCATORS("Nexus and the old allocator draw from the same addresses", " Divide these pools."),
        SHARE_FULL("Nexus has no free address in its share of some pools", " See `nexus pool share POOL`."),
        OLD_SHARE_FULL(
                "The old allocator has no free address in its share of some pools", " See `nexus pool share POOL`."),
        COPY_NEEDED("Some sessions of moved BNGs still depend on the copied accounting", " Keep copying it."),
        NODES_NEEDED(
                "Some sessions of BNGs that went back still send accounting to the nodes",
                " Keep their proxy entries.");

        final String message;
        final String advice;

        Obstacle(String message) {
            this(message, "");
        }

        Obstacle(String message, String advice) {
            this.message = message;
            this.advice = advice;
        }
    }

    /**
     * What the leases show.
     *
     * @param unmeasured see {@link UnmeasuredSessions}
     * @param staleness why the replicas may be stale; empty if they are current
     */
    record Leases(List<BngStatus> bngs, List<String> unmeasured, String staleness) {}

    private CutOverCheck() {}

    static List<RadiusObstacle> obstacles(
            RadiusReport report,
            Leases leases,
            Set<String> lateOrForeignPools,
            List<BngProgress> bngs,
            List<TwoAllocators.Overlap> overlaps,
            List<String> fullShares,
            List<String> fullOldShares,
            long nowMillis) {
        CutOverCheck check = new CutOverCheck();
        check.nodes(report.getNodesList());
        check.add(Obstacle.REPLICA_STALE, Stream.of(leases.staleness).filter(text -> !text.isEmpty()));
        check.coverage(report, leases.bngs, nowMillis);
        check.add(Obstacle.UNMEASURED_SESSIONS, leases.unmeasured.stream());
        check.findings(report, lateOrForeignPools);
        check.add(
                Obstacle.TWO_ALLOCATORS,
                overlaps.stream().map(overlap -> overlap.pool().spec().id()));
        check.add(Obstacle.SHARE_FULL, fullShares.stream());
        check.add(Obstacle.OLD_SHARE_FULL, fullOldShares.stream());
        for (Obstacle obstacle : EnumSet.of(Obstacle.NO_POOL, Obstacle.LOGINS_WITHOUT_ADDRESS)) {
            check.add(
                    obstacle,
                    bngs.stream()
                            .filter(bng -> count(obstacle, bng) > 0)
                            .map(bng -> "for example " + bng.logins().getUser() + " at " + bng.name()));
        }
        for (Obstacle obstacle : EnumSet.of(Obstacle.COPY_NEEDED, Obstacle.NODES_NEEDED)) {
            check.add(
                    obstacle,
                    bngs.stream()
                            .filter(bng -> count(obstacle, bng) > 0)
                            .map(bng -> count(obstacle, bng) + " at " + bng.name()));
        }
        return check.obstacles;
    }

    /** Returns whether an obstacle of the report blocks the BNG's next step. */
    static boolean blocks(String reason, BngProgress bng) {
        return count(Obstacle.valueOf(reason), bng) > 0;
    }

    private static long count(Obstacle obstacle, BngProgress bng) {
        return switch (obstacle) {
            case NO_POOL -> bng.logins().getWithoutPool();
            case LOGINS_WITHOUT_ADDRESS -> bng.logins().getWithoutAddress();
            case COPY_NEEDED -> bng.step() == BngProgress.Step.MOVING ? bng.copiedSessions() : 0;
            case NODES_NEEDED -> bng.step() == BngProgress.Step.MOVING_BACK ? bng.directSessions() : 0;
            default -> 1; // BNGs share pools, so a session that Nexus may have missed endangers all of them
        };
    }

    private static List<String> commands(Obstacle obstacle) {
        return switch (obstacle) {
            case NODE_UNREACHABLE, REPLICA_STALE -> List.of("nexus status");
            case NO_ACCOUNTING -> List.of("nexus doctor");
            case BNG_NOT_REPORTING, PATH_SILENT, PERIOD_TOO_SHORT, UNMEASURED_SESSIONS -> List.of("nexus bng list");
            case NO_POOL, LOGINS_WITHOUT_ADDRESS, UNLEASED_ADDRESSES -> List.of("nexus pool list");
            case CONFLICTS, TWO_ALLOCATORS -> List.of("nexus alerts");
            default -> List.of();
        };
    }

    private void nodes(List<RadiusNodeStatus> nodes) {
        add(
                Obstacle.NODE_UNREACHABLE,
                nodes.stream()
                        .filter(node -> !node.getFailure().isEmpty())
                        .map(node -> name(node) + " (" + node.getFailure() + ")"));
        add(
                Obstacle.NODE_RESTARTED,
                nodes.stream()
                        .filter(RadiusNodeStatus::getRestarted)
                        .map(node -> name(node) + " at " + Instant.ofEpochSecond(node.getStartedMs() / 1_000)));
        add(
                Obstacle.TABLE_OVERFLOWED,
                nodes.stream()
                        .flatMap(node ->
                                node.getOverflowedTablesList().stream().map(table -> table + " on " + name(node))));
    }

    /** Checks that each session had the chance to report. */
    private void coverage(RadiusReport report, List<BngStatus> withLeases, long nowMillis) {
        if (report.getBngsCount() == 0) {
            add(Obstacle.NO_ACCOUNTING, Obstacle.NO_ACCOUNTING.message + ".");
        }
        Map<String, RadiusBngCounts> byName = new HashMap<>();
        report.getBngsList().forEach(bng -> byName.put(bng.getBng(), bng));
        List<String> silent = new ArrayList<>();
        List<String> early = new ArrayList<>();
        for (BngStatus bng : withLeases) {
            List<String> names =
                    bng.identities().stream().map(RadiusCounters::name).toList();
            List<RadiusBngCounts> counts =
                    names.stream().map(byName::get).filter(Objects::nonNull).toList();
            long heardMillis = counts.stream()
                    .mapToLong(part -> nowMillis - part.getFirstReportMs())
                    .max()
                    .orElse(Long.MAX_VALUE);
            long intervalMillis = bng.pools().stream()
                    .mapToLong(pool -> pool.observedMillis() > 0 ? pool.observedMillis() : pool.requestedMillis())
                    .max()
                    .orElse(0);
            if (bng.state() != BngStatus.State.REPORTING) {
                silent.add(names.get(0));
            } else if (Math.min(heardMillis, report.getSinceSeconds() * 1_000) < intervalMillis) {
                early.add(names.get(0) + " (" + DurationText.describe((intervalMillis + 999) / 1_000) + ")");
            } else if (counts.stream().allMatch(part -> part.getInterimUpdates() == 0)) {
                silent.add(names.get(0));
            }
        }
        add(Obstacle.BNG_NOT_REPORTING, silent.stream());
        add(
                Obstacle.PATH_SILENT,
                withLeases.stream()
                        .flatMap(bng -> bng.silentPaths().stream()
                                .map(path -> path.name() + " for "
                                        + RadiusCounters.name(bng.identities().get(0)))));
        add(Obstacle.BNG_WITHOUT_LEASES, withoutLeases(report, withLeases));
        add(Obstacle.PERIOD_TOO_SHORT, early.stream());
    }

    /** A lease may know more attributes of a BNG than one packet has, so the counters may use any of these names. */
    static Stream<String> names(BngStatus status) {
        return status.identities().stream()
                .flatMap(bng -> Stream.of(RadiusCounters.name(bng), bng.name(), bng.ipv4(), bng.ipv6()));
    }

    private static Stream<String> withoutLeases(RadiusReport report, List<BngStatus> withLeases) {
        Set<String> known = withLeases.stream().flatMap(CutOverCheck::names).collect(Collectors.toSet());
        return report.getBngsList().stream().map(RadiusBngCounts::getBng).filter(name -> !known.contains(name));
    }

    private void findings(RadiusReport report, Set<String> lateOrForeignPools) {
        add(
                Obstacle.UNKNOWN_SESSIONS,
                report.getBngsList().stream()
                        .filter(bng -> bng.getFirstSeenInInterim() > 0)
                        .map(bng -> bng.getFirstSeenInInterim() + " at " + bng.getBng()));
        add(
                Obstacle.UNRECORDED_REPORTS,
                report.getBngsList().stream()
                        .filter(bng -> bng.getUnrecorded() > 0)
                        .map(bng -> bng.getUnrecorded() + " of " + bng.getBng() + " (" + bng.getLastFailure() + ")"));
        add(Obstacle.UNCOVERED_ADDRESSES, report.getUncoveredList().stream().map(RadiusUncoveredRange::getFirst));
        add(Obstacle.UNLEASED_ADDRESSES, lateOrForeignPools.stream());
        add(
                Obstacle.CONFLICTS,
                report.getConflictsList().stream()
                        .filter(conflict -> conflict.getState().equals(ConflictClassifier.State.LASTING.name()))
                        .map(RadiusConflict::getAddress));
        add(
                Obstacle.DROPS,
                report.getSendersList().stream()
                        .flatMap(sender -> sender.getDropsList().stream()
                                .filter(drops -> !drops.getCause().equals("shadow_mode")) // only logins have this cause
                                .map(drops -> drops.getCause() + " from " + sender.getAddress())));
    }

    /** Adds the obstacle if it has any instance, and names the first ones. */
    private void add(Obstacle obstacle, Stream<String> instances) {
        List<String> all = instances.distinct().toList();
        if (!all.isEmpty()) {
            String more = all.size() > NAMES_MAX ? " and " + (all.size() - NAMES_MAX) + " more" : "";
            add(
                    obstacle,
                    obstacle.message + ": " + String.join(", ", all.subList(0, Math.min(all.size(), NAMES_MAX))) + more
                            + "." + obstacle.advice);
        }
    }

    private void add(Obstacle obstacle, String message) {
        obstacles.add(RadiusObstacle.newBuilder()
                .setReason(obstacle.name())
                .setMessage(message)
                .addAllCommands(commands(obstacle))
                .build());
    }

    static String name(RadiusNodeStatus node) {
        return node.getName().isEmpty() ? node.getNodeId() : node.getName();
    }
}
