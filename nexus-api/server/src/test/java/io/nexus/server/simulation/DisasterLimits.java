package io.nexus.server.simulation;

import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.rows.UnitRow;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The limits of a {@link DisasterSchedule}. A full pool alone is none of them. An address is <em>forgotten</em> if only lost writes show its use.
 * Until a report names it, such an address is protected only for 1.25 requested intervals after the repair, or until the operator ends
 * the wait. If the pool still knows a running session of its BNG, that time counts from the return of the BNG's accounting.
 */
final class DisasterLimits implements Limits {
    /** These end a lease too early. They leave its address suspect, so only a login without another choice may get it. */
    private static final Set<Exemption> EARLY_ENDS = Set.of(
            Exemption.FORGOTTEN_SIBLING, Exemption.MISDATED_REPLAY, Exemption.RELEARNT_NAME, Exemption.UNDATED_BACKLOG);

    private final Run run;
    private final EventLoop loop;
    private final SimulatedCluster cluster;
    private final SessionTables tables;
    private final SpareAddresses spare;
    private final DetailFile detailFile;
    private final IdentityHashMap<Packet, Long> receivedMillis = new IdentityHashMap<>();

    /** The lines whose latest report has conflicted with a restored lease. */
    private final Set<AccessLine> inConflict = new HashSet<>();

    /** When a login last got each address while its pools had no spare one. */
    private final Map<String, Long> lastResortMillis = new HashMap<>();

    private long repairedMillis;
    private long rolledBackMillis;

    DisasterLimits(Run run, SimulatedCluster cluster, Observations seen, DetailFile detailFile) {
        this.detailFile = detailFile;
        this.run = run;
        this.loop = run.loop();
        this.cluster = cluster;
        this.tables = seen.tables();
        this.spare = seen.spare();
    }

    void outageBegan() {
        repairedMillis = AddressUse.NEVER;
    }

    void disksRolledBack() {
        rolledBackMillis = loop.now();
    }

    void outageEnded() {
        repairedMillis = loop.now();
    }

    /**
     * These segments are about to lose their writes since the given time.
     *
     * @param accountingFromMillis when the reports of a BNG reach the cluster again
     */
    void forget(Set<Integer> segments, long sinceMillis, ToLongFunction<Bng> accountingFromMillis) {
        tables.all()
                .forEach(use -> use.isForgottenAgain |= use.forgottenMillis != 0
                        && segments.contains(use.pool.segment())
                        && use.knownMillis >= sinceMillis);
        for (AddressUse use : tables.current()) {
            use.hasOutlivedLoss |= segments.contains(use.pool.segment());
            if (segments.contains(use.pool.segment()) && use.knownMillis >= sinceMillis) {
                Bng bng = use.login.bng();

                use.knownMillis = AddressUse.NEVER;
                use.forgottenMillis = use.forgottenMillis == 0 ? loop.now() : use.forgottenMillis;
                use.protectedUntilMillis =
                        Math.max(loop.now(), isBngKnown(use, sinceMillis) ? accountingFromMillis.applyAsLong(bng) : 0)
                                + shortestIntervalMillis(bng) * 5 / 4;
            }
            if (segments.contains(use.pool.segment()) && use.reportedMillis >= sinceMillis) {
                use.reportedMillis = AddressUse.NEVER;
            }
        }
    }

    /** A pause is no progress for a pool that knows a running session of the BNG. */
    void accountingPauses(Bng bng, long millis) {
        for (AddressUse use : tables.current()) {
            if (use.login.bng().equals(bng)
                    && use.knownMillis == AddressUse.NEVER
                    && use.protectedUntilMillis > loop.now()
                    && isBngKnown(use, loop.now())) {
                use.protectedUntilMillis =
                        Math.max(use.protectedUntilMillis, loop.now() + millis + shortestIntervalMillis(bng));
            }
        }
    }

    private boolean isBngKnown(AddressUse use, long atMillis) {
        return tables.current().stream()
                .anyMatch(other -> other.pool.equals(use.pool)
                        && other.login.bng().equals(use.login.bng())
                        && other.reportedMillis < atMillis);
    }

    private long shortestIntervalMillis(Bng bng) {
        return Math.min(bng.shortestIntervalMillis(), run.isp().shortestLeaseMillis() / 3);
    }

    /** Every node would refuse a new login to a learning pool, so silence only costs the reports that the pool awaits.
     * A BNG that authenticates sessions again has to accept that, and so does a login with the id of its line's earlier session, as a standby would send. */
    @Override
    public void skipsServers(Packet request, Answer failure) {
        if (request.isAccessRequest()
                && !run.model().has(Hazard.REAUTHENTICATION)
                && !request.line().hasHadFaultSince(receivedMillis.get(request) - Bng.DRAIN_MILLIS)
                && failure.refusal() == Reason.SEGMENT_RECOVERING
                && receivedMillis.get(request) > repairedMillis
                && tables.all().stream()
                        .noneMatch(use ->
                                use.line.equals(request.line()) && use.connection.hasHadSession(request.sessionId()))) {
            run.finding(Violation.Kind.SLOW_LEARNING, request.line(), null)
                    .report(request.bng().name() + " withholds its reports, because a new login got no answer");
        }
    }

    void riskAccepted() {
        tables.current()
                .forEach(use -> use.protectedUntilMillis = use.knownMillis == AddressUse.NEVER
                        ? Math.min(use.protectedUntilMillis, loop.now())
                        : use.protectedUntilMillis);
    }

    @Override
    public void received(Packet packet) {
        receivedMillis.putIfAbsent(packet, loop.now());
    }

    @Override
    public void answered(Packet packet, Answer answer) {
        if (packet.isAccessRequest()) {
            answer.addresses().values().forEach(address -> granted(tables.useOf(address), packet));
        } else if (!answer.isTransient() && !packet.isStop()) {
            inConflict.remove(packet.line());
            if (answer.refusesAddress()) {
                inConflict.add(packet.line());
            }
            packet.addresses().values().forEach(address -> reported(tables.useOf(address), packet));
        }
    }

    /** A Stop can end the lease before the node has answered the report that began it. */
    @Override
    public void leaseBegan(Lease lease) {
        Packet cause = loop.cause();
        if (cause != null && !cause.isAccessRequest() && !cause.isStop()) {
            reported(tables.useOf(lease.address), cause);
        } else if (cause != null
                && cause.isAccessRequest()
                && !spare.hasSpareSince(
                        Answer.attributeOf(lease.address), receivedMillis.get(cause), cluster.reservations())) {
            lastResortMillis.put(lease.address, loop.now());
        }
    }

    private void granted(@Nullable AddressUse use, Packet login) {
        if (use != null
                && !use.line.equals(login.line())
                && use.knownMillis >= receivedMillis.get(login)
                && (loop.now() > use.protectedUntilMillis || hasOutlastedRollback(login, use))) {
            use.loseProtection(Exemption.FORGOTTEN_ADDRESS, use.forgottenMillis);
        }
    }

    /** The schedule holds back only new logins after a rollback, so one that a node already had precedes all proof of the loss. */
    private boolean hasOutlastedRollback(Packet login, AddressUse use) {
        return use.forgottenMillis != 0 && receivedMillis.get(login) <= rolledBackMillis;
    }

    private void reported(@Nullable AddressUse use, Packet report) {
        if (use != null && use.isReportedBy(report) && use.knownMillis == AddressUse.NEVER) {
            run.trace().reached(Scenario.FORGOTTEN_ADDRESS_REPORTED);
            use.knownMillis = loop.now();
        }
    }

    @Override
    public @Nullable Exemption ofLeaseEnd(AddressUse use, @Nullable UnitRow row) {
        Packet cause = loop.cause();
        if (use.hasOutlivedLoss && detailFile.isMisdated(cause, cluster.clocks.wrongUntilMillis())) {
            use.loseProtection(Exemption.MISDATED_REPLAY, loop.now());
        }
        boolean hasExpiredAsSuspect = cause == null && row != null && row.suspicion() != null;
        if (hasExpiredAsSuspect
                && detailFile.hasUndatedBacklog()
                && loop.now() - use.login.sentMillis() >= run.isp().shortestLeaseMillis()
                && !use.connection.wasAcknowledgedBefore(loop.now())) {
            use.loseProtection(Exemption.UNDATED_BACKLOG, loop.now());
        }
        boolean isStopOfSibling = cause != null
                && cause.isStop()
                && use.line.equals(cause.line())
                && use.login.bng().profile.sessions() != BngProfile.Sessions.SINGLE;
        return use.hasOutlivedLoss && (isStopOfSibling || hasKnownOnlyServices(use, row))
                ? Exemption.FORGOTTEN_SIBLING
                : use.whyUnprotected;
    }

    @Override
    public @Nullable Exemption ofSilence(Packet report) {
        return report.reliable() && receivedMillis.get(report) > repairedMillis ? null : Exemption.NO_QUORUM;
    }

    @Override
    public @Nullable Exemption ofDuplicate(AddressUse earlier, Connection later) {
        Exemption why = earlier.whyUnprotected;
        if (why != null && EARLY_ENDS.contains(why)) {
            boolean isForced = lastResortMillis.getOrDefault(earlier.address, 0L) >= earlier.unprotectedMillis
                    || earlier.address.equals(later.line().staticAddress());
            if (isForced && earlier.line.user().equals(later.line().user())) {
                return Exemption.SHARED_USER_NAME;
            }
            if (isForced && why != Exemption.UNDATED_BACKLOG) { // a lease that had no Start is withheld
                return why;
            }
        } else if (why != null) {
            return why;
        }
        return seemsToBeRestoredSession(later.line(), later.login(), earlier)
                        || hasIdOfRestoredSession(earlier, later.line())
                ? Exemption.RESTORED_SESSION_ID
                : null;
    }

    /**
     * True if the forgotten session has the BNG, the address and the id of an earlier session of this line. Different MAC addresses
     * must expose that, unless the id also relates several sessions, because the links of a bundle come over different lines.
     */
    private boolean hasIdOfRestoredSession(AddressUse forgotten, AccessLine line) {
        String id = forgotten.login.sessionId();
        return forgotten.forgottenMillis != 0
                && !id.isEmpty()
                && tables.all().stream()
                        .anyMatch(use -> use.line.equals(line)
                                && use.untilMillis <= forgotten.fromMillis
                                && use.address.equals(forgotten.address)
                                && use.login.bng().equals(forgotten.login.bng())
                                && use.connection.hasHadSession(id)
                                && (use.login.bng().profile.sessions() != BngProfile.Sessions.SINGLE
                                        || !VisibleLine.differ(
                                                use.login.visible().mac(),
                                                forgotten.login.visible().mac())));
    }

    /** True if the login has the id and the attributes of a session that had the address before its forgotten user. */
    private boolean seemsToBeRestoredSession(AccessLine line, Login login, AddressUse forgotten) {
        VisibleLine now = login.visible();
        return forgotten.knownMillis > login.sentMillis()
                && !now.sessionId().isEmpty()
                && tables.all().stream()
                        .filter(use -> use.untilMillis != AddressUse.NEVER
                                && use.address.equals(forgotten.address)
                                && use.line.user().equals(line.user()))
                        .map(use -> use.login.visible())
                        .anyMatch(before -> before.bng().equals(now.bng())
                                && before.sessionId().equals(now.sessionId())
                                && before.mac().equals(now.mac())
                                && !before.hasOtherCircuit(now)
                                && (!now.mac().isEmpty()
                                        || !now.circuit().isEmpty()
                                        || before.portId().equals(now.portId())));
    }

    @Override
    public void rejected(AccessLine line, Login login, Answer answer) {
        if (answer.refusal() == Reason.SEGMENT_RECOVERING && login.sentMillis() > repairedMillis) {
            run.trace().reached(Scenario.LOGIN_REFUSED_WHILE_LEARNING);
        }
    }

    @Override
    public @Nullable Exemption ofReauthentication(Connection connection, Login login, Answer answer) {
        if (answer.isFinal() && answer.refusal() == Reason.SEGMENT_RECOVERING) {
            return null; // an Access-Reject ends the session
        }
        boolean isRefusedOrPartial = answer.isTransient()
                || (answer.refusal() == null
                        && connection
                                .addresses()
                                .values()
                                .containsAll(answer.addresses().values()));
        if (login.sentMillis() <= repairedMillis && isRefusedOrPartial) {
            return Exemption.NO_QUORUM;
        }
        for (AddressUse use : tables.usesOf(connection).toList()) {
            if (use.whyUnprotected != null) {
                return use.whyUnprotected;
            }
            if (use.forgottenMillis != 0
                    && (inConflict.contains(use.line)
                            || use.knownMillis
                                    >= login.sentMillis() - run.faults().lagMillisMax())) {
                return Exemption.FORGOTTEN_ADDRESS;
            }
        }
        BngProfile profile = login.bng().profile;
        // Under a slow clock, an adopted lease seems newer than a report from the time of the recovery, and replaces
        // it.
        // A service that has stopped does not show its parent either.
        boolean awaitsNextReport =
                login.sentMillis() < repairedMillis + login.bng().longestIntervalMillis()
                        && tables.usesOf(connection)
                                .anyMatch(use -> use.forgottenMillis != 0
                                        && (use.knownMillis <= repairedMillis
                                                || profile.sessions() == BngProfile.Sessions.SERVICES));
        boolean isKnown = !awaitsNextReport
                && (run.population() != Population.AMBIGUOUS || profile.addresses() != BngProfile.Addresses.NONE)
                && profile.sessionIdInLogin()
                && profile.userName() == BngProfile.UserName.AS_LOGIN
                && !connection.line().hasTakenSecondProxySince(connection.sinceMillis())
                && connection.addresses().size() == run.isp().families();
        return answer.refusal() == Reason.SEGMENT_RECOVERING && !isKnown ? Exemption.UNKNOWN_WHILE_LEARNING : null;
    }

    /** True if the lease has expired as suspect after the Stops of the services from which the pool had learnt it. */
    private boolean hasKnownOnlyServices(AddressUse use, @Nullable UnitRow row) {
        return loop.cause() == null
                && use.forgottenMillis != 0
                && use.login.bng().profile.sessions() != BngProfile.Sessions.SINGLE
                && row != null
                && row.suspicion() != null
                && row.suspicion().lease().usage().sessions().stream()
                        .noneMatch(session -> use.connection.hasSession(session.id()));
    }
}
