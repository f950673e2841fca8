package io.nexus.cli.command.allocation;

import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.AllocateResponse;
import io.nexus.cli.command.option.AddressConverter;
import io.nexus.cli.command.option.ServerOptions;
import io.nexus.cli.command.option.Texts;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code nexus allocate}, which allocates or offers an address. */
@Command(
        name = "allocate",
        description = {
            "Allocate an address or prefix to a subscriber.",
            "Repeating the command returns the same allocation."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  nexus allocate jane --pool homes --ttl 3600",
            "  nexus allocate jane --pool homes6 --duid 000300013c846a12878e --iaid 1"
        })
public final class AllocateCommand implements Callable<Integer> {
    @Mixin
    ServerOptions server = new ServerOptions();

    @Parameters(paramLabel = "SUBSCRIBER", description = "Subscriber id, such as a MAC address or circuit id.")
    String subscriber = "";

    @Mixin
    PoolAndTypeOptions allocation = new PoolAndTypeOptions();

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

    @Option(names = "--mac", paramLabel = "MAC", description = "MAC address, stored with the allocation.")
    String mac = "";

    @Option(
            names = "--offer",
            description =
                    "Make an offer, which expires unless it is confirmed. --ttl then sets the lifetime of the offer.")
    boolean offer;

    @Mixin
    LeaseOptions lease = new LeaseOptions();

    @Override
    public Integer call() {
        AllocateRequest request = AllocateRequest.newBuilder()
                .setSubscriberId(subscriber)
                .setPoolId(allocation.pool)
                .setIp(ip)
                .setTtlSeconds(lease.ttlSeconds)
                .setMac(mac)
                .setDuid(lease.duid)
                .setIaid(lease.iaid)
                .setRequestId(lease.requestId)
                .setGatewayId(lease.gateway)
                .setCircuitId(lease.circuit)
                .setPrefixLength(length)
                .setAllocType(allocation.allocType())
                .build();
        AllocateResponse response = server.call(client -> offer ? client.offer(request) : client.allocate(request));
        int granted = response.getAllocation().getPrefixLength();
        if (length != 0 && length != granted) {
            server.warn("--length " + length + " was not met: pool "
                    + response.getAllocation().getPoolId() + " allocates /" + granted + ".");
        }
        if (server.json()) {
            server.show(response);
        } else {
            server.show(Texts.allocations(List.of(response.getAllocation())));
            server.print((response.getCreated() ? outcome() : "already allocated") + ", token " + response.getToken());
        }
        return 0;
    }

    private String outcome() {
        return offer ? "offered" : "allocated";
    }
}
