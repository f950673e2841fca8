package io.nexus.cli.command.allocation;

import io.nexus.api.v1.RenewAllRequest;
import io.nexus.api.v1.RenewAllResponse;
import io.nexus.api.v1.RenewRequest;
import io.nexus.api.v1.RenewResponse;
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

/** Implements {@code nexus renew}, which extends one lease or all leases of a subscriber. */
@Command(
        name = "renew",
        description = {
            "Extend a subscriber's lease.",
            "A renewal never shortens a lease. If --bng or --circuit is omitted, it keeps its" + " stored value."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  nexus renew jane --pool homes --ttl 7200", "  nexus renew jane --all"})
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

    @Option(
            names = "--generation",
            paramLabel = "N",
            description =
                    "Fail with GENERATION_CHANGED unless the allocation has this generation, which JSON output shows.")
    long generation;

    @Mixin
    LeaseOptions lease = new LeaseOptions();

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
                .setTtlSeconds(lease.ttlSeconds)
                .setDuid(lease.duid)
                .setIaid(lease.iaid)
                .setRequestId(lease.requestId)
                .setGeneration(generation)
                .setGatewayId(lease.gateway)
                .setCircuitId(lease.circuit)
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
        if (!(lease.duid + lease.gateway + lease.circuit).isEmpty() || lease.iaid != 0 || generation != 0) {
            throw new CommandException(
                    ExitCode.USAGE, "--all can be combined only with a subscriber, --pool, --ttl and --request-id.");
        }
        server.warnIgnored("--all renews the leases of every IAID", "--iaid");
        RenewAllRequest request = RenewAllRequest.newBuilder()
                .setSubscriberId(subscriber)
                .setPoolId(pool)
                .setTtlSeconds(lease.ttlSeconds)
                .setRequestId(lease.requestId)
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
