package io.nexus.cli.command.allocation;

import static io.nexus.cli.command.option.Texts.orDash;

import io.nexus.api.v1.ListRefusalsRequest;
import io.nexus.api.v1.ListRefusalsResponse;
import io.nexus.api.v1.Refusal;
import io.nexus.cli.command.option.ServerOptions;
import io.nexus.cli.command.option.Texts;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.common.TerminalText;
import io.nexus.cli.output.Table;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Implements {@code nexus refusals}. */
@Command(
        name = "refusals",
        description = {
            "List refused logins and allocations with their reasons.",
            "The list merges all reachable nodes, newest first. One row counts the repeats of a subscriber, BNG, pool and reason."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  nexus refusals --subscriber jane@isp.example", "  nexus refusals --pool homes --since 1h"})
public final class RefusalsCommand implements Callable<Integer> {
    @Mixin
    ServerOptions server = new ServerOptions();

    @Mixin
    JournalOptions filter = new JournalOptions();

    @Option(
            names = "--subscriber",
            paramLabel = "ID",
            description = "Only this subscriber id, user name, MAC address or circuit id.")
    String subscriber = "";

    @Override
    public Integer call() {
        ListRefusalsRequest request = ListRefusalsRequest.newBuilder()
                .setSubscriber(subscriber)
                .setPool(filter.pool)
                .setBng(filter.bng)
                .setSinceSeconds(filter.sinceSeconds)
                .setLimit(filter.limit)
                .build();
        ListRefusalsResponse response = server.call(client -> client.listRefusals(request));
        if (server.json()) {
            server.show(response);
            return ExitCode.OK.code();
        }
        if (response.getRefusalsCount() == 0) {
            server.print("No refusals.");
        } else {
            print(response.getRefusalsList());
        }
        JournalOptions.printGaps(server, response.getTruncated(), response.getMissingNodesList());
        return ExitCode.OK.code();
    }

    private void print(List<Refusal> refusals) {
        Table table = new Table("LAST", "COUNT", "SUBSCRIBER", "BNG", "POOL", "REASON", "MESSAGE");
        Map<String, String> adviceByReason = new LinkedHashMap<>();
        for (Refusal refusal : refusals) {
            table.row(
                    Texts.time(refusal.getLastAtMs() / 1_000),
                    refusal.getCount(),
                    orDash(refusal.getSubscriberId()),
                    orDash(refusal.getBng()),
                    orDash(refusal.getPoolId()),
                    refusal.getReason(),
                    orDash(refusal.getMessage()));
            if (!refusal.getAdvice().isEmpty()) {
                String remedy = refusal.getRemedy().isEmpty() ? "" : " Run: " + refusal.getRemedy();
                adviceByReason.putIfAbsent(refusal.getReason(), refusal.getAdvice() + remedy);
            }
        }
        server.show(table);
        adviceByReason.forEach((reason, advice) -> server.print(TerminalText.escape(reason + ": " + advice)));
    }
}
