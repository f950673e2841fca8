package io.nexus.statemachine.model;

/**
 * The assignment of one address or prefix of a pool to a subscriber. Times are in the replicated state's clock.
 *
 * @param instance the pool instance
 * @param unit the index of the prefix in the pool, 0 to 2^32-1
 * @param holder the subscriber that holds the address
 * @param mac six octets, or empty
 * @param allocatedAtMillis the time of the allocation
 * @param renewedAtMillis the time of the last renewal; equal to {@code allocatedAtMillis} before the first one
 * @param expiresAtMillis the deadline of the lease or offer; 0 for a permanent allocation, or while its BNG synchronizes
 * @param generation an odd number that distinguishes successive allocations of the address
 * @param incarnation the segment's incarnation at the last change
 * @param seq the sequence number of the change set that last changed the allocation
 * @param commandId the id of the command that created the allocation
 */
@SuppressWarnings("ArrayRecordComponent") // only tests compare mac, and they compare its content
public record Allocation(
        String poolId,
        String space,
        int instance,
        long unit,
        Prefix prefix,
        Identity holder,
        byte[] mac,
        AllocType type,
        long allocatedAtMillis,
        long renewedAtMillis,
        long expiresAtMillis,
        int generation,
        int incarnation,
        long seq,
        long commandId,
        Stage stage,
        Attachment attachment) {}
