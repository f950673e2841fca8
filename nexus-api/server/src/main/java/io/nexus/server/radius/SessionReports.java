package io.nexus.server.radius;

import static io.nexus.statemachine.allocator.session.Loops.any;

import io.nexus.cluster.common.concurrent.Futures;
import io.nexus.cluster.error.Problem;
import io.nexus.cluster.error.Problems;
import io.nexus.server.radius.packet.AttributeText;
import io.nexus.server.radius.packet.ClassAttribute;
import io.nexus.server.radius.packet.PacketIdentity;
import io.nexus.server.radius.packet.RadiusPacket;
import io.nexus.server.radius.packet.ReportedAddresses;
import io.nexus.server.radius.packet.Subscriber;
import io.nexus.server.radius.plan.LoginNumbers;
import io.nexus.server.radius.plan.NamedLeases;
import io.nexus.server.radius.plan.ReportPlan;
import io.nexus.server.radius.report.RadiusCounters;
import io.nexus.server.radius.report.ReportObserver;
import io.nexus.server.radius.session.RadiusSessions;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.allocation.LineLeaseService;
import io.nexus.server.service.lookup.LookupService;
import io.nexus.server.service.pool.PoolService;
import io.nexus.server.service.read.StoredUnit;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Family;
import io.nexus.statemachine.model.Ids;
import io.nexus.statemachine.model.LeaseMatch;
import io.nexus.statemachine.model.ReportTiming;
import io.nexus.statemachine.model.SessionReport;
import io.nexus.statemachine.model.SessionReport.Flag;
import io.nexus.statemachine.model.SessionRuleLevel;
import io.nexus.statemachine.model.TrafficCounters;
import io.nexus.statemachine.rows.AllocationRow;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Turns a Start, Interim-Update or Stop into a {@link SessionReport}, has a {@link ReportDelivery} take it to the pools, and
 * updates the session record. The pools' leaders decide what the report does. Thread-safe, never blocks.
 */
final class SessionReports {
    private static final long MILLIS_PER_SECOND = 1_000;
    /** RADIUS integers have 32 bits. */
    private static final long INTEGER_MAX = 0xffff_ffffL;

    private final LineLeaseService leases;
    private final LookupService lookups;
    private final PoolService pools;
    private final RadiusSessions records;
    private final RadiusCounters counters;
    private final DroppedReports dropped;
    private final ClassAudit audit;

    SessionReports(
            LineLeaseService leases,
            LookupService lookups,
            PoolService pools,
            RadiusSessions records,
            RadiusCounters counters,
            DroppedReports dropped) {
        this.dropped = dropped;
        this.counters = counters;
        this.leases = leases;
        this.lookups = lookups;
        this.pools = pools;
        this.records = records;
        this.audit = new ClassAudit(leases, records::nowMillis);
    }

    /** Handles a packet whose addresses lie in the given address space. */
    CompletableFuture<Void> report(RadiusPacket packet, boolean isStop, String space, CallContext context) {
        PacketIdentity identity = PacketIdentity.of(packet);
        ReportObserver observer = new ReportObserver(counters, packet, identity.bng(), isStop);
        return Futures.guarded(() -> deliver(packet, identity, isStop, space, observer, context))
                .whenComplete((done, thrown) -> {
                    if (thrown != null) {
                        observer.failed(Problems.of(thrown));
                    }
                });
    }

    private CompletableFuture<Void> deliver(
            RadiusPacket packet,
            PacketIdentity identity,
            boolean isStop,
            String space,
            ReportObserver observer,
            CallContext context) {
        ReportedAddresses addresses = ReportedAddresses.of(packet);
        ClassAttribute classAttribute = ClassAttribute.in(packet);
        observer.parsed(addresses, classAttribute);
        ReportTiming timing = timing(packet, identity);
        String nameProblem = Ids.subscriberProblem(packet.subscriber());
        boolean isNamed = nameProblem == null;
        if (nameProblem != null
                && addresses.entries().isEmpty()
                && classAttribute.leases().isEmpty()) {
            packet.requireSubscriber();
            throw Problem.field("subscriber_id", "%s", nameProblem).exception();
        }
        CompletableFuture<Subscriber> found = isNamed
                ? Subscriber.find(
                        leases,
                        packet.subscriber(),
                        identity.keys(classAttribute.login()),
                        unit -> identity.isListedIn(unit.lineLease()),
                        context)
                : CompletableFuture.completedFuture(Subscriber.UNNAMED);
        Function<Subscriber, CompletableFuture<Boolean>> recorded = subscriber -> {
            if (!isStop && skipsSessionRecord(subscriber, identity, addresses)) {
                // The replica may lag, so the report carries the answer that never ends a lease early.
                return CompletableFuture.completedFuture(true);
            }
            return isNamed ? records.showsOtherSession(packet, context) : CompletableFuture.completedFuture(false);
        };
        CompletableFuture<Subscriber> audited = found.thenCompose(
                subscriber -> audit.check(classAttribute, subscriber, context).thenApply(checked -> subscriber));
        return audited.thenCompose(subscriber -> recorded.apply(subscriber).thenCompose(showsOtherSession -> {
            Set<Flag> flags = flags(packet, isStop, addresses, subscriber, showsOtherSession);
            SessionReport report = report(packet, identity, flags, subscriber, classAttribute, timing);
            ReportPlan.Packet delivered = new ReportPlan.Packet(
                    report,
                    match -> LoginNumbers.hadSessionId(match, identity),
                    addresses,
                    classAttribute,
                    seconds(packet, "Acct-Delay-Time"),
                    seconds(packet, "Acct-Session-Time"));
            ReportPlan plan = new ReportPlan(delivered, context.directory());
            NamedLeases named = new NamedLeases(delivered, subscriber, space, pools, observer::tooWide, context);
            return new ReportDelivery(leases, lookups, pools, records, dropped, plan, named, observer, context)
                    .deliver(subscriber, space)
                    .thenCompose(outcomes -> finish(
                            packet,
                            identity,
                            report,
                            outcomes,
                            showsOtherSession,
                            !timing.counters().isNone()
                                    && !hasPermanentLease(subscriber)
                                    && !identity.sessionId().isEmpty()
                                    && skipsSessionRecord(subscriber, identity, addresses),
                            context));
        }));
    }

    /** Returns the report's timing, which also tells the leader which rules to apply. */
    private ReportTiming timing(RadiusPacket packet, PacketIdentity identity) {
        String verbatimId = AttributeText.isVerbatim(identity.sessionId()) ? identity.sessionId() : "";
        String path = AttributeText.abbreviate(packet.text(RadiusPacket.PATH), ReportTiming.PATH_BYTES_MAX);
        return packet.timing(records.nowMillis())
                .atLevel(SessionRuleLevel.NEWEST)
                .withNames(packet.sentNames().without(verbatimId, ""))
                .via(path, packet.isCopy())
                .withCounters(
                        packet.isInterimUpdate() && leases.storesCounters()
                                ? records.counters(packet)
                                : TrafficCounters.NONE);
    }

    /**
     * Returns whether the subscriber has a lease for each address, and all leases list the session. Its Start or Interim-Update
     * then needs no session record, which only decides whether a report replaces an {@code INHERITED} placeholder.
     */
    private static boolean skipsSessionRecord(
            Subscriber subscriber, PacketIdentity identity, ReportedAddresses addresses) {
        List<StoredUnit> held = subscriber.leases();
        return !subscriber.isCrowded()
                && !held.isEmpty()
                && held.size()
                        >= addresses.entries().size() + addresses.routes().size()
                && !any(
                        held,
                        unit -> !identity.isListedIn(unit.lineLease()) || mayHaveUnrecordedSession(unit.lineLease()));
    }

    /** Only the end of a lease copies its counters to the record. A permanent lease drops a silent session with its counters, and stays. */
    private static boolean hasPermanentLease(Subscriber subscriber) {
        return any(
                subscriber.units(),
                unit -> unit.row() instanceof AllocationRow lease && lease.type() == AllocType.PERMANENT);
    }

    private static boolean mayHaveUnrecordedSession(@Nullable AllocationRow lease) {
        return lease == null
                || lease.usage().binding() == null
                || any(lease.usage().sessions(), session -> session.state() == AccountingSession.State.INHERITED);
    }

    /** SR OS marks its services, and otherwise names a queue instance in Acct-Multi-Session-Id, which is no parent session. */
    private static String parentId(RadiusPacket packet) {
        boolean isQueue = !packet.text("Alc-Client-Hardware-Addr").isEmpty()
                && !packet.isServiceSession()
                && packet.integer("Acct-Link-Count") == 0;
        return isQueue ? "" : packet.parentSessionId();
    }

    private static Set<Flag> flags(
            RadiusPacket packet,
            boolean isStop,
            ReportedAddresses addresses,
            Subscriber subscriber,
            boolean showsOtherSession) {
        Set<Flag> flags = EnumSet.noneOf(Flag.class);
        if (isStop) {
            flags.add(Flag.STOP);
        }
        if (packet.isServiceSession()) {
            flags.add(Flag.SERVICE);
        }
        if (addresses.isOnlyIpv6()) {
            flags.add(Flag.ONLY_IPV6);
        }
        if (showsOtherSession
                || (addresses.isOnlyIpv6()
                        && (subscriber.isCrowded() || any(subscriber.leases(), SessionReports::isIpv4)))) {
            flags.add(Flag.HAS_SIBLINGS);
        }
        return flags;
    }

    private SessionReport report(
            RadiusPacket packet,
            PacketIdentity identity,
            Set<Flag> flags,
            Subscriber subscriber,
            ClassAttribute classAttribute,
            ReportTiming timing) {
        long ageSeconds = seconds(packet, "Acct-Delay-Time") + seconds(packet, "Acct-Session-Time");
        long startMillis = packet.receivedMillis(records.nowMillis()) - ageSeconds * MILLIS_PER_SECOND;
        String sessionId = identity.sessionId();
        return new SessionReport(
                flags,
                subscriber.id(),
                identity.bng(),
                identity.line(),
                identity.attachment(),
                sessionId,
                PacketIdentity.sessionId(parentId(packet)),
                classAttribute.login(),
                (int) Math.min(packet.integer("Acct-Link-Count"), Integer.MAX_VALUE),
                Math.max(0, startMillis),
                sessionId.isEmpty() ? 0 : identity.hashAtBng(sessionId, packet.subscriber(), identity.mac()),
                timing);
    }

    /** Updates the session record, and fails with the first refusal. */
    private CompletableFuture<Void> finish(
            RadiusPacket packet,
            PacketIdentity identity,
            SessionReport report,
            List<Outcome.Reported> outcomes,
            boolean showsOtherSession,
            boolean isListedWithCounters,
            CallContext context) {
        for (Outcome.Reported outcome : outcomes) {
            Outcome.Rejected refusal = outcome.refusal();
            if (refusal != null) {
                throw new Problem(refusal.reason(), refusal.detail(), refusal.field(), null).exception();
            }
        }
        List<LeaseMatch> matches = ReportSender.matchesOf(outcomes);
        String holder = matches.isEmpty() ? report.subscriber() : matches.get(0).subscriber();
        if (holder.isEmpty() || (matches.isEmpty() && any(outcomes, Outcome.Reported::isLate))) {
            return CompletableFuture.completedFuture(null);
        }
        RadiusPacket recorded = holder.equals(report.subscriber())
                ? packet
                : new RadiusPacket(packet.attributes(), holder, packet.bngId(), packet.receivedSeconds());
        if (!report.is(Flag.STOP)) {
            return report.is(Flag.SERVICE)
                    ? CompletableFuture.completedFuture(null)
                    : records.reported(
                            recorded,
                            identity,
                            isListedWithCounters && !matches.isEmpty() && holder.equals(report.subscriber()),
                            context);
        }
        boolean isOffline =
                matches.isEmpty() ? !showsOtherSession && !report.is(Flag.SERVICE) : !any(matches, LeaseMatch::isInUse);
        return isOffline ? records.loggedOut(recorded, identity, context) : CompletableFuture.completedFuture(null);
    }

    private static long seconds(RadiusPacket packet, String attribute) {
        return Math.min(packet.integer(attribute), INTEGER_MAX);
    }

    private static boolean isIpv4(StoredUnit unit) {
        return unit.pool().spec().cidr().family() == Family.IPV4;
    }
}
