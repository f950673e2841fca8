package io.nexus.cli.command.allocation;

import io.nexus.api.v1.ReleaseAllRequest;
import io.nexus.api.v1.ReleaseGatewayRequest;
import io.nexus.api.v1.ReleaseGatewayResponse;
import io.nexus.api.v1.ReleaseRequest;
import io.nexus.api.v1.ReleaseResponse;
import io.nexus.cli.command.option.Iaid;
import io.nexus.cli.command.option.NonEmptyText;
import io.nexus.cli.command.option.ServerOptions;
import io.nexus.cli.command.option.Texts;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.output.Table;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "release",
        description = {
            "Free what a subscriber holds in a pool, or with --all everything that it has; or with --gateway everything",
            "that was given through a gateway, as one command in the log of each pool."
        })
public final class ReleaseCommand implements Callable<Integer> {
    @Mixin
    ServerOptions server = new ServerOptions();

    @Parameters(
            arity = "0..1",
            paramLabel = "SUBSCRIBER",
            converter = NonEmptyText.class,
            description = "subscriber id")
    String subscriber = "";

    @Option(
            names = {"-p", "--pool"},
            paramLabel = "POOL",
            converter = NonEmptyText.class,
            description = "pool id")
    String pool = "";

    @Option(
            names = "--all",
            description = "everything that the subscriber has, for whatever DHCPv6 client; in all pools, or in --pool")
    boolean all;

    @Option(
            names = "--gateway",
            paramLabel = "GATEWAY",
            converter = NonEmptyText.class,
            description = "free everything in the pool that was given through this gateway")
    String gateway = "";

    @Option(
            names = "--all-of-gateway",
            paramLabel = "GATEWAY",
            converter = NonEmptyText.class,
            description = "the same in all pools, one command for each of them")
    String allOfGateway = "";

    @Option(
            names = "--ip",
            paramLabel = "ADDRESS",
            converter = NonEmptyText.class,
            description = "free only this address or prefix")
    String ip = "";

    @Option(names = "--duid", paramLabel = "HEX", converter = NonEmptyText.class, description = "DHCPv6 client id")
    String duid = "";

    @Option(names = "--iaid", paramLabel = "N", converter = Iaid.class, description = "DHCPv6 identity association")
    int iaid;

    @Option(names = "--decline", description = "it was found in use elsewhere: nobody gets it for the pool's time")
    boolean decline;

    @Option(
            names = "--request-id",
            paramLabel = "ID",
            converter = NonEmptyText.class,
            description = "name of this request, to repeat it safely")
    String requestId = "";

    @Option(
            names = "--generation",
            paramLabel = "N",
            description = "only the allocation of this generation, else GENERATION_CHANGED; see --output json")
    long generation;

    @Override
    public Integer call() {
        String through = gateway.isEmpty() ? allOfGateway : gateway;
        boolean isOfGateway = !through.isEmpty();
        if (isOfGateway == !subscriber.isEmpty() || (!gateway.isEmpty() && !allOfGateway.isEmpty())) {
            throw new CommandException(ExitCode.USAGE, "name a subscriber, or --gateway, or --all-of-gateway");
        }
        boolean isOfOne = decline || !(ip + duid).isEmpty() || iaid != 0 || generation != 0;
        if (all && (isOfGateway || isOfOne)) {
            throw new CommandException(
                    ExitCode.USAGE, "--all goes with a subscriber, --pool and --request-id, and with nothing else");
        }
        if (isOfGateway && isOfOne) {
            throw new CommandException(
                    ExitCode.USAGE,
                    "--ip, --duid, --iaid, --generation and --decline say what of a subscriber is meant: a gateway is"
                            + " released whole");
        }
        if (!all && pool.isEmpty() != !allOfGateway.isEmpty()) {
            throw new CommandException(ExitCode.USAGE, "name a --pool, or all pools with --all or --all-of-gateway");
        }
        return isOfGateway ? releaseGateway(through) : releaseSubscriber();
    }

    private int releaseGateway(String through) {
        ReleaseGatewayRequest request = ReleaseGatewayRequest.newBuilder()
                .setGatewayId(through)
                .setPoolId(pool)
                .setRequestId(requestId)
                .build();
        ReleaseGatewayResponse response = server.call(client -> client.bulk().releaseGateway(request));
        if (server.json()) {
            server.show(response);
            return 0;
        }
        if (response.getPoolsCount() > 0) {
            Table table = new Table("POOL", "RELEASED", "TOKEN");
            response.getPoolsList().forEach(one -> table.row(one.getPoolId(), one.getReleased(), one.getToken()));
            server.show(table);
        }
        server.print("released " + response.getReleased() + " that were given through " + through);
        return 0;
    }

    private int releaseSubscriber() {
        ReleaseRequest request = ReleaseRequest.newBuilder()
                .setSubscriberId(subscriber)
                .setPoolId(pool)
                .setIp(ip)
                .setDuid(duid)
                .setIaid(iaid)
                .setRequestId(requestId)
                .setGeneration(generation)
                .build();
        ReleaseResponse response = server.call(client -> {
            if (all) {
                return client.bulk()
                        .releaseSubscriber(ReleaseAllRequest.newBuilder()
                                .setSubscriberId(subscriber)
                                .setPoolId(pool)
                                .setRequestId(requestId)
                                .build());
            }
            return decline ? client.decline(request) : client.release(request);
        });
        if (server.json()) {
            server.show(response);
        } else {
            server.show(Texts.allocations(response.getReleasedList()));
            String token = response.getToken().isEmpty() ? "" : ", token " + response.getToken();
            server.print((decline ? "declined" : "released") + token);
        }
        return 0;
    }
}
