package io.nexus.cli.command.allocation;

import static io.nexus.cli.command.option.Texts.orDash;

import io.nexus.api.mapping.BngMapper;
import io.nexus.api.v1.BngIdentity;
import io.nexus.api.v1.BngPath;
import io.nexus.api.v1.BngPool;
import io.nexus.api.v1.BngServiceGrpc;
import io.nexus.api.v1.BngStatus;
import io.nexus.api.v1.BngSync;
import io.nexus.api.v1.ListBngsRequest;
import io.nexus.api.v1.ListBngsResponse;
import io.nexus.api.v1.RequestTableRequest;
import io.nexus.api.v1.RequestTableResponse;
import io.nexus.cli.command.data.BngSyncCommand;
import io.nexus.cli.command.option.FreshnessOptions;
import io.nexus.cli.command.option.NonEmptyConverter;
import io.nexus.cli.command.option.ServerOptions;
import io.nexus.cli.command.option.Texts;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.common.TerminalText;
import io.nexus.cli.output.Table;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Implements the subcommands of {@code nexus bng}, which show the state of each BNG's accounting or API calls. */
@Command(
        name = "bng",
        description = "Show the BNGs that have sessions, on RADIUS or the API.",
        subcommands = {
            BngCommand.ListAll.class,
            BngCommand.Show.class,
            BngSyncCommand.class,
            BngCommand.RequestTable.class
        },
        footerHeading = "%nExamples:%n",
        footer = {"  nexus bng list"})
public final class BngCommand {
    /** The request and the output that {@code list} and {@code show} share. */
    abstract static class Query implements Callable<Integer> {
        @Mixin
        ServerOptions server = new ServerOptions();

        @Mixin
        FreshnessOptions freshness = new FreshnessOptions();

        abstract void print(List<BngStatus> bngs);

        private ListBngsResponse fetch(String nameOrAddress) {
            ListBngsRequest request = ListBngsRequest.newBuilder()
                    .setNameOrAddress(nameOrAddress)
                    .setConsistency(freshness.consistency())
                    .build();
            return server.callRecent(
                    client -> client.listBngs(request),
                    "does not list BNGs. Upgrade every node, then run `nexus upgrade finalize`.");
        }

        final void warnOfSilentPaths(BngStatus bng) {
            for (BngPath path : bng.getPathsList()) {
                if (path.getSilent() && bng.getState().equals("REPORTING")) {
                    server.print("warning: " + TerminalText.escape(describe(bng.getIdentities(0)))
                            + " no longer reports through " + TerminalText.escape(path.getName())
                            + ", so the sessions of that path keep their leases.");
                }
            }
        }

        final void printSynchronization(List<BngStatus> bngs) {
            List<BngStatus> synchronizing =
                    bngs.stream().filter(BngStatus::hasSync).toList();
            if (synchronizing.isEmpty()) {
                return;
            }
            Table table = new Table("BNG", "LAST CALL", "LAST TABLE", "ADDED", "REMOVED", "IN CONFLICT");
            for (BngStatus bng : synchronizing) {
                BngSync sync = bng.getSync();
                table.row(
                        orDash(bng.getIdentities(0).getName()),
                        time(sync.getLastCallMs()),
                        time(sync.getLastTableMs()),
                        sync.getAdded(),
                        sync.getRemoved(),
                        sync.getConflicts());
            }
            server.print("");
            server.show(table);
            synchronizing.stream()
                    .filter(bng -> bng.getSync().getDuplicateId())
                    .forEach(bng -> server.print("warning: two processes call as "
                            + TerminalText.escape(bng.getIdentities(0).getName())
                            + ", so neither one's table frees an address."));
        }

        /** Prints the matching BNGs, and returns their number. */
        final int run(String nameOrAddress) {
            ListBngsResponse response = fetch(nameOrAddress);
            if (server.json()) {
                server.show(response);
                return response.getTotal();
            }
            print(response.getBngsList());
            if (response.getExpirySuspended()) {
                server.print(
                        "warning: a node is down or drops reports, so silence ends no session until a lease time after its recovery or removal.");
            }
            if (response.getTotal() > response.getBngsCount()) {
                server.print("These are the first " + response.getBngsCount() + " of " + response.getTotal()
                        + " BNGs. Select another by its address with `nexus bng show`.");
            }
            server.print(Texts.freshness(server.names().of(response.getAnsweredBy()), response.getAsOfList()));
            return response.getTotal();
        }
    }

    @Command(
            name = "list",
            description = {
                "List the BNGs, silent ones first.",
                "A BNG is listed while it has a session or login, or synchronizes. SOURCE is API for one that calls the API."
                        + " LEASES counts all pools, so a dual-stack"
                        + " session counts more than once. SESSIONS is an estimate. INTERVAL is the observed time between"
                        + " the reports of a session. CONFLICTS includes resolved ones."
                        + " UNMEASURED counts the sessions that have not reported on time yet.",
                "A second table has the BNGs that synchronize. Their last complete table ADDED the sessions that Nexus lacked, and REMOVED those that only Nexus had."
            },
            footerHeading = "%nExamples:%n",
            footer = {"  nexus bng list"})
    static final class ListAll extends Query {
        @Override
        public Integer call() {
            run("");
            return ExitCode.OK.code();
        }

        @Override
        void print(List<BngStatus> bngs) {
            if (bngs.isEmpty()) {
                server.print("No BNG has a session.");
                return;
            }
            Table table = new Table(
                    "BNG",
                    "ADDRESS",
                    "SOURCE",
                    "STATE",
                    "LAST REPORT",
                    "INTERVAL",
                    "SESSIONS",
                    "LEASES",
                    "CONFLICTS",
                    "UNMEASURED");
            for (BngStatus bng : bngs) {
                BngIdentity identity = bng.getIdentities(0);
                table.row(
                        orDash(identity.getName()),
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
            server.show(table);
            printSynchronization(bngs);
            bngs.forEach(this::warnOfSilentPaths);
            bngs.stream().filter(BngStatus::getIntervalTooLong).forEach(bng -> server.print(intervalWarning(bng)));
        }
    }

    @Command(
            name = "show",
            description = {"Show a BNG with its pools.", "If several BNGs match, the command shows each of them."},
            footerHeading = "%nExamples:%n",
            footer = {"  nexus bng show bng-1", "  nexus bng show 192.0.2.1"})
    static final class Show extends Query {
        @Parameters(
                paramLabel = "NAME_OR_ADDRESS",
                converter = NonEmptyConverter.class,
                description = "Gateway id, NAS-Identifier, NAS address, or source address of the BNG's packets.")
        String nameOrAddress = "";

        @Override
        public Integer call() {
            return (run(nameOrAddress) == 0 ? ExitCode.NOT_FOUND : ExitCode.OK).code();
        }

        @Override
        void print(List<BngStatus> bngs) {
            if (bngs.isEmpty()) {
                server.print(
                        "No BNG with the name or address " + TerminalText.quote(nameOrAddress) + " has a session.");
            }
            for (BngStatus bng : bngs) {
                server.show(summary(bng));
                server.print("");
                server.show(pools(bng));
                printSynchronization(List.of(bng));
                if (bng.getPathsCount() > 0) {
                    server.print("");
                    server.show(paths(bng));
                    warnOfSilentPaths(bng);
                }
                if (bng.getState().equals("SILENT") && BngMapper.isOnApi(bng) && !bng.hasSync()) {
                    server.print(
                            "Unless this BNG synchronizes, its leases expire, and their addresses become suspect. If its sessions have ended, run"
                                    + " `nexus release --all-of-gateway NAME --if-silent`, which also frees addresses that are in use.");
                } else if (bng.getState().equals("SILENT")) {
                    server.print("This BNG keeps its leases while it is silent. If its sessions have ended, free them"
                            + " with `nexus release --all-of-gateway NAME --if-silent`, which also frees addresses that are in use."
                            + " If other BNGs have the same name, give its NAS address instead.");
                } else if (bng.getState().equals("NO_INTERIM_UPDATES")) {
                    server.print("This BNG's leases cannot expire. Check its interim accounting.");
                }
                if (bng.getIntervalTooLong()) {
                    server.print(intervalWarning(bng));
                }
                server.print("");
            }
        }

        private static Table summary(BngStatus bng) {
            Table table = new Table("BNG", describe(bng.getIdentities(0)));
            bng.getIdentitiesList().stream()
                    .skip(1)
                    .forEach(identity -> table.row("also known as", describe(identity)));
            return table.row("state", state(bng))
                    .row("last report", time(bng.getLastReportMs()))
                    .row(
                            "expected interval",
                            interval(bng.getRequestedIntervalSeconds())
                                    + (BngMapper.isOnApi(bng)
                                            ? (bng.hasSync() ? "" : " (half the lease time)")
                                            : " (a third of the lease time)"))
                    .row("observed interval", interval(bng.getObservedIntervalSeconds()))
                    .row("sessions", "about " + bng.getSessions())
                    .row("leases", bng.getLeases() + " in all pools")
                    .row("conflicts", bng.getConflicts())
                    .row("unmeasured sessions", bng.getUnmeasuredSessions())
                    .row("inference disproved", time(bng.getDisprovedMs()));
        }

        private static Table paths(BngStatus bng) {
            Table table = new Table("PATH", "STATE", "SESSIONS", "LAST REPORT");
            for (BngPath path : bng.getPathsList()) {
                table.row(
                        path.getName(),
                        path.getSilent() ? "silent" : "reporting",
                        path.getSessions(),
                        time(path.getLastReportMs()));
            }
            return table;
        }

        private static Table pools(BngStatus bng) {
            Table table = new Table("POOL", "LEASES", "CONFLICTS", "LAST REPORT", "EXPECTED", "OBSERVED");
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
    }

    @Command(
            name = "request-table",
            description = {
                "Ask a BNG that synchronizes for its session table.",
                "The BNG learns of the request at its next call. Nexus then corrects its leases by the table."
            },
            footerHeading = "%nExamples:%n",
            footer = {"  nexus bng request-table bng-1"})
    static final class RequestTable implements Callable<Integer> {
        @Mixin
        ServerOptions server = new ServerOptions();

        @Parameters(paramLabel = "BNG", converter = NonEmptyConverter.class, description = "Gateway id.")
        String gateway = "";

        @Override
        public Integer call() {
            RequestTableRequest request =
                    RequestTableRequest.newBuilder().setGatewayId(gateway).build();
            RequestTableResponse response = server.callRecent(
                    client -> client.ask(BngServiceGrpc.getRequestTableMethod(), request),
                    "lacks this command. Finish the upgrade.");
            if (server.json()) {
                server.show(response);
            } else if (response.getRequested()) {
                server.print("Nexus asks " + TerminalText.escape(gateway)
                        + " for its table at its next call. `nexus bng list` shows the result.");
            } else {
                server.print("No BNG with the gateway id " + TerminalText.quote(gateway) + " synchronizes.");
            }
            return (response.getRequested() ? ExitCode.OK : ExitCode.NOT_FOUND).code();
        }
    }

    private static String intervalWarning(BngStatus bng) {
        return "warning: " + TerminalText.escape(describe(bng.getIdentities(0))) + " reports every "
                + interval(bng.getObservedIntervalSeconds()) + " instead of every "
                + interval(bng.getRequestedIntervalSeconds())
                + ", so its leases expire late. Shorten its interim interval, or raise the pool's --ttl.";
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

    private static String interval(long seconds) {
        return seconds == 0 ? "-" : seconds + " s";
    }
}
