package io.nexus.cli.command.data;

import io.nexus.api.client.NexusClient;
import io.nexus.api.client.ReadAt;
import io.nexus.api.v1.BngServiceGrpc;
import io.nexus.api.v1.ListPoolsRequest;
import io.nexus.api.v1.ListingRequest;
import io.nexus.api.v1.ListingResponse;
import io.nexus.cli.command.option.NonEmptyConverter;
import io.nexus.cli.command.option.ServerOptions;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.common.Responses;
import io.nexus.cli.common.TerminalText;
import io.nexus.cli.output.JsonOutput;
import io.nexus.cli.transfer.export.ReadAhead;
import io.nexus.statemachine.command.ListingStep;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code nexus bng opt-out}. */
@Command(
        name = "opt-out",
        description = {
            "Stop waiting for a RADIUS BNG's session tables.",
            "Its pools then reuse addresses on the evidence of accounting alone. The next `nexus bng sync --every` opts the BNG in again. See docs/operations/bng-sync.md."
        },
        footerHeading = "%nExamples:%n",
        footer = "  nexus bng opt-out bng-1")
public final class BngOptOutCommand implements Callable<Integer> {
    @Mixin
    ServerOptions server = new ServerOptions();

    @Parameters(
            paramLabel = "BNG",
            converter = NonEmptyConverter.class,
            description = "The name or address with which the BNG was opted in.")
    String bng = "";

    @Option(
            names = {"-p", "--pool"},
            split = ",",
            paramLabel = "POOL",
            description = "Opt out of only these pools. Default: all.")
    List<String> poolIds = new ArrayList<>();

    @Override
    public Integer call() {
        List<String> left = new ArrayList<>();
        try (NexusClient client = server.client(server.servers(), Duration.ZERO)) {
            List<String> pools = poolIds.isEmpty()
                    ? allPools(client)
                    : poolIds.stream().distinct().toList();
            ReadAhead<ListingResponse> calls = new ReadAhead<>(
                    pools,
                    pool -> client.ask(
                            BngServiceGrpc.getApplyListingMethod(),
                            ListingRequest.newBuilder()
                                    .setBng(bng)
                                    .setPoolId(pool)
                                    .setStep(ListingStep.Action.OPT_OUT.name())
                                    .build()));
            for (String pool : pools) {
                if (Responses.await(calls.take(pool)).getOptedIn()) {
                    left.add(pool);
                }
            }
        }
        if (left.isEmpty()) {
            throw new CommandException(
                    ExitCode.NOT_FOUND,
                    "No BNG with the name or address " + TerminalText.quote(bng)
                            + " is opted in; `nexus pool show` names those that are.");
        }
        if (server.json()) {
            server.printExact(JsonOutput.write(new TreeMap<>(Map.of("bng", bng, "pools", left))));
        } else {
            server.print("These pools no longer wait for the tables of " + bng + ": " + String.join(", ", left) + ".");
        }
        return ExitCode.OK.code();
    }

    private static List<String> allPools(NexusClient client) {
        return Responses.await(client.listPools(ListPoolsRequest.newBuilder()
                        .setConsistency(ReadAt.OWNER.consistency())
                        .build()))
                .getPoolsList()
                .stream()
                .map(pool -> pool.getSpec().getId())
                .toList();
    }
}
