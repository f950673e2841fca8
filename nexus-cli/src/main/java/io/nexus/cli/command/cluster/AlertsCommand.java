package io.nexus.cli.command.cluster;

import io.nexus.api.client.NexusClient;
import io.nexus.api.v1.Alert;
import io.nexus.api.v1.ListAlertsResponse;
import io.nexus.cli.command.option.ServerOptions;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.common.TerminalText;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Implements {@code nexus alerts}, which prints the same alerts as the status page. */
@Command(
        name = "alerts",
        description = {
            "List what needs action now, with the remedies.",
            "Covers lost quorums, nodes that are down, address conflicts and collisions, full groups and pools, BNGs, stalled disks, and expiring credentials and"
                    + " certificates. For the state of the nodes, run `nexus status` or `nexus doctor`. The exit code"
                    + " does not depend on the alerts."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  nexus alerts", "  nexus alerts -o json"})
public final class AlertsCommand implements Callable<Integer> {
    @Mixin
    ServerOptions server = new ServerOptions();

    @Override
    public Integer call() {
        ListAlertsResponse response = server.call(NexusClient::listAlerts);
        if (server.json()) {
            server.show(response);
        } else {
            print(response);
        }
        return ExitCode.OK.code();
    }

    private void print(ListAlertsResponse response) {
        for (Alert alert : response.getAlertsList()) {
            printLine(alert.getSeverity().toLowerCase(Locale.ROOT) + ": " + alert.getSummary());
            printLine("  " + alert.getAdvice());
            alert.getCommandsList().forEach(command -> printLine("    " + command));
        }
        int total = response.getTotalsMap().values().stream()
                .mapToInt(Integer::intValue)
                .sum();
        if (total == 0) {
            server.print("There are no alerts.");
        } else if (total > response.getAlertsCount()) {
            server.print(
                    "These are " + response.getAlertsCount() + " of " + total + " alerts: the worst of each kind.");
        }
        if (response.getUnreachableNodesCount() > 0) {
            printLine("The list lacks the address conflicts that only these nodes have seen, because they did not"
                    + " respond: " + String.join(", ", response.getUnreachableNodesList()) + ".");
        }
    }

    private void printLine(String text) {
        server.print(TerminalText.escape(text));
    }
}
