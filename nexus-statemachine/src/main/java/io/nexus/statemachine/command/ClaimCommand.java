package io.nexus.statemachine.command;

import io.nexus.crdt.Token;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.Identity;
import org.jspecify.annotations.Nullable;

/** Commands for BNGs on the API, whose use of an address a {@link io.nexus.statemachine.model.Claim} records. */
public sealed interface ClaimCommand extends Command.Extension {
    @Override
    default int requiredFeatureLevel() {
        return FeatureLevel.LEVEL_4;
    }

    /**
     * Wraps the command of an API call, inside all other wrappers. Like any command of level 4, it makes the segment record claims.
     *
     * @param hasBindingGeneration the step's generation comes from a pool group's binding and not from the caller, so it names
     *     the lease and no session
     * @param token the token that a release quotes; null for none, or for one of another segment
     * @param needsOwnToken the step is a release or decline with a token and without an address, for which a pool group has
     *     chosen the pool. Only the token can then show that it means the lease in this pool. Needs feature level 5.
     */
    record Call(
            Command step,
            boolean hasBindingGeneration,
            @Nullable Token token,
            Caller caller,
            boolean needsOwnToken) implements ClaimCommand {
        public Call {
            if (needsOwnToken && caller.featureLevel < FeatureLevel.LEVEL_5) {
                throw new IllegalArgumentException("A call of feature level 4 cannot state that it needs its token");
            }
            if (!(step instanceof Command.Allocate
                    || step instanceof Command.Offer
                    || step instanceof Command.Confirm
                    || step instanceof Command.Renew
                    || step instanceof Command.Release
                    || step instanceof Command.Decline
                    || step instanceof Command.ReleaseGateway
                    || step instanceof Reclaim
                    || step instanceof BindingCommand.TakeBinding
                    || step instanceof BindingCommand.KeepBinding)) {
                throw new IllegalArgumentException(
                        "Call cannot wrap " + step.getClass().getSimpleName());
            }
        }

        public Call(Command step, boolean hasBindingGeneration, @Nullable Token token, Caller caller) {
            this(step, hasBindingGeneration, token, caller, false);
        }

        public Call(Command step, Caller caller) {
            this(step, false, null, caller);
        }

        /** Wraps a release or decline that {@linkplain #needsOwnToken needs its own token}. */
        public static Call throughGroup(Command step, boolean hasBindingGeneration, @Nullable Token token) {
            return new Call(step, hasBindingGeneration, token, new Caller(0, false, FeatureLevel.LEVEL_5), true);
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
     * @param key needs feature level 5 unless it is UNSTATED
     */
    record Caller(long tenant, boolean synchronizes, int featureLevel, Key key) {
        public static final Caller PLAIN = new Caller(0, false, FeatureLevel.LEVEL_4);

        /** What the credential shows besides its scope. The order is part of the durable format. */
        public enum Key {
            UNSTATED,
            /** A release has no gateway id, but its credential has the role {@code bng}. */
            BNG_ROLE,
            /** The credential is bound to the request's gateway id, so it cannot send a release without that id. */
            BOUND
        }

        public Caller {
            if (featureLevel < FeatureLevel.LEVEL_4 || featureLevel > FeatureLevel.LEVEL_5) {
                throw new IllegalArgumentException("A call cannot have feature level " + featureLevel);
            }
            if (key != Key.UNSTATED && featureLevel < FeatureLevel.LEVEL_5) {
                throw new IllegalArgumentException("A call of feature level 4 cannot describe its key");
            }
        }

        public Caller(long tenant, boolean synchronizes, int featureLevel) {
            this(tenant, synchronizes, featureLevel, Key.UNSTATED);
        }

        /** Returns the sender of a release that has no gateway id, if its credential has the role {@code bng}. */
        public static Caller withBngRole(long tenant) {
            return new Caller(tenant, false, FeatureLevel.LEVEL_5, Key.BNG_ROLE);
        }

        /** Returns this caller with a credential that is bound to its gateway id. Feature level 4 cannot state that. */
        public Caller withBoundKey() {
            return recordsScope() ? new Caller(tenant, synchronizes, featureLevel, Key.BOUND) : this;
        }

        public boolean hasBngRole() {
            return key == Key.BNG_ROLE;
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
