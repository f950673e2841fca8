package io.nexus.server.admin.recovery;

import io.nexus.crdt.Position;
import io.nexus.server.admin.recovery.replay.OrphanSearch;
import io.nexus.server.admin.recovery.replay.RecoveryFiles;
import io.nexus.statemachine.model.Incarnation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Writes and lists the files of late orphans: allocations that only this node had when it left an incarnation. Each
 * file is a page of up to {@value #LINES_PER_PAGE} allocations, and is adopted independently. Single-threaded; blocks on
 * disk.
 */
final class LateOrphanFiles {
    private static final int LINES_PER_PAGE = 2_000;
    private static final String LOG_SERIES = "-log";
    private static final Pattern NAME =
            Pattern.compile("segment-(\\d+)-left-incarnation-(\\d+)-(\\p{XDigit}{16})(-log)?-page-(\\d+)\\.jsonl");

    private final RecoveryFiles files;
    private final Position oldPosition;
    private final String series;
    private final StringBuilder lines = new StringBuilder();
    private int count;

    /**
     * Creates a writer for the orphans in a replica's rows.
     *
     * @param oldPosition the replica's last position on the old branch
     */
    LateOrphanFiles(RecoveryFiles files, Position oldPosition) {
        this(files, oldPosition, "");
    }

    private LateOrphanFiles(RecoveryFiles files, Position oldPosition, String series) {
        this.files = files;
        this.oldPosition = oldPosition;
        this.series = series;
    }

    /** Creates a writer for the orphans in a log tail. Its file names differ from those for the rows. */
    static LateOrphanFiles ofLog(RecoveryFiles files, Position oldPosition) {
        return new LateOrphanFiles(files, oldPosition, LOG_SERIES);
    }

    /**
     * A page that awaits adoption.
     *
     * @param incarnation the replica's old incarnation, which is unique only together with the nonce
     */
    record Page(Path file, int segment, int incarnation, long nonce, boolean ofLog, int number) {
        /** True if the given incarnation has replaced the one that this page came from. */
        boolean isSupersededBy(Incarnation current) {
            return current.number() > incarnation || (current.number() == incarnation && current.nonce() != nonce);
        }

        Map<OrphanSearch.Candidate, ReplicaReport> read() throws IOException {
            return PendingOrphanStore.decodeLines(Files.readString(file));
        }
    }

    void add(OrphanSearch.Candidate found, String foundOn) {
        lines.append(PendingOrphanStore.encodeLine(found, foundOn));
        count++;
        if (count % LINES_PER_PAGE == 0) {
            write();
        }
    }

    /** Writes the last page. All pages are durable on return. */
    void finish() {
        if (!lines.isEmpty()) {
            write();
        }
    }

    int count() {
        return count;
    }

    private void write() {
        int page = (count + LINES_PER_PAGE - 1) / LINES_PER_PAGE;
        files.write(
                "segment-" + oldPosition.stream() + "-left-incarnation-" + oldPosition.incarnation() + "-"
                        + HexFormat.of().toHexDigits(oldPosition.nonce()) + series + "-page-" + page + ".jsonl",
                lines.toString().getBytes(StandardCharsets.UTF_8));
        lines.setLength(0);
    }

    static List<Page> pending(RecoveryFiles files) {
        try (Stream<Path> all = Files.exists(files.directory()) ? Files.list(files.directory()) : Stream.empty()) {
            return all.map(file -> NAME.matcher(file.getFileName().toString()))
                    .filter(Matcher::matches)
                    .map(name -> new Page(
                            files.directory().resolve(name.group()),
                            Integer.parseInt(name.group(1)),
                            Integer.parseInt(name.group(2)),
                            HexFormat.fromHexDigitsToLong(name.group(3)),
                            name.group(4) != null,
                            Integer.parseInt(name.group(5))))
                    // A log tail is newer than the rows, and its current allocations precede its ended ones.
                    .sorted(Comparator.comparing((Page page) -> !page.ofLog())
                            .thenComparingInt(Page::number)
                            .thenComparing(Page::file))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot read " + files.directory(), e);
        }
    }
}
