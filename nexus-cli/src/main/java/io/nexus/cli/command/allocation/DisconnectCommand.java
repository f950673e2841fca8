package io.nexus.cli.command.allocation;

import io.nexus.api.client.NexusClient;
import io.nexus.api.v1.BngIdentity;
import io.nexus.api.v1.DisconnectRequest;
import io.nexus.api.v1.DisconnectResponse;
import io.nexus.api.v1.DisconnectResults;
import io.nexus.api.v1.DisconnectServiceGrpc;
import io.nexus.api.v1.LeaseSession;
import io.nexus.api.v1.PlanDisconnectRequest;
import io.nexus.api.v1.PlanDisconnectResponse;
import io.nexus.api.v1.PlannedDisconnect;
import io.nexus.cli.command.option.NonEmptyConverter;
import io.nexus.cli.command.option.ServerOptions;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.common.Plurals;
import io.nexus.cli.common.Responses;
import io.nexus.cli.common.TerminalText;
import io.nexus.cli.output.Table;
import io.nexus.statemachine.model.TypedAddresses;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code nexus disconnect}, which lists the selected sessions and then disconnects them one at a time. */
@Command(
        name = "disconnect",
        description = {
            "Ask BNGs to end sessions.",
            "A node sends a Disconnect-Request (RFC 5176) for each session of a subscriber, an address or a draining"
                    + " pool. For more than one session, the command is a dry run unless --apply is given. A lease ends"
                    + " only with the BNG's Stop.",
            "A BNG on the API learns of the order at its next renewal, which Nexus refuses. A permanent allocation has no renewal."
                    + " A BNG that synchronizes learns of any order at its next call."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  nexus disconnect jane@example.net",
            "  nexus disconnect 100.64.0.7 --in-conflict",
            "  nexus disconnect --pool old-homes --apply"
        })
public final class DisconnectCommand implements Callable<Integer> {
    private static final int RATE_MAX = 50;
    /** The command gives up on a BNG after this many consecutive requests without a response. */
    private static final int TIMEOUTS_MAX = 3;
    /** The time for which a node waits for a BNG. */
    private static final Duration BNG_WAIT = Duration.ofSeconds(5);

    @Mixin
    ServerOptions server = new ServerOptions();

    @Parameters(
            arity = "0..1",
            paramLabel = "SUBSCRIBER|ADDRESS",
            converter = NonEmptyConverter.class,
            description = "Subscriber id, or IPv4 or IPv6 address.")
    String subject = "";

    @Option(
            names = "--space",
            paramLabel = "SPACE",
            description = "Address space (VRF) of the address. Default: default.")
    String space = "";

    @Option(
            names = "--by-subscriber",
            description = "Treat the argument as a subscriber id even if it looks like an address.")
    boolean bySubscriber;

    @Option(
            names = "--pool",
            paramLabel = "POOL",
            converter = NonEmptyConverter.class,
            description = "Select all sessions of this draining pool.")
    String pool = "";

    @Option(
            names = "--session",
            paramLabel = "ID",
            converter = NonEmptyConverter.class,
            description = "Only the sessions with this Acct-Session-Id.")
    String sessionId = "";

    @Option(names = "--in-conflict", description = "Only the sessions that use the address without holding its lease.")
    boolean inConflict;

    @Option(names = "--apply", description = "Send the requests even if there are several sessions.")
    boolean apply;

    @Option(names = "--dry-run", description = "Send nothing, even for a single session.")
    boolean dryRun;

    @Option(
            names = "--rate",
            paramLabel = "N",
            defaultValue = "10",
            description = "Requests per second, at most " + RATE_MAX + ". Default: ${DEFAULT-VALUE}.")
    int rate;

    @Override
    public Integer call() throws InterruptedException {
        PlanDisconnectRequest.Builder selection = selection();
        try (NexusClient client = server.client(server.servers(), BNG_WAIT)) {
            List<PlannedDisconnect> sessions = plan(client, selection);
            if (sessions.isEmpty()) {
                throw new CommandException(ExitCode.NOT_FOUND, "No session matches.");
            }
            if (dryRun || (sessions.size() > 1 && !apply)) {
                showPlan(sessions);
                return ExitCode.OK.code();
            }
            return disconnect(client, sessions).code();
        }
    }

    private PlanDisconnectRequest.Builder selection() {
        boolean isAddress = !bySubscriber && SubjectOptions.looksLikeAddress(subject);
        require(subject.isEmpty() != pool.isEmpty(), "Give either a subscriber, an address or --pool.");
        require(!(apply && dryRun), "Give either --apply or --dry-run.");
        require(rate >= 1 && rate <= RATE_MAX, "--rate must be between 1 and " + RATE_MAX + ".");
        require(isAddress || space.isEmpty(), "--space applies only to an address.");
        require(isAddress || subject.isEmpty() || !inConflict, "--in-conflict applies only to an address or a pool.");
        if (subject.isEmpty()) {
            server.warnIgnored("--pool selects the sessions", "--by-subscriber");
        }
        return PlanDisconnectRequest.newBuilder()
                .setSubscriberId(isAddress ? "" : subject)
                .setIp(isAddress ? TypedAddresses.normalize(subject) : "")
                .setSpace(space)
                .setPoolId(pool);
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new CommandException(ExitCode.USAGE, message);
        }
    }

    private List<PlannedDisconnect> plan(NexusClient client, PlanDisconnectRequest.Builder selection) {
        List<PlannedDisconnect> sessions = new ArrayList<>();
        do {
            PlanDisconnectResponse page =
                    Responses.await(client.ask(DisconnectServiceGrpc.getPlanDisconnectMethod(), selection.build()));
            page.getSessionsList().stream()
                    .filter(planned -> planned.getInConflict() || !inConflict)
                    .filter(planned -> sessionId.isEmpty()
                            || sessionId.equals(planned.getSession().getSessionId()))
                    .forEach(sessions::add);
            selection.setFromUnit(page.getNextUnit());
        } while (selection.getFromUnit() != 0);
        return sessions;
    }

    private void showPlan(List<PlannedDisconnect> sessions) {
        if (server.json()) {
            server.show(
                    PlanDisconnectResponse.newBuilder().addAllSessions(sessions).build());
            return;
        }
        Table table = new Table("SUBSCRIBER", "ADDRESS", "BNG", "SESSION", "IN CONFLICT", "SEND TO");
        for (PlannedDisconnect planned : sessions) {
            LeaseSession session = planned.getSession();
            table.row(
                    session.getSubscriberId(),
                    session.getIp(),
                    name(session.getBng()),
                    session.getSessionId(),
                    planned.getInConflict() ? "yes" : "no",
                    planned.getObstacle().isEmpty() ? planned.getDestination() : "nowhere: " + planned.getObstacle());
        }
        server.show(table);
        server.print("This was a dry run for " + Plurals.count(sessions.size(), "session")
                + (dryRun ? "." : ". Add --apply to disconnect them, or select one with --session."));
    }

    /** Prints each result as it arrives, so that an interrupted run shows what it did. */
    private ExitCode disconnect(NexusClient client, List<PlannedDisconnect> sessions) throws InterruptedException {
        Map<String, Integer> timeouts = new HashMap<>();
        DisconnectResults.Builder results = DisconnectResults.newBuilder();
        long nextNanos = System.nanoTime();
        try {
            for (PlannedDisconnect planned : sessions) {
                DisconnectResponse.Builder unsent = DisconnectResponse.newBuilder()
                        .setSession(planned.getSession())
                        .setResult("NOT_SENT");
                DisconnectResponse response;
                if (!planned.getObstacle().isEmpty()) {
                    response = unsent.setDetail(planned.getObstacle()).build();
                } else if (timeouts.getOrDefault(planned.getDestination(), 0) >= TIMEOUTS_MAX) {
                    response = unsent.setDetail("The BNG did not respond to the last " + TIMEOUTS_MAX + " requests.")
                            .build();
                } else {
                    TimeUnit.NANOSECONDS.sleep(nextNanos - System.nanoTime());
                    nextNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(1) / rate;
                    response = Responses.await(client.ask(
                            DisconnectServiceGrpc.getDisconnectMethod(),
                            DisconnectRequest.newBuilder()
                                    .setSession(planned.getSession())
                                    .build()));
                    int before = timeouts.getOrDefault(planned.getDestination(), 0);
                    timeouts.put(planned.getDestination(), response.getResult().equals("NO_RESPONSE") ? before + 1 : 0);
                }
                results.addResults(response);
                if (!server.json()) {
                    server.print(describe(response));
                }
            }
        } finally {
            if (server.json()) {
                server.show(results.build());
            }
        }
        return summarize(results.getResultsList().stream()
                .map(DisconnectResponse::getResult)
                .toList());
    }

    private ExitCode summarize(List<String> results) {
        long scheduled = results.stream().filter("SCHEDULED"::equals).count();
        if (!server.json() && scheduled > 0) {
            server.print("Nexus has ordered the end of " + Plurals.count(scheduled, "lease")
                    + ". A lease ends when its BNG releases it, or at its deadline if it has one.");
        }
        if (!server.json() && scheduled < results.size()) {
            server.print("The BNGs acknowledged "
                    + results.stream().filter("ACK"::equals).count() + " of "
                    + Plurals.count(results.size() - scheduled, "session")
                    + ". A lease ends when its Stop arrives.");
        }
        if (results.contains("NO_RESPONSE")) {
            return ExitCode.UNAVAILABLE;
        }
        return results.contains("NAK") || results.contains("NOT_SENT") ? ExitCode.REFUSED : ExitCode.OK;
    }

    private static String describe(DisconnectResponse response) {
        LeaseSession session = response.getSession();
        return TerminalText.escape(session.getSubscriberId() + " " + session.getIp() + ", session "
                + session.getSessionId() + " at " + name(session.getBng()) + ": "
                + response.getResult().replace('_', ' ')
                + (response.getDetail().isEmpty() ? "" : ": " + response.getDetail()));
    }

    private static String name(BngIdentity bng) {
        return Stream.of(bng.getName(), bng.getIpv4(), bng.getIpv6(), bng.getSource())
                .filter(text -> !text.isEmpty())
                .findFirst()
                .orElse("-");
    }
}
