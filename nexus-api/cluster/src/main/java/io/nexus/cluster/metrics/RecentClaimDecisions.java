package io.nexus.cluster.metrics;

import io.nexus.statemachine.allocator.session.ClaimDecision;
import io.nexus.statemachine.model.Prefix;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the latest decision about the claims on each address, for {@code nexus explain}. It has a fixed number of slots, so a
 * decision about another address can push one out. Thread-safe, and never blocks.
 */
public final class RecentClaimDecisions {
    private static final int SLOTS = 16_384;

    private final AtomicReferenceArray<@Nullable ClaimDecision> slots = new AtomicReferenceArray<>(SLOTS);

    public void add(ClaimDecision decision) {
        slots.setRelease(slot(decision.instance(), decision.address()), decision);
    }

    public @Nullable ClaimDecision latest(int instance, Prefix address) {
        ClaimDecision found = slots.get(slot(instance, address));
        return found != null && found.instance() == instance && found.address().equals(address) ? found : null;
    }

    /** The multiplication spreads prefixes, whose low bits are all zero, over the slots. */
    private static int slot(int instance, Prefix address) {
        int hash = (31 * instance + address.hashCode()) * 0x9E3779B9;
        return hash >>> (Integer.SIZE - Integer.numberOfTrailingZeros(SLOTS));
    }
}
