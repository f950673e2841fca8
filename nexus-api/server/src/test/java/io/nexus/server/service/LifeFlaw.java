package io.nexus.server.service;

import io.nexus.cluster.raft.CommandResult;
import io.nexus.cluster.raft.CommandRouter;
import io.nexus.crdt.Token;
import io.nexus.server.service.directory.AllocationRateTracker;
import io.nexus.server.service.directory.PoolDirectory;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.RestoreCommand.RestoreRows;
import io.nexus.statemachine.command.ShrinkPool;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.UnitRow;
import io.nexus.statemachine.storage.NodeStore;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Nodes that are built wrong: each of these must be found by {@link LifeWorld}, or it proves nothing. */
enum LifeFlaw {
    /** A pool that its segment never heard of is taken out of the catalogue without telling the segment of its end. */
    NO_SEAL_WHERE_UNHEARD_OF,
    /** A pool is what the catalogue says it is, though the segment may be ahead of this node's copy of that. */
    POOLS_OF_THE_CATALOGUE_ONLY,
    /** A pool that has ended passes for one that is open, so its segment's owner answers for all others. */
    ENDED_POOLS_LOOK_OPEN,
    /** Only the newest pool that has an address is looked into, though that may have ended and an older one have grown. */
    NEWEST_POOL_ONLY,
    /** What a pool gives up is free at once, without asking the pool's segment whether it is empty. */
    GIVES_UP_WHAT_IS_IN_USE,
    /** What comes back from a backup takes the place of what is there. */
    BACKUPS_WIN;

    CommandRouter around(CommandRouter log, NodeStore authority) {
        return switch (this) {
            case NO_SEAL_WHERE_UNHEARD_OF ->
                (segment, id, command, deadline) -> log.submit(segment, id, command, deadline)
                        .thenApply(decided -> command instanceof Command.SealPool ? ended(decided) : decided);
            case GIVES_UP_WHAT_IS_IN_USE ->
                (segment, id, command, deadline) -> segment != 0 && command instanceof ShrinkPool
                        ? CompletableFuture.completedFuture(
                                new CommandResult(Outcome.Accepted.UNCHANGED, new Token(segment, 1, 1)))
                        : log.submit(segment, id, command, deadline);
            case BACKUPS_WIN ->
                (segment, id, command, deadline) -> {
                    if (command instanceof RestoreRows restore) {
                        restore.rows().forEach(row -> makeRoom(log, segment, row.key(), authority));
                    }
                    return log.submit(segment, id, command, deadline);
                };
            default -> log;
        };
    }

    private static CommandResult ended(CommandResult decided) {
        boolean isUnheardOf = decided.outcome() instanceof Outcome.Rejected no && no.reason() == Reason.NO_SUCH_POOL;
        return isUnheardOf ? new CommandResult(Outcome.Accepted.UNCHANGED, decided.token()) : decided;
    }

    private static void makeRoom(CommandRouter log, int segment, byte[] key, NodeStore authority) {
        byte[] there = authority.segment(segment).get(key);
        if (there != null && UnitRow.decode(there) instanceof AllocationRow row) {
            Identity owner = row.holder();
            log.submit(
                    segment,
                    ~row.commandId(),
                    new Command.Release(RowKeys.instance(key), owner, null, 0, ""),
                    Long.MAX_VALUE);
        }
    }

    PoolDirectory around(PoolDirectory directory) {
        return new Flawed(this, directory);
    }

    private record Flawed(LifeFlaw flaw, PoolDirectory real) implements PoolDirectory {
        @Override
        public @Nullable PoolEntry byId(String poolId) {
            return real.byId(poolId);
        }

        @Override
        public @Nullable PoolEntry byInstance(int instance) {
            return flaw != POOLS_OF_THE_CATALOGUE_ONLY
                    ? real.byInstance(instance)
                    : real.all().stream()
                            .filter(pool -> pool.instance() == instance)
                            .findFirst()
                            .orElse(null);
        }

        @Override
        public @Nullable PoolEntry containing(String space, Prefix prefix) {
            return real.containing(space, prefix);
        }

        @Override
        public @Nullable PoolEntry openIn(int segment, String space, Prefix prefix) {
            PoolEntry newest = real.containing(space, prefix);
            boolean isThere = newest != null && newest.segment() == segment;
            return flaw != NEWEST_POOL_ONLY ? real.openIn(segment, space, prefix) : isThere ? newest : null;
        }

        @Override
        public List<PoolEntry> everOverlapping(String space, Prefix prefix) {
            return real.everOverlapping(space, prefix);
        }

        @Override
        public List<PoolEntry> all() {
            return real.all();
        }

        @Override
        public AllocationRateTracker allocationRates() {
            return real.allocationRates();
        }

        @Override
        public @Nullable PoolUsage usage(int instance) {
            PoolUsage use = real.usage(instance);
            return use == null || flaw != ENDED_POOLS_LOOK_OPEN
                    ? use
                    : new PoolUsage(
                            use.allocated(),
                            use.size(),
                            false,
                            use.onHold(),
                            0,
                            use.crossedThreshold(),
                            use.toVacate(),
                            use.blocks(),
                            use.waiting());
        }
    }
}
