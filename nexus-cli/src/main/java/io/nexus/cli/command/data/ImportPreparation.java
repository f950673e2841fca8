package io.nexus.cli.command.data;

import io.nexus.api.client.NexusClient;
import io.nexus.api.v1.PoolSpec;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.common.TerminalText;
import io.nexus.cli.transfer.ImportPoolReader;
import io.nexus.cli.transfer.PoolChanges;
import io.nexus.cli.transfer.PoolPlan;
import io.nexus.cli.transfer.proposal.PoolProposal;
import io.nexus.cli.transfer.report.ImportReport;
import io.nexus.cli.transfer.validation.ImportFile;
import io.nexus.statemachine.catalogue.CatalogueEngine;
import io.nexus.statemachine.model.GroupEntry;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Reads an import file, and plans the pools that it needs. It changes nothing in the cluster. */
final class ImportPreparation {
    private final NexusClient client;
    private final ImportSource source;
    private final ImportFile.Settings settings;

    /** A file whose rows are validated against the pools as they are after the proposal. */
    record Prepared(ImportFile input, ImportReport report, PoolProposal proposal) {}

    ImportPreparation(NexusClient client, ImportSource source, ImportFile.Settings settings) {
        this.client = client;
        this.source = source;
        this.settings = settings;
    }

    /** Reads the file a second time if it needs other pools, because a read retains no cells. Blocks. */
    Prepared prepare(Map<String, PoolSpec> clusterPools) throws IOException {
        ImportPoolReader reader = new ImportPoolReader(client);
        Map<String, PoolSpec> existing = new TreeMap<>(clusterPools);
        Map<String, List<String>> groups = new HashMap<>(reader.groups());
        ImportFile input = new ImportFile(settings, existing, groups);
        String encoding = source.readInto(input);
        // An invalid line may be the definition of a missing pool.
        PoolProposal proposal =
                input.problemCount() == 0 ? PoolProposal.of(input, reader::contents) : PoolProposal.NONE;

        if (settings.createsPools()
                && input.problemCount() == 0
                && !(proposal.isEmpty() && input.uncovered().isEmpty())) {
            PoolChanges changes = proposal.changes();
            existing.replaceAll((id, pool) -> changes.revised(pool));
            changes.groups().forEach(group -> groups.put(group.id(), group.pools()));
            input = new ImportFile(settings, existing, groups);
            input.addProposedPools(proposal.pools());
            requireCreatable(proposal, existing, groups.size());
            encoding = source.readInto(input);
        }
        return new Prepared(input, new ImportReport(input, encoding), proposal);
    }

    private void requireCreatable(PoolProposal proposal, Map<String, PoolSpec> existing, int groupCount) {
        List<String> conflicts = proposal.changes().refusals();
        if (groupCount > GroupEntry.GROUPS_MAX
                || existing.size() + proposal.pools().size() > CatalogueEngine.POOLS_MAX) {
            conflicts = List.of("The file needs more pools or pool groups than a cluster can have.");
        }
        if (conflicts.isEmpty()) {
            conflicts = new PoolPlan(proposal.pools(), existing, false).conflicts();
        }
        if (!conflicts.isEmpty()) {
            throw new CommandException(
                    ExitCode.USAGE,
                    TerminalText.escape(conflicts.get(0))
                            + " Nothing was imported. Create a pool for these addresses with `nexus pool create`.");
        }
    }
}
