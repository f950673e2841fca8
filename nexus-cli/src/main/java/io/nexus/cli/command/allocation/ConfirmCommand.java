package io.nexus.cli.command.allocation;

import io.nexus.api.v1.ConfirmRequest;
import io.nexus.api.v1.RenewResponse;
import io.nexus.cli.command.option.AddressConverter;
import io.nexus.cli.command.option.ServerOptions;
import io.nexus.cli.command.option.Texts;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code nexus confirm}, which turns an offer into an allocation. */
@Command(
        name = "confirm",
        description = {
            "Turn an offer into an allocation.",
            "If --bng or --circuit is omitted, it keeps its stored value."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  nexus confirm jane --pool homes --ttl 3600"})
public final class ConfirmCommand implements Callable<Integer> {
    @Mixin
    ServerOptions server = new ServerOptions();

    @Parameters(paramLabel = "SUBSCRIBER", description = "Subscriber id.")
    String subscriber = "";

    @Mixin
    PoolAndTypeOptions allocation = new PoolAndTypeOptions();

    @Option(
            names = "--ip",
            converter = AddressConverter.class,
            paramLabel = "ADDRESS",
            description = "Confirm only if this is the offered address.")
    String ip = "";

    @Mixin
    LeaseOptions lease = new LeaseOptions();

    @Override
    public Integer call() {
        ConfirmRequest request = ConfirmRequest.newBuilder()
                .setSubscriberId(subscriber)
                .setPoolId(allocation.pool)
                .setIp(ip)
                .setTtlSeconds(lease.ttlSeconds)
                .setDuid(lease.duid)
                .setIaid(lease.iaid)
                .setRequestId(lease.requestId)
                .setGatewayId(lease.gateway)
                .setCircuitId(lease.circuit)
                .setAllocType(allocation.allocType())
                .build();
        RenewResponse response = server.call(client -> client.confirm(request));
        if (server.json()) {
            server.show(response);
        } else {
            server.show(Texts.allocations(List.of(response.getAllocation())));
        }
        return 0;
    }
}
