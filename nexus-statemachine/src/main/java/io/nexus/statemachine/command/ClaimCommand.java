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

        @Override
        public int requiredFeatureLevel() {
            return caller.featureLevel;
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
     * What the node knows about the caller.
     *
     * @param tenant as in {@link SyncCommand.Call}
     * @param synchronizes the request says that its BNG synchronizes, so a grant gets no deadline
     * @param featureLevel 4 or 5. The call raises its segment to that level, because it may arrive before the leader has done so.
     * @param hasBngRole a release has no gateway id, but its credential has the role {@code bng}; needs feature level 5
     */
    record Caller(long tenant, boolean synchronizes, int featureLevel, boolean hasBngRole) {
        public static final Caller PLAIN = new Caller(0, false);

        /** The sender of a release that has no gateway id, if its credential has the role {@code bng}. */
        public static final Caller WITH_BNG_ROLE = new Caller(0, false, FeatureLevel.LEVEL_5, true);

        public Caller {
            if (featureLevel < FeatureLevel.LEVEL_4 || featureLevel > FeatureLevel.LEVEL_5) {
                throw new IllegalArgumentException("A call cannot have feature level " + featureLevel);
            }
            if (hasBngRole && featureLevel < FeatureLevel.LEVEL_5) {
                throw new IllegalArgumentException("A call of feature level 4 cannot state a role");
            }
        }

        public Caller(long tenant, boolean synchronizes, int featureLevel) {
            this(tenant, synchronizes, featureLevel, false);
        }

        /** Creates a caller of feature level 4. */
        public Caller(long tenant, boolean synchronizes) {
            this(tenant, synchronizes, FeatureLevel.LEVEL_4);
        }

        /** True if a pool records the scope of this call. A call of feature level 4 keeps the effect that it has at that level. */
        public boolean recordsScope() {
            return featureLevel >= FeatureLevel.LEVEL_5;
        }

        /** Returns the caller in the newest form that a cluster at this feature level can store. */
        public static Caller of(long tenant, boolean synchronizes, int clusterLevel) {
            return new Caller(
                    tenant,
                    synchronizes,
                    clusterLevel < FeatureLevel.LEVEL_5 ? FeatureLevel.LEVEL_4 : FeatureLevel.LEVEL_5);
        }
    }

    /** Refuses the further renewals of the holder's session, so that its BNG ends it. The lease stays until then. */
    record Disconnect(int instance, Identity holder, int generation) implements ClaimCommand {}

    /** Lifts the quarantine of the pool's next declined addresses, and returns their number. */
    record ReleaseDeclines(int instance) implements ClaimCommand {}
}
