package io.nexus.cli.backup;

import io.nexus.statemachine.files.PrivateFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A directory of full backups, each named by its time. Adding one deletes the oldest, but only after the new one has been
 * read back from disk.
 *
 * <p>The series deletes only backups of the same cluster. Otherwise the timer of a cluster that starts empty after a
 * disaster would delete the backups that the operator needs.
 */
public final class BackupSeries {
    private static final DateTimeFormatter NAME_FORMAT = DateTimeFormatter.ofPattern(
                    "'nexus-'uuuuMMdd'T'HHmmss.SSS'Z'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);
    private static final String NAME = "nexus-\\d{8}T\\d{6}\\.\\d{3}Z";

    private final Path directory;
    private final int keep;

    /** Writes one backup into a new directory. */
    @FunctionalInterface
    public interface Writer {
        void write(Path target) throws IOException;
    }

    /** Describes a series that keeps the given positive number of backups. */
    public BackupSeries(Path directory, int keep) {
        this.directory = directory;
        this.keep = keep;
    }

    /**
     * Adds a backup and returns its directory.
     *
     * @throws BackupException if another process is adding one, or the new backup is corrupt
     */
    public Path add(Instant now, Writer writer) throws IOException {
        PrivateFiles.createDirectories(directory);
        try (FileChannel lock = PrivateFiles.open(directory.resolve(".lock"))) {
            if (lock.tryLock() == null) {
                throw new BackupException("Another backup into " + directory + " is running.");
            }
            deletePartialBackups();
            try {
                Path target = directory.resolve(NAME_FORMAT.format(now));
                writer.write(target);
                retireOldest(target, verify(target).cluster());
                return target;
            } finally {
                deletePartialBackups();
            }
        }
    }

    private static Manifest verify(Path backup) throws IOException {
        try {
            BackupChain chain = BackupChain.open(backup);
            chain.verify();
            return chain.manifest();
        } catch (IOException | RuntimeException e) {
            retire(backup);
            throw e;
        }
    }

    /** Spares the base of any incremental backup. A backup dated after the new one shows a wrong clock, so it stays and does not count. */
    private void retireOldest(Path added, String cluster) throws IOException {
        Set<Path> bases = new HashSet<>();
        List<Path> older = new ArrayList<>();
        for (Path backup : list()) {
            manifest(backup).ifPresent(manifest -> {
                String base = manifest.base();
                if (base != null) {
                    bases.add(directory.resolve(base));
                } else if (isNamed(backup, NAME) && manifest.cluster().equals(cluster) && backup.compareTo(added) < 0) {
                    older.add(backup);
                }
            });
        }
        for (Path backup : older.subList(0, Math.max(0, older.size() - (keep - 1)))) {
            if (!bases.contains(backup)) {
                retire(backup);
            }
        }
    }

    /** Returns nothing for an entry that is not a readable backup. */
    private static Optional<Manifest> manifest(Path backup) {
        try {
            return Optional.of(Manifest.read(backup));
        } catch (IOException | BackupException e) {
            return Optional.empty();
        }
    }

    /** Marks a backup as partial before its files go, so that a crash leaves no half under a valid name. */
    private static void retire(Path backup) throws IOException {
        Files.move(backup, backup.resolveSibling(backup.getFileName() + BackupRun.PARTIAL_SUFFIX));
    }

    private void deletePartialBackups() throws IOException {
        for (Path backup : list()) {
            if (isNamed(backup, NAME + Pattern.quote(BackupRun.PARTIAL_SUFFIX))) {
                BackupRun.delete(backup);
            }
        }
    }

    private List<Path> list() throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.filter(entry -> Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS))
                    .sorted()
                    .toList();
        }
    }

    private static boolean isNamed(Path path, String regex) {
        return String.valueOf(path.getFileName()).matches(regex);
    }
}
