package io.nexus.cli.command.allocation;

import static io.nexus.cli.command.option.Texts.orDash;

import io.nexus.api.v1.SearchLease;
import io.nexus.api.v1.SearchMatch;
import io.nexus.api.v1.SearchRequest;
import io.nexus.api.v1.SearchResponse;
import io.nexus.api.v1.SearchSession;
import io.nexus.cli.command.option.FreshnessOptions;
import io.nexus.cli.command.option.NonEmptyConverter;
import io.nexus.cli.command.option.ServerOptions;
import io.nexus.cli.command.option.Texts;
import io.nexus.cli.command.pool.AddressStateText;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.output.Table;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Implements {@code nexus search}, which finds the ids that the other commands take. */
@Command(
        name = "search",
        description = {
            "Find subscribers, addresses, BNGs, pools, groups and ISPs.",
            "A user name or customer name also matches by at least three characters from the beginning of a word."
                    + " A MAC address, DUID, circuit id or remote id must be whole. Case matters only in a remote id."
                    + " Any node answers."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  nexus search jane", "  nexus search aabb.ccdd.eeff", "  nexus search olt-3/1/4"})
public final class SearchCommand implements Callable<Integer> {
    @Mixin
    ServerOptions server = new ServerOptions();

    @Mixin
    FreshnessOptions freshness = new FreshnessOptions();

    @Parameters(paramLabel = "TEXT", converter = NonEmptyConverter.class, description = "What to search for.")
    String text = "";

    @Override
    public Integer call() {
        SearchResponse response = fetch();
        if (server.json()) {
            server.show(response);
        } else {
            if (response.getMatchesCount() > 0) {
                server.show(table(response.getMatchesList()));
            }
            if (!response.getNote().isEmpty()) {
                server.print(response.getNote());
            }
            server.print(Texts.freshness(server.names().of(response.getAnsweredBy()), response.getAsOfList()));
            if (response.getMatchesCount() == 0) {
                RecentRefusals.print(server, text);
            }
        }
        return (response.getMatchesCount() == 0 ? ExitCode.NOT_FOUND : ExitCode.OK).code();
    }

    private SearchResponse fetch() {
        SearchRequest request = SearchRequest.newBuilder()
                .setQ(text)
                .setConsistency(freshness.consistency())
                .build();
        return server.call(client -> client.search(request));
    }

    /** Gives each lease a row. */
    private static Table table(List<SearchMatch> matches) {
        Table table =
                new Table("KIND", "ID", "MATCHED", "ADDRESS", "STATE", "POOL", "BNG", "CIRCUIT", "MAC", "SESSIONS");
        for (SearchMatch match : matches) {
            List<SearchLease> leases = match.getLeasesCount() > 0
                    ? match.getLeasesList()
                    : List.of(SearchLease.newBuilder()
                            .setPoolId(match.getPoolId())
                            .build());
            for (SearchLease found : leases) {
                boolean isHolder = match.getKind().equals("ADDRESS") && match.getLeasesCount() > 0;
                boolean isSecondParty = !isHolder
                        && match.getLeasesCount() > 0
                        && !found.getSubscriberId().equals(match.getId());
                SearchLease lease = isSecondParty ? withSessionsOf(match.getId(), found) : found;
                table.row(
                        isHolder ? "subscriber" : lower(match.getKind()),
                        isHolder
                                ? lease.getSubscriberId()
                                : match.getId() + (match.getName().isEmpty() ? "" : " (" + match.getName() + ")"),
                        reason(match),
                        orDash(lease.getAddress()),
                        match.hasStatus()
                                ? AddressStateText.describe(match.getStatus())
                                : isSecondParty
                                        ? "in conflict with " + found.getSubscriberId()
                                        : lease.getAddress().isEmpty() ? "-" : "leased",
                        orDash(lease.getPoolId()),
                        orDash(lease.getGatewayId()),
                        orDash(lease.getCircuitId()),
                        orDash(lease.getMac()),
                        orDash(lease.getSessionsList().stream()
                                .map(session -> (session.getId() + " " + lower(session.getState())).strip())
                                .collect(Collectors.joining(", "))));
            }
        }
        return table;
    }

    /** Leaves out the holder's line and sessions, which a reader would take for those of the subscriber in conflict. */
    private static SearchLease withSessionsOf(String subscriber, SearchLease lease) {
        List<SearchSession> sessions = lease.getSessionsList().stream()
                .filter(session -> session.getSubscriberId().equals(subscriber))
                .toList();
        return SearchLease.newBuilder()
                .setAddress(lease.getAddress())
                .setPoolId(lease.getPoolId())
                .setGatewayId(sessions.isEmpty() ? "" : sessions.get(0).getBng())
                .addAllSessions(sessions)
                .build();
    }

    /** Returns a text such as "mac in session record". */
    private static String reason(SearchMatch match) {
        boolean isObvious = match.getSource().isEmpty() || match.getSource().equals("allocation");
        return (match.getExact() ? "" : "part of ")
                + match.getField().replace('_', ' ')
                + (isObvious ? "" : " in " + match.getSource());
    }

    private static String lower(String text) {
        return text.toLowerCase(Locale.ROOT);
    }
}
