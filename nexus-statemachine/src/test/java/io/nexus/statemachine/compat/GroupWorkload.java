package io.nexus.statemachine.compat;

import io.nexus.statemachine.allocator.SegmentWorkload;
import io.nexus.statemachine.command.BindingCommand;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.DedupCommand;
import io.nexus.statemachine.command.Envelope;
import io.nexus.statemachine.command.ImportAllocation;
import io.nexus.statemachine.command.LastResort;
import io.nexus.statemachine.command.LearningCommand;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.Prefix;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Applies seeded API requests of three subscribers to a group of two tiny pools, and repeats many of them later. */
final class GroupWorkload {
    private static final int STEPS = 30;
    private static final int GROUP = 9;
    private static final int REMOTE_POOL = 3;
    private static final byte[] NO_MAC = {};

    private final CommandScript script;
    private final Choices choose;
    private final List<Envelope> sent = new ArrayList<>();
    private final List<PoolEntry> pools = new ArrayList<>();
    private int generation = 1;

    GroupWorkload(CommandScript script, long seed) {
        this.script = script;
        choose = new Choices(seed);
    }

    void run() {
        script.accept(HighestLevels.setLimits(120_000, 0, false));
        for (int pool = 1; pool <= 2; pool++) {
            pools.add(new PoolEntry(spec(pool), pool, SegmentWorkload.SEGMENT));
            script.accept(new Command.OpenPool(pools.get(pool - 1)));
        }
        List<Function<Identity, Command>> requests =
                new ArrayList<>(List.of(this::take, holder -> new Command.Release(pool(), holder, null, 0, "")));
        requests.addAll(choose.some(4, requests()));
        for (int step = 0; step < STEPS; step++) {
            script.advanceClock(choose.of(0, 0, 1_000, 31_000));
            Command request = choose.of(requests).apply(Identity.of(choose.of("jane", "jane", "john", "joe")));
            if (step > 0 && choose.oneIn(3)) {
                repeatEarlierId(request);
            } else {
                send(request);
            }
            if (choose.oneIn(8)) {
                script.applyDue();
            }
        }
    }

    private List<Function<Identity, Command>> requests() {
        return List.of(
                this::keep,
                this::keep,
                this::claim,
                this::claim,
                this::allocate,
                holder -> new ImportAllocation(allocate(holder), choose.oneIn(2)),
                holder -> new Command.Offer(pool(), holder, NO_MAC, requested(), 30, Attachment.NONE),
                holder -> once(new Command.Renew(pool(), holder, 60, 0, Attachment.NONE)),
                holder -> once(new Command.Confirm(pool(), holder, null, null, 60, Attachment.NONE)),
                holder -> new Command.Decline(pool(), holder, null, 0, ""),
                holder -> new Command.Reserve(1, address(1), Claimant.subscriber(holder.subscriber())),
                holder -> new BindingCommand.WithdrawOffer(pool(), holder, generation),
                holder -> new BindingCommand.ForgetClaim(GROUP, holder, holding(holder)),
                holder -> new LearningCommand.Begin(pool(), 1, choose.of(0, 60_000), 0, 0),
                holder -> new Command.SealPool(pool()),
                holder -> changeTerms());
    }

    private void send(Command request) {
        if (script.apply(withAge(request)) instanceof Outcome.Accepted accepted
                && !accepted.allocations().isEmpty()) {
            generation = accepted.allocations().get(0).generation();
        }
        sent.add(new Envelope(script.lastCommandId(), request));
    }

    /** Usually retries a request. Otherwise, a caller reuses its id for another request. */
    private void repeatEarlierId(Command other) {
        Envelope first = choose.of(sent);
        script.repeat(List.of(new Envelope(first.commandId(), withAge(choose.oneIn(5) ? other : first.command()))));
    }

    private Command withAge(Command request) {
        int ageMillis = choose.of(100, 200, 600_000);
        return choose.oneIn(4) ? new DedupCommand.Retry(request, ageMillis, ageMillis) : request;
    }

    private Command take(Identity holder) {
        Command take = new BindingCommand.TakeBinding(
                view(),
                choose.of(0, 1, 1, 2, REMOTE_POOL),
                choose.oneIn(3),
                holder,
                NO_MAC,
                requested(),
                null,
                60,
                Attachment.NONE);
        return once(choose.oneIn(4) ? new LastResort(take) : take);
    }

    private Command keep(Identity holder) {
        return once(new BindingCommand.KeepBinding(
                pool(),
                generation,
                choose.oneIn(2),
                -script.lastCommandId() << 20,
                choose.oneIn(3),
                holder,
                NO_MAC,
                null,
                60,
                Attachment.NONE));
    }

    private Command claim(Identity holder) {
        return once(new BindingCommand.ClaimBinding(
                view(),
                holder,
                choose.oneIn(3) ? holding(holder) : null,
                choose.oneIn(3) ? SegmentWorkload.remote(holder) : null,
                !choose.oneIn(3)));
    }

    private BindingCommand.Holding holding(Identity holder) {
        return choose.oneIn(3)
                ? new BindingCommand.Holding(1, address(1), 1)
                : BindingCommand.Holding.of(SegmentWorkload.remote(holder));
    }

    private Command.Allocate allocate(Identity holder) {
        return new Command.Allocate(pool(), holder, NO_MAC, requested(), null, 60, Attachment.NONE);
    }

    private Command changeTerms() {
        pools.set(0, pools.get(0).changed(spec(1)));
        return new Command.OpenPool(pools.get(0));
    }

    private Command once(Command request) {
        return choose.oneIn(2) ? new DedupCommand.Once(request, 7) : request;
    }

    private BindingCommand.GroupView view() {
        return new BindingCommand.GroupView(
                GROUP, choose.oneIn(12) ? 0 : 1, choose.oneIn(8) ? List.of(2, REMOTE_POOL) : List.of(1, 2));
    }

    private PoolSpec spec(int pool) {
        return PoolSpecs.pool(
                "p" + pool, "10.0." + pool + ".4-10.0." + pool + ".5", "default", 32, 60, choose.poolTerms());
    }

    private int pool() {
        return choose.oneIn(20) ? REMOTE_POOL : choose.of(1, 1, 2);
    }

    private Prefix requested() {
        return choose.oneIn(4) ? address(pool()) : null;
    }

    private Prefix address(int pool) {
        return PoolSpecs.prefix("10.0." + pool + "." + choose.of(4, 5));
    }
}
