package io.nexus.statemachine.compat;

import io.nexus.crdt.Token;
import io.nexus.statemachine.allocator.SegmentWorkload;
import io.nexus.statemachine.command.BindingCommand;
import io.nexus.statemachine.command.ClaimCommand;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.DedupCommand;
import io.nexus.statemachine.command.LastResort;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.Reclaim;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Claim;
import io.nexus.statemachine.model.Claims;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Prefix;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Sends the calls of BNGs on the API, which make claims on the leases that RADIUS sessions use too. Needs feature level 4. */
final class ClaimEvents implements EventSource {
    private final CommandScript script;
    private final Choices choose;
    private final WorkloadPool pool;
    /** The responses so far, which later calls quote. */
    private final List<Allocation> grants = new ArrayList<>();

    ClaimEvents(CommandScript script, Choices choose, WorkloadPool pool) {
        this.script = script;
        this.choose = choose;
        this.pool = pool;
    }

    @Override
    public void prepare(RadiusSession first) {
        dial(first.holder, someBng());
    }

    @Override
    public List<Consumer<RadiusSession>> events() {

        return List.of(
                this::call,
                this::call,
                this::call,
                this::call,
                this::moveOften,
                this::stopRenewing,
                session -> pool.expireAll(),
                session -> script.apply(new ClaimCommand.ReleaseDeclines(pool.instance())));
    }

    /** Returns a source whose every event ends with a table, so that most tables differ from the claims. */
    static EventSource withTables(CommandScript script, Choices choose, WorkloadPool pool) {
        ClaimEvents calls = new ClaimEvents(script, choose, pool);
        SyncEvents sync = new SyncEvents(script, choose, pool, calls.grants);
        return new EventSource() {
            @Override
            public void prepare(RadiusSession first) {
                calls.prepare(first);
            }

            @Override
            public List<Consumer<RadiusSession>> events() {
                return calls.events().stream()
                        .map(event -> event.andThen(session -> {
                            calls.call(session);
                            sync.sendTable(() -> calls.call(session));
                            if (choose.oneIn(4)) {
                                sync.sendOperatorCommand();
                            } else if (choose.oneIn(2)) {
                                sync.sendListing(() -> calls.call(session));
                            }
                        }))
                        .toList();
            }
        };
    }

    private void call(RadiusSession session) {
        for (int calls = 1 + choose.below(5); calls > 0; calls--) {
            script.advanceClock(choose.of(0, 0, 0, 1_000, 50_000));
            if (grants.isEmpty() || choose.oneIn(3)) {
                dial(choose.oneIn(3) ? Identity.of(choose.of("ann", "bob")) : session.holder, someBng());
            } else {
                follow(choose.of(grants.subList(Math.max(0, grants.size() - 4), grants.size())));
            }
        }
        if (choose.oneIn(2)) {
            script.applyDue();
        }
    }

    private void moveOften(RadiusSession session) {
        for (int bng = 0; bng <= Claims.MAX; bng++) {
            dial(session.holder, new Attachment("edge-" + bng, ""));
        }
    }

    /** The BNG lets a lease expire while it calls for another subscriber. */
    private void stopRenewing(RadiusSession session) {
        Attachment at = someBng();
        script.apply(HighestLevels.setLimits(600_000, 0, false));
        dial(session.holder, at);
        for (int minute = 0; minute < 4; minute++) {
            script.advanceClock(61_000);
            script.applyDue();
            dial(Identity.of("bob"), at);
        }
    }

    private Attachment someBng() {
        return new Attachment(choose.of("bng-1", "bng-1", "bng-2", "bng-3", ""), choose.of("", "", "port"));
    }

    private void dial(Identity holder, Attachment at) {
        int instance = pool.instance();
        byte[] mac = Claim.octetsOf(choose.below(3));
        Prefix wish = choose.oneIn(5) ? pool.someAddress() : null;
        AllocType type = choose.oneIn(4) ? choose.of(List.of(AllocType.values())) : null;
        Command call = new ClaimCommand.Call(
                switch (choose.below(4)) {
                    case 0 -> new Command.Offer(instance, holder, mac, wish, 30, at);
                    case 1 ->
                        new BindingCommand.TakeBinding(
                                new BindingCommand.GroupView(9, 0, List.of(instance)),
                                choose.of(0, instance),
                                choose.oneIn(2),
                                holder,
                                mac,
                                wish,
                                type,
                                0,
                                at);
                    default -> new Command.Allocate(instance, holder, mac, wish, type, choose.of(0, 0, 60), at);
                },
                ClaimCommand.Caller.of(0, choose.oneIn(20), HighestLevels.CLUSTER));
        send(choose.oneIn(3) ? new LastResort(call) : call);
    }

    private void follow(Allocation grant) {
        int instance = pool.instance();
        Identity holder = grant.holder();
        Attachment at = choose.oneIn(4) ? someBng() : grant.attachment();
        int generation = choose.oneIn(4) ? 0 : grant.generation();
        if (choose.oneIn(12)) {
            script.apply(new ClaimCommand.Disconnect(instance, holder, generation));
            return;
        }
        Command step = switch (choose.below(9)) {
            case 0 -> new Command.Confirm(instance, holder, grant.prefix(), null, 0, at);
            case 1 -> new Command.Renew(instance, holder, 0, generation, at);
            case 2 -> new Command.Decline(instance, holder, null, generation, at.gateway());
            case 3 ->
                new Command.ReleaseGateway(instance, choose.of("bng-1", "bng-2"), 0, Command.ReleaseGateway.UNDIVIDED);
            case 4 -> {
                boolean mayReturn = choose.oneIn(2);
                long returnId =
                        mayReturn ? (1L << 30) + script.lastCommandId() : choose.of(List.of(0L, grant.commandId()));
                yield new BindingCommand.KeepBinding(
                        instance, generation, mayReturn, returnId, choose.oneIn(2), holder, grant.mac(), null, 0, at);
            }
            case 5, 6 ->
                new Reclaim(
                        new Command.Allocate(instance, holder, grant.mac(), grant.prefix(), grant.type(), 0, at),
                        generation,
                        grant.renewedAtMillis() / 1_000);
            default -> new Command.Release(instance, holder, null, generation, at.gateway());
        };
        Token token = choose.oneIn(3) ? new Token(SegmentWorkload.SEGMENT, grant.incarnation(), grant.seq()) : null;
        Command call = new ClaimCommand.Call(
                step, choose.oneIn(5), token, ClaimCommand.Caller.of(0, false, HighestLevels.CLUSTER));
        boolean needsReceipt =
                step instanceof Reclaim || step instanceof Command.Renew || step instanceof BindingCommand;
        send(needsReceipt && choose.oneIn(2) ? new DedupCommand.Once(call, 7) : call);
    }

    private void send(Command call) {
        if (script.apply(choose.oneIn(5) ? new DedupCommand.Retry(call, 2_000, 2_000) : call)
                instanceof Outcome.Accepted accepted) {
            grants.addAll(accepted.allocations());
        }
        if (choose.oneIn(10)) {
            script.repeatLast();
        }
    }
}
