package io.nexus.statemachine.command;

import io.nexus.statemachine.model.FeatureLevel;

/**
 * Lets an offer or a pool group's step take a suspect address of another line. Without this wrapper, such a command is
 * rejected with POOL_EXHAUSTED, so that a node can try the group's other pools first. That rejection's field has the time,
 * in milliseconds, since which the address has been suspect.
 */
public record LastResort(Command command) implements Command.Extension {
    public LastResort {
        if (command instanceof DedupCommand || command instanceof LastResort) {
            throw new IllegalArgumentException("LastResort cannot wrap another wrapper");
        }
    }

    /** True if the command, inside its deduplication, has this wrapper. */
    public static boolean isIn(Command command) {
        Command inner = command instanceof DedupCommand.Retry retry ? retry.command() : command;
        return (inner instanceof DedupCommand.Once once ? once.command() : inner) instanceof LastResort;
    }

    @Override
    public int requiredFeatureLevel() {
        return Math.max(FeatureLevel.LEVEL_3, command.requiredFeatureLevel());
    }
}
