package io.nexus.api.service.radius.simulation;

import io.nexus.api.service.history.HistoryEntry;
import io.nexus.api.service.history.HistoryReader;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.rows.Doubt;
import io.nexus.statemachine.rows.LearningRow;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;

/** Records which line really had which address, and compares the cluster's history with that. */
final class TrueHistory {
    private static final int STEP_MILLIS = 10_000;

    /** A log this close to the wall clock counts as right. */
    private static final int CLOCK_SLACK_MILLIS = 5_000;

    private final Run run;
    private final EventLoop loop;
    private final SimulatedCluster cluster;
    private final List<AddressUse> uses = new ArrayList<>();
    private final Set<String> disputed = new HashSet<>();
    private final Map<Integer, Long> lostFromMillisBySegment = new HashMap<>();

    /** The times at which each pool was seen to learn, or to watch for RADIUS packets. */
    private final Map<PoolEntry, NavigableSet<Long>> learningMillis = new HashMap<>();

    TrueHistory(Run run, SimulatedCluster cluster) {
        this.run = run;
        this.loop = run.loop();
        this.cluster = cluster;
        followLearning();
    }

    void add(AddressUse use) {
        uses.add(use);
    }

    /** A report has named the address, and may look like a second line's. */
    void dispute(String address) {
        disputed.add(address);
    }

    /** The segments return to these images, which were taken at the given real time. */
    void writesLost(Map<Integer, SegmentImage> images, long takenMillis) {
        images.forEach((segment, image) -> lostFromMillisBySegment.putIfAbsent(
                segment, Math.min(takenMillis, image.position().clockMillis())));
    }

    private void followLearning() {
        for (PoolEntry pool : cluster.pools()) {
            LearningRow row = cluster.learning(pool);
            if (row != null && row.phase().compareTo(LearningRow.Phase.LEARNING) <= 0) {
                learningMillis.computeIfAbsent(pool, first -> new TreeSet<>()).add(loop.now());
            }
        }
        loop.after(STEP_MILLIS, null, this::followLearning);
    }

    /** Asks about the first and last moment of each use, and about every ten seconds between them. */
    void check() {
        for (AddressUse use : uses) {
            long last = Math.min(use.untilMillis, loop.now()) - 1;
            for (long millis = use.fromMillis; millis < last + STEP_MILLIS; millis += STEP_MILLIS) {
                check(use, Math.min(millis, last));
            }
        }
    }

    private void check(AddressUse use, long millis) {
        long slack = cluster.clocks.wrongUntilMillis() == 0 ? 0 : CLOCK_SLACK_MILLIS;
        HistoryReader.StoredHistory answer = cluster.whoHad(use.address, millis - slack, millis + slack + 1);
        NavigableSet<Long> learning = learningMillis.getOrDefault(use.pool, new TreeSet<>());
        boolean isLearning = !learning.subSet(millis, millis + STEP_MILLIS).isEmpty();
        boolean isDisturbed = millis >= lostFromMillisBySegment.getOrDefault(use.pool.segment(), Long.MAX_VALUE)
                && learning.ceiling(millis - STEP_MILLIS) != null;
        boolean isKnowable =
                millis < use.forgottenMillis || isLearning || (use.knownMillis != AddressUse.NEVER && !use.isExempt);
        if (answer.entries().stream().noneMatch(entry -> names(entry, use, millis))) {
            if (!answer.warnings().isEmpty()) {
                run.trace().reached(Scenario.HISTORY_ONLY_WARNS);
            } else if (isKnowable) {
                violated(
                        Violation.Kind.HISTORY_WRONG,
                        use,
                        millis,
                        answer.entries().stream()
                                .map(entry -> entry.holder().subscriber() + " "
                                        + HexFormat.of().formatHex(entry.mac()))
                                .toList());
            }
        } else if (!isDisturbed && millis > cluster.clocks.wrongUntilMillis() + STEP_MILLIS) {
            run.trace().reached(Scenario.UNDISTURBED_HISTORY);
            if (answer.warnings().stream()
                    .anyMatch(warning -> warning.doubt().fromMillis() <= millis - slack
                            && millis + slack < warning.doubt().toMillis()
                            && !isJustified(warning.doubt(), use))) {
                violated(Violation.Kind.NEEDLESS_WARNING, use, millis, answer.warnings());
            }
        }
    }

    private boolean isJustified(Doubt doubt, AddressUse use) {
        boolean mayBeFromTheFuture = doubt.toMillis() != Doubt.OPEN
                && cluster.clocks.wrongUntilMillis()
                        >= lostFromMillisBySegment.getOrDefault(use.pool.segment(), Long.MAX_VALUE);
        return switch (doubt.kind()) {
            case LOST_WRITES, RESTORING -> false;
            case MISDATED ->
                mayBeFromTheFuture
                        || uses.stream().anyMatch(other -> mayStopUndated(other, use, doubt))
                        || run.model().has(Hazard.WRONG_CLOCKS)
                        || run.model().has(Hazard.DETAIL_FILES);
            case SUSPECT -> disputed.contains(use.address) || mayBeFromTheFuture || wasEndedByLostLogin(doubt, use);
        };
    }

    /** The repair has brought back a suspicion that the forgotten login had ended, and a later report has ended it again. */
    private boolean wasEndedByLostLogin(Doubt doubt, AddressUse use) {
        return use.forgottenMillis != 0
                && doubt.fromMillis() <= use.fromMillis
                && doubt.toMillis() <= Math.min(use.knownMillis, loop.now()) + CLOCK_SLACK_MILLIS;
    }

    /** The MAC address tells apart the lines of one user name. If the login is lost, only the name in the reports remains. */
    private static boolean names(HistoryEntry entry, AddressUse use, long millis) {
        String name = entry.holder().subscriber();
        boolean hasName = name.equalsIgnoreCase(use.login.userName())
                || switch (use.login.bng().profile.userName()) {
                    case AS_LOGIN -> false;
                    case WITHOUT_REALM -> use.login.userName().startsWith(name + "@");
                    case REPLACED -> name.startsWith("wholesale@");
                    case MISSING -> name.startsWith("session:");
                };
        String mac = use.login.visible().mac();
        boolean isUnreportedStatic = use.address.equals(use.line.staticAddress()) && millis < use.reportedMillis;
        // The last two octets are the same on all links of a bundle.
        return hasName
                && (isUnreportedStatic
                        || mac.isEmpty()
                        || entry.mac().length == 0
                        || mac.endsWith(HexFormat.of().formatHex(entry.mac(), 4, 6)));
    }

    private void violated(Violation.Kind kind, AddressUse use, long millis, List<?> answer) {
        run.trace()
                .violated(
                        kind,
                        use.line,
                        use.address,
                        use.line + " had " + use.address + " as " + use.login.userName() + ", and the history says "
                                + answer,
                        millis);
    }

    /**
     * Without Acct-Delay-Time, a buffered Stop looks like a current one with a wrong Event-Timestamp. The doubt then lasts from
     * the session's real start until the Stop arrives, so it covers that use and later ones.
     */
    private static boolean mayStopUndated(AddressUse stopped, AddressUse use, Doubt doubt) {
        BngProfile profile = stopped.login.bng().profile;
        return stopped.address.equals(use.address)
                && stopped.untilMillis <= (stopped.equals(use) ? doubt.toMillis() : use.fromMillis)
                && profile.eventTimestamp()
                && !profile.delayTime();
    }
}
