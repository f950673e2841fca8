package io.nexus.cli.command.cluster;

import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.local.CdsTrainingRun;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

@Command(
        name = "archive",
        description = {
            "Makes nodes and commands start faster: keeps what this Java has to work out about Nexus' classes in a file.",
            "Once after each installation, as the user who may write beside the jars. Takes half a minute.",
            "Without the file, or after an update of Java or Nexus, everything works as before, only slower to start."
        })
public final class ArchiveCommand implements Callable<Integer> {
    /** Set by the launcher, which also tells the virtual machine to write the archive when this ends. */
    private static final String FILE = "nexus.archive";

    @Override
    public Integer call() {
        if (System.getProperty(FILE) == null) {
            throw new CommandException(
                    ExitCode.USAGE, "start this through scripts/nexus: it knows where the archive belongs");
        }
        try {
            CdsTrainingRun.run();
        } catch (IOException e) {
            throw new CommandException(ExitCode.FAILED, "the rehearsal failed: " + e.getMessage());
        }
        return ExitCode.OK.code();
    }
}
