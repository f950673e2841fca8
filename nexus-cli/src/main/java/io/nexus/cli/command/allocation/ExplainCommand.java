package io.nexus.cli.command.allocation;

import io.nexus.api.v1.ExplainRequest;
import io.nexus.api.v1.ExplainResponse;
import io.nexus.api.v1.Outlook;
import io.nexus.api.v1.UnitView;
import io.nexus.cli.command.option.AddressConverter;
import io.nexus.cli.command.option.IaidConverter;
import io.nexus.cli.command.option.ServerOptions;
import io.nexus.cli.command.option.Texts;
import io.nexus.cli.command.pool.AddressStateText;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.output.Table;
import io.nexus.server.service.bng.AddressStatusText;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Implements {@code nexus explain}, which describes an address or subscriber, or dry-runs an allocation. */
@Command(
        name = "explain",
        description = {
            "Explain the state of an address or a subscriber.",
            "For a subscriber, it lists allocations, addresses on hold, reservations and address conflicts. The table is followed by"
                    + " its latest refusals within 15 minutes, such as those of a learning pool. An argument"
                    + " that looks like an IP address is treated as one. Any node answers.",
            "With --pool, the pool's leader makes a dry run: it reports what the subscriber would get"
                    + " now, or why the request would fail."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  nexus explain 100.64.0.2", "  nexus explain jane --pool homes"})
public final class ExplainCommand implements Callable<Integer> {

    @Mixin
    ServerOptions server = new ServerOptions();

    @Mixin
    SubjectOptions subject = new SubjectOptions();

    @ArgGroup(exclusive = false)
    @Nullable
    DryRunOptions dryRun;

    /** The options that describe the allocate request of a dry run. */
    static final class DryRunOptions {
        @Option(
                names = {"-p", "--pool"},
                required = true,
                paramLabel = "POOL",
                description = "Dry-run an allocation in this pool or pool group.")
        String pool = "";

        @Option(
                names = "--ip",
                converter = AddressConverter.class,
                paramLabel = "ADDRESS",
                description = "Request this address or prefix.")
        String ip = "";

        @Option(
                names = "--length",
                paramLabel = "BITS",
                description = "In a pool group, prefer pools with this prefix length.")
        int length;

        @Option(names = "--mac", paramLabel = "MAC", description = "MAC address.")
        String mac = "";

        @Option(names = "--duid", paramLabel = "HEX", description = "DHCPv6 client id (DUID).")
        String duid = "";

        @Option(
                names = "--iaid",
                paramLabel = "N",
                converter = IaidConverter.class,
                description = "DHCPv6 identity association id.")
        int iaid;

        ExplainRequest toRequest(String subscriber) {
            return ExplainRequest.newBuilder()
                    .setSubscriberId(subscriber)
                    .setPoolId(pool)
                    .setIp(ip)
                    .setPrefixLength(length)
                    .setMac(mac)
                    .setDuid(duid)
                    .setIaid(iaid)
                    .build();
        }
    }

    @Override
    public Integer call() {
        if (dryRun != null || !subject.isAddress()) {
            server.warnIgnored("the argument is a subscriber", "--space");
        }
        return dryRun == null ? explain() : explainDryRun(dryRun.toRequest(subject.text));
    }

    private Integer explain() {
        boolean isAddress = subject.isAddress();
        ExplainRequest.Builder request = ExplainRequest.newBuilder().setSpace(subject.space);
        ExplainRequest query =
                (isAddress ? request.setIp(subject.address()) : request.setSubscriberId(subject.text)).build();
        ExplainResponse response = server.call(client -> client.explain(query));
        if (server.json()) {
            server.show(response);
        } else if (response.getUnitsCount() == 0) {
            server.print(
                    isAddress
                            ? "No pool in this address space contains " + subject.text + "."
                            : "Subscriber " + subject.text + " has no allocation, address on hold or reservation."
                                    + " To find a subscriber by part of the name, use `nexus search`.");
        } else {
            server.show(table(response));
        }
        if (!server.json()) {
            server.print(Texts.freshness(server.names().of(response.getAnsweredBy()), response.getAsOfList()));
            if (!isAddress) {
                RecentRefusals.print(server, subject.text);
            }
        }
        return response.getUnitsCount() == 0 ? ExitCode.NOT_FOUND.code() : ExitCode.OK.code();
    }

    private Integer explainDryRun(ExplainRequest query) {
        ExplainResponse response = server.call(client -> client.explain(query));
        if (server.json()) {
            server.show(response);
        } else {
            Table table = new Table("POOL", "WOULD GET", "WHY", "NEXT");
            for (Outlook result : response.getOutlooksList()) {
                String address = result.getIp() + "/" + result.getPrefixLength();
                table.row(
                        result.getPoolId(),
                        result.getGranted() ? address : "nothing",
                        result.getWhy(),
                        result.getNext().isEmpty() ? "-" : result.getNext());
            }
            server.show(table);
        }
        boolean isGranted = response.getOutlooksList().stream().anyMatch(Outlook::getGranted);
        return isGranted ? ExitCode.OK.code() : ExitCode.NOT_FOUND.code();
    }

    private static Table table(ExplainResponse response) {
        Table table = new Table("ADDRESS", "POOL", "STATE", "RESERVED FOR", "WHY");
        for (UnitView unit : response.getUnitsList()) {
            String command = unit.getStatus().getCommand();
            table.row(
                    unit.getIp() + "/" + unit.getPrefixLength(),
                    unit.getPoolId(),
                    unit.hasStatus()
                            ? AddressStateText.describe(unit.getStatus())
                            : unit.getState().toLowerCase(Locale.ROOT),
                    unit.getReservedFor().isEmpty() ? "-" : unit.getReservedFor(),
                    unit.getWhy()
                            + (command.isEmpty() || unit.getWhy().contains(command)
                                    ? ""
                                    : ". " + AddressStatusText.remedy(command)));
        }
        return table;
    }
}
