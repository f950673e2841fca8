package io.nexus.cli.command.record;

import io.nexus.api.v1.ListConflictsResponse;
import io.nexus.api.v1.RecordConflict;
import io.nexus.cli.command.option.NodeNames;
import io.nexus.cli.command.option.ServerOptions;
import io.nexus.cli.output.Table;
import java.time.Instant;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Implements {@code nexus conflicts}, which lists the record conflicts that one node has resolved. */
@Command(
        name = "conflicts",
        description = {
            "List concurrent writes to the same record.",
            "Shows which write was kept and the value that was lost, as the responding node observed them."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  nexus conflicts --limit 20"})
public final class ConflictsCommand implements Callable<Integer> {
    @Mixin
    ServerOptions server = new ServerOptions();

    @Option(
            names = "--limit",
            paramLabel = "N",
            defaultValue = "100",
            description = "Maximum number of conflicts, up to 1000, newest first. Default: ${DEFAULT-VALUE}.")
    int limit;

    @Override
    public Integer call() {
        ListConflictsResponse response = server.call(client -> client.records().listConflicts(limit));
        if (server.json()) {
            server.show(response);
        } else if (response.getConflictsCount() == 0) {
            server.print("There are no conflicts.");
        } else {
            server.show(table(response, server.names()));
        }
        return 0;
    }

    private static Table table(ListConflictsResponse response, NodeNames names) {
        Table table = new Table("DETECTED", "KIND", "ID", "KEPT", "FROM NODE", "LOST", "FROM NODE", "LOST VALUE");
        for (RecordConflict conflict : response.getConflictsList()) {
            table.row(
                    Instant.ofEpochMilli(conflict.getDetectedAtMs()).toString(),
                    conflict.getKind(),
                    conflict.getId(),
                    RecordSubcommands.updated(conflict.getKept()),
                    names.of(conflict.getKept().getNodeId()),
                    RecordSubcommands.updated(conflict.getLost()),
                    names.of(conflict.getLost().getNodeId()),
                    conflict.getLostValue().isEmpty() ? "(deleted)" : conflict.getLostValue());
        }
        return table;
    }
}
