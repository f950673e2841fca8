package io.nexus.statemachine.allocator;

import io.nexus.crdt.Position;
import io.nexus.crdt.RowChange;
import io.nexus.statemachine.command.Batch;
import io.nexus.statemachine.command.BindingCommand;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.DedupCommand;
import io.nexus.statemachine.command.Envelope;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.RestoreCommand;
import io.nexus.statemachine.command.SessionCommand;
import io.nexus.statemachine.command.ShrinkPool;
import io.nexus.statemachine.compat.HighestLevels;
import io.nexus.statemachine.compat.RandomRetries;
import io.nexus.statemachine.compat.Replica;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Incarnation;
import io.nexus.statemachine.model.Orphan;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Restoration;
import io.nexus.statemachine.model.Stage;
import io.nexus.statemachine.rows.RowKeys;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** Applies a seeded sequence of the segment commands of feature levels 0 and 1 to a replica, for the command log fixture. */
public final class SegmentWorkload {
    public static final int SEGMENT = TestSegment.SEGMENT;

    private static final int BATCHES_PER_PHASE = 60;
    private static final int RESTORED_POOL = 5;
    private static final int RESTORED_RANGE_POOL = 6;
    private static final int REMOTE_POOL = 7;
    private static final long BACKUP = 11;
    private static final BindingCommand.GroupView GROUP = new BindingCommand.GroupView(9, 0, List.of(1, 2));

    private final Replica replica;
    private final SplittableRandom random;
    private final RandomCommands commands;
    private final RandomRangePoolCommands rangePools;
    private final RandomSessionCommands sessions;
    private final RandomRetries retries;
    private final List<Envelope> sent = new ArrayList<>();
    private final List<Allocation> answered = new ArrayList<>();
    private long nowMillis = TestSegment.START;

    public SegmentWorkload(Replica replica, long seed) {
        this.replica = replica;
        random = new SplittableRandom(seed);
        commands = new RandomCommands(random.split());
        rangePools = new RandomRangePoolCommands(random.split());
        sessions = new RandomSessionCommands(random.split());
        retries = new RandomRetries(random.split());
    }

    /** Runs random traffic, the start of the newest expiry rules, a recovery, a restore and the removal of the pools. */
    public void runMixed() {
        List<Command> opening = commands.opening();
        apply(opening);
        apply(rangePools.opening());
        traffic();
        apply(List.of(HighestLevels.setLimits(600_000, 60_000, false)));
        PoolEntry range = rangePools.ipv4Range();
        List<RowChange> earlier = rowsOf(1);
        List<RowChange> earlierOfRange = rowsOf(range.instance());
        traffic();
        recover(Stream.concat(earlier.stream(), earlierOfRange.stream()).toList());
        traffic();
        restore(((Command.OpenPool) opening.get(0)).pool(), RESTORED_POOL, earlier);
        restore(range, RESTORED_RANGE_POOL, earlierOfRange);
        traffic();
        apply(List.of(new Command.EndPool(1), new Command.EndPool(2), new Command.SealPool(RESTORED_POOL)));
        nowMillis += 3_600_000;
        applyDue();
    }

    private void traffic() {
        for (int i = 0; i < BATCHES_PER_PHASE; i++) {
            nowMillis += commands.pause();
            List<Envelope> batch = new ArrayList<>();
            for (int left = random.nextInt(4); left >= 0; left--) {
                boolean isRetry = random.nextInt(10) == 0;
                batch.add(isRetry ? retries.laterAttempt(recent(sent)) : envelope(wrapped(next())));
            }
            applyEnvelopes(batch);
            if (random.nextInt(5) == 0) {
                applyDue();
            }
        }
    }

    /** Wraps only the commands that nodes wrap, because the fixture freezes the text of every stored rejection. */
    private Command wrapped(Command command) {
        boolean hasReceipt = command instanceof Command.Renew
                || command instanceof Command.Confirm
                || command instanceof Command.Reserve
                || command instanceof Command.Unreserve
                || command instanceof BindingCommand.TakeBinding
                || command instanceof BindingCommand.ClaimBinding
                || command instanceof BindingCommand.KeepBinding
                || command instanceof DedupCommand.Pin;
        return hasReceipt ? retries.firstAttempt(command) : command;
    }

    private Command next() {
        return switch (random.nextInt(20)) {
            case 0 -> retries.pin();
            case 1 -> sessions.next(1, nowMillis);
            case 2, 3, 4, 5, 6, 7 -> sessions.next(recent(RandomRangePoolCommands.INSTANCES), nowMillis);
            case 8, 9, 10 -> rangePools.next();
            default -> allocationCommand();
        };
    }

    private Command allocationCommand() {
        if (answered.isEmpty() || random.nextInt(4) > 0) {
            return commands.next();
        }
        Allocation known = recent(answered);
        Identity owner = known.holder();
        int instance = known.instance();
        boolean flag = random.nextBoolean();
        return switch (random.nextInt(9)) {
            case 0 -> new Command.DryRun(TestSegment.allocate(instance, "s" + random.nextInt(7)));
            case 1 -> new Command.ReleaseGateway(instance, "g0", nowMillis - 5_000, flag ? 0 : -1);
            case 2, 3 ->
                new BindingCommand.TakeBinding(
                        GROUP, random.nextInt(3), flag, owner, known.mac(), null, null, 30, Attachment.NONE);
            case 4 -> new BindingCommand.ClaimBinding(GROUP, owner, null, remote(owner), flag);
            case 5 ->
                new BindingCommand.ClaimBinding(GROUP, owner, BindingCommand.Holding.of(remote(owner)), null, flag);
            case 6 -> new BindingCommand.ForgetClaim(GROUP.group(), owner, BindingCommand.Holding.of(remote(owner)));
            case 7 -> new BindingCommand.WithdrawOffer(instance, owner, known.generation());
            default ->
                new BindingCommand.KeepBinding(
                        instance,
                        known.generation(),
                        flag,
                        1_000_000L + sent.size(),
                        false,
                        owner,
                        known.mac(),
                        null,
                        45,
                        Attachment.NONE);
        };
    }

    /** Returns an allocation in a pool of another segment. */
    public static Allocation remote(Identity owner) {
        long start = TestSegment.START;
        return new Allocation(
                "remote",
                "default",
                REMOTE_POOL,
                1,
                TestSegment.prefix("10.7.0.1/32"),
                owner,
                TestSegment.NO_MAC,
                AllocType.PERMANENT,
                start,
                start,
                0,
                1,
                1,
                1,
                1,
                Stage.ACTIVE,
                Attachment.NONE);
    }

    private void recover(List<RowChange> earlier) {
        Position parent = Position.start(SEGMENT, 1, 9);
        apply(List.of(new Command.BeginIncarnation(new Incarnation(SEGMENT, 2, 77, parent, List.of("n1"), true))));
        apply(List.of(next(), next(), next()));
        List<Orphan> orphans = earlier.stream()
                .filter(row -> RowKeys.isAllocation(row.key()))
                .map(row -> new Orphan(RowKeys.instance(row.key()), RowKeys.unit(row.key()), row.value()))
                .toList();
        apply(List.of(new Command.AdoptOrphans(2, orphans, false), new Command.AdoptOrphans(2, List.of(), true)));
    }

    /** Restores the earlier rows twice: into the pool that has changed since, and into a new pool. */
    private void restore(PoolEntry pool, int newInstance, List<RowChange> earlier) {
        for (int instance : List.of(pool.instance(), newInstance)) {
            PoolEntry target = new PoolEntry(pool.spec(), instance, SEGMENT, 0, true);
            List<RowChange> rows = earlier.stream()
                    .map(row -> new RowChange(
                            ByteBuffer.wrap(row.key().clone())
                                    .putInt(1, instance)
                                    .array(),
                            row.value()))
                    .toList();
            apply(List.of(new RestoreCommand.BeginRestore(target, false, BACKUP, 40, 1, 0, 0)));
            apply(List.of(new RestoreCommand.RestoreRows(
                    instance, BACKUP, 0, rows.size(), rows, Restoration.Stage.COMPLETE)));
        }
    }

    private List<RowChange> rowsOf(int instance) {
        List<RowChange> rows = new ArrayList<>();
        for (byte kind : new byte[] {RowKeys.ALLOCATION, RowKeys.HISTORY, RowKeys.RESERVATION}) {
            replica.rows().scan(RowKeys.allOf(kind), (key, value) -> {
                if (RowKeys.instance(key) == instance) {
                    rows.add(new RowChange(key.clone(), value.clone()));
                }
            });
        }
        return rows;
    }

    private void applyDue() {
        List<Command> due = replica.due(nowMillis);
        if (!due.isEmpty()) {
            apply(due);
        }
    }

    private void apply(List<Command> batch) {
        applyEnvelopes(batch.stream().map(this::envelope).toList());
    }

    private void applyEnvelopes(List<Envelope> batch) {
        List<Outcome> outcomes = replica.apply(new Batch(nowMillis, batch));
        for (int i = 0; i < batch.size(); i++) {
            if (outcomes.get(i) instanceof Outcome.Accepted accepted) {
                accepted.allocations().stream()
                        .filter(allocation -> allocation.instance() != REMOTE_POOL)
                        .forEach(answered::add);
                Command command = DedupCommand.unwrap(batch.get(i).command());
                if (command instanceof SessionCommand.Login login) {
                    sessions.accepted(login, accepted.allocations().get(0));
                } else if (command instanceof ShrinkPool shrink) {
                    if (shrink.instance() == rangePools.ipv4Range().instance()) {
                        rangePools.shrunk(shrink);
                    } else {
                        commands.shrunk(shrink);
                    }
                }
            }
        }
    }

    private Envelope envelope(Command command) {
        Envelope envelope = new Envelope(sent.size() + 1L, command);
        sent.add(envelope);
        return envelope;
    }

    private <T> T recent(List<T> list) {
        return list.get(list.size() - 1 - random.nextInt(Math.min(list.size(), 12)));
    }
}
