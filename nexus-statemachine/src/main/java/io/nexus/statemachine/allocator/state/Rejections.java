package io.nexus.statemachine.allocator.state;

import io.nexus.statemachine.command.LearningCommand;
import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.command.SyncCommand;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.AddressRange;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.model.SplitMarks;
import io.nexus.statemachine.rows.AllocationRow;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Creates a segment's rejections and runs the checks that several commands share. A message names no subscriber other
 * than the caller's. Users read these messages, and replicas store them: see {@link Rejected}.
 */
public final class Rejections {
    private static final int UTF8_BYTES_PER_CHAR_MAX = 3;

    private Rejections() {}

    /** Returns a count for a message: "1 allocation" or "2 allocations". */
    public static String allocations(long count) {
        return count + (count == 1 ? " allocation" : " allocations");
    }

    public static Rejected unknownPool(int instance) {
        return Rejected.because(Reason.NO_SUCH_POOL, "Pool instance %d does not exist in this segment.", instance);
    }

    public static Rejected beingSplit() {
        return Rejected.because(Reason.SEGMENT_RECOVERING, SplitMarks.REFUSAL);
    }

    public static Rejected sealed(PoolState pool) {
        return Rejected.because(
                Reason.POOL_SEALED,
                "Pool %s is being deleted.",
                pool.entry().spec().id());
    }

    public static Rejected draining(PoolState pool) {
        return Rejected.because(
                Reason.POOL_DRAINING,
                "Pool %s is draining and makes no new allocations.",
                pool.entry().spec().id());
    }

    /**
     * Returns null if the identity, MAC address and attachment fit into a row. The API validates requests too, but the
     * engine does not trust a log entry.
     */
    public static @Nullable Rejected validateHolder(Identity holder, byte[] mac, Attachment attachment) {
        if (!attachment.isPossible()) {
            return invalid(
                    "gateway_id",
                    "must be at most " + Attachment.GATEWAY_BYTES_MAX + " bytes long, and circuit_id at most "
                            + Attachment.CIRCUIT_BYTES_MAX);
        }
        if (!isValidSubscriber(holder.subscriber())) {
            return invalid("subscriber_id", "must be 1 to " + AllocationRow.SUBSCRIBER_BYTES_MAX + " bytes long");
        }
        if (holder.duid().length > AllocationRow.DUID_BYTES_MAX) {
            return invalid("duid", "must be at most " + AllocationRow.DUID_BYTES_MAX + " octets long");
        }
        return mac.length == 0 || mac.length == AllocationRow.MAC_BYTES
                ? null
                : invalid("mac", "must be six octets long");
    }

    private static boolean isValidSubscriber(String subscriber) {
        boolean isSurelyShort = subscriber.length() <= AllocationRow.SUBSCRIBER_BYTES_MAX / UTF8_BYTES_PER_CHAR_MAX;
        return !subscriber.isEmpty()
                && (isSurelyShort
                        || subscriber.getBytes(StandardCharsets.UTF_8).length <= AllocationRow.SUBSCRIBER_BYTES_MAX);
    }

    /** Rejects a prefix that is not a unit of the pool. */
    public static Rejected notInPool(PoolState pool, Prefix prefix) {
        AddressPlan plan = pool.plan();
        if (!pool.entry().spec().contains(prefix)) {
            return invalid(
                    "ip", prefix + " is not inside " + pool.entry().spec().addressesText());
        }
        return invalid(
                "ip",
                prefix + " is not a /" + plan.prefix(0).length() + ", which pool "
                        + pool.entry().spec().id() + " allocates");
    }

    /** Rejects an invalid field. The message is {@code field: detail}, as in the API's own validation errors. */
    public static Rejected invalid(String field, String detail) {
        return new Rejected(Reason.INVALID_FIELD, field, field + ": " + detail);
    }

    public static Rejected idReused(String earlierUse) {
        return new Rejected(
                Reason.REQUEST_ID_REUSED,
                "request_id",
                "The request id was already used for " + earlierUse + ". Use a new request id.");
    }

    /**
     * Rejects a request to a full pool.
     *
     * @param waitMillis the time until a held or quarantined unit becomes available; 0 if unknown
     */
    public static Rejected exhausted(PoolState pool, long waitMillis) {
        String poolId = pool.entry().spec().id();
        if (!pool.hasCausalLengthLeft()) {
            return Rejected.because(
                    Reason.POOL_EXHAUSTED,
                    "Pool %s has used up its allocation generations. Delete it and create it again.",
                    poolId);
        }
        if (pool.hasFreeUnit()) {
            return Rejected.because(
                    Reason.POOL_EXHAUSTED,
                    "Pool %s is exhausted: its free addresses are part of a wider prefix that a session uses.",
                    poolId);
        }
        if (pool.countWaiting() > 0) {
            return Rejected.because(
                    Reason.POOL_EXHAUSTED,
                    "Pool %s is exhausted: %d allocated, and %d wait until two session tables show that they are unused. `nexus pool show %s` names the BNG.",
                    poolId,
                    pool.allocated(),
                    pool.countWaiting(),
                    pool.entry().spec().id());
        }
        if (pool.holds().suspectCount() > 0) {
            return Rejected.because(
                    Reason.POOL_EXHAUSTED,
                    "Pool %s is exhausted: %d allocated, and %d kept for sessions that may still be up.%s",
                    poolId,
                    pool.allocated(),
                    pool.holds().suspectCount(),
                    nextAvailable(waitMillis));
        }
        int reserved = pool.reservations().size();
        return pool.holds().count() == 0 && reserved == 0
                ? Rejected.because(
                        Reason.POOL_EXHAUSTED,
                        "Pool %s is exhausted: all %d addresses are allocated.",
                        poolId,
                        pool.allocated())
                : Rejected.because(
                        Reason.POOL_EXHAUSTED,
                        "Pool %s is exhausted: %d allocated, %d on hold, quarantined or declined%s.%s",
                        poolId,
                        pool.allocated(),
                        pool.holds().count(),
                        reserved == 0 ? "" : ", " + reserved + " reserved",
                        nextAvailable(waitMillis));
    }

    private static String nextAvailable(long waitMillis) {
        return waitMillis == 0 ? "" : " The next address is available in " + (waitMillis + 999) / 1_000 + " s.";
    }

    /** Rejects a request to a full pool with a pending BNG release, whose units may become free or go on hold. */
    public static Rejected beingReleased(PoolState pool) {
        return Rejected.because(
                Reason.OVERLOADED,
                "A BNG release is still ending %s in pool %s. Try again shortly.",
                allocations(pool.gatewayIds().pendingUnits()),
                pool.entry().spec().id());
    }

    public static Rejected subscriberLimit(PoolState pool, Identity holder) {
        return Rejected.because(
                Reason.SUBSCRIBER_LIMIT,
                "Subscriber %s has reached the limit of %s per subscriber in pool %s.",
                holder.subscriber(),
                allocations(pool.terms().subscriberLimit()),
                pool.entry().spec().id());
    }

    public static Rejected holdsAnother(UnitState unitState) {
        return Rejected.because(
                Reason.ADDRESS_TAKEN,
                "Subscriber %s already holds %s in pool %s. Release it to get another address.",
                unitState.row().holder().subscriber(),
                unitState.allocation().prefix(),
                unitState.pool().entry().spec().id());
    }

    public static Rejected taken(PoolState pool, long unit) {
        return Rejected.because(
                Reason.ADDRESS_TAKEN,
                "%s is allocated to another subscriber.",
                pool.plan().prefix(unit));
    }

    public static Rejected reportedByOtherLine(PoolState pool, long unit) {
        return Rejected.because(
                Reason.ADDRESS_TAKEN,
                "%s is this subscriber's permanent address, but the RADIUS session of another line is using it. Disconnect that session.",
                pool.plan().prefix(unit));
    }

    public static Rejected inWidePrefix(PoolState pool, long unit) {
        return Rejected.because(
                Reason.ADDRESS_TAKEN,
                "%s is part of a wider prefix that a session uses.",
                pool.plan().prefix(unit));
    }

    public static Rejected withheld(PoolState pool, Prefix prefix) {
        return Rejected.because(
                Reason.NOT_ALLOCATABLE,
                pool.entry().spec().stayingAddresses().contains(AddressRange.of(prefix))
                        ? "%s is not allocatable in pool %s: it is the network, broadcast or default gateway address,"
                                + " or is excluded."
                        : "%s is in the range that a shrink removes from pool %s.",
                prefix,
                pool.entry().spec().id());
    }

    public static Rejected reserved(PoolState pool, long unit) {
        return Rejected.because(
                Reason.ADDRESS_RESERVED,
                "%s is reserved for another subscriber.",
                pool.plan().prefix(unit));
    }

    public static Rejected onHold(PoolState pool, long unit) {
        return Rejected.because(
                Reason.ADDRESS_HELD,
                "%s is on hold for its last holder.",
                pool.plan().prefix(unit));
    }

    public static Rejected quarantined(PoolState pool, long unit) {
        return Rejected.because(
                Reason.ADDRESS_QUARANTINED,
                "%s was released recently and is quarantined.",
                pool.plan().prefix(unit));
    }

    public static Rejected declined(PoolState pool, long unit) {
        return Rejected.because(
                Reason.ADDRESS_DECLINED,
                "%s is quarantined, because it may be in use by another device.",
                pool.plan().prefix(unit));
    }

    /** The message omits the current generation, so a duplicate gets the same outcome even if that changes again. */
    public static Rejected generationChanged(PoolState pool, Identity holder, int generation) {
        return Rejected.because(
                Reason.GENERATION_CHANGED,
                "The allocation of subscriber %s in pool %s is not generation %d. It has been released and"
                        + " allocated again.",
                holder.subscriber(),
                pool.entry().spec().id(),
                generation);
    }

    /** Also applies if the allocation is at another BNG, so a duplicate gets the same outcome after that has ended. */
    public static Rejected noAllocationAt(PoolState pool, Identity holder, String gateway) {
        return Rejected.because(
                Reason.NO_SUCH_ALLOCATION,
                "Subscriber %s has no such allocation in pool %s at BNG %s.",
                holder.subscriber(),
                pool.entry().spec().id(),
                gateway);
    }

    public static Rejected noAllocation(PoolState pool, Identity holder, @Nullable Prefix prefix) {
        String poolId = pool.entry().spec().id();
        return prefix == null
                ? Rejected.because(
                        Reason.NO_SUCH_ALLOCATION,
                        "Subscriber %s has no allocation in pool %s.",
                        holder.subscriber(),
                        poolId)
                : Rejected.because(
                        Reason.NO_SUCH_ALLOCATION,
                        "Subscriber %s does not hold %s in pool %s.",
                        holder.subscriber(),
                        prefix,
                        poolId);
    }

    /** Refuses to give suspect units up, because the next pool with these addresses would take them for free. */
    public static Rejected suspectsRemain(PoolState pool, long count) {
        String id = pool.entry().spec().id();
        return Rejected.because(
                Reason.POOL_IN_USE,
                "Sessions may still use %d of the addresses of pool %s, whose leases ended without proof. If the BNGs show no such session, run `nexus pool release-suspects %s`.",
                count,
                id,
                id);
    }

    public static Rejected awaitsProof(PoolState pool, long unit) {
        return Rejected.because(
                Reason.ADDRESS_QUARANTINED,
                "%s goes to no other subscriber until two session tables show that it is unused. `nexus pool show %s` names the BNG.",
                pool.plan().prefix(unit),
                pool.entry().spec().id());
    }

    public static Rejected mayBeInUse(PoolState pool, long unit) {
        return Rejected.because(
                Reason.ADDRESS_QUARANTINED,
                "%1$s is withheld, because the session of another subscriber may still use it. `nexus explain %1$s` shows until when."
                        + " If the BNGs show no such session, run `nexus pool release-suspects %2$s`.",
                pool.plan().prefix(unit),
                pool.entry().spec().id());
    }

    /** Refuses to give waiting units up, for the same reason as {@link #suspectsRemain}. */
    public static Rejected waitsRemain(PoolState pool, long count) {
        return Rejected.because(
                Reason.POOL_IN_USE,
                "%d of the addresses of pool %s wait until two session tables show that they are unused. `nexus pool show %s` names the BNG.",
                count,
                pool.entry().spec().id(),
                pool.entry().spec().id());
    }

    public static Rejected learning(PoolState pool) {
        String id = pool.entry().spec().id();
        return Rejected.because(
                Reason.SEGMENT_RECOVERING,
                "Pool %s may have lost writes, and %s. Try again later; `nexus pool show %s` tells when.",
                id,
                LearningCommand.REFUSAL,
                id);
    }

    public static Rejected awaitsReports(PoolState pool) {
        String id = pool.entry().spec().id();
        return Rejected.because(
                Reason.SEGMENT_RECOVERING,
                "The new addresses of pool %s " + LearningCommand.UNVOUCHED_REFUSAL
                        + ", so they wait until the BNGs have sent accounting. `nexus pool show %s` tells how to end the wait.",
                id,
                id);
    }

    public static Rejected awaitsOperator(PoolState pool) {
        String id = pool.entry().spec().id();
        return Rejected.because(
                Reason.SEGMENT_RECOVERING,
                "Free addresses of pool %s " + LearningCommand.UNVOUCHED_REFUSAL
                        + (pool.awaitedTables().isProvisioned()
                                ? " to a client without a BNG, such as billing, so the pool chooses none for anybody."
                                : ", so a request without a gateway id must name its address.")
                        + " Repeat the lost allocations, and"
                        + (pool.lostWrites().isLearning()
                                ? " wait until `nexus pool show` says that the BNGs have sent accounting. Then"
                                : "")
                        + " run `nexus pool resume %s --accept-risk`.",
                id,
                id);
    }

    public static Rejected awaitsTables(PoolState pool) {
        String id = pool.entry().spec().id();
        return Rejected.because(
                Reason.SEGMENT_RECOVERING,
                "The new addresses of pool %s " + SyncCommand.TABLE_WAIT_REFUSAL
                        + " that may use some of them. Try again shortly; `nexus pool show %s` names the BNG.",
                id,
                id);
    }

    public static Rejected claimed(PoolState pool, long unit) {
        return Rejected.because(
                Reason.ADDRESS_HELD,
                "%s may still be in use at a BNG that has not released it.",
                pool.plan().prefix(unit));
    }

    /** Refuses the reclaim of an address that another subscriber has. Only this ADDRESS_TAKEN names a field. */
    public static Rejected conflict(PoolState pool, long unit) {
        return new Rejected(
                Reason.ADDRESS_TAKEN,
                "in_use",
                pool.plan().prefix(unit) + " is allocated to another subscriber. End this session.");
    }

    public static Rejected newerSession(Reason reason, PoolState pool, Identity holder) {
        return Rejected.because(
                reason,
                "Subscriber %s has a newer session in pool %s.",
                holder.subscriber(),
                pool.entry().spec().id());
    }

    public static Rejected disconnected(Identity holder) {
        return Rejected.because(
                Reason.NO_SUCH_ALLOCATION,
                "An operator has disconnected subscriber %s. End the session.",
                holder.subscriber());
    }

    public static Rejected declineLimit(PoolState pool, Identity holder) {
        String id = pool.entry().spec().id();
        return Rejected.because(
                Reason.SUBSCRIBER_LIMIT,
                "Subscriber %s has declined too many addresses of pool %s, and has to wait. `nexus pool release-declined %s` lifts the declines.",
                holder.subscriber(),
                id,
                id);
    }
}
