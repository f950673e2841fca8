package io.nexus.cli.command.allocation;

import io.nexus.api.v1.ClusterEvent;
import io.nexus.api.v1.ListEventsRequest;
import io.nexus.api.v1.ListEventsResponse;
import io.nexus.cli.command.option.ServerOptions;
import io.nexus.cli.command.option.Texts;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.output.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Implements {@code nexus events}. */
@Command(
        name = "events",
        description = {
            "List recent events of nodes, leaders, pools and BNGs.",
            "The list merges what all reachable nodes have seen, newest first. It needs no quorum."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  nexus events --since 12h", "  nexus events --kind node_down,leader_changed"})
public final class EventsCommand implements Callable<Integer> {
    @Mixin
    ServerOptions server = new ServerOptions();

    @Mixin
    JournalOptions filter = new JournalOptions();

    @Option(
            names = "--kind",
            paramLabel = "KIND",
            split = ",",
            description = "Only events of these kinds, as the column KIND names them.")
    List<String> kinds = new ArrayList<>();

    @Override
    public Integer call() {
        ListEventsRequest request = ListEventsRequest.newBuilder()
                .addAllKinds(kinds)
                .setPool(filter.pool)
                .setBng(filter.bng)
                .setSinceSeconds(filter.sinceSeconds)
                .setLimit(filter.limit)
                .build();
        ListEventsResponse response = server.call(client -> client.listEvents(request));
        if (server.json()) {
            server.show(response);
            return ExitCode.OK.code();
        }
        if (response.getEventsCount() == 0) {
            server.print("No events.");
        } else {
            Table table = new Table("TIME", "KIND", "SEEN BY", "EVENT");
            for (ClusterEvent event : response.getEventsList()) {
                table.row(
                        Texts.time(event.getAtMs() / 1_000),
                        event.getKind(),
                        String.join(",", event.getSeenByList()),
                        event.getMessage());
            }
            server.show(table);
        }
        JournalOptions.printGaps(server, response.getTruncated(), response.getMissingNodesList());
        return ExitCode.OK.code();
    }
}
