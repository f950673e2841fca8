package io.nexus.cli.command.setup;

import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.pki.CertificateStore;
import io.nexus.cluster.tls.TlsFileException;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** A command that works on a cluster's directory. Such commands take turns, so that none loses a revocation. */
abstract class DirectoryCommand implements Callable<Integer> {
    private static final Pattern SHELL_WORD = Pattern.compile("[A-Za-z0-9_./:=@%+,-]+");

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            required = true,
            description = "Directory with the cluster's CA, certificates and configurations.")
    Path dir = Path.of("");

    @Spec
    @Nullable
    CommandSpec spec;

    abstract void run(PrintWriter out) throws IOException;

    @Override
    public final Integer call() {
        if (dir.toString().isEmpty()) {
            throw new CommandException(ExitCode.USAGE, "--dir is empty. Give a directory.");
        }
        PrintWriter out = Objects.requireNonNull(spec).commandLine().getOut();
        Path issued = dir.resolve(CertificateStore.ISSUED);
        try (FileChannel lock = Files.isWritable(issued)
                ? FileChannel.open(issued.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)
                : null) {
            if (lock != null) {
                lock.lock(); // Closing the channel releases the lock.
            }
            run(out);
        } catch (TlsFileException e) {
            throw new CommandException(ExitCode.USAGE, String.valueOf(e.getMessage()));
        } catch (AccessDeniedException e) {
            throw new CommandException(ExitCode.USAGE, "Cannot access " + e.getFile() + ": permission denied.");
        } catch (FileAlreadyExistsException e) {
            throw new CommandException(ExitCode.USAGE, e.getFile() + " exists, and is not a directory.");
        } catch (IOException e) {
            throw new CommandException(ExitCode.USAGE, "Cannot use the directory " + dir + ": " + e.getMessage());
        }
        out.flush();
        return ExitCode.OK.code();
    }

    /** Returns a path below the directory, quoted for a shell. */
    final String path(String relative) {
        return quote(dir.resolve(relative).toString());
    }

    /** Quotes a word for a POSIX shell, if necessary. */
    static String quote(String word) {
        return SHELL_WORD.matcher(word).matches() ? word : "'" + word.replace("'", "'\\''") + "'";
    }
}
