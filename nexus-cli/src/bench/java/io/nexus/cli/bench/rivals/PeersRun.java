package io.nexus.cli.bench.rivals;

import io.nexus.cli.bench.ProgressLine;
import io.nexus.cli.command.bench.Benchmarks.ComparedSystem;
import io.nexus.cli.command.bench.Benchmarks.PeersOptions;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.output.Colors;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@code nexus bench peers}. A rival that cannot run is reported in a note; a failure of Nexus ends the run.
 *
 * <p>A warm-up ends once the JIT compiler threads of all nodes together have used under 5 % of a core for two turns of ten seconds, or
 * for one turn of each job if there are more. {@code --warmup} is its upper limit; under 200 s, Nexus runs without C2, except to measure
 * a cold start. A warm-up also ends when it has used twice {@code --addresses}; the proxy has at least 2,500 addresses for each second of
 * the limit. The report says why each warm-up ended, and gives the compiler's share during each measurement. Both need Linux's
 * {@code /proc}.
 *
 * <p>Redis allocates with a script that pops an address and sets two keys; it is pipelined, but single-threaded. PostgreSQL uses a
 * prepared {@code UPDATE} with {@code SKIP LOCKED} on 64 connections, although it is fastest with 16.
 */
public final class PeersRun {
    private static final Set<ComparedSystem> REQUIRED = Set.of(
            ComparedSystem.nexus, ComparedSystem.nexus_streamed, ComparedSystem.nexus_cold, ComparedSystem.radius_http);

    private PeersRun() {}

    public static void run(PeersOptions options, PrintWriter out, ProgressLine progress) throws InterruptedException {
        Path dir = createWorkDir();
        ComparisonReport report = compare(new Comparison(options, dir, progress), options);
        progress.clear();
        report.table().print(out, Colors.detect());
        report.ratioLines().forEach(out::println);
        report.notes().forEach(out::println);
        removeIfEmpty(dir, out);
        out.flush();
        write(report, options.json());
    }

    private static ComparisonReport compare(Comparison comparison, PeersOptions options) throws InterruptedException {
        List<Comparison.Row> rows = new ArrayList<>();
        List<String> notes = new ArrayList<>();
        for (ComparedSystem system : options.systems()) {
            try {
                rows.addAll(comparison.run(system));
            } catch (CommandException e) {

                // These measure Nexus too, and are skipped only if they cannot start.
                boolean needsFreeRadius =
                        system == ComparedSystem.login_nexus || ProxyComparison.SYSTEMS.contains(system);
                if (REQUIRED.contains(system) || (needsFreeRadius && e.code() != ExitCode.REFUSED)) {
                    throw e;
                }
                notes.add(system + " was skipped: " + e.getMessage());
            }
        }
        notes.addAll(comparison.notes());
        return new ComparisonReport(options, rows, notes);
    }

    private static void removeIfEmpty(Path dir, PrintWriter out) {
        try {
            Files.delete(dir);
        } catch (DirectoryNotEmptyException e) {
            out.println("The logs of the failed systems are in " + dir);
        } catch (IOException e) {
            throw new CommandException(ExitCode.FAILED, "Cannot remove " + dir + ": " + e);
        }
    }

    private static void write(ComparisonReport report, @Nullable Path json) {
        if (json != null) {
            try {
                Files.writeString(json, report.json() + "\n");
            } catch (IOException e) {
                throw new CommandException(ExitCode.FAILED, "Cannot write " + json + ": " + e);
            }
        }
    }

    /** Creates the working directory. It is world-readable because PostgreSQL may run as another user. */
    private static Path createWorkDir() {
        try {
            Path dir = Files.createTempDirectory("nexus-bench-peers");
            Files.setPosixFilePermissions(dir, PosixFilePermissions.fromString("rwxr-xr-x"));
            return dir;
        } catch (IOException e) {
            throw new CommandException(ExitCode.FAILED, "Cannot create a temporary directory: " + e);
        }
    }
}
