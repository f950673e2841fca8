package io.nexus.cli.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.client.NexusClient;
import io.nexus.cli.transfer.proposal.PoolProposal;
import io.nexus.cli.transfer.validation.ImportFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Leaves a {@link PoolSplit} as a killed import would: the pool is deleted, and only the journal has its rows. */
public final class InterruptedSplit {
    private InterruptedSplit() {}

    /** Starts to split the pool by {@code ranges}, which is the text of an import file. */
    public static void create(NexusClient client, Path receiptsFile, String pool, String ranges) throws IOException {
        PoolSplitter splitter = new PoolSplitter(client, receiptsFile);
        ImportFile file = ImportFiles.read(
                new ImportFile.Settings(Map.of(), "", false, false, null, null, "", List.of(), true),
                new ImportPoolReader(client, List.of()).specs(),
                ranges);
        PoolSplit split = PoolProposal.of(file)
                .cuts()
                .get(0)
                .split(splitter.unusedRows(pool).orElseThrow(), PoolSplitter.groups(client), taken -> false);
        try (ImportReceipts receipts = new ImportReceipts(receiptsFile)) {
            SplitRun run = new SplitRun(client, split, receipts);
            splitter.journal().write(split);
            assertThat(run.start()).isTrue();
            splitter.journal().markStarted();
            assertThat(run.emptySource()).isTrue();
            run.deleteSourceIfUnchanged();
        }
    }
}
