package io.nexus.cli.command.cluster;

import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.local.CdsTrainingRun;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

/** Implements {@code nexus archive}, the training run from which the JVM builds a class data sharing archive. */
@Command(
        name = "archive",
        description = {
            "Build a class data archive for faster startup.",
            "Run it once after each installation, as a user who can write to the directory of the jars."
                    + " It takes about half a minute, and a minute more on Java 25.",
            "A missing archive, or one from another version of Java or Nexus, only makes startup slower."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  nexus archive"})
public final class ArchiveCommand implements Callable<Integer> {
    /** The launcher sets this property, and tells the JVM to write the archive when this command exits. */
    private static final String ARCHIVE_PROPERTY = "nexus.archive";

    @Override
    public Integer call() {
        if (System.getProperty(ARCHIVE_PROPERTY) == null) {
            throw new CommandException(
                    ExitCode.USAGE, "Run this command through scripts/nexus, which sets the archive's location.");
        }
        ServeCommand.routeGrpcLog();
        try {
            CdsTrainingRun.run();
        } catch (IOException e) {
            throw new CommandException(ExitCode.FAILED, "The training run for the archive failed: " + e.getMessage());
        }
        return ExitCode.OK.code();
    }
}
