package io.nexus.statemachine.command;

import io.nexus.crdt.Internal;
import io.nexus.crdt.Token;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.Identity;
import org.jspecify.annotations.Nullable;

/** Commands for BNGs on the API, whose use of an address a {@link io.nexus.statemachine.model.Claim} records. */
@Internal
public sealed interface ClaimCommand extends Command.Further {
    @Override
    default int requiredFeatureLevel() {
        return FeatureLevel.LEVEL_4;
    }

    /**
     * Wraps the command of an API call, inside all other wrappers. Like any command of level 4, it makes the segment record claims.
     *
     * @param hasBindingGeneration the step's generation comes from a pool group's binding and not from the caller, so it names
     *     the lease and no session
     * @param token the token that a release quotes; null for none
     */
    record Call(
            Command step,
            boolean hasBindingGeneration,
            @Nullable Token token,
            Caller caller) implements ClaimCommand {
        public Call {
            if (!(step instanceof Command.Allocate
                    || step instanceof Command.Offer
                    || step instanceof Command.Confirm
                    || step instanceof Command.Renew
                    || step instanceof Command.Release
                    || step instanceof Command.Decline
                    || step instanceof Command.ReleaseGateway
                    || step instanceof Reclaim
                    || step instanceof SeatCommand.TakeSeat
                    || step instanceof SeatCommand.KeepSeat)) {
                throw new IllegalArgumentException(
                        "Call cannot wrap " + step.getClass().getSimpleName());
            }
        }

        public Call(Command step) {
            this(step, Caller.PLAIN);
        }

        public Call(Command step, Caller caller) {
            this(step, false, null, caller);
        }

        public Call(Command step, boolean hasBindingGeneration, @Nullable Token token) {
            this(step, hasBindingGeneration, token, Caller.PLAIN);
        }

        /** Returns this wrapper if the command has it. */
        public static @Nullable Call in(Command command) {
            Command inner = command instanceof DedupCommand.Retry retry ? retry.command() : command;
            inner = inner instanceof DedupCommand.Once once ? once.command() : inner;
            inner = inner instanceof LastResort last ? last.command() : inner;
            return inner instanceof Call call ? call : null;
        }
    }

    /**
     * Decides whether a grant has a deadline.
     *
     * @param tenant as in {@link SyncCommand.Call}
     * @param synchronizes the request says that its BNG synchronizes
     */
    record Caller(long tenant, boolean synchronizes) {
        public static final Caller PLAIN = new Caller(0, false);
    }

    /** Refuses the further renewals of the holder's session, so that its BNG ends it. The lease stays until then. */
    record Disconnect(int instance, Identity holder, int generation) implements ClaimCommand {}

    /** Lifts the quarantine of the pool's next declined addresses, and returns their number. */
    record ReleaseDeclines(int instance) implements ClaimCommand {}
}
