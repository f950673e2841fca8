package io.nexus.statemachine.compat;

import static io.nexus.statemachine.allocator.SegmentWorkload.SEGMENT;
import static io.nexus.statemachine.compat.PoolSpecs.pool;
import static io.nexus.statemachine.compat.PoolSpecs.prefix;
import static io.nexus.statemachine.compat.PoolSpecs.withBlocks;

import io.nexus.crdt.Position;
import io.nexus.statemachine.command.BlockCommand.BindBlock;
import io.nexus.statemachine.command.BlockCommand.ReleaseBlocks;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.DedupCommand;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.RestoreCommand;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.BlockLayout;
import io.nexus.statemachine.model.Family;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Incarnation;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.Prefix;
import java.util.List;

/** Makes a replica accept each command for {@linkplain BlockLayout blocks}, and store each of their rejections. */
final class BlockScript {
    private static final int POOL = 1;
    private static final int POOL_WITHOUT_BLOCKS = 2;
    private static final int UNKNOWN_POOL = 3;
    private static final Prefix FIRST = prefix("10.0.0.0/28");
    private static final Prefix SECOND = prefix("10.0.0.16/28");

    private final CommandScript script;

    BlockScript(CommandScript script) {
        this.script = script;
    }

    void run() {
        PoolEntry entry = new PoolEntry(withBlocks(pool("p", "10.0.0.0/24"), 28), POOL, SEGMENT);
        script.accept(new Command.OpenPool(entry));
        script.accept(new BindBlock(POOL, FIRST, "bng-1", false));
        script.accept(new Command.Allocate(
                POOL, Identity.of("jane"), new byte[0], null, null, 600, new Attachment("bng-2", "")));
        script.accept(new Command.OpenPool(new PoolEntry(pool("q", "10.0.1.0/24"), POOL_WITHOUT_BLOCKS, SEGMENT)));

        script.reject(new BindBlock(POOL_WITHOUT_BLOCKS, FIRST, "bng-1", false));
        script.reject(new BindBlock(POOL, SECOND, "", false));
        script.reject(new BindBlock(POOL, prefix("10.0.0.0/27"), "bng-1", false));
        script.reject(new BindBlock(POOL, FIRST, "bng-2", false));
        script.accept(new ReleaseBlocks(POOL, FIRST, "bng-1"));
        script.reject(new BindBlock(POOL, FIRST, "bng-2", false));
        script.reject(new BindBlock(POOL, FIRST, "bng-2", true));

        script.accept(new ReleaseBlocks(POOL, null, ""));
        script.reject(new BindBlock(POOL, prefix("10.0.0.128/28"), "bng-1", false));
        script.accept(new BindBlock(POOL, prefix("10.0.0.128/28"), "bng-1", true));
        script.advanceClock(BlockLayout.REST_MILLIS);
        script.accept(new BindBlock(POOL, FIRST, "bng-2", false));
        script.accept(new Command.OpenPool(entry.changed(withBlocks(entry.spec(), 26))));

        script.advanceClock(BlockLayout.REST_MILLIS);
        Command bind = new BindBlock(POOL, prefix("10.0.0.64/26"), "bng-1", false);
        for (Command command : List.of(bind, new ReleaseBlocks(POOL, null, "bng-1"))) {
            script.accept(new DedupCommand.Once(command, 7));
            script.repeatLast();
            script.accept(DedupCommand.Retry.of(command, 1));
        }
        script.reject(new BindBlock(POOL, FIRST, "g".repeat(Attachment.GATEWAY_BYTES_MAX + 1), false));
        script.reject(new ReleaseBlocks(POOL, FIRST, ""));
        script.apply(new ReleaseBlocks(UNKNOWN_POOL, null, ""));
    }

    /** Releases more blocks than one command may. */
    void runReleaseLimit() {
        script.accept(new Command.OpenPool(new PoolEntry(withBlocks(pool("p", "10.0.0.0/17"), 30), POOL, SEGMENT)));
        script.acceptMany(
                ReleaseBlocks.BLOCKS_MAX + 1,
                i -> new BindBlock(POOL, new Prefix(Family.IPV4, 0, 0x0a00_0000 + 4L * i, 30), "bng-1", false));
        script.accept(new ReleaseBlocks(POOL, null, "bng-1"));
        script.advanceClock(59_999); // the rejection rounds the remaining time up
        script.reject(new BindBlock(POOL, prefix("10.0.0.0/30"), "bng-2", false));
    }

    /** Makes the meta group create, change, restore and recover pools with blocks, at the limits of the block length. */
    void runCatalogue() {
        createAndChange(pool("small", "10.0.0.0/24"), 24, 30);
        createAndChange(pool("large", "11.0.0.0/12"), 16, 28);
        createAndChange(pool("delegated", "2001:db8::/36"), 40, 52);

        PoolEntry restored = new PoolEntry(withBlocks(pool("restored", "10.1.0.5-10.1.0.200"), 28), 20, 1);
        script.accept(new RestoreCommand.PlacePool(3, restored, false, List.of()));
        script.accept(
                new Command.BeginIncarnation(new Incarnation(0, 2, 77, Position.start(0, 1, 9), List.of("n1"), true)));
        PoolEntry recovered = new PoolEntry(withBlocks(pool("recovered", "10.2.0.0/24"), 28), 30, 1);
        script.accept(new Command.AdoptPools(List.of(recovered), 40));
        script.accept(new Command.FindPool("recovered"));
    }

    private void createAndChange(PoolSpec spec, int shortest, int longest) {
        script.reject(new Command.CreatePool(withBlocks(spec, shortest - 1), List.of()));
        int instance = ((Outcome.Accepted) script.accept(new Command.CreatePool(withBlocks(spec, shortest), List.of())))
                .pool()
                .instance();
        script.reject(new Command.CreatePool(withBlocks(spec, longest), List.of()));
        script.reject(new Command.UpdatePool(instance, 0, withBlocks(spec, longest + 1)));
        script.accept(new Command.UpdatePool(instance, 0, withBlocks(spec, longest)));
        script.accept(new Command.UpdatePool(instance, 1, spec));
    }
}
