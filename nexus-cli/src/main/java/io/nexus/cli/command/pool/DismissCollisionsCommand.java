package io.nexus.cli.command.pool;

import io.nexus.api.v1.DismissCollisionsRequest;
import io.nexus.api.v1.DismissCollisionsResponse;
import io.nexus.cli.command.option.NonEmptyConverter;
import io.nexus.cli.command.option.RequestIdOption;
import io.nexus.cli.command.option.ServerOptions;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.common.Plurals;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code nexus pool dismiss-collisions}. */
@Command(
        name = "dismiss-collisions",
        description = {
            "End the alerts about addresses that were given out twice.",
            "First end the sessions that `nexus alerts` names. This command changes no allocation."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  nexus pool dismiss-collisions homes 100.64.0.7", "  nexus pool dismiss-collisions homes --all"})
final class DismissCollisionsCommand implements Callable<Integer> {
    @Mixin
    ServerOptions server = new ServerOptions();

    @Mixin
    RequestIdOption requestId = new RequestIdOption();

    @Parameters(index = "0", paramLabel = "POOL", description = "Pool id.")
    String pool = "";

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "ADDRESS",
            converter = NonEmptyConverter.class,
            description = "The address or prefix.")
    String address = "";

    @Option(names = "--all", description = "Dismiss every collision of the pool.")
    boolean all;

    @Override
    public Integer call() {
        if (all != address.isEmpty()) {
            throw new CommandException(ExitCode.USAGE, "Name an ADDRESS, or else use --all.");
        }
        DismissCollisionsResponse response = dismiss(requestId.id);
        int dismissed = response.getDismissed();
        while (response.getMore()) {
            response = dismiss("");
            dismissed += response.getDismissed();
        }
        if (server.json()) {
            server.show(response.toBuilder().setDismissed(dismissed).build());
        } else {
            server.print("dismissed " + Plurals.count(dismissed, "collision"));
        }
        return ExitCode.OK.code();
    }

    private DismissCollisionsResponse dismiss(String id) {
        DismissCollisionsRequest request = DismissCollisionsRequest.newBuilder()
                .setPoolId(pool)
                .setIp(address)
                .setAll(all)
                .setRequestId(id)
                .build();
        return server.call(client -> client.dismissCollisions(request));
    }
}
