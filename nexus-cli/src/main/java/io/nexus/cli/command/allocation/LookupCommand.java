package io.nexus.cli.command.allocation;

import io.nexus.api.v1.LookupByIPRequest;
import io.nexus.api.v1.LookupRequest;
import io.nexus.api.v1.LookupResponse;
import io.nexus.cli.command.option.FreshnessOptions;
import io.nexus.cli.command.option.ServerOptions;
import io.nexus.cli.command.option.Texts;
import io.nexus.cli.common.ExitCode;
import io.nexus.statemachine.model.PoolSpec;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Implements {@code nexus lookup}, which finds allocations by subscriber or by address. */
@Command(
        name = "lookup",
        description = {
            "Find an address's holder or a subscriber's addresses.",
            "An argument that looks like an IP address is looked up by address, any other by"
                    + " subscriber. Any node answers from its own replicas."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  nexus lookup 100.64.0.2", "  nexus lookup jane --max-staleness 500"})
public final class LookupCommand implements Callable<Integer> {
    @Mixin
    ServerOptions server = new ServerOptions();

    @Mixin
    SubjectOptions subject = new SubjectOptions();

    @Option(
            names = {"-p", "--pool"},
            paramLabel = "POOL",
            description = "Look a subscriber up only in this pool.")
    String pool = "";

    @Mixin
    FreshnessOptions freshness = new FreshnessOptions();

    @Override
    public Integer call() {
        boolean isAddress = subject.isAddress();
        if (isAddress) {
            server.warnIgnored("an address is looked up in its address space (--space)", "--pool");
        } else {
            server.warnIgnored("the argument is a subscriber", "--space");
        }
        LookupResponse response = isAddress
                ? server.call(client -> client.lookupByIp(LookupByIPRequest.newBuilder()
                        .setIp(subject.address())
                        .setSpace(subject.space)
                        .setConsistency(freshness.consistency())
                        .build()))
                : server.call(client -> client.lookupBySubscriber(LookupRequest.newBuilder()
                        .setSubscriberId(subject.text)
                        .setPoolId(pool)
                        .setConsistency(freshness.consistency())
                        .build()));
        if (server.json()) {
            server.show(response);
        } else if (response.getFound()) {
            server.show(Texts.allocations(response.getAllocationsList()));
            server.print(Texts.freshness(response, server.names()));
        } else {
            String space = subject.space.isEmpty() ? PoolSpec.DEFAULT_SPACE : subject.space;
            server.print("No allocation was found for " + subject.text
                    + (isAddress ? " in the address space " + space + " (see --space)" : "")
                    + ". The leader of every relevant segment confirmed this.");
            server.print(Texts.freshness(response, server.names()));
        }
        return response.getFound() ? ExitCode.OK.code() : ExitCode.NOT_FOUND.code();
    }
}
