package io.nexus.api.replication.records;

import io.nexus.api.error.Problem;
import io.nexus.api.error.ProblemException;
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
 * How old this node's records are at most, and whether one that is not among them may be said not to exist.
 *
 * <p><b>Age.</b> Every other member is asked all the time what it has. When that is here too, this copy has everything that
 * the member had answered for when it was asked. The oldest of these moments counts: whoever cannot be asked may be writing.
 * For members that this node has not heard of stands the age of its roster. All are differences on this node's own monotonic
 * clock: no two clocks have to agree.
 *
 * <p><b>Completeness.</b> A copy is complete when it has what a complete one has, or what all others have. Of that the disk
 * keeps that it was so once: such a copy is complete after a start also when the others cannot be asked, because both sides
 * of a partition answer. A copy that never was is not.
 *
 * <p>Written by the writer thread; what is public may be asked from any.
 */
public final class RecordFreshness {
    /** While this copy is behind, so many answers of a member are remembered; the oldest ones are reached first. */
    private static final int PENDING_MAX = 8;

    private static final Duration RETRY_AFTER = Duration.ofSeconds(1);
    private static final long MILLI = TimeUnit.MILLISECONDS.toNanos(1);

    private final Map<String, Member> members = new TreeMap<>();
    private @Nullable Long rosterNanos;
    private volatile @Nullable Age age;
    private volatile boolean complete;

    /** @param alone there is nobody else who could have written */
    private record Age(long asOfNanos, boolean alone) {}

    /** @param askedNanos before the question was sent */
    private record Answer(VersionVector vector, boolean complete, long askedNanos) {}

    private static final class Member {
        final List<Answer> pending = new ArrayList<>();
        /** All that it had at this moment is here. */
        @Nullable
        Long asOfNanos;

        boolean reached;
        boolean reachedComplete;
        boolean missed;

        Member(@Nullable Long asOfNanos) {
            this.asOfNanos = asOfNanos;
        }

        void settle(VersionVector here) {
            // From the newest on: a member whose disk was set back may never have again what it said before.
            for (int i = pending.size() - 1; i >= 0; i--) {
                Answer answer = pending.get(i);
                if (here.covers(answer.vector)) {
                    asOfNanos = answer.askedNanos;
                    reached = true;
                    reachedComplete |= answer.complete;
                    pending.subList(0, i + 1).clear();
                    return;
                }
            }
        }
    }

    /**
     * To be called a few times a second.
     *
     * @param others all members but this node
     * @param rosterNanos as of when these were all; null: not known
     */
    void roster(Set<String> others, @Nullable Long rosterNanos) {
        members.keySet().retainAll(others);
        // Who was not there the last time came after it, and wrote nothing before.
        others.forEach(other -> members.computeIfAbsent(other, id -> new Member(this.rosterNanos)));
        this.rosterNanos = rosterNanos == null ? this.rosterNanos : rosterNanos;
    }

    /**
     * A member said what it has.
     *
     * @param isComplete by its own word
     */
    void answered(String peer, VersionVector vector, boolean isComplete, long askedNanos) {
        Member member = members.get(peer);
        if (member != null) {
            if (member.pending.size() == PENDING_MAX) {
                member.pending.remove(PENDING_MAX - 1);
            }
            member.pending.add(new Answer(vector, isComplete, askedNanos));
        }
    }

    /** A member does not answer, or what it has cannot be taken. */
    void missed(String peer) {
        Member member = members.get(peer);
        if (member != null) {
            member.missed = true;
        }
    }

    /**
     * To be called when writes have come in.
     *
     * @param here all writes of this copy
     * @param wasComplete by what the disk says
     */
    void settle(VersionVector here, boolean wasComplete) {
        Collection<Member> all = members.values();
        all.forEach(member -> member.settle(here));
        age = oldest();
        complete |= all.stream().anyMatch(member -> member.reachedComplete)
                || all.stream().allMatch(member -> member.reached || (wasComplete && member.missed));
    }

    private @Nullable Age oldest() {
        Long oldest = rosterNanos;
        for (Member member : members.values()) {
            Long asOf = member.asOfNanos;
            if (oldest == null || asOf == null) {
                return null;
            }
            oldest = asOf - oldest < 0 ? asOf : oldest;
        }
        return oldest == null ? null : new Age(oldest, members.isEmpty());
    }

    /** In milliseconds, rounded up; -1 until every member was caught up with once since this node started. */
    public long stalenessMillis() {
        Age known = age;
        if (known == null) {
            return -1;
        }
        long nanos = known.alone ? 0 : Math.max(0, System.nanoTime() - known.asOfNanos);
        return (nanos + MILLI - 1) / MILLI;
    }

    /** Stays so until this node ends: afterwards its records are old at most, see {@link #stalenessMillis}. */
    public boolean complete() {
        return complete;
    }

    /** To be called before a record is said not to exist; throws {@link ProblemException} until {@link #complete}. */
    public void requireComplete() {
        if (!complete) {
            throw Problem.retry(
                            Reason.NODE_STARTING,
                            RETRY_AFTER,
                            "the others' records have not all arrived on this node: try again, or ask another node")
                    .exception();
        }
    }
}
