package io.nexus.statemachine.command;

import io.nexus.statemachine.model.FeatureLevel;
import java.util.List;

/**
 * Commands that make a retry safe. Both engines apply them; {@code docs/reference/retries.md} states the guarantees.
 */
public sealed interface DedupCommand extends Command.Extension {
    /** An engine remembers a command id for at most this long, by the state's clock. */
    long WINDOW_MILLIS_MAX = 600_000;

    @Override
    default int requiredFeatureLevel() {
        return FeatureLevel.LEVEL_1;
    }

    /** The command inside all wrappers. */
    static Command unwrap(Command command) {
        Command inner = command instanceof Retry retry ? retry.command() : command;
        inner = inner instanceof Once once ? once.command() : inner;
        inner = inner instanceof LastResort last ? last.command() : inner;
        return inner instanceof ClaimCommand.Call call ? call.step() : inner;
    }

    /**
     * Applies a command at most once for each command id. The engine answers a later command with the same id with
     * {@link Outcome.Replayed}. It does not remember a transient rejection.
     *
     * <p>A wrapped {@link Command.Tick} only looks the id up and is never remembered.
     *
     * @param fingerprint of the caller's request; the same id with another fingerprint is rejected with
     *     REQUEST_ID_REUSED
     */
    record Once(Command command, int fingerprint) implements DedupCommand {
        public Once {
            if (command instanceof Once || command instanceof Retry) {
                throw new IllegalArgumentException("Once cannot wrap another wrapper");
            }
        }

        @Override
        public int requiredFeatureLevel() {
            return Math.max(FeatureLevel.LEVEL_1, command.requiredFeatureLevel());
        }
    }

    /**
     * Marks a command as a retry. The engine rejects it with RETRY_EXPIRED if the id is unknown and the first attempt
     * is older than the deduplication window, because it may have forgotten that attempt.
     *
     * @param ageMillis upper bound of the time since the first attempt was sent
     * @param callerAgeMillis the age that the caller stated, which orders its attempts; 0 if none, or below feature level 3
     */
    record Retry(Command command, long ageMillis, long callerAgeMillis) implements DedupCommand {

        public Retry {
            if (command instanceof Retry || ageMillis < 0 || callerAgeMillis < 0) {
                throw new IllegalArgumentException("Retry needs an age of 0 or more and cannot wrap another Retry");
            }
        }

        /** Wraps the command, or adds to its age if it is a retry already. */
        public static Retry of(Command command, long ageMillis) {
            return command instanceof Retry retry
                    ? new Retry(retry.command, retry.ageMillis + ageMillis, retry.callerAgeMillis)
                    : new Retry(command, ageMillis, 0);
        }

        /** True if a duplicate of the command is harmless only while the engine remembers its id. */
        public static boolean dependsOnWindow(Command command) {
            return command instanceof Once
                    || command instanceof Retry
                    || command instanceof LastResort
                    || (command instanceof ClaimCommand.Call call && dependsOnWindow(call.step()))
                    || command instanceof ImportAllocation
                    || command instanceof ReleaseUnused
                    || command instanceof SessionCommand
                    || command instanceof Command.Allocate
                    || command instanceof Command.Offer
                    || command instanceof Command.Release
                    || command instanceof Command.Decline
                    || command instanceof BindingCommand.TakeBinding
                    || command instanceof BindingCommand.KeepBinding
                    || (command instanceof Command.ReleaseGateway release && release.isOfEverything());
        }

        @Override
        public int requiredFeatureLevel() {
            return Math.max(
                    callerAgeMillis > 0 ? FeatureLevel.LEVEL_3 : FeatureLevel.LEVEL_1, command.requiredFeatureLevel());
        }
    }

    /**
     * Returns its targets as {@link Outcome.Pinned} and changes nothing. Inside {@link Once}, it gives every retry of a
     * bulk call the targets of the first attempt.
     *
     * @param targets opaque to the engine
     */
    record Pin(List<Long> targets) implements DedupCommand {
        public Pin {
            targets = List.copyOf(targets);
        }
    }
}
