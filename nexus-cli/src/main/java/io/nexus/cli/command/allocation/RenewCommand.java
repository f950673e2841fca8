package io.nexus.cli.command.allocation;

import io.nexus.api.v1.RenewAllRequest;
import io.nexus.api.v1.RenewAllResponse;
import io.nexus.api.v1.RenewRequest;
import io.nexus.api.v1.RenewResponse;
import io.nexus.cli.command.option.Iaid;
import io.nexus.cli.command.option.ServerOptions;
import io.nexus.cli.command.option.Texts;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "renew",
        description = {
            "Extend a subscriber's lease.",
            "A renewal never shortens a lease. If --gateway or --circuit is omitted, it keeps its" + " stored value."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  nexus renew jane --pool homes --ttl 7200", "  nexus renew jane --all"})
/** Implements {@code nexus renew}, which extends one lease or all leases of a subscriber. */
public final class RenewCommand implements Callable<Integer> {
    @Mixin
    ServerOptions server = new ServerOptions();

    @Parameters(paramLabel = "SUBSCRIBER", description = "Subscriber id.")
    String subscriber = "";

    @Option(
            names = {"-p", "--pool"},
            paramLabel = "POOL",
            description = "Id of a pool or pool group.")
    String pool = "";

    @Option(
            names = "--all",
            description = "Renew all of the subscriber's leases, for every DHCPv6 client, in all pools or in --pool.")
    boolean all;

    @Option(names = "--ttl", paramLabel = "SECONDS", description = "lease time from now; default: the pool's")
    long ttlSeconds;

    @Option(names = "--duid", paramLabel = "HEX", description = "DHCPv6 client id")
    String duid = "";

    @Option(names = "--iaid", paramLabel = "N", converter = Iaid.class, description = "DHCPv6 identity association")
    int iaid;

    @Option(names = "--request-id", paramLabel = "ID", description = "name of this request, to repeat it safely")
    String requestId = "";

    @Option(
            names = "--generation",
            paramLabel = "N",
            description =
                    "Fail with GENERATION_CHANGED unless the allocation has this generation, which JSON output shows.")
    long generation;

    @Option(names = "--gateway", paramLabel = "ID", description = "through which gateway; default: as it was")
    String gateway = "";

    @Option(names = "--circuit", paramLabel = "ID", description = "on which circuit; default: as it was")
    String circuit = "";

    @Override
    public Integer call() {
        if (all) {
            return renewAll();
        }
        if (pool.isEmpty()) {
            throw new CommandException(ExitCode.USAGE, "Name a pool with --pool, or select all pools with --all.");
        }
        RenewRequest request = RenewRequest.newBuilder()
                .setSubscriberId(subscriber)
                .setPoolId(pool)
                .setTtlSeconds(ttlSeconds)
                .setDuid(duid)
                .setIaid(iaid)
                .setRequestId(requestId)
                .setGeneration(generation)
                .setGatewayId(gateway)
                .setCircuitId(circuit)
                .build();
        RenewResponse response = server.call(client -> client.renew(request));
        if (server.json()) {
            server.show(response);
        } else {
            server.show(Texts.allocations(List.of(response.getAllocation())));
        }
        return 0;
    }

    private int renewAll() {
        if (!duid.isEmpty() || iaid != 0 || generation != 0) {
            throw new CommandException(
                    ExitCode.USAGE, "--all can be combined only with a subscriber, --pool, --ttl and --request-id.");
        }
        RenewAllRequest request = RenewAllRequest.newBuilder()
                .setSubscriberId(subscriber)
                .setPoolId(pool)
                .setTtlSeconds(ttlSeconds)
                .setRequestId(requestId)
                .build();
        RenewAllResponse response = server.call(client -> client.bulk().renewSubscriber(request));
        if (server.json()) {
            server.show(response);
        } else {
            server.show(Texts.allocations(response.getRenewedList().stream()
                    .map(RenewResponse::getAllocation)
                    .toList()));
        }
        return 0;
    }
}
