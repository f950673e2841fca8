package io.nexus.cluster.replication.records;

import io.nexus.cluster.error.Problem;
import io.nexus.cluster.error.ProblemException;
import io.nexus.crdt.records.VersionVector;
import io.nexus.statemachine.model.Reason;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Tracks an upper bound on the staleness of the local records, and whether a missing record may be reported as
 * nonexistent.
 *
 * <p><b>Staleness.</b> This node continually probes every other member for its version vector. Once the local replica
 * covers a response, it contains every write that the member had acknowledged when the probe was sent. The oldest such
 * time over all members is the bound, because an unreachable member may still accept writes. The age of the membership
 * list accounts for members that this node does not know yet. All times come from the local monotonic clock, so no two
 * clocks need to agree.
 *
 * <p><b>Completeness.</b> The replica is complete once it has caught up with a complete replica, or with all other
 * replicas. That fact is persisted. After a restart, a replica that was once complete is complete again even if the
 * others are unreachable, because both sides of a partition must serve. A replica that was never complete has to wait
 * for them.
 *
 * <p>Only the writer thread updates this class. The public methods may be called from any thread.
 */
public final class RecordFreshness {
    /**
     * The responses kept per member while the local replica is behind. When the list is full the newest is replaced,
     * because the oldest are caught up with first.
     */
    private static final int MAX_PENDING_RESPONSES = 8;

    private static final Duration RETRY_AFTER = Duration.ofSeconds(1);
    private static final long NANOS_PER_MILLI = TimeUnit.MILLISECONDS.toNanos(1);

    private final Map<String, Member> members = new TreeMap<>();
    private @Nullable Long membershipAsOfNanos;
    private volatile @Nullable Age age;
    private volatile boolean complete;

    /** The time as of which the replica is up to date. {@code alone} means that the cluster has no other member. */
    private record Age(long asOfNanos, boolean alone) {}

    /** A response to a probe. {@code probeSentNanos} was taken before the probe was sent. */
    private record ProbeResponse(VersionVector vector, boolean complete, long probeSentNanos) {}

    private static final class Member {
        final List<ProbeResponse> pending = new ArrayList<>();
        /** The local replica contains every write that the member had at this time. */
        @Nullable
        Long asOfNanos;

        boolean caughtUp;
        boolean caughtUpWithComplete;
        boolean unavailable;

        Member(@Nullable Long asOfNanos) {
            this.asOfNanos = asOfNanos;
        }

        void update(VersionVector localVector) {
            // Check the newest first: if the member's disk was rolled back, an older response may never be covered.
            for (int i = pending.size() - 1; i >= 0; i--) {
                ProbeResponse response = pending.get(i);
                if (localVector.covers(response.vector)) {
                    asOfNanos = response.probeSentNanos;
                    caughtUp = true;
                    caughtUpWithComplete |= response.complete;
                    pending.subList(0, i + 1).clear();
                    return;
                }
            }
        }
    }

    /**
     * Updates the set of members. Must be called a few times a second.
     *
     * @param others all members except this node
     * @param membershipAsOfNanos the time as of which that set was complete, or null if it is unknown
     */
    void updateMembers(Set<String> others, @Nullable Long membershipAsOfNanos) {
        members.keySet().retainAll(others);
        // A new member joined after the previous membership list was current, so it has no writes from before then.
        others.forEach(other -> members.computeIfAbsent(other, id -> new Member(this.membershipAsOfNanos)));
        this.membershipAsOfNanos = membershipAsOfNanos == null ? this.membershipAsOfNanos : membershipAsOfNanos;
    }

    /**
     * Records a member's response to a probe.
     *
     * @param isComplete whether the member considers its own replica complete
     */
    void onProbeResponse(String peer, VersionVector vector, boolean isComplete, long probeSentNanos) {
        Member member = members.get(peer);
        if (member != null) {
            if (member.pending.size() == MAX_PENDING_RESPONSES) {
                member.pending.remove(MAX_PENDING_RESPONSES - 1);
            }
            member.pending.add(new ProbeResponse(vector, isComplete, probeSentNanos));
        }
    }

    /** Records that a member does not respond, or that its writes cannot be applied. */
    void markUnavailable(String peer) {
        Member member = members.get(peer);
        if (member != null) {
            member.unavailable = true;
        }
    }

    /**
     * Recomputes staleness and completeness. Call it after writes have arrived.
     *
     * @param localVector the version vector of the local replica
     * @param wasComplete the persisted flag that the replica was complete before
     */
    void update(VersionVector localVector, boolean wasComplete) {
        Collection<Member> all = members.values();
        all.forEach(member -> member.update(localVector));
        age = oldest();
        complete |= all.stream().anyMatch(member -> member.caughtUpWithComplete)
                || all.stream().allMatch(member -> member.caughtUp || (wasComplete && member.unavailable));
    }

    private @Nullable Age oldest() {
        Long oldest = membershipAsOfNanos;
        for (Member member : members.values()) {
            Long asOf = member.asOfNanos;
            if (oldest == null || asOf == null) {
                return null;
            }
            oldest = asOf - oldest < 0 ? asOf : oldest;
        }
        return oldest == null ? null : new Age(oldest, members.isEmpty());
    }

    /** Returns the bound, rounded up, or -1 until this node has caught up with every member once since it started. */
    public long stalenessMillis() {
        Age known = age;
        if (known == null) {
            return -1;
        }
        long nanos = known.alone ? 0 : Math.max(0, System.nanoTime() - known.asOfNanos);
        return (nanos + NANOS_PER_MILLI - 1) / NANOS_PER_MILLI;
    }

    /** Returns true once the replica is complete. It then stays complete, although it may become stale. */
    public boolean complete() {
        return complete;
    }

    /**
     * Throws {@link ProblemException} until the replica is {@link #complete}. Call it before reporting a record as
     * missing.
     */
    public void requireComplete() {
        if (!complete) {
            throw Problem.retry(
                            Reason.NODE_STARTING,
                            RETRY_AFTER,
                            "This node has not received all records from the other nodes yet. Retry, or use another node.")
                    .exception();
        }
    }
}
