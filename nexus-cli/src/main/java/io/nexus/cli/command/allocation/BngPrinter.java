package io.nexus.cli.command.allocation;

import static io.nexus.cli.command.option.Texts.orDash;
import static io.nexus.server.mapping.BngMapper.isOnApi;

import io.nexus.api.v1.BngIdentity;
import io.nexus.api.v1.BngPath;
import io.nexus.api.v1.BngPool;
import io.nexus.api.v1.BngStatus;
import io.nexus.api.v1.BngSync;
import io.nexus.api.v1.BngTables;
import io.nexus.cli.command.option.ServerOptions;
import io.nexus.cli.command.option.Texts;
import io.nexus.cli.common.Plurals;
import io.nexus.cli.common.TerminalText;
import io.nexus.cli.output.Table;
import io.nexus.cluster.common.DurationText;
import io.nexus.server.mapping.BngMapper;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Prints BNGs for people. A BNG gets only the columns and the advice of its kind: RADIUS, renewing on the API, or synchronizing. */
record BngPrinter(ServerOptions server) {
    private static final String RELEASE_ADVICE = " If its sessions have ended, free them with `nexus release"
            + " --all-of-bng NAME --if-silent`, which also frees addresses that are in use.";

    /** A BNG that uses RADIUS and also synchronizes is in two tables. */
    void printList(List<BngStatus> bngs) {
        List<Table> tables = new ArrayList<>();
        addTable(tables, bngs, bng -> !isOnApi(bng), BngPrinter::radiusTable);
        addTable(tables, bngs, bng -> isOnApi(bng) && !bng.getSynchronizes(), BngPrinter::renewingTable);
        addTable(tables, bngs, BngStatus::getSynchronizes, BngPrinter::synchronizingTable);
        for (int i = 0; i < tables.size(); i++) {
            if (i > 0) {
                server.print("");
            }
            server.show(tables.get(i));
        }
        bngs.stream().flatMap(bng -> warnings(bng).stream()).distinct().forEach(server::print);
        bngs.stream()
                .filter(BngMapper::isOnApi)
                .collect(Collectors.groupingBy(BngPrinter::name, TreeMap::new, Collectors.counting()))
                .forEach((name, count) -> {
                    if (count > 1) {
                        server.print(count + " BNGs with different scopes have the id " + TerminalText.escape(name)
                                + ". `nexus bng show` lists the pools of each.");
                    }
                });
    }

    private static void addTable(
            List<Table> tables,
            List<BngStatus> bngs,
            Predicate<BngStatus> isOfKind,
            Function<List<BngStatus>, Table> table) {
        List<BngStatus> ofKind = bngs.stream().filter(isOfKind).toList();
        if (!ofKind.isEmpty()) {
            tables.add(table.apply(ofKind));
        }
    }

    private static Table radiusTable(List<BngStatus> bngs) {
        Table table = new Table(
                "BNG",
                "ADDRESS",
                "SOURCE",
                "STATE",
                "LAST PACKET",
                "INTERVAL",
                "SESSIONS",
                "LEASES",
                "CONFLICTS",
                "UNMEASURED");
        for (BngStatus bng : bngs) {
            BngIdentity identity = bng.getIdentities(0);
            table.row(
                    name(bng),
                    addresses(identity),
                    orDash(identity.getSource()),
                    state(bng),
                    time(bng.getLastReportMs()),
                    interval(bng.getObservedIntervalSeconds()),
                    bng.getSessions(),
                    bng.getLeases(),
                    bng.getConflicts(),
                    bng.getUnmeasuredSessions());
        }
        return table;
    }

    private static Table renewingTable(List<BngStatus> bngs) {
        Table table = new Table("BNG", "STATE", "LAST CALL", "LEASES", "CONFLICTS");
        bngs.forEach(bng ->
                table.row(name(bng), state(bng), lastCall(bng.getLastReportMs()), bng.getLeases(), bng.getConflicts()));
        return table;
    }

    private static Table synchronizingTable(List<BngStatus> bngs) {
        Table table = new Table(
                "BNG",
                "STATE",
                "LAST CALL",
                "LEASES",
                "KEPT",
                "LAST TABLE",
                "AGREED",
                "ADDED",
                "IN CONFLICT",
                "UNPLACED",
                "REMOVED");
        for (BngStatus bng : bngs) {
            BngSync sync = bng.getSync();
            // A limited credential does not get the table of a BNG with another scope.
            Function<Object, Object> ifKnown = value -> bng.hasSync() ? value : "-";
            table.row(
                    name(bng),
                    state(bng),
                    lastCall(bng.hasSync() ? sync.getLastCallMs() : bng.getLastReportMs()),
                    bng.getLeases(),
                    bng.getKept(),
                    ifKnown.apply(time(sync.getLastTableMs())),
                    ifKnown.apply(sync.getAgreed()),
                    ifKnown.apply(sync.getAdded()),
                    ifKnown.apply(sync.getConflicts()),
                    ifKnown.apply(sync.getUnplaced()),
                    ifKnown.apply(sync.getRemoved()));
        }
        return table;
    }

    void printDetails(BngStatus bng) {
        server.show(summary(bng));
        if (bng.getPoolsCount() > 0) {
            server.print("");
            server.show(isOnApi(bng) ? apiPools(bng) : radiusPools(bng));
        }
        if (bng.getPathsCount() > 0) {
            server.print("");
            server.show(paths(bng));
        }
        if (bng.getState().equals("SILENT")) {
            server.print(silenceAdvice(bng));
        } else if (bng.getState().equals("NO_INTERIM_UPDATES")) {
            server.print("This BNG's leases cannot expire. Check its interim accounting.");
        }
        warnings(bng).forEach(server::print);
        server.print("");
    }

    void printTables(BngTables tables) {
        server.show(new Table("TABLES OF", tables.getName())
                .row("opted in", tables.getOptedIn() ? "yes" : "no, because no table has been accepted")
                .row("period", interval(tables.getPeriodSeconds()))
                .row(
                        "last good table",
                        time(tables.getLastTableMs()) + (tables.getOverdue() ? "; overdue, see `nexus alerts`" : ""))
                .row(
                        "last failure",
                        tables.getLastFailureMs() == 0
                                ? "none"
                                : time(tables.getLastFailureMs()) + ": " + tables.getLastFailure()));
        server.print("");
    }

    private static String silenceAdvice(BngStatus bng) {
        if (!isOnApi(bng)) {
            return "This BNG keeps its leases while it is silent." + RELEASE_ADVICE
                    + " If other BNGs have the same name, give its NAS address instead.";
        }
        return (bng.getSynchronizes()
                        ? "This BNG keeps its addresses while it is silent."
                        : "This BNG's leases expire at their deadlines, and their addresses then become suspect.")
                + RELEASE_ADVICE + " If other BNGs have the same id, use `--bng NAME --pool POOL` instead.";
    }

    private static Table summary(BngStatus bng) {
        Table table = new Table("BNG", isOnApi(bng) ? name(bng) : describe(bng.getIdentities(0)));
        bng.getIdentitiesList().stream().skip(1).forEach(identity -> table.row("also known as", describe(identity)));
        table.row("kind", kind(bng)).row("state", state(bng));
        if (isOnApi(bng)) {
            table.row("last call", lastCall(bng.getLastReportMs()));
            if (!bng.getSynchronizes() && bng.getRequestedIntervalSeconds() > 0) {
                table.row(
                        "renewals due",
                        "every " + interval(bng.getRequestedIntervalSeconds()) + " (half the lease time)");
            }
        } else {
            table.row("last packet", time(bng.getLastReportMs()))
                    .row(
                            "expected interval",
                            interval(bng.getRequestedIntervalSeconds()) + " (a third of the lease time)")
                    .row("observed interval", interval(bng.getObservedIntervalSeconds()))
                    .row("sessions", "about " + bng.getSessions());
        }
        table.row("leases", bng.getLeases() + " in all pools").row("conflicts", bng.getConflicts());
        if (!isOnApi(bng)) {
            table.row("unmeasured sessions", bng.getUnmeasuredSessions())
                    .row("inference disproved", time(bng.getDisprovedMs()));
        }
        if (bng.getSynchronizes()) {
            table.row("kept", bng.getKept() + " without a lease");
        }
        if (bng.getReachedPoolsCount() > 0) {
            table.row(
                    "its calls reach",
                    String.join(", ", bng.getReachedPoolsList())
                            + (bng.getReachedPoolsCount() < BngMapper.NAMED_POOLS_MAX ? "" : ", and possibly more"));
        }
        if (bng.hasSync()) {
            addLastTable(table, bng.getSync());
        }
        return table;
    }

    private static String kind(BngStatus bng) {
        if (isOnApi(bng)) {
            return bng.getSynchronizes() ? "API, synchronizes" : "API, does not synchronize";
        }
        return bng.getSynchronizes() ? "RADIUS, and synchronizes over the API" : "RADIUS";
    }

    private static void addLastTable(Table table, BngSync sync) {
        table.row("last table", time(sync.getLastTableMs()));
        if (sync.getLastTableMs() != 0) {
            table.row(
                    "its sessions",
                    sync.getAgreed() + " agreed, " + sync.getAdded() + " added, " + sync.getConflicts()
                            + " in conflict, " + sync.getUnplaced() + " unplaced; " + sync.getRemoved() + " removed");
        }
        sync.getUnplacedRangesList().forEach(range -> table.row("unplaced in", range));
    }

    private static Table paths(BngStatus bng) {
        Table table = new Table("PATH", "STATE", "SESSIONS", "LAST PACKET");
        for (BngPath path : bng.getPathsList()) {
            table.row(
                    path.getName(),
                    path.getSilent() ? "silent" : "reporting",
                    path.getSessions(),
                    time(path.getLastReportMs()));
        }
        return table;
    }

    private static Table radiusPools(BngStatus bng) {
        Table table = new Table("POOL", "LEASES", "CONFLICTS", "LAST PACKET", "EXPECTED", "OBSERVED");
        for (BngPool pool : bng.getPoolsList()) {
            table.row(
                    pool.getPoolId(),
                    pool.getLeases(),
                    pool.getConflicts(),
                    time(pool.getLastReportMs()),
                    interval(pool.getRequestedIntervalSeconds()),
                    interval(pool.getObservedIntervalSeconds()));
        }
        return table;
    }

    private static Table apiPools(BngStatus bng) {
        Table table =
                new Table("POOL", "LEASES", "CONFLICTS", "LAST CALL", bng.getSynchronizes() ? "KEPT" : "RENEWALS DUE");
        for (BngPool pool : bng.getPoolsList()) {
            table.row(
                    pool.getPoolId(),
                    pool.getLeases(),
                    pool.getConflicts(),
                    lastCall(pool.getLastReportMs()),
                    bng.getSynchronizes() ? pool.getKept() : interval(pool.getRequestedIntervalSeconds()));
        }
        return table;
    }

    private static List<String> warnings(BngStatus bng) {
        List<String> warnings = new ArrayList<>();
        String described = describe(bng.getIdentities(0));
        BngSync sync = bng.getSync();
        for (BngPath path : bng.getPathsList()) {
            if (path.getSilent() && bng.getState().equals("REPORTING")) {
                warnings.add(described + " no longer sends accounting through " + path.getName()
                        + ", so the sessions of that path keep their leases.");
            }
        }
        if (bng.getIntervalTooLong()) {
            warnings.add(described + " sends accounting every " + interval(bng.getObservedIntervalSeconds())
                    + " instead of every " + interval(bng.getRequestedIntervalSeconds())
                    + ", so its leases expire late. Shorten its interim interval, or raise the pool's --ttl.");
        }
        if (sync.getDuplicateId()) {
            warnings.add("two processes call as " + name(bng) + ", so neither one's table frees an address.");
        }
        if (bng.getDuplicateIdPoolsCount() > 0) {
            warnings.add("keys with different scopes act as " + name(bng) + " in "
                    + String.join(", ", bng.getDuplicateIdPoolsList()) + "; see `nexus alerts`.");
        }
        if (bng.getPoolsWithoutCallsCount() > 0) {
            warnings.add("the calls of " + name(bng) + " no longer reach its addresses in "
                    + String.join(", ", bng.getPoolsWithoutCallsList()) + "; see `nexus alerts`.");
        }
        if (sync.getUnplacedServed() > 0) {
            warnings.add(name(bng) + " has " + Plurals.count(sync.getUnplacedServed(), "unplaced session")
                    + " in ranges that Nexus has served; see `nexus alerts`.");
        }
        if (sync.getOverdueSinceMs() != 0) {
            warnings.add(name(bng) + " has completed no table since Nexus asked for one at "
                    + time(sync.getOverdueSinceMs()) + "; see `nexus alerts`.");
        }
        if (bng.getTables().equals("OVERDUE") || bng.getTables().equals("FAILING")) {
            warnings.add("the session tables of " + described + " are "
                    + bng.getTables().toLowerCase(Locale.ROOT) + "; see `nexus alerts`.");
        }
        return warnings.stream()
                .map(text -> "warning: " + TerminalText.escape(text))
                .toList();
    }

    private static String name(BngStatus bng) {
        return orDash(bng.getIdentities(0).getName());
    }

    /** Returns a text such as "bng-1 192.0.2.1 from 198.51.100.7". */
    private static String describe(BngIdentity identity) {
        String nas = (identity.getName() + " " + (identity.getIpv4() + " " + identity.getIpv6()).strip()).strip();
        return (nas.isEmpty() ? "unnamed" : nas)
                + (identity.getSource().isEmpty() ? "" : " from " + identity.getSource());
    }

    private static String addresses(BngIdentity identity) {
        return orDash((identity.getIpv4() + " " + identity.getIpv6()).strip());
    }

    private static String state(BngStatus bng) {
        return bng.getState().toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    private static String time(long unixMillis) {
        return unixMillis == 0 ? "never" : Texts.time(unixMillis / 1_000);
    }

    /** A BNG on the API has called to get its addresses, but a backup does not contain the time. */
    private static String lastCall(long unixMillis) {
        return unixMillis == 0 ? "unknown" : time(unixMillis);
    }

    private static String interval(long seconds) {
        return seconds == 0 ? "-" : DurationText.describe(seconds);
    }
}
