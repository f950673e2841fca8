package io.nexus.cli.command.allocation;

import io.nexus.api.v1.ListReservationsRequest;
import io.nexus.api.v1.ListReservationsResponse;
import io.nexus.api.v1.Reservation;
import io.nexus.api.v1.ReserveRequest;
import io.nexus.api.v1.ReserveResponse;
import io.nexus.api.v1.UnreserveRequest;
import io.nexus.cli.command.option.AddressConverter;
import io.nexus.cli.command.option.FreshnessOptions;
import io.nexus.cli.command.option.IaidConverter;
import io.nexus.cli.command.option.RequestIdOption;
import io.nexus.cli.command.option.ServerOptions;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.output.Table;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements the subcommands of {@code nexus reservation}. */
@Command(
        name = "reservation",
        description = "Reserve addresses for a subscriber, DUID or MAC address.",
        subcommands = {ReservationCommand.Add.class, ReservationCommand.ListAll.class, ReservationCommand.Remove.class},
        footerHeading = "%nExamples:%n",
        footer = {"  nexus reservation add homes 100.64.0.10 --subscriber jane"})
public final class ReservationCommand {

    @Command(
            name = "add",
            description = {"Reserve an address or prefix.", "Repeating the command changes nothing."},
            footerHeading = "%nExamples:%n",
            footer = {
                "  nexus reservation add homes 100.64.0.10 --subscriber jane",
                "  nexus reservation add homes 100.64.0.11 --mac 3c:84:6a:12:87:8e"
            })
    static final class Add implements Callable<Integer> {
        @Mixin
        ServerOptions server = new ServerOptions();

        @Mixin
        RequestIdOption requestId = new RequestIdOption();

        @Parameters(index = "0", paramLabel = "POOL", description = "Pool id.")
        String pool = "";

        @Parameters(
                index = "1",
                converter = AddressConverter.class,
                paramLabel = "ADDRESS",
                description = "Address or prefix in the pool.")
        String ip = "";

        @Option(names = "--subscriber", paramLabel = "ID", description = "Reserve it for this subscriber.")
        String subscriber = "";

        @Option(names = "--mac", paramLabel = "MAC", description = "Reserve it for requests with this MAC address.")
        String mac = "";

        @Option(names = "--duid", paramLabel = "HEX", description = "Reserve it for this DHCPv6 client.")
        String duid = "";

        @Option(
                names = "--iaid",
                paramLabel = "N",
                converter = IaidConverter.class,
                description = "DHCPv6 identity association id, with --duid.")
        int iaid;

        @Override
        public Integer call() {
            if (duid.isEmpty() && iaid != 0) {
                throw new CommandException(
                        ExitCode.USAGE,
                        "--iaid needs --duid. A reservation for a subscriber or a MAC address serves every IAID.");
            }
            ReserveResponse response = server.call(client -> client.reservations()
                    .reserve(ReserveRequest.newBuilder()
                            .setPoolId(pool)
                            .setIp(ip)
                            .setSubscriberId(subscriber)
                            .setMac(mac)
                            .setDuid(duid)
                            .setIaid(iaid)
                            .setRequestId(requestId.id)
                            .build()));
            if (server.json()) {
                server.show(response);
            } else {
                server.print((response.getChanged() ? "reserved " + ip : "already reserved") + ", token "
                        + response.getToken());
            }
            return 0;
        }
    }

    @Command(
            name = "list",
            description = "List the reservations of a pool.",
            footerHeading = "%nExamples:%n",
            footer = {"  nexus reservation list homes"})
    static final class ListAll implements Callable<Integer> {
        @Mixin
        ServerOptions server = new ServerOptions();

        @Parameters(paramLabel = "POOL", description = "Pool id.")
        String pool = "";

        @Mixin
        PrefixOption prefix = new PrefixOption();

        @Mixin
        FreshnessOptions freshness = new FreshnessOptions();

        @Override
        public Integer call() {
            ListReservationsResponse response = server.call(client -> client.reservations()
                    .list(ListReservationsRequest.newBuilder()
                            .setPrefix(prefix.text)
                            .setPoolId(pool)
                            .setConsistency(freshness.consistency())
                            .build()));
            if (server.json()) {
                server.show(response);
                return 0;
            }
            Table table = new Table("ADDRESS", "FOR", "NAME");
            for (Reservation reservation : response.getReservationsList()) {
                table.row(
                        reservation.getIp() + "/" + reservation.getPrefixLength(),
                        reservation.getKind().toLowerCase(Locale.ROOT)
                                + (reservation.getStaticOrigin().isEmpty() ? "" : " (static)"),
                        reservation.getName());
            }
            server.show(table);
            return 0;
        }
    }

    @Command(
            name = "remove",
            description = {"Remove a reservation.", "The current holder of the address keeps it."},
            footerHeading = "%nExamples:%n",
            footer = {"  nexus reservation remove homes 100.64.0.10"})
    static final class Remove implements Callable<Integer> {
        @Mixin
        ServerOptions server = new ServerOptions();

        @Mixin
        RequestIdOption requestId = new RequestIdOption();

        @Parameters(index = "0", paramLabel = "POOL", description = "Pool id.")
        String pool = "";

        @Parameters(
                index = "1",
                converter = AddressConverter.class,
                paramLabel = "ADDRESS",
                description = "Address or prefix in the pool.")
        String ip = "";

        @Override
        public Integer call() {
            ReserveResponse response = server.call(client -> client.reservations()
                    .unreserve(requestId.applyTo(UnreserveRequest.newBuilder()
                            .setPoolId(pool)
                            .setIp(ip)
                            .build())));
            if (server.json()) {
                server.show(response);
            } else {
                server.print((response.getChanged() ? "removed the reservation of " + ip : "not reserved") + ", token "
                        + response.getToken());
            }
            return 0;
        }
    }
}
