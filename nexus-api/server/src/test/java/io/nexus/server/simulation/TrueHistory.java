package io.nexus.server.simulation;

import io.nexus.server.service.history.HistoryEntry;
import io.nexus.server.service.history.HistoryReader;
import io.nexus.server.simulation.Violation.Kind;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.rows.Doubt;
import io.nexus.statemachine.rows.LearningRow;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Checks that the history names the line that really had an address, or warns, and that it does not warn about an undisturbed period. */
final class TrueHistory implements Observer {
    private static final int STEP_MILLIS = 10_000;

    /** A log this close to the wall clock counts as right. */
    private static final int CLOCK_SLACK_MILLIS = 5_000;

    private final Run run;
    private final EventLoop loop;
    private final SimulatedCluster cluster;
    private final SessionTables tables;

    /** The addresses with a report that may look like a second line's. */
    private final Set<String> disputed = new HashSet<>();

    private final Map<Integer, Long> lostFromMillisBySegment = new HashMap<>();

    /** The results for the use that is being checked, so that each counts once. */
    private final Set<Verdict.Excuse> judged = new HashSet<>();

    /** The times at which each pool was seen to learn, or to watch for RADIUS packets. */
    private final Map<PoolEntry, NavigableSet<Long>> learningMillis = new HashMap<>();

    TrueHistory(Run run, SimulatedCluster cluster, SessionTables tables) {
        this.tables = tables;
        this.run = run;
        this.loop = run.loop();
        this.cluster = cluster;
        followLearning();
    }

    @Override
    public void received(Packet packet) {
        for (String address : packet.addresses().values()) {
            AddressUse use = tables.useOf(address);
            boolean isRegular =
                    use != null && use.isReportedBy(packet) && !use.hasOutlivedLoss && !packet.isThroughSecondProxy();
            if (!isRegular && !packet.isStop()) {
                disputed.add(address);
            }
        }
    }

    /** A link of a bundle that reports before the first link looks like a second line. A session whose lease has gone to another line is one. */
    @Override
    public void answered(Packet packet, Answer answer) {
        // A report that is older than a lease time gets no refusal.
        if ((answer.refusesAddress() || packet.delayMillis() > run.isp().shortestLeaseMillis())
                && (packet.bng().profile.sessions() == BngProfile.Sessions.MULTILINK
                        || packet.addresses().values().stream()
                                .flatMap(address -> tables.all().stream()
                                        .filter(use -> use.address.equals(address)
                                                && use.untilMillis > loop.now() - Bng.DRAIN_MILLIS))
                                .anyMatch(use -> use.whyLeaseEnded != null))) {
            disputed.addAll(packet.addresses().values());
        }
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

    /** Asks about the first and last moment of each use, and between them about every minute, or every ten seconds in a disaster. */
    void check() {
        int step = run.model().hasDisasters() ? STEP_MILLIS : 60_000;
        for (AddressUse use : tables.all()) {
            long last = Math.min(use.untilMillis, loop.now()) - 1;
            judged.clear();
            for (long millis = use.fromMillis; millis < last + step; millis += step) {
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
        boolean isNamed = answer.entries().stream().anyMatch(entry -> hasLoginName(entry, use) && hasMac(entry, use));
        if (!isNamed && answer.warnings().isEmpty()) {
            List<String> names = answer.entries().stream()
                    .map(entry ->
                            entry.holder().subscriber() + " " + HexFormat.of().formatHex(entry.mac()))
                    .toList();
            Exemption exemption = null;
            if (answer.entries().stream().anyMatch(entry -> hasReportedIdentity(entry, use, millis))) {
                exemption = Exemption.REPORTED_IDENTITY;
            } else if (hasEndedUnnoticed(use) || mayBeTakenByLateStart(use)) {
                exemption = use.whyLeaseEnded;
            } else if (use.forgottenMillis != 0
                    && millis >= use.forgottenMillis
                    && millis < use.knownMillis
                    && !isLearning
                    && (use.login.bng().profile.sessions() != BngProfile.Sessions.SINGLE
                            || run.model().has(Hazard.DETAIL_FILES)
                            || use.isForgottenAgain)) {
                exemption = Exemption.FORGOTTEN_ADDRESS; // the session that has reported it began later, or seems to
            } else if (millis >= use.forgottenMillis && !isLearning) {
                exemption = use.knownMillis == AddressUse.NEVER
                        ? Exemption.FORGOTTEN_ADDRESS
                        : millis >= use.unprotectedMillis ? use.whyUnprotected : null;
            }
            if (exemption == null
                    && millis >= use.lookalikeLoginMillis
                    && answer.entries().stream().anyMatch(entry -> hasLoginName(entry, use))) {
                exemption = Exemption.LOOKALIKE_LINE; // the history has the other line's MAC address
            }
            report(Kind.HISTORY_WRONG, exemption, use, millis, names);
        } else if (!isNamed) {
            run.trace().reached(Scenario.HISTORY_ONLY_WARNS);
        } else if (!isDisturbed && millis > cluster.clocks.wrongUntilMillis() + STEP_MILLIS) {
            run.trace().reached(Scenario.UNDISTURBED_HISTORY);
            answer.warnings().stream()
                    .map(warning -> warning.doubt())
                    .filter(doubt -> doubt.fromMillis() <= millis - slack && millis + slack < doubt.toMillis())
                    .filter(doubt -> doubt.kind() != Doubt.Kind.MISDATED
                            || !cluster.clocks.isInGapAtStart(use.pool.segment(), millis))
                    .forEach(doubt -> report(Kind.NEEDLESS_WARNING, exemptionOf(doubt, use), use, millis, doubt));
        }
    }

    /** Without Acct-Delay-Time, the previous user's retransmitted Start looks like a new session after an Accounting-On. */
    private boolean mayBeTakenByLateStart(AddressUse use) {
        return use.whyLeaseEnded == Exemption.FALSE_RESTART
                && disputed.contains(use.address)
                && !use.login.bng().profile.delayTime();
    }

    /** True if a Stop has ended the lease before the session's first report, or before its leader knew of an outage. */
    private static boolean hasEndedUnnoticed(AddressUse use) {
        return use.probableEndMillis != 0
                && (use.whyLeaseEnded == Exemption.UNREPORTED_SESSION
                        || (use.whyLeaseEnded == Exemption.MISSED_START
                                && use.probableEndMillis - use.fromMillis < STEP_MILLIS));
    }

    private @Nullable Exemption exemptionOf(Doubt doubt, AddressUse use) {
        boolean mayBeFromTheFuture = doubt.toMillis() != Doubt.OPEN
                && cluster.clocks.wrongUntilMillis()
                        >= lostFromMillisBySegment.getOrDefault(use.pool.segment(), Long.MAX_VALUE);
        return switch (doubt.kind()) {
            case LOST_WRITES, RESTORING -> null;
            case MISDATED -> {
                if (mayBeFromTheFuture || run.model().has(Hazard.WRONG_CLOCKS)) {
                    yield Exemption.WRONG_CLOCK;
                }
                yield run.model().has(Hazard.DETAIL_FILES) ? Exemption.FAULT : null;
            }
            case SUSPECT -> {
                if (mayBeFromTheFuture
                        || wasEndedByLostLogin(doubt, use)
                        || (use.forgottenMillis != 0 && doubt.fromMillis() < use.knownMillis)) {
                    yield Exemption.LOST_WRITES;
                }
                yield disputed.contains(use.address) ? Exemption.FOREIGN_REPORT : use.whyLeaseEnded;
            }
        };
    }

    /** The repair has brought back a suspicion that the forgotten login had ended, and a later report has ended it again. */
    private boolean wasEndedByLostLogin(Doubt doubt, AddressUse use) {
        return use.forgottenMillis != 0
                && doubt.fromMillis() <= use.fromMillis
                && doubt.toMillis() <= Math.min(use.knownMillis, loop.now()) + CLOCK_SLACK_MILLIS;
    }

    private static boolean hasLoginName(HistoryEntry entry, AddressUse use) {
        return entry.holder().subscriber().equalsIgnoreCase(use.login.userName());
    }

    /** The MAC address tells apart the lines of one user name. Its last two octets are the same on all links of a bundle. */
    private static boolean hasMac(HistoryEntry entry, AddressUse use) {
        String mac = use.login.visible().mac();
        return mac.isEmpty()
                || entry.mac().length == 0
                || mac.endsWith(HexFormat.of().formatHex(entry.mac(), 4, 6));
    }

    /** If the login is lost, only the name in the reports remains. */
    private static boolean hasReportedIdentity(HistoryEntry entry, AddressUse use, long millis) {
        String name = entry.holder().subscriber();
        boolean hasName = hasLoginName(entry, use)
                || switch (use.login.bng().profile.userName()) {
                    case AS_LOGIN -> false;
                    case WITHOUT_REALM -> use.login.userName().startsWith(name + "@");
                    case REPLACED -> name.startsWith("wholesale@");
                    case MISSING -> name.startsWith("session:");
                };
        boolean isUnreportedStatic = use.address.equals(use.line.staticAddress()) && millis < use.reportedMillis;
        return hasName && (isUnreportedStatic || hasMac(entry, use));
    }

    private void report(Kind kind, @Nullable Exemption exemption, AddressUse use, long millis, Object answer) {
        if (judged.add(new Verdict.Excuse(kind, exemption))) {
            run.verdict().new Finding(kind, use.line, use.address, millis)
                    .unless(exemption)
                    .report(use.line + " had " + use.address + " as " + use.login.userName() + ", and the history says "
                            + answer);
        }
    }
}
