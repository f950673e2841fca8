package io.nexus.statemachine.audit;

/**
 * A broken invariant found by an audit.
 *
 * @param detail a readable description of the row and the contradiction
 */
public record Violation(Kind kind, String detail) {

    /** The invariant that is broken. */
    public enum Kind {
        /** The rows do not match the digest in their position, so a row was corrupted on disk. */
        DIGEST(Remedy.REPAIR),
        /** The subscriber index lacks an entry for a row, or has an entry without a matching row. */
        INDEX(Remedy.MEND),
        /** A row cannot be decoded or is stored under the wrong key. */
        ROW(Remedy.STOP),
        /** A unit is outside its pool, or an allocation belongs to a sealed or unknown pool. */
        POOL(Remedy.STOP),
        /** Two pools of one address space share addresses. */
        OVERLAP(Remedy.STOP),
        /** A unit that the pool excludes is allocated. */
        WITHHELD(Remedy.STOP),
        /** One holder has two allocations or holds in one pool. */
        OWNER(Remedy.STOP),
        /** A subscriber has more allocations than its pool allows. */
        LIMIT(Remedy.REPORT),
        /**
         * A unit is held by one subscriber but reserved for another, and its lease does not record that it overrides the
         * reservation. Or a claimant has two reservations.
         */
        RESERVATION(Remedy.STOP),
        /** A causal length exceeds what the pool can have issued. */
        CAUSAL_LENGTH(Remedy.STOP),
        /** A pool's counters do not match its rows. */
        COUNTERS(Remedy.STOP),
        /** Two history entries of one unit overlap. */
        HISTORY(Remedy.STOP),
        /** The catalogue contradicts itself. */
        CATALOGUE(Remedy.STOP),
        /** The allocator's in-memory state differs from the rows. */
        ALLOCATOR(Remedy.STOP),
        /** The lease counts of a block do not match the allocations. No allocation depends on them. */
        BLOCK(Remedy.REPORT);

        private final Remedy remedy;

        Kind(Remedy remedy) {
            this.remedy = remedy;
        }

        public Remedy remedy() {
            return remedy;
        }
    }

    /** The response to a violation. */
    public enum Remedy {
        /** The replica is repaired from another node. */
        REPAIR,
        /** The node repairs the index from its own rows. */
        MEND,
        /** The correct state is unknown, so the segment's Raft group stops on this node. */
        STOP,
        /** The violation is only reported, because it cannot cause a wrong allocation. */
        REPORT
    }
}
