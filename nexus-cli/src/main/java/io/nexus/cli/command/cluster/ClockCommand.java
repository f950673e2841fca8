package io.nexus.cli.command.cluster;

import io.nexus.api.v1.ClockServiceGrpc;
import io.nexus.api.v1.ConfirmClockRequest;
import io.nexus.api.v1.ConfirmClockResponse;
import io.nexus.cli.command.option.ServerOptions;
import io.nexus.cli.common.ExitCode;
import io.nexus.cluster.common.DurationText;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Implements {@code nexus clock confirm}. */
@Command(
        name = "clock",
        description = "Confirm a wall clock that is ahead of the log.",
        subcommands = ClockCommand.Confirm.class,
        footerHeading = "%nExamples:%n",
        footer = {"  nexus clock confirm 2027-01-31"})
public final class ClockCommand {
    @Command(
            name = "confirm",
            description = {
                "Move the log's time forward to the wall time of the nodes.",
                "This cannot be undone, and deletes history that is then past its retention."
            },
            footerHeading = "%nExamples:%n",
            footer = {"  nexus clock confirm 2027-01-31"})
    static final class Confirm implements Callable<Integer> {
        @Mixin
        ServerOptions server = new ServerOptions();

        @Parameters(paramLabel = "DATE", description = "Today's date in UTC, as YYYY-MM-DD.")
        String date = "";

        @Override
        public Integer call() {
            ConfirmClockResponse response = server.call(client -> client.ask(
                    ClockServiceGrpc.getConfirmClockMethod(),
                    ConfirmClockRequest.newBuilder().setDate(date).build()));
            if (server.json()) {
                server.show(response);
            } else if (response.getStepMs() == 0) {
                server.print("The log is not behind the wall clock.");
            } else {
                server.print(
                        "The log's time moved forward by " + DurationText.describe(response.getStepMs() / 1_000) + ".");
            }
            return ExitCode.OK.code();
        }
    }
}
