package io.nexus.api.service.lookup;

import io.nexus.api.replication.records.RecordAge;
import io.nexus.api.replication.records.Records;
import io.nexus.api.service.history.HistoryEntry;
import io.nexus.api.service.history.ReservationPeriod;
import io.nexus.api.service.history.UnitReader;
import io.nexus.api.service.history.UnitView;
import io.nexus.crdt.Token;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.Ids;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Prefix;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Answers from this node's own store. Never blocks; futures fail with
 * {@link io.nexus.api.error.ProblemException}: STALE_READ, OWNER_UNREACHABLE (not in the local store and the owner
 * could not be asked), WRITE_LOST (a token of a lost branch), INVALID_FIELD (a token that no owner gave). An empty answer
 * is only given when every owner concerned agreed. What a caller demands holds together: the write, the bound and the
 * owner's word.
 */
public interface Lookups {
    /** A segment without an exact match answers with the next of {@link Ids#spellings} that it has. */
    CompletableFuture<Answer> bySubscriber(
            String subscriber, @Nullable String poolId, Demand demand, long deadlineNanos);

    /**
     * What the subscriber holds in any of these pools, by one read of this node's own store on the calling thread. Nobody is
     * asked: empty where nothing is in memory, or not to be trusted.
     */
    Optional<Answer> atHand(String subscriber, List<String> poolIds);

    /** @param address full-length address or a prefix; finds the allocation that contains it */
    CompletableFuture<Answer> byAddress(String space, Prefix address, Demand demand, long deadlineNanos);

    /** What exactly this subscriber id holds by this node's own store. Nobody is asked, also where nothing is found: it may be behind. */
    CompletableFuture<Answer> known(String subscriber);

    /** The spelling under which to allocate to a subscriber in these pools, by the local replicas. */
    CompletableFuture<String> spellingInUse(String subscriber, List<String> poolIds);

    /** Whether this node believes that it leads the segments of all these pools. No quorum has confirmed that. */
    default boolean leads(List<String> poolIds) {
        return false;
    }

    /**
     * Who had an address at some moment of a time span. Of what the store may not have yet, the owners are waited for; if
     * they cannot be asked, whoever is known here is told, with the store's age, but never that it was nobody.
     */
    CompletableFuture<PastAnswer> past(PastQuestion question, Demand demand, long deadlineNanos);

    /**
     * Waits until this node's copies are as fresh as is demanded, for answers that are read from many rows of them. Fails with
     * STALE_READ too where a copy does not get there.
     *
     * @param segments that will be read, as far as this node knows by now. None: what is asked for is not known here, and may be
     *     elsewhere. The catalogue has to be as fresh in any case; where it is one of them, it says which pools are read, and the
     *     write that is named may be in one that this node has not heard of
     * @return since when copies are level with their owners, by this node's nanoTime: those that had to be compared
     */
    CompletableFuture<Map<Integer, Long>> level(Demand demand, Supplier<Set<Integer>> segments, long deadlineNanos);

    /**
     * Why an address is as it is; no units: no pool has it. Everything that was acknowledged before is taken into account,
     * unless an owner cannot be asked: then it is what this node knows, and its age is told.
     */
    CompletableFuture<Explanation> explain(String space, Prefix address, long deadlineNanos);

    /** What a subscriber has or may come back to, and why; as fresh as that of an address. */
    CompletableFuture<Explanation> explain(String subscriber, long deadlineNanos);

    /** What is reserved in the pool, from this node's own store. */
    CompletableFuture<List<UnitReader.Reservation>> reservations(PoolEntry pool);

    /**
     * @param token at least this write; null: none
     * @param maxStalenessMillis at most this old, in every segment concerned; 0: no bound. What an owner says satisfies
     *     any bound: it was true after the owner was asked
     * @param owner the owner's answer
     */
    record Demand(@Nullable Token token, long maxStalenessMillis, boolean owner) {
        public static final Demand LOCAL = new Demand(null, 0, false);

        /** Not just anything that is found will do. */
        public boolean strict() {
            return token != null || maxStalenessMillis > 0 || owner;
        }

        /** Of an answer that is read there alone: without a write that is elsewhere. */
        public Demand in(int segment) {
            return token == null || token.stream() == segment ? this : new Demand(null, maxStalenessMillis, owner);
        }
    }

    /**
     * Who had an address at some moment of a time span.
     *
     * @param address full-length address, or a prefix inside of what was handed out
     * @param toMillis after fromMillis; a moment of the span is before it
     */
    record PastQuestion(String space, Prefix address, long fromMillis, long toMillis) {}

    /**
     * @param tenures in order of time
     * @param reservations in order of time
     * @param truncated there were more
     */
    record PastAnswer(
            List<HistoryEntry> tenures,
            List<ReservationPeriod> reservations,
            boolean truncated,
            List<AsOf> asOf,
            long knownFromMillis) {}

    /** @param asOf how fresh, for each segment that was read */
    record Explanation(List<UnitView> units, List<AsOf> asOf) {}

    /** @param allocations IPv4 before IPv6, newest first */
    record Answer(List<Allocation> allocations, List<AsOf> asOf) {}

    /**
     * @param stalenessMillis what was read is at most this old now that it is answered; -1: not known since this node
     *     started, or because the copy here is not to be trusted
     * @param records position of the records, which lie in no segment; null: it is a segment's row
     */
    record AsOf(
            int segment,
            int incarnation,
            long seq,
            long stalenessMillis,
            Role role,
            @Nullable String records) {
        public AsOf(int segment, int incarnation, long seq, long stalenessMillis, Role role) {
            this(segment, incarnation, seq, stalenessMillis, role, null);
        }

        /** Of this node's records. To be asked before they are read. */
        public static AsOf of(Records records) {
            RecordAge age = records.age();
            return new AsOf(0, 0, 0, age.stalenessMillis(), Role.REPLICA, age.position());
        }

        /** {@code segment.incarnation.seq}, or that of the records. */
        public String position() {
            return records == null ? segment + "." + incarnation + "." + seq : records;
        }

        /** Of what was read from all of them: at most this old, in milliseconds; -1: not known. */
        public static long stalenessMillis(List<AsOf> all) {
            long worst = 0;
            for (AsOf part : all) {
                if (part.stalenessMillis < 0) {
                    return -1;
                }
                worst = Math.max(worst, part.stalenessMillis);
            }
            return worst;
        }

        /** The positions of all of them, separated by spaces. */
        public static String position(List<AsOf> all) {
            if (all.size() == 1) {
                return all.get(0).position();
            }
            StringBuilder positions = new StringBuilder(16 * all.size());
            for (AsOf part : all) {
                positions.append(positions.isEmpty() ? "" : " ").append(part.position());
            }
            return positions.toString();
        }
    }

    enum Role {
        OWNER,
        MEMBER,
        FOLLOWER,
        /** Of the records, which every node writes. */
        REPLICA;

        private final String text = name().toLowerCase(Locale.ROOT);

        /** As answers say it. */
        public String text() {
            return text;
        }
    }

    /**
     * Runs a task that makes many lookups on a thread for lookups, on which each of them then reads at once: handing each
     * over would cost more than it takes. Throws {@link io.nexus.api.error.ProblemException} OVERLOADED if there is too
     * much to do already.
     */
    void together(Runnable lookups);
}
