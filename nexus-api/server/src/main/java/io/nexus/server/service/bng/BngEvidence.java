package io.nexus.server.service.bng;

import io.nexus.statemachine.model.RadiusAttribute;
import io.nexus.statemachine.rows.BngPaths;
import io.nexus.statemachine.rows.BngRow;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * How far the silence of a BNG's sessions shows that they have ended.
 *
 * @param paths silent ones first, then by name
 * @param unmeasured an estimate of the sessions of which no Interim-Update has come on time yet
 * @param disprovedAtMillis when a session last reported after Nexus had taken it for ended; 0 if none has
 * @param isRecentlyDisproved that happened within the last hour
 * @param copied an estimate of the sessions whose latest report an AAA server has copied to Nexus
 * @param direct an estimate of the other sessions
 */
public record BngEvidence(
        List<Path> paths,
        long unmeasured,
        long disprovedAtMillis,
        boolean isRecentlyDisproved,
        long copied,
        long direct) {
    /** The evidence of a BNG that has no RADIUS sessions. */
    public static final BngEvidence NONE = new BngEvidence(List.of(), 0, 0, false, 0, 0);

    private static final long RECENT_MILLIS = Duration.ofHours(1).toMillis();

    /**
     * A node, FreeRADIUS server or shadow source through which sessions last reported.
     *
     * @param sessions an estimate
     * @param isSilent it has delivered no Interim-Update for two intervals, so its sessions keep their leases
     */
    public record Path(String name, long sessions, long heardAtMillis, boolean isSilent) {
        /** Returns the name of the path through a node's RADIUS endpoint. Rows store it. */
        public static String ofNode(String nodeName) {
            return "node " + nodeName;
        }

        public boolean isNode(String nodeName) {
            return name.equals(ofNode(nodeName));
        }
    }

    private record PathInPool(BngSurvey.Row row, BngPaths.Path path) {}

    /** Sums up the rows of one BNG. */
    static BngEvidence of(List<BngSurvey.Row> rows) {
        Map<String, List<PathInPool>> byName = new TreeMap<>();
        Map<RadiusAttribute, Long> unmeasured = new HashMap<>();
        long disprovedAt = 0;
        boolean isRecent = false;
        for (BngSurvey.Row row : rows) {
            BngPaths paths = row.value().paths();
            for (BngPaths.Path path : paths.all()) {
                byName.computeIfAbsent(path.name(), name -> new ArrayList<>()).add(new PathInPool(row, path));
            }
            unmeasured.merge(RadiusAttribute.of(row.pool().spec()), paths.unmeasured(), Long::sum);
            disprovedAt = Math.max(disprovedAt, paths.disprovedAtMillis());
            isRecent |= paths.disprovedAtMillis() != 0 && row.asOfMillis() - paths.disprovedAtMillis() < RECENT_MILLIS;
        }
        List<Path> paths = byName.values().stream()
                .map(BngEvidence::path)
                .sorted(Comparator.comparing(path -> !path.isSilent))
                .toList();
        return new BngEvidence(
                paths,
                Collections.max(unmeasured.values()),
                disprovedAt,
                isRecent,
                sessions(rows, true),
                sessions(rows, false));
    }

    private static long sessions(List<BngSurvey.Row> rows, boolean areCopied) {
        Map<RadiusAttribute, Long> leases = new HashMap<>();
        rows.forEach(row -> leases.merge(
                RadiusAttribute.of(row.pool().spec()),
                row.isCopied() == areCopied ? row.value().leases() : 0,
                Long::sum));
        return Collections.max(leases.values());
    }

    /** As in the expiry of leases, a report in another pool counts only for a pool that accepts relayed heartbeats. */
    private static Path path(List<PathInPool> parts) {
        long heardAt =
                parts.stream().mapToLong(part -> part.path.untilMillis()).max().orElse(0);
        Map<RadiusAttribute, Long> sessions = new HashMap<>();
        boolean isSilent = false;
        for (PathInPool part : parts) {
            BngRow bng = part.row.value();
            long silenceMillis = part.row.asOfMillis() - (bng.acceptsRelays() ? heardAt : part.path.untilMillis());
            isSilent |= silenceMillis > 2 * bng.expectedMillis();
            sessions.merge(RadiusAttribute.of(part.row.pool().spec()), part.path.sessions(), Long::sum);
        }
        String name = parts.get(0).path.name();
        return new Path(name.isEmpty() ? "unnamed" : name, Collections.max(sessions.values()), heardAt, isSilent);
    }
}
