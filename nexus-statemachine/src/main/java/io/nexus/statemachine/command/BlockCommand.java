package io.nexus.statemachine.command;

import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.Prefix;
import org.jspecify.annotations.Nullable;

/** An operator's commands for the {@linkplain io.nexus.statemachine.model.BlockLayout blocks} of a pool. None changes a lease. */
public sealed interface BlockCommand extends Command.Extension {
    int instance();

    @Override
    default int requiredFeatureLevel() {
        return FeatureLevel.LEVEL_2;
    }

    /**
     * Binds a block to a BNG. Also accepted if the block is bound to that BNG already.
     *
     * @param pauses the binding comes from a copy that may be outdated. A new binding then pauses the pool's blocks for an
     *     hour, as a restore does, and an earlier pause does not prevent it.
     */
    record BindBlock(int instance, Prefix prefix, String gateway, boolean pauses) implements BlockCommand {}

    /**
     * Releases up to {@link #BLOCKS_MAX} bound blocks, lowest first. The outcome counts them. A command that names neither a
     * block nor a BNG also keeps the pool from binding for an hour, because logins would otherwise bind other blocks at once.
     *
     * @param prefix only this block; null for all
     * @param gateway only the blocks of this BNG; empty for those of all
     */
    record ReleaseBlocks(int instance, @Nullable Prefix prefix, String gateway) implements BlockCommand {
        public static final int BLOCKS_MAX = 4_096;
    }
}
