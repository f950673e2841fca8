package io.nexus.server.service.sync;

import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.TablePageResult;
import io.nexus.api.v1.UnplacedSession;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.SyncCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Says what has become of each session of one table page, from the node's own verdicts and the answers of the segments. */
final class PageResults {
    private static final int EXAMPLES_MAX = 100;

    /** Why Nexus has not taken a session. The names are part of the API. */
    enum Reason {
        NO_POOL,
        FOREIGN_REALM,
        EXCLUDED,
        OFFERED,
        UNAVAILABLE
    }

    private final TablePageResult.Builder result = TablePageResult.newBuilder();
    private final Map<Integer, List<Allocation>> bySegment = new TreeMap<>();

    void unplaced(Allocation session, Reason reason) {
        result.setUnplaced(result.getUnplaced() + 1);
        if (result.getUnplacedSessionsCount() < EXAMPLES_MAX) {
            result.addUnplacedSessions(UnplacedSession.newBuilder()
                    .setSubscriberId(session.getSubscriberId())
                    .setIp(session.getIp())
                    .setReason(reason.name()));
        }
    }

    void sent(Allocation session, int segment) {
        bySegment.computeIfAbsent(segment, key -> new ArrayList<>()).add(session);
    }

    /** Call this once, with the segments that have answered. */
    TablePageResult complete(Map<Integer, Outcome.Synchronized> answers) {
        bySegment.forEach((segment, sessions) -> {
            Outcome.Synchronized answer = answers.get(segment);
            SyncCommand.Details details = answer == null ? null : answer.details();
            if (answer == null || details == null || !hasApplied(answer)) {
                sessions.forEach(each -> unplaced(each, Reason.UNAVAILABLE));
            } else {
                add(sessions, details, answer.conflicts().size());
            }
        });
        return result.build();
    }

    private static boolean hasApplied(Outcome.Synchronized answer) {
        return answer.page() == SyncCommand.PageResult.TAKEN || answer.page() == SyncCommand.PageResult.INCOMPLETE;
    }

    private void add(List<Allocation> sessions, SyncCommand.Details details, int conflicts) {
        result.setAgreed(result.getAgreed() + details.agreed())
                .setAdded(result.getAdded() + details.added())
                .setConflicts(result.getConflicts() + conflicts);
        Set<Integer> excluded = Set.copyOf(details.excluded());
        Set<Integer> skipped = Set.copyOf(details.skipped());
        for (int i = 0; i < sessions.size(); i++) {
            if (excluded.contains(i) || skipped.contains(i)) {
                unplaced(sessions.get(i), excluded.contains(i) ? Reason.EXCLUDED : Reason.UNAVAILABLE);
            }
        }
    }
}
