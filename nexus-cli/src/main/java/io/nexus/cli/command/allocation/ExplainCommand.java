package io.nexus.cli.command.allocation;

import io.nexus.api.v1.ExplainRequest;
import io.nexus.api.v1.ExplainResponse;
import io.nexus.api.v1.Outlook;
import io.nexus.api.v1.UnitView;
import io.nexus.cli.command.option.Iaid;
import io.nexus.cli.command.option.ServerOptions;
import io.nexus.cli.command.option.Texts;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.output.Table;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "explain",
        description = {
            "Why an address is as it is, or what a subscriber has and may come back to.",
            "Any node answers. What looks like an IP address is one.",
            "With --pool: what the subscriber would be given there now, by the word of the pool's owner, or why nothing."
        })
public final class ExplainCommand implements Callable<Integer> {
    @Mixin
    ServerOptions server = new ServerOptions();

    @Parameters(paramLabel = "SUBSCRIBER|ADDRESS", description = "subscriber id, IPv4 or IPv6 address")
    String subject = "";

    @Option(names = "--space", paramLabel = "SPACE", description = "address space (by address). Default: default")
    String space = "";

    @Option(names = "--by-subscriber", description = "the argument is a subscriber id even if it looks like an address")
    boolean bySubscriber;

    @ArgGroup(exclusive = false)
    @Nullable
    Wish wish;

    /** An allocate that is only thought of. */
    static final class Wish {
        @Option(
                names = {"-p", "--pool"},
                required = true,
                paramLabel = "POOL",
                description = "id of a pool or group: would the subscriber be given something there now?")
        String pool = "";

        @Option(names = "--ip", paramLabel = "ADDRESS", description = "exactly this address or prefix")
        String ip = "";

        @Option(names = "--length", paramLabel = "BITS", description = "of a group's pools those of this length first")
        int length;

        @Option(names = "--mac", paramLabel = "MAC", description = "hardware address")
        String mac = "";

        @Option(names = "--duid", paramLabel = "HEX", description = "DHCPv6 client id")
        String duid = "";

        @Option(names = "--iaid", paramLabel = "N", converter = Iaid.class, description = "DHCPv6 identity association")
        int iaid;

        ExplainRequest of(String subscriber) {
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
        return wish == null ? explain() : foresee(wish.of(subject));
    }

    private Integer explain() {
        boolean isAddress = !bySubscriber && LookupCommand.looksLikeAddress(subject);
        ExplainRequest.Builder request = ExplainRequest.newBuilder().setSpace(space);
        ExplainRequest question = (isAddress ? request.setIp(subject) : request.setSubscriberId(subject)).build();
        ExplainResponse response = server.call(client -> client.explain(question));
        if (server.json()) {
            server.show(response);
        } else if (response.getUnitsCount() == 0) {
            server.print(
                    isAddress
                            ? "no pool of this address space has " + subject
                            : subject + " has nothing, no right to anything it had, and nothing reserved");
        } else {
            server.show(table(response));
        }
        if (!server.json()) {
            server.print(Texts.freshness(server.names().of(response.getAnsweredBy()), response.getAsOfList()));
        }
        return response.getUnitsCount() == 0 ? ExitCode.NOT_FOUND.code() : ExitCode.OK.code();
    }

    private Integer foresee(ExplainRequest question) {
        ExplainResponse response = server.call(client -> client.explain(question));
        if (server.json()) {
            server.show(response);
        } else {
            Table table = new Table("POOL", "WOULD GET", "WHY", "NEXT");
            for (Outlook outlook : response.getOutlooksList()) {
                String given = outlook.getIp() + "/" + outlook.getPrefixLength();
                table.row(
                        outlook.getPoolId(),
                        outlook.getGranted() ? given : "nothing",
                        outlook.getWhy(),
                        outlook.getNext().isEmpty() ? "-" : outlook.getNext());
            }
            server.show(table);
        }
        boolean isGranted = response.getOutlooksList().stream().anyMatch(Outlook::getGranted);
        return isGranted ? ExitCode.OK.code() : ExitCode.NOT_FOUND.code();
    }

    private static Table table(ExplainResponse response) {
        Table table = new Table("ADDRESS", "POOL", "STATE", "RESERVED FOR", "WHY");
        for (UnitView unit : response.getUnitsList()) {
            table.row(
                    unit.getIp() + "/" + unit.getPrefixLength(),
                    unit.getPoolId(),
                    unit.getState().toLowerCase(Locale.ROOT),
                    unit.getReservedFor().isEmpty() ? "-" : unit.getReservedFor(),
                    unit.getWhy());
        }
        return table;
    }
}
