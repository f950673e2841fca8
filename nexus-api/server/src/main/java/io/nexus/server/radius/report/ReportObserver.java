package io.nexus.server.radius.report;

import static io.nexus.statemachine.allocator.session.Loops.all;
import static io.nexus.statemachine.allocator.session.Loops.any;

import io.nexus.cluster.error.Problem;
import io.nexus.server.radius.packet.ClassAttribute;
import io.nexus.server.radius.packet.RadiusPacket;
import io.nexus.server.radius.packet.ReportedAddresses;
import io.nexus.server.service.RequestValidator;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.LeaseMatch;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Reason;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Tells the {@link RadiusCounters} what became of one Start, Interim-Update or Stop. Thread-safe; never blocks. */
public final class ReportObserver {
    private final RadiusCounters counters;
    private final Bng bng;
    private final boolean isStop;
    private final boolean isInterimUpdate;
    private final boolean isService;
    private final RadiusPacket packet;

    /** Counts the report. */
    public ReportObserver(RadiusCounters counters, RadiusPacket packet, Bng bng, boolean isStop) {
        this.counters = counters;
        this.bng = bng;
        this.isStop = isStop;
        isInterimUpdate = packet.isInterimUpdate();
        isService = packet.isServiceSession();
        this.packet = packet;
        counters.reported(bng, isInterimUpdate);
        counters.allocators().reported(bng, packet.isCopy(), !isStop && !isInterimUpdate && !isService);
    }

    /** Notes an address that none of the caller's pools contains. */
    public void uncovered(String space, ReportedAddresses.Entry entry) {
        if (!isStop) {
            counters.uncovered(bng, RequestValidator.space(space), entry.attribute(), entry.prefix());
        }
    }

    /** Notes a prefix with too many units to lease each, so that a conflict in the rest would go unnoticed. */
    public void tooWide(PoolSpec pool, Prefix reported) {
        if (!isStop) {
            counters.unrecorded(
                    bng,
                    "The BNG sends accounting for " + reported + ", but pool " + pool.id() + " allocates /"
                            + pool.unitLength() + ". Exclude the prefix from the pool.");
        }
    }

    /**
     * Notes the outcome in one pool.
     *
     * @param named the packet's addresses that the pool contains
     * @param isOutdated the packet is older than a lease time, so it gets no new lease
     */
    public void applied(PoolEntry entry, List<Prefix> named, boolean isOutdated, Outcome.Reported outcome) {
        PoolSpec pool = entry.spec();
        outcome.conflicts().forEach(conflict -> counters.conflict(pool.id(), conflict));
        if (isStop || (outcome.isLate() && outcome.matches().isEmpty())) {
            return;
        }
        if (showsOldAllocator(pool, outcome.matches())) {
            // The session of an Interim-Update began at an unknown time, which must precede every login.
            long ageMillis =
                    isInterimUpdate ? Long.MAX_VALUE : TimeUnit.SECONDS.toMillis(packet.integer("Acct-Delay-Time"));
            named.forEach(address -> counters.allocators().drawnByOldAllocator(bng, entry, address, ageMillis));
        }
        if (isOutdated && outcome.matches().size() < countUnits(pool, named)) {
            counters.unrecorded(bng, "The Acct-Delay-Time exceeds the ttl of pool " + pool.id() + ".");
        }
    }

    private static long countUnits(PoolSpec pool, List<Prefix> named) {
        return named.stream()
                .filter(prefix -> prefix.length() == pool.unitLength())
                .distinct()
                .count();
    }

    /** A running session may be older than the division of its pool, so it counts only in an undivided pool. */
    private boolean showsOldAllocator(PoolSpec pool, List<LeaseMatch> matches) {
        return packet.isCopy()
                && !isService
                && (!isInterimUpdate || pool.options().sharedRange() == null)
                && matches.stream().allMatch(match -> match.isFirstReport() && match.login() == 0);
    }

    /** Notes the outcomes in all pools. A session that only adds a second address family was known before. */
    public void delivered(List<Outcome.Reported> outcomes) {
        if (isInterimUpdate
                && !isService
                && all(outcomes, outcome -> all(outcome.matches(), LeaseMatch::isFirstReport))
                && any(outcomes, outcome -> !outcome.matches().isEmpty())) {
            counters.firstSeenInInterim(bng);
        }
    }

    /** Notes which recommended attributes the report lacks. */
    public void parsed(ReportedAddresses addresses, ClassAttribute classAttribute) {
        if (!isService) {
            counters.missingAttributes().checkReport(bng, packet, addresses, classAttribute);
        }
    }

    /** Notes a failure, unless it is a conflict, which {@link #applied} has noted. */
    public void failed(Problem problem) {
        if (problem.reason() != Reason.ADDRESS_TAKEN) {
            counters.unrecorded(bng, problem.message());
        }
    }
}
