package io.nexus.api.client.gateway;

import io.nexus.api.v1.Allocation;

/**
 * The cached state of one address. Immutable.
 *
 * @param instance the pool instance, or 0 if unknown; responses do not include it
 * @param round the number of the snapshot during or after which the entry was last updated
 * @param group the pool group through which the holder last got the address; empty if none or unknown
 * @param isOwn whether an allocate of this gateway created the allocation; otherwise it may belong to another BNG
 * @param answeredNanos when a response last reported the allocation, or 0 if only the watch did
 */
record Row(Allocation allocation, int instance, long round, String group, boolean isOwn, long answeredNanos) {
    Holder holder() {
        return Holder.of(allocation);
    }

    Holder inGroup() {
        return group.isEmpty() ? holder() : holder().in(group);
    }

    /** Merges this incoming entry with the cached entry for the same address. */
    Row with(Row known) {
        Row newer = isNewer(known) ? this : known;
        boolean isSame = holder().equals(known.holder());
        boolean isSameGeneration = compareLives(instance, known.instance) == 0
                && allocation.getGeneration() == known.allocation.getGeneration();
        return new Row(
                newer.allocation,
                newer.instance == 0 ? known.instance : newer.instance,
                round,
                isSame && group.isEmpty() ? known.group : isSame ? group : newer.group,
                isSameGeneration ? isOwn || known.isOwn : newer.isOwn,
                answeredNanos == 0 ? known.answeredNanos : answeredNanos);
    }

    /** Returns true if this allocation is newer than the same holder's allocation of another address. */
    boolean isLater(Row other) {
        int lives = compareLives(instance, other.instance);
        return lives > 0 || (lives == 0 && allocation.getGeneration() > other.allocation.getGeneration());
    }

    private boolean isNewer(Row known) {
        int lives = compareLives(instance, known.instance);
        return lives == 0 ? isNewer(allocation, known.allocation) : lives > 0;
    }

    private static boolean isNewer(Allocation told, Allocation known) {
        if (told.getGeneration() != known.getGeneration()) {
            return told.getGeneration() > known.getGeneration();
        }
        return told.getExpiresAt() == 0 || (known.getExpiresAt() != 0 && told.getExpiresAt() >= known.getExpiresAt());
    }

    /** Compares two pool instances. An unknown instance (0) equals any other. */
    static int compareLives(int one, int other) {
        return one == 0 || other == 0 ? 0 : Integer.compareUnsigned(one, other);
    }
}
