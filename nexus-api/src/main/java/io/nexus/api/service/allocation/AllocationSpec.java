package io.nexus.api.service.allocation;

import io.nexus.api.service.Idempotency;
import io.nexus.api.service.RequestValidator;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.SeatCommand.GroupView;
import io.nexus.statemachine.command.SeatCommand.KeepSeat;
import io.nexus.statemachine.command.SeatCommand.TakeSeat;
import io.nexus.statemachine.command.SessionCommand;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.LoginAttempt;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Prefix;
import org.jspecify.annotations.Nullable;

/**
 * What an allocate or an offer wants, checked but for the address, and the commands that say so.
 *
 * @param ip exactly this address; empty: any
 * @param prefixLength a wish, which chooses among the pools of a group; 0: none
 * @param commandId name of the command that decides
 * @param login the RADIUS login that each step is checked against and recorded for; null for an API call
 */
@SuppressWarnings("ArrayRecordComponent")
record AllocationSpec(
        Identity owner,
        byte[] mac,
        String ip,
        @Nullable AllocType type,
        long ttlSeconds,
        boolean isOffer,
        Attachment attachment,
        int prefixLength,
        long commandId,
        Idempotency idempotency,
        @Nullable LoginAttempt login) {
    /** An offer in another segment than the home stands so long until its claim is decided and confirmed. */
    private static final long UNCLAIMED_SECONDS = 30;

    boolean isOfAnyAddress() {
        return ip.isEmpty();
    }

    private @Nullable Prefix requested(PoolEntry pool) {
        RequestValidator.length(prefixLength, pool.spec());
        return RequestValidator.requested(ip, pool.spec());
    }

    /** Of a pool by itself. */
    Command command(PoolEntry pool) {
        return forLogin(
                isOffer
                        ? new Command.Offer(pool.instance(), owner, mac, requested(pool), ttlSeconds, attachment)
                        : new Command.Allocate(
                                pool.instance(), owner, mac, requested(pool), type, ttlSeconds, attachment));
    }

    private Command forLogin(Command step) {
        return login == null ? step : new SessionCommand.Login(step, login);
    }

    /** In a pool of the group's home. */
    Command take(GroupView group, PoolEntry target) {
        return seat(group, target.instance(), target);
    }

    /** What there is in the home, and nothing new; an address that is asked for is of another pool. */
    Command look(GroupView group, PoolEntry other) {
        return seat(group, 0, other);
    }

    private Command seat(GroupView group, int target, PoolEntry asked) {
        return forLogin(
                new TakeSeat(group, target, isOffer, owner, mac, requested(asked), type, ttlSeconds, attachment));
    }

    /** In a pool of another segment, to be claimed. */
    Command unclaimed(PoolEntry pool) {
        return forLogin(new Command.Offer(pool.instance(), owner, mac, requested(pool), UNCLAIMED_SECONDS, attachment));
    }

    Command keep(PoolEntry pool, int generation, boolean mayReturn, long returnId) {
        return forLogin(new KeepSeat(
                pool.instance(), generation, mayReturn, returnId, isOffer, owner, mac, type, ttlSeconds, attachment));
    }
}
