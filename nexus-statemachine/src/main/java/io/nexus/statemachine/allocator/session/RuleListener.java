package io.nexus.statemachine.allocator.session;

import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.rows.Suspicion;
import org.jspecify.annotations.Nullable;

/** Hears which rule decided. It runs while a command is applied, so it must not block or throw. */
@FunctionalInterface
public interface RuleListener {
    RuleListener NONE = (rule, subscriber, sessionId, address) -> {};

    /**
     * Receives one decision.
     *
     * @param rule a constant of one of this package's enums of rules, such as {@link LoginRule} or {@link TableRule}
     * @param address of the lease that the rule looked at; null if there is none
     */
    void decided(Enum<?> rule, String subscriber, String sessionId, @Nullable Prefix address);

    /** Receives the details of a decision about a claim, after {@link #decided}. Routine decisions send none. */
    default void onClaim(ClaimDecision decision) {}

    /** What has happened to a suspect address. */
    enum SuspectEvent {
        /** Its lease has ended by inference. */
        INFERRED,
        /** A request that did not prove its line has got it. */
        REUSED,
        /** Its session has reported again. */
        DISPROVED
    }

    default void onSuspect(SuspectEvent event, Suspicion suspicion, String poolId, Prefix address) {}
}
