package io.nexus.crdt;

import java.util.ArrayList;
import java.util.List;

/**
 * The fork table of one stream. It lists every incarnation after the first, oldest first, with the last seq of the
 * older history that the incarnation kept. Immutable.
 *
 * <p>An incarnation's writes are valid up to the smallest fork point of all later incarnations. Validity is checked for
 * positions and tokens, never for single rows, because taking the larger version first and filtering afterwards is not
 * associative.
 */
public record Branches(List<Branch> forks) {
    /** The table of a stream that has never forked. */
    public static final Branches NONE = new Branches(List.of());

    /** The only incarnation that does not begin with a fork. */
    private static final int FIRST_INCARNATION = 1;

    /**
     * An incarnation that began with a fork.
     *
     * @param nonce a random value; the same incarnation with a different nonce indicates an undetected fork
     * @param forkSeq the last seq kept from the older history; the incarnation's first change set has the next seq
     */
    public record Branch(int incarnation, long nonce, long forkSeq) {
        public Branch {
            if (incarnation < 1 || forkSeq < 0) {
                throw new IllegalArgumentException("invalid fork: incarnation " + incarnation + " at seq " + forkSeq);
            }
        }
    }

    /** Whether a store contains the write that a consistency token identifies. */
    public enum Coverage {
        /** The write is in the store. */
        SATISFIED,
        /** The store is behind the write, or its fork table cannot decide yet. */
        NOT_YET,
        /** The write was on an abandoned branch and is permanently lost. */
        LOST
    }

    public Branches {
        forks = List.copyOf(forks);
        for (int i = 1; i < forks.size(); i++) {
            if (forks.get(i).incarnation <= forks.get(i - 1).incarnation) {
                throw new IllegalArgumentException(
                        "the incarnations in the fork table are not in ascending order: " + forks);
            }
        }
    }

    /** Returns this table with one more incarnation, which must be newer than all incarnations in it. */
    public Branches with(Branch next) {
        List<Branch> longer = new ArrayList<>(forks);
        longer.add(next);
        return new Branches(longer);
    }

    /** Returns the newest incarnation that began with a fork, or 0 if the stream has never forked. */
    public int newest() {
        return forks.isEmpty() ? 0 : forks.get(forks.size() - 1).incarnation;
    }

    /** Returns the last valid seq of an incarnation: {@link Long#MAX_VALUE} for the newest, -1 for an abandoned one. */
    public long validUpTo(int incarnation) {
        boolean isAbandoned = incarnation > FIRST_INCARNATION
                && incarnation < newest()
                && forks.stream().noneMatch(fork -> fork.incarnation == incarnation);
        return isAbandoned ? -1 : smallestForkAfter(incarnation);
    }

    private long smallestForkAfter(int incarnation) {
        return forks.stream()
                .filter(fork -> fork.incarnation > incarnation)
                .mapToLong(Branch::forkSeq)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /** Returns true if the change set that the incarnation wrote at this seq is part of the stream's history. */
    public boolean valid(int incarnation, long seq) {
        return seq <= validUpTo(incarnation);
    }

    /** Returns true if, according to this table, a replica at the cursor contains no abandoned writes. */
    public boolean keeps(Cursor replica) {
        return (replica.incarnation() > newest() || isOnKnownBranch(replica))
                && valid(replica.incarnation(), replica.seq());
    }

    private boolean isOnKnownBranch(Cursor replica) {
        return replica.incarnation() <= FIRST_INCARNATION || containsFork(replica);
    }

    /**
     * Returns true if, according to this table, the history at {@code older} is a prefix of the history at
     * {@code newer}. The older replica can then catch up by applying change sets.
     */
    public boolean leads(Cursor older, Cursor newer) {
        boolean onPath = older.incarnation() == newer.incarnation()
                ? older.nonce() == newer.nonce()
                : older.incarnation() < newer.incarnation() && containsFork(newer) && isBeforeAllForks(older, newer);
        return older.stream() == newer.stream() && onPath && older.seq() <= newer.seq();
    }

    /** Checks whether a store at {@code current} with this table contains the token's write. */
    public Coverage covers(Token token, Position current) {
        if (token.stream() != current.stream()) {
            throw new IllegalArgumentException(
                    "token of stream " + token.stream() + " was checked against stream " + current.stream());
        }
        if (!valid(token.incarnation(), token.seq())) {
            return Coverage.LOST;
        }
        boolean decidable = token.incarnation() == current.incarnation()
                || (token.incarnation() < current.incarnation() && containsFork(Cursor.at(current)));
        return decidable && current.seq() >= token.seq() ? Coverage.SATISFIED : Coverage.NOT_YET;
    }

    /** Returns true if the table contains the fork with which the cursor's incarnation began. */
    private boolean containsFork(Cursor cursor) {
        return forks.stream()
                .anyMatch(fork -> fork.incarnation == cursor.incarnation() && fork.nonce == cursor.nonce());
    }

    private boolean isBeforeAllForks(Cursor older, Cursor newer) {
        return isOnKnownBranch(older)
                && forks.stream()
                        .filter(fork ->
                                fork.incarnation > older.incarnation() && fork.incarnation <= newer.incarnation())
                        .allMatch(fork -> older.seq() <= fork.forkSeq);
    }
}
