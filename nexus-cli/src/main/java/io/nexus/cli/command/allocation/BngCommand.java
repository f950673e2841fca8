package io.nexus.cli.command.allocation;

import io.nexus.api.v1.BngServiceGrpc;
import io.nexus.api.v1.BngStatus;
import io.nexus.api.v1.BngTables;
import io.nexus.api.v1.ListBngsRequest;
import io.nexus.api.v1.ListBngsResponse;
import io.nexus.api.v1.RequestTableRequest;
import io.nexus.api.v1.RequestTableResponse;
import io.nexus.cli.command.data.BngOptOutCommand;
import io.nexus.cli.command.data.BngSyncAllCommand;
import io.nexus.cli.command.data.BngSyncCommand;
import io.nexus.cli.command.option.FreshnessOptions;
import io.nexus.cli.command.option.NonEmptyConverter;
import io.nexus.cli.command.option.ServerOptions;
import io.nexus.cli.command.option.Texts;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.common.TerminalText;
import io.nexus.server.mapping.BngMapper;
import java.util.List;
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
            BngOptOutCommand.class,
            BngSyncAllCommand.class,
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

        abstract void print(List<BngStatus> bngs, List<BngTables> tables);

        private ListBngsResponse fetch(String nameOrAddress) {
            ListBngsRequest request = ListBngsRequest.newBuilder()
                    .setNameOrAddress(nameOrAddress)
                    .setConsistency(freshness.consistency())
                    .build();
            return server.call(client -> client.listBngs(request));
        }

        /** Prints the matching BNGs, and returns 0 if there is none. */
        final int run(String nameOrAddress) {
            ListBngsResponse response = fetch(nameOrAddress);
            if (server.json()) {
                server.show(response);
                return response.getTotal() + response.getTablesCount();
            }
            print(response.getBngsList(), response.getTablesList());
            if (response.getExpirySuspended()
                    && !response.getBngsList().stream().allMatch(BngMapper::isOnApi)) {
                server.print(
                        "warning: a node is down or drops accounting packets, so silence ends no session until a lease time after its recovery or removal.");
            }
            if (response.getTotal() > response.getBngsCount()) {
                server.print("These are the first " + response.getBngsCount() + " of " + response.getTotal()
                        + " BNGs. Select another by its address with `nexus bng show`.");
            }
            server.print(Texts.freshness(server.names().of(response.getAnsweredBy()), response.getAsOfList()));
            return response.getTotal() + response.getTablesCount();
        }
    }

    @Command(
            name = "list",
            description = {
                "List the BNGs, silent ones first.",
                "A BNG is listed while it has a session or login, or synchronizes. Each kind of BNG has its own table."
                        + " LEASES counts all pools, so a dual-stack session counts more than once.",
                "RADIUS: SESSIONS is an estimate. INTERVAL is the observed time between the accounting packets of a session."
                        + " CONFLICTS includes resolved ones. UNMEASURED counts the sessions that have not sent accounting on"
                        + " time yet.",
                "BNGs that synchronize: KEPT counts the addresses that the BNG keeps from others without a lease. Each"
                        + " session in the last complete table was AGREED, ADDED because Nexus lacked it, IN CONFLICT, or"
                        + " UNPLACED because no pool has taken it. That table REMOVED the sessions that only Nexus had."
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
        void print(List<BngStatus> bngs, List<BngTables> tables) {
            if (bngs.isEmpty()) {
                server.print("No BNG has a session.");
            }
            new BngPrinter(server).printList(bngs);
        }
    }

    @Command(
            name = "show",
            description = {
                "Show a BNG with its pools and session tables.",
                "If several BNGs match, the command shows each of them."
            },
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
        void print(List<BngStatus> bngs, List<BngTables> tables) {
            if (bngs.isEmpty()) {
                server.print(
                        "No BNG with the name or address " + TerminalText.quote(nameOrAddress) + " has a session.");
            }
            bngs.forEach(new BngPrinter(server)::printDetails);
            tables.forEach(new BngPrinter(server)::printTables);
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
            RequestTableResponse response =
                    server.call(client -> client.ask(BngServiceGrpc.getRequestTableMethod(), request));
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
}
