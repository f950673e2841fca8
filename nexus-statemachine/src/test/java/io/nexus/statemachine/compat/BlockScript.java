package io.nexus.statemachine.compat;

import static io.nexus.statemachine.allocator.SegmentWorkload.SEGMENT;
import static io.nexus.statemachine.compat.PoolSpecs.pool;
import static io.nexus.statemachine.compat.PoolSpecs.prefix;
import static io.nexus.statemachine.compat.PoolSpecs.withBlocks;

import io.nexus.statemachine.command.BlockCommand.BindBlock;
import io.nexus.statemachine.command.BlockCommand.ReleaseBlocks;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.BlockLayout;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Prefix;

/** Makes a segment accept each command for {@linkplain BlockLayout blocks}, and store each of their rejections. */
final class BlockScript {
    private static final int POOL = 1;
    private static final int POOL_WITHOUT_BLOCKS = 2;
    private static final Prefix FIRST = prefix("10.0.0.0/28");
    private static final Prefix SECOND = prefix("10.0.0.16/28");

    private final CommandScript script;

    BlockScript(CommandScript script) {
        this.script = script;
    }

    void run() {
        PoolEntry entry = new PoolEntry(withBlocks(pool("p", "10.0.0.0/24"), 28), POOL, SEGMENT);
        script.accept(new Command.OpenPool(entry));
        script.accept(new BindBlock(POOL, FIRST, "bng-1"));
        script.accept(new Command.Allocate(
                POOL, Identity.of("jane"), new byte[0], null, null, 600, new Attachment("bng-2", "")));
        script.accept(new Command.OpenPool(new PoolEntry(pool("q", "10.0.1.0/24"), POOL_WITHOUT_BLOCKS, SEGMENT)));

        script.reject(new BindBlock(POOL_WITHOUT_BLOCKS, FIRST, "bng-1"));
        script.reject(new BindBlock(POOL, SECOND, ""));
        script.reject(new BindBlock(POOL, prefix("10.0.0.0/27"), "bng-1"));
        script.reject(new BindBlock(POOL, FIRST, "bng-2"));
        script.accept(new ReleaseBlocks(POOL, FIRST, "bng-1"));
        script.reject(new BindBlock(POOL, FIRST, "bng-2"));
        script.reject(new BindBlock(POOL, FIRST, "bng-2", true));

        script.accept(new ReleaseBlocks(POOL, null, ""));
        script.reject(new BindBlock(POOL, prefix("10.0.0.128/28"), "bng-1"));
        script.accept(new BindBlock(POOL, prefix("10.0.0.128/28"), "bng-1", true));
        script.advanceClock(BlockLayout.REST_MILLIS);
        script.accept(new BindBlock(POOL, FIRST, "bng-2"));
        script.accept(new Command.OpenPool(entry.changed(withBlocks(entry.spec(), 26))));
    }
}
