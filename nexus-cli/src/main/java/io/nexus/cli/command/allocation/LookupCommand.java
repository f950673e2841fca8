package io.nexus.cli.command.allocation;

import io.nexus.api.v1.LookupByIPRequest;
import io.nexus.api.v1.LookupRequest;
import io.nexus.api.v1.LookupResponse;
import io.nexus.cli.command.option.FreshnessOptions;
import io.nexus.cli.command.option.ServerOptions;
import io.nexus.cli.command.option.Texts;
import io.nexus.cli.common.ExitCode;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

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
    private static final Pattern IPV4 = Pattern.compile("\\d{1,3}(\\.\\d{1,3}){3}(/\\d+)?");
    /** An IPv6 address has a double colon or eight groups; a MAC has six groups and neither. */
    private static final Pattern IPV6 =
            Pattern.compile("(?i)([0-9a-f:]*::[0-9a-f:.]*|([0-9a-f]{1,4}:){7}[0-9a-f]{1,4})(/\\d+)?");

    @Mixin
    ServerOptions server = new ServerOptions();

    @Parameters(paramLabel = "SUBSCRIBER|ADDRESS", description = "Subscriber id, or IPv4 or IPv6 address.")
    String subject = "";

    @Option(
            names = {"-p", "--pool"},
            paramLabel = "POOL",
            description = "Look a subscriber up only in this pool.")
    String pool = "";

    @Option(
            names = "--space",
            paramLabel = "SPACE",
            description = "Address space (VRF) of the address. Default: default.")
    String space = "";

    @Option(
            names = "--by-subscriber",
            description = "Treat the argument as a subscriber id even if it looks like an address.")
    boolean bySubscriber;

    @Mixin
    FreshnessOptions freshness = new FreshnessOptions();

    @Override
    public Integer call() {
        boolean isAddress = !bySubscriber && looksLikeAddress(subject);
        if (isAddress) {
            server.warnIgnored("an address is looked up in its address space (--space)", "--pool");
        } else {
            server.warnIgnored("the argument is a subscriber", "--space");
        }
        LookupResponse response = isAddress
                ? server.call(client -> client.lookupByIp(LookupByIPRequest.newBuilder()
                        .setIp(subject)
                        .setSpace(space)
                        .setConsistency(freshness.consistency())
                        .build()))
                : server.call(client -> client.lookupBySubscriber(LookupRequest.newBuilder()
                        .setSubscriberId(subject)
                        .setPoolId(pool)
                        .setConsistency(freshness.consistency())
                        .build()));
        if (server.json()) {
            server.show(response);
        } else if (response.getFound()) {
            server.show(Texts.allocations(response.getAllocationsList()));
            server.print(Texts.freshness(response, server.names()));
        } else {
            server.print("No allocation was found for " + subject
                    + ". The leader of every relevant segment confirmed this.");
            server.print(Texts.freshness(response, server.names()));
        }
        return response.getFound() ? ExitCode.OK.code() : ExitCode.NOT_FOUND.code();
    }

    static boolean looksLikeAddress(String text) {
        return IPV4.matcher(text).matches() || IPV6.matcher(text).matches();
    }
}
