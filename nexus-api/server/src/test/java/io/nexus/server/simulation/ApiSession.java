package io.nexus.server.simulation;

import io.nexus.api.v1.Allocation;
import java.util.ArrayList;
import java.util.List;

/** One row of an {@link ApiBng}'s session table. A session is <em>stale</em> once its subscriber has left without telling the BNG. */
final class ApiSession {
    static final long NEVER = Long.MAX_VALUE;

    final ApiSubscriber subscriber;
    final String address;

    /** When the BNG first sent the Allocate or Confirm. */
    final long requestedMillis;

    /** The BNGs that have had the session. */
    final List<ApiBng> bngs = new ArrayList<>();

    /** Changes when a standby takes the session over. */
    ApiBng bng;

    /** When a standby last took the session over; 0 if none has. */
    long takenOverMillis;

    /** The latest reply that granted the address. */
    ApiReply stored;

    /** When the BNG first sent the request of that reply. */
    long renewedMillis;

    boolean hasEnded;

    ApiSession(ApiSubscriber subscriber, ApiBng bng, ApiReply granted, long requestedMillis) {
        this.subscriber = subscriber;
        this.bng = bng;
        bngs.add(bng);
        this.address = granted.address();
        this.stored = granted;
        this.requestedMillis = requestedMillis;
        this.renewedMillis = requestedMillis;
    }

    Allocation allocation() {
        return stored.allocation();
    }

    boolean isPermanent() {
        return allocation().getExpiresAt() == 0;
    }

    /** Applies the formula of the gRPC guide. */
    long deadlineMillis() {
        return isPermanent()
                ? NEVER
                : renewedMillis
                        + 990 * (allocation().getExpiresAt() - allocation().getLastRenewed() - 2);
    }

    boolean isStale() {
        return !equals(subscriber.session());
    }

    @Override
    public String toString() {
        return subscriber + " on " + address + " at " + bng.name;
    }
}
