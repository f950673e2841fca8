package io.nexus.statemachine.allocator.session;

import io.nexus.statemachine.model.Prefix;

/**
 * Says which rule has decided about a subscriber's claim at a BNG. No row stores it.
 *
 * @param rule a {@link TableRule}, {@link ReleaseRule}, {@link ReclaimRule} or {@link GrantRule}
 * @param instance the pool's instance, because a later pool may reuse its id
 * @param atMillis the state machine's clock
 */
public record ClaimDecision(
        Enum<?> rule, int instance, Prefix address, String subscriber, String gateway, long atMillis) {}
