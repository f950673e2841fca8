package io.nexus.cli.transfer;

import io.nexus.api.client.NexusClient;
import io.nexus.api.client.NexusClientException;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.common.Responses;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Finishes the {@linkplain PoolSplit split} that an import of an earlier version has left in its journal. Blocks.
 *
 * <p>The split is completed if the old pool is already deleted, and otherwise undone. Each lease starts its lease time again. If
 * another user's session has one of the addresses by then, the import stops and keeps the journal until the operator releases that
 * address.
 */
public final class InterruptedSplit {
    private final NexusClient client;
    private final Path receiptsFile;

    public InterruptedSplit(NexusClient client, Path receiptsFile) {
        this.client = client;
        this.receiptsFile = receiptsFile;
    }

    /** Returns whether an interrupted import has left a split of this cluster unfinished. */
    public boolean exists() {
        return Files.exists(journal().file());
    }

    /** Completes or undoes the split of an interrupted import. */
    public void resume() throws IOException {
        SplitJournal journal = journal();
        try (FileChannel lockFile = journal.openLockFile();
                ImportReceipts receipts = new ImportReceipts(receiptsFile)) {
            if (lockFile.tryLock() == null) {
                throw new CommandException(
                        ExitCode.UNAVAILABLE, "Another import is splitting a pool. Try again when it has ended.");
            }
            SplitCompletion run = new SplitCompletion(client, journal.read(), receipts);
            // A split that never started has nothing to finish, and another import may have outdated its rows.
            if (journal.isStarted() || run.ownsMarker()) {
                run.finish();
            }
            journal.delete();
        } catch (NexusClientException failure) {
            throw new CommandException(
                    ExitCode.of(failure),
                    "The import stopped while it finished the split of a pool: " + failure.getMessage()
                            + System.lineSeparator()
                            + "The pool's rows are kept in " + journal.file()
                            + ". Remove the cause, and run the same command again.");
        }
    }

    SplitJournal journal() {
        String cluster = URLEncoder.encode(Responses.await(client.status()).getClusterId(), StandardCharsets.UTF_8);
        return new SplitJournal(Path.of(receiptsFile.toAbsolutePath() + ".split-" + cluster));
    }
}
