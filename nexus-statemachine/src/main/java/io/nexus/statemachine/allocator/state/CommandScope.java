package io.nexus.statemachine.allocator.state;

import io.nexus.statemachine.codec.MalformedBytesException;
import io.nexus.statemachine.command.BindingCommand.ClaimBinding;
import io.nexus.statemachine.command.BindingCommand.GroupView;
import io.nexus.statemachine.command.BindingCommand.KeepBinding;
import io.nexus.statemachine.command.BindingCommand.TakeBinding;
import io.nexus.statemachine.command.BindingCommand.WithdrawOffer;
import io.nexus.statemachine.command.ClaimCommand;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Command.AdoptOrphans;
import io.nexus.statemachine.command.Command.Allocate;
import io.nexus.statemachine.command.Command.Confirm;
import io.nexus.statemachine.command.Command.Decline;
import io.nexus.statemachine.command.Command.DryRun;
import io.nexus.statemachine.command.Command.Expire;
import io.nexus.statemachine.command.Command.Offer;
import io.nexus.statemachine.command.Command.Release;
import io.nexus.statemachine.command.Command.Renew;
import io.nexus.statemachine.command.Command.Reserve;
import io.nexus.statemachine.command.Command.Unreserve;
import io.nexus.statemachine.command.Reclaim;
import io.nexus.statemachine.command.StaticCommand;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Orphan;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.UnitRow;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The subscriber and the units that a command refers to in one pool. The engine uses the scope to finish pending BNG
 * releases first, and to decide whether the command must wait for recovery.
 *
 * @param instance the pool instance, or {@link #NO_POOL} if the command refers to no pool or to a whole pool
 */
@SuppressWarnings("ArrayRecordComponent")
public record CommandScope(
        int instance,
        @Nullable Identity holder,
        byte[] mac,
        @Nullable Prefix prefix,
        long[] units) {
    static final int NO_POOL = -1;

    private static final byte[] NO_MAC = new byte[0];
    private static final long[] NO_UNITS = new long[0];
    private static final CommandScope NOTHING = new CommandScope(NO_POOL, null, NO_MAC, null, NO_UNITS);

    /** Returns the scopes of a command. A command that reads several pools has one scope for each. */
    public static List<CommandScope> allOf(Command command) {
        if (command instanceof TakeBinding take) {
            List<CommandScope> all = ofEach(take.group(), take.holder(), take.mac(), take.requested());
            all.add(of(take.target(), take.holder(), take.mac(), take.requested()));
            return all;
        } else if (command instanceof ClaimBinding claim) {
            return ofEach(claim.group(), claim.holder(), NO_MAC, null);
        } else if (command instanceof KeepBinding keep) {
            return List.of(of(keep.instance(), keep.holder(), keep.mac(), null));
        } else if (command instanceof WithdrawOffer withdrawal) {
            return List.of(of(withdrawal.instance(), withdrawal.holder(), NO_MAC, null));
        } else if (command instanceof AdoptOrphans adopt) {
            return adopt.orphans().stream().map(CommandScope::of).toList();
        }
        return List.of(of(command));
    }

    private static List<CommandScope> ofEach(GroupView group, Identity holder, byte[] mac, @Nullable Prefix prefix) {
        List<CommandScope> all = new ArrayList<>();
        group.locals().forEach(instance -> all.add(of(instance, holder, mac, prefix)));
        return all;
    }

    private static CommandScope of(Command command) {
        if (command instanceof DryRun dryRun) {
            return of(dryRun.allocate());
        } else if (command instanceof Reclaim reclaim) {
            return of(reclaim.inUse());
        } else if (command instanceof Allocate allocate) {
            return of(allocate.instance(), allocate.holder(), allocate.mac(), allocate.requested());
        } else if (command instanceof Offer offer) {
            return of(offer.instance(), offer.holder(), offer.mac(), offer.requested());
        } else if (command instanceof Confirm confirm) {
            return of(confirm.instance(), confirm.holder(), NO_MAC, confirm.prefix());
        } else if (command instanceof ClaimCommand.Disconnect disconnect) {
            return of(disconnect.instance(), disconnect.holder(), NO_MAC, null);
        } else if (command instanceof Renew renew) {
            return of(renew.instance(), renew.holder(), NO_MAC, null);
        } else if (command instanceof Release release) {
            return of(release.instance(), release.holder(), NO_MAC, release.prefix());
        } else if (command instanceof Decline decline) {
            return of(decline.instance(), decline.holder(), NO_MAC, decline.prefix());
        } else if (command instanceof Reserve reserve) {
            return of(reserve.instance(), null, NO_MAC, reserve.prefix());
        } else if (command instanceof StaticCommand change) {
            return of(change.instance(), null, NO_MAC, change.prefix());
        } else if (command instanceof Unreserve unreserve) {
            return of(unreserve.instance(), null, NO_MAC, unreserve.prefix());
        } else if (command instanceof Expire expire) {
            return new CommandScope(expire.instance(), null, NO_MAC, null, expire.units());
        }
        return NOTHING;
    }

    private static CommandScope of(Orphan orphan) {
        AllocationRow row = rowOf(orphan);
        Identity holder = row == null ? null : row.holder();
        return new CommandScope(orphan.instance(), holder, NO_MAC, null, new long[] {orphan.unit()});
    }

    private static CommandScope of(int instance, @Nullable Identity holder, byte[] mac, @Nullable Prefix prefix) {
        return new CommandScope(instance, holder, mac, prefix, NO_UNITS);
    }

    /** Returns null if the orphan's row is not an allocation row or is malformed. */
    public static @Nullable AllocationRow rowOf(Orphan orphan) {
        try {
            return UnitRow.decode(orphan.row()) instanceof AllocationRow allocation ? allocation : null;
        } catch (MalformedBytesException | IllegalArgumentException e) {
            return null;
        }
    }
}
