package io.nexus.server.admin.recovery;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.ByteString;
import io.nexus.api.v1.FoundPage;
import io.nexus.crdt.Position;
import io.nexus.server.admin.recovery.replay.Directories;
import io.nexus.server.admin.recovery.replay.OrphanSearch;
import io.nexus.server.admin.recovery.replay.RecoveryFiles;
import io.nexus.statemachine.catalogue.CatalogueKeys;
import io.nexus.statemachine.model.Incarnation;
import io.nexus.statemachine.model.Orphan;
import io.nexus.statemachine.rows.RecoveryRow;
import io.nexus.statemachine.rows.UnitRow;
import io.nexus.statemachine.storage.NodeStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Stores the orphans that a recovery found, because the replicas that had them are overwritten as soon as the new Raft
 * group starts. Every reachable node keeps a copy, so any of them can resume an interrupted recovery. Each file is a
 * page of JSON lines that fits into one message.
 *
 * <p>The methods block on disk, and throw {@link UncheckedIOException} or {@link IOException} if it fails.
 */
final class PendingOrphanStore {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int LINES_PER_PAGE = 2_000;
    private static final Pattern PAGE = Pattern.compile("-found(?:-(\\d+)-of-(\\d+))?\\.jsonl$");

    private static final Pattern NAME =
            Pattern.compile("segment-(\\d+)-incarnation-(\\d+)-(\\p{XDigit}{16})-found.*\\.jsonl");

    private PendingOrphanStore() {}

    /** True if the local replica shows that the segment was rebuilt and is not settled yet. */
    static boolean isUnsettled(NodeStore store, int segment) {
        if (segment == 0) {
            return store.segment(0).get(CatalogueKeys.unsettled()) != null;
        }
        return !RecoveryRow.isSettled(store.segment(segment));
    }

    /**
     * Identifies one recovery attempt for a segment. The incarnation number is not enough: an attempt that fails before
     * its decision leaves its files behind, and the next attempt uses the same number.
     */
    record RecoveryId(int segment, int incarnation, long nonce) {
        static RecoveryId of(Incarnation incarnation) {
            return new RecoveryId(incarnation.segment(), incarnation.number(), incarnation.nonce());
        }

        static RecoveryId at(Position position) {
            return new RecoveryId(position.stream(), position.incarnation(), position.nonce());
        }

        private String fileName() {
            return "segment-" + segment + "-incarnation-" + incarnation + "-"
                    + HexFormat.of().toHexDigits(nonce) + "-found";
        }
    }

    /** Splits the orphans into pages. Returns at least one, so that an empty result differs from missing files. */
    static List<FoundPage> toPages(Incarnation incarnation, Map<OrphanSearch.Candidate, ReplicaReport> orphans) {
        List<String> lines = new ArrayList<>();
        orphans.forEach((found, at) -> lines.add(encodeLine(found, at.name())));
        int count = Math.max(1, (lines.size() + LINES_PER_PAGE - 1) / LINES_PER_PAGE);
        List<FoundPage> pages = new ArrayList<>();
        for (int page = 1; page <= count; page++) {
            int from = (page - 1) * LINES_PER_PAGE;
            String text = String.join("", lines.subList(from, Math.min(lines.size(), from + LINES_PER_PAGE)));
            pages.add(FoundPage.newBuilder()
                    .setSegment(incarnation.segment())
                    .setIncarnation(incarnation.number())
                    .setNonce(incarnation.nonce())
                    .setPage(page)
                    .setPages(count)
                    .setLines(ByteString.copyFromUtf8(text))
                    .build());
        }
        return pages;
    }

    /** Encodes an orphan as one JSON line, including the newline. */
    static String encodeLine(OrphanSearch.Candidate found, String foundOn) {
        return JSON.createObjectNode()
                        .put("instance", found.orphan().instance())
                        .put("unit", found.orphan().unit())
                        .put("subscriber_id", found.holder().subscriber())
                        .put("found_on", foundOn)
                        .put("row", found.orphan().row())
                + "\n";
    }

    /** Decodes the lines that {@link #encodeLine} wrote. */
    static Map<OrphanSearch.Candidate, ReplicaReport> decodeLines(String lines) throws IOException {
        Map<OrphanSearch.Candidate, ReplicaReport> orphans = new LinkedHashMap<>();
        for (String line : lines.lines().toList()) {
            JsonNode found = JSON.readTree(line);
            byte[] row = found.get("row").binaryValue();
            Orphan orphan =
                    new Orphan(found.get("instance").asInt(), found.get("unit").asLong(), row);
            orphans.put(
                    new OrphanSearch.Candidate(orphan, UnitRow.decode(row).holder()),
                    ReplicaReport.unreachable("", found.get("found_on").asText()));
        }
        return orphans;
    }

    /** Writes a page. It is durable on return. */
    static void save(RecoveryFiles files, FoundPage page) {
        String name = new RecoveryId(page.getSegment(), page.getIncarnation(), page.getNonce()).fileName()
                + (page.getPages() == 1 ? "" : "-" + page.getPage() + "-of-" + page.getPages()) + ".jsonl";
        files.write(name, page.getLines().toByteArray());
    }

    /** Returns the recoveries of a segment for which this node has pages. */
    static List<RecoveryId> savedRecoveries(RecoveryFiles files, int segment) {
        try {
            return Directories.list(files.directory()).stream()
                    .map(file -> NAME.matcher(file.getFileName().toString()))
                    .filter(name -> name.matches() && Integer.parseInt(name.group(1)) == segment)
                    .map(name -> new RecoveryId(
                            segment, Integer.parseInt(name.group(2)), HexFormat.fromHexDigitsToLong(name.group(3))))
                    .distinct()
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot read " + files.directory(), e);
        }
    }

    /** Reads one page. Its page count is 0 if this node does not have it. */
    static FoundPage readPage(RecoveryFiles files, RecoveryId recovery, int page) {
        FoundPage.Builder found = FoundPage.newBuilder()
                .setSegment(recovery.segment)
                .setIncarnation(recovery.incarnation)
                .setNonce(recovery.nonce)
                .setPage(page);
        String prefix = recovery.fileName();
        try (Stream<Path> entries = Files.exists(files.directory()) ? Files.list(files.directory()) : Stream.empty()) {
            for (Path file : entries.toList()) {
                String name = file.getFileName().toString();
                Matcher matcher = PAGE.matcher(name);
                boolean isPage = name.startsWith(prefix) && matcher.find();
                if (isPage && (matcher.group(1) == null ? 1 : Integer.parseInt(matcher.group(1))) == page) {
                    return found.setPages(matcher.group(2) == null ? 1 : Integer.parseInt(matcher.group(2)))
                            .setLines(ByteString.copyFrom(Files.readAllBytes(file)))
                            .build();
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot read " + files.directory(), e);
        }
        return found.build();
    }

    /** Reads all orphans of a recovery, or returns null if this node lacks any page. */
    static @Nullable Map<OrphanSearch.Candidate, ReplicaReport> load(RecoveryFiles files, RecoveryId recovery)
            throws IOException {
        Map<OrphanSearch.Candidate, ReplicaReport> orphans = new LinkedHashMap<>();
        FoundPage first = readPage(files, recovery, 1);
        for (int number = 1; number <= Math.max(1, first.getPages()); number++) {
            FoundPage page = number == 1 ? first : readPage(files, recovery, number);
            if (page.getPages() != first.getPages() || page.getPages() == 0) {
                return null;
            }
            orphans.putAll(decodeLines(page.getLines().toString(StandardCharsets.UTF_8)));
        }
        return orphans;
    }
}
