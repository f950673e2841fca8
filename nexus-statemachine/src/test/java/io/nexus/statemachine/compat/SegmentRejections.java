package io.nexus.statemachine.compat;

import static io.nexus.statemachine.compat.PoolSpecs.pool;
import static io.nexus.statemachine.compat.PoolSpecs.prefix;

import io.nexus.statemachine.allocator.SegmentWorkload;
import io.nexus.statemachine.command.BindingCommand;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.LearningCommand;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.Reclaim;
import io.nexus.statemachine.command.RestoreCommand;
import io.nexus.statemachine.command.StaticCommand;
import io.nexus.statemachine.model.AllocPolicy;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.HoldPolicy;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.PoolTerms;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Restoration;
import io.nexus.statemachine.model.StaticOrigin;
import io.nexus.statemachine.model.Thresholds;
import java.util.List;

/**
 * Makes a segment store each rejection that it can store. Those are the rejections of the commands that a node wraps in
 * {@code Once}: Renew, Confirm, Reserve, Unreserve, ClaimBinding, KeepBinding, Reclaim and the commands for static addresses.
 * A rejected TakeBinding leaves no receipt.
 */
final class SegmentRejections {
    private static final byte[] NO_MAC = {};
    private static final byte[] MAC = {0x02, 0, 0, 0, 0x0a, (byte) 0xff};
    private static final Identity JANE = Identity.of("jane");
    private static final Identity GHOST = Identity.of("ghost");
    private static final Attachment TOO_LONG = new Attachment("g".repeat(65), "");

    private final CommandScript script;
    private int lastInstance;

    SegmentRejections(CommandScript script) {
        this.script = script;
    }

    void run() {
        renewals();
        reservations();
        bindings();
        returningSubscribers();
        reclaims();
    }

    private void renewals() {
        int pool = open(pool("permanent", "10.1.0.0/24", "default", 32, 0, PoolTerms.DEFAULT))
                .instance();
        int generation = allocate(pool, JANE, null).generation();
        script.reject(new Command.Renew(pool, GHOST, 60, 0, Attachment.NONE));
        script.reject(new Command.Renew(pool, JANE, -1, 0, Attachment.NONE));
        script.reject(new Command.Renew(pool, JANE, 60, generation + 2, Attachment.NONE));
        script.reject(new Command.Renew(pool, JANE, 60, 0, TOO_LONG));
        script.reject(new Command.Confirm(pool, GHOST, null, null, 60, Attachment.NONE));
        script.reject(new Command.Confirm(pool, JANE, prefix("10.1.0.99"), null, 60, Attachment.NONE));
        script.reject(new Command.Confirm(pool, JANE, null, null, -1, Attachment.NONE));
        script.reject(new Command.Confirm(pool, JANE, null, AllocType.PERMANENT, 60, Attachment.NONE));
        script.reject(new Command.Confirm(pool, JANE, null, AllocType.SESSION, 0, Attachment.NONE));
        script.reject(keep(pool, JANE, generation, false, NO_MAC, -1));
        script.reject(keep(pool, JANE, generation + 2, false, NO_MAC, 60));
        script.reject(keep(pool, GHOST, generation, false, NO_MAC, 60));
    }

    private void reservations() {
        Claimant other = Claimant.subscriber("john");
        int pool = open(pool("shrinking", "10.2.0.0/24").shrinkingTo(prefix("10.2.0.0/25")))
                .instance();
        allocate(pool, JANE, prefix("10.2.0.9"));
        for (String address : List.of("10.2.0.9", "10.2.0.0", "10.2.0.200", "10.3.0.1", "10.2.0.16/28")) {
            script.reject(new Command.Reserve(pool, prefix(address), other));
        }
        int host = 20;
        for (Claimant claimant : List.of(Claimant.subscriber("joe"), Claimant.duid(MAC, -1), Claimant.mac(MAC))) {
            Prefix reserved = prefix("10.2.0." + host++);
            script.accept(new Command.Reserve(pool, reserved, claimant));
            script.reject(new Command.Reserve(pool, reserved, other));
            script.reject(new Command.Reserve(pool, prefix("10.2.0.50"), claimant));
        }
        for (String addresses : List.of("10.4.0.10-10.4.0.20", "2001:db8::/48")) {
            int instance = open(pool("other", addresses)).instance();
            for (String outside :
                    List.of("10.4.0.21", "2001:db8:0:1::/64", "2001:0:0:a:0:0:b:c", "2001:0:1:0:0:0:1:0")) {
                script.reject(new Command.Unreserve(instance, prefix(outside)));
            }
        }
    }

    private void bindings() {
        int pool = open(pool("member", "10.5.0.0/24")).instance();
        BindingCommand.GroupView group = new BindingCommand.GroupView(1, 0, List.of());
        // A claim that remembers its command id reports no rejection of the claim itself.
        script.reject(new BindingCommand.ClaimBinding(group, GHOST, null, allocate(pool, JANE, null), false));
    }

    /** KeepBinding offers a subscriber its held address again, and the segment stores a rejection of that offer. */
    private void returningSubscribers() {
        for (int limit = 1; limit <= 2; limit++) {
            PoolTerms terms =
                    new PoolTerms(AllocPolicy.ROTATE, HoldPolicy.SOFT, 600, 0, 0, 60, limit, 0, false, Thresholds.NONE);
            int pool = open(pool("limited", "10.6.0.0/24", "s" + limit, 32, 600, terms))
                    .instance();
            hold(pool);
            for (int iaid = 1; iaid <= limit; iaid++) {
                allocate(pool, new Identity("jane", MAC, iaid), null);
            }
            script.reject(keep(pool, JANE, 0, true, NO_MAC, 60));
        }

        // This pool is restored with one generation left.
        int old = ++lastInstance;
        PoolEntry entry = new PoolEntry(pool("old", "10.7.0.0/24"), old, SegmentWorkload.SEGMENT, 0, true);
        script.accept(new RestoreCommand.BeginRestore(entry, false, 1, Integer.MAX_VALUE - 5, 0, 0, 0));
        script.accept(new RestoreCommand.RestoreRows(old, 1, 0, 0, List.of(), Restoration.Stage.COMPLETE));
        hold(old);
        script.reject(keep(old, JANE, 0, true, new byte[1], 60));
        script.reject(keep(old, JANE, 0, true, NO_MAC, 60));
    }

    /** A reclaim stores the rejections of an allocation, which an Allocate command never does. */
    private void reclaims() {
        int pool = open(pool("restored", "10.8.0.0/24")).instance();
        script.reject(reclaim(pool, GHOST, "10.8.0.9"));
        script.accept(new StaticCommand.Add(pool, prefix("10.8.0.10"), "john", StaticOrigin.FILE));
        script.reject(new StaticCommand.Add(pool, prefix("10.8.0.10"), "joe", StaticOrigin.FILE));
        script.accept(new LearningCommand.Begin(pool, 1, 0, 0, 0));
        script.accept(new LearningCommand.End(pool, false));
        script.advanceClock(1_000);
        allocate(pool, JANE, prefix("10.8.0.11"));
        script.accept(new Command.Decline(pool, JANE, null, 0, ""));
        allocate(pool, JANE, prefix("10.8.0.12"));
        RadiusSession wide = new RadiusSession(script, pool, "wide", "s1");
        wide.addresses = List.of(prefix("10.8.0.16"), prefix("10.8.0.16/30"));
        wide.start();
        for (String address : List.of("10.8.0.0", "10.8.0.10", "10.8.0.11", "10.8.0.12", "10.8.0.17", "10.9.0.1")) {
            script.reject(reclaim(pool, GHOST, address));
        }
        for (Identity holder : List.of(JANE, Identity.of(""), new Identity("jane", new byte[131], 0))) {
            script.reject(reclaim(pool, holder, "10.8.0.9"));
        }
    }

    private static Command reclaim(int pool, Identity holder, String address) {
        return new Reclaim(
                new Command.Allocate(pool, holder, NO_MAC, prefix(address), null, 600, Attachment.NONE), 0, 0);
    }

    private void hold(int pool) {
        allocate(pool, JANE, null);
        script.accept(new Command.Release(pool, JANE, null, 0, ""));
    }

    private static Command keep(int pool, Identity holder, int generation, boolean mayReturn, byte[] mac, long ttl) {
        return new BindingCommand.KeepBinding(
                pool, generation, mayReturn, -pool, false, holder, mac, null, ttl, Attachment.NONE);
    }

    private Allocation allocate(int pool, Identity holder, Prefix requested) {
        Outcome outcome =
                script.accept(new Command.Allocate(pool, holder, NO_MAC, requested, null, 600, Attachment.NONE));
        return ((Outcome.Accepted) outcome).allocations().get(0);
    }

    private PoolEntry open(PoolSpec spec) {
        PoolEntry entry = new PoolEntry(spec, ++lastInstance, SegmentWorkload.SEGMENT);
        script.accept(new Command.OpenPool(entry));
        return entry;
    }
}
