package io.nexus.statemachine.model;

/**
 * The lease policy of a pool: the rules for allocating and reclaiming its addresses. A change applies to later
 * allocations and releases; periods that have already started keep their end time.
 *
 * @param policy selects the next free unit
 * @param holdPolicy whether another subscriber may get an address that is on hold
 * @param holdSeconds the time for which a released address is held for its last holder; 0 disables the hold
 * @param quarantineSeconds the further time before a new subscriber may get the address; its last holder may still
 *     return
 * @param declineSeconds the time for which a declined address is not allocated
 * @param offerSeconds the lifetime of an offer that specifies none; at least 1
 * @param subscriberLimit the maximum concurrent allocations per subscriber in the pool, across all DUIDs; 0 for no
 *     limit
 * @param historySeconds the retention time of address history; 0 disables history
 * @param draining whether the pool refuses new allocations; existing ones can still be renewed
 * @param thresholds the utilization levels that trigger notifications
 */
public record PoolTerms(
        AllocPolicy policy,
        HoldPolicy holdPolicy,
        long holdSeconds,
        long quarantineSeconds,
        long declineSeconds,
        long offerSeconds,
        int subscriberLimit,
        long historySeconds,
        boolean draining,
        Thresholds thresholds) {
    /** A soft hold of one hour, no quarantine, declines for one day, offers for one minute, and 180 days of history. */
    public static final PoolTerms DEFAULT = new PoolTerms(
            AllocPolicy.ROTATE, HoldPolicy.SOFT, 3_600, 0, 86_400, 60, 0, 15_552_000, false, Thresholds.NONE);

    public PoolTerms {
        if (holdSeconds < 0 || quarantineSeconds < 0 || declineSeconds < 0 || offerSeconds < 1) {
            throw new IllegalArgumentException("The hold, quarantine, decline or offer time of a pool is out of range");
        }
        if (subscriberLimit < 0 || historySeconds < 0) {
            throw new IllegalArgumentException("The subscriber limit or history retention of a pool is negative");
        }
    }
}
