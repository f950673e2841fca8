package io.nexus.statemachine.command;

import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Prefix;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Commands that give a subscriber at most one binding in a pool group whose pools lie in several segments.
 *
 * <p>The log of the group's home segment decides each binding. A binding is either an allocation in one of the home
 * segment's own pools, or a claim that the home segment stores for an allocation in another segment.
 *
 * <p>Commands carry the pool group's revision, and the home segment rejects older ones, because a sender with an
 * outdated list could overlook one of its pools. A home segment that was rebuilt may have lost claims; the subscriber's
 * next call recreates them from the pools' allocations.
 */
public sealed interface BindingCommand extends Command.Extension {
    /**
     * The sender's view of a pool group.
     *
     * @param group the pool group's instance
     * @param revision the revision that the sender knows; an outdated one is rejected with POOL_CHANGED
     * @param locals the instances of the group's pools in the segment that receives the command
     */
    record GroupView(int group, int revision, List<Integer> locals) {
        public GroupView {
            locals = List.copyOf(locals);
        }
    }

    /**
     * Returns the subscriber's binding, or allocates from the target pool if it has none. The home segment applies it.
     *
     * @param target a pool instance of the home segment; 0 allocates only a unit that the subscriber may return to.
     *     From feature level 3, a pool of another segment allocates nothing, not even that unit.
     */
    @SuppressWarnings("ArrayRecordComponent")
    record TakeBinding(
            GroupView group,
            int target,
            boolean isOffer,
            Identity holder,
            byte[] mac,
            @Nullable Prefix requested,
            @Nullable AllocType type,
            long ttlSeconds,
            Attachment attachment)
            implements BindingCommand {}

    /**
     * Makes an allocation in another segment the subscriber's binding, if the current claim is the expected one, and
     * returns the resulting binding. The home segment applies it.
     *
     * @param expected the expected claim; null for none
     * @param next the new claim; null for none. If both are null, the command only reads the binding.
     * @param remembers records the command id, so that a late duplicate gets the same binding or learns that it ended
     */
    record ClaimBinding(
            GroupView group,
            Identity holder,
            @Nullable Holding expected,
            @Nullable Allocation next,
            boolean remembers) implements BindingCommand {}

    /** Identifies one allocation permanently, because an address never has the same generation twice. */
    record Holding(int instance, Prefix prefix, int generation) {
        public static Holding of(Allocation allocation) {
            return new Holding(allocation.instance(), allocation.prefix(), allocation.generation());
        }
    }

    /**
     * Confirms and extends exactly the claimed allocation. The segment of the claimed pool applies it. From feature level 4,
     * the outcome of an API call has the count 1 if it only reports another lease of the holder.
     *
     * @param generation the claimed generation; 0 for none
     * @param mayReturn if that allocation has ended, offers the unit that the subscriber may return to, which the
     *     caller must claim again
     * @param returnId the command id of that offer; it is used only once, because no client receives the offer before
     *     it is claimed. From feature level 4, a request that has made the claimed offer itself passes that offer's id.
     */
    @SuppressWarnings("ArrayRecordComponent")
    record KeepBinding(
            int instance,
            int generation,
            boolean mayReturn,
            long returnId,
            boolean isOffer,
            Identity holder,
            byte[] mac,
            @Nullable AllocType type,
            long ttlSeconds,
            Attachment attachment)
            implements BindingCommand {}

    /**
     * Withdraws an offer that did not become a binding. A confirmed allocation stays. The pool's segment applies it.
     */
    record WithdrawOffer(int instance, Identity holder, int generation) implements BindingCommand {}

    /** Deletes the expected claim after its allocation or its pool group has ended. The home segment applies it. */
    record ForgetClaim(int group, Identity holder, Holding expected) implements BindingCommand {}
}
