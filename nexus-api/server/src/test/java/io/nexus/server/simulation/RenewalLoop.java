package io.nexus.server.simulation;

import io.nexus.api.v1.Allocation;
import io.nexus.statemachine.model.Reason;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;

/** Renews and reclaims each lease of one BNG, as "Keep an address" in the gRPC guide says. */
final class RenewalLoop implements LeaseKeeper {
    private static final int PATIENCE_MILLIS = 25_000;

    private final Run run;
    private final EventLoop loop;
    private final ApiBng bng;

    /** Counts each session's rounds of renewal. A new round cancels the timer and the request of the previous one. */
    private final Map<ApiSession, Integer> rounds = new HashMap<>();

    RenewalLoop(Run run, ApiBng bng) {
        this.run = run;
        this.loop = run.loop();
        this.bng = bng;
    }

    @Override
    public void keep(ApiSession session) {
        BooleanSupplier isCurrent = newRound(session);
        if (session.isPermanent()) {
            return;
        }
        long remaining = Math.max(0, session.deadlineMillis() - loop.now());
        loop.after(remaining / 2, () -> renew(session, false, isCurrent));
        loop.after(remaining, () -> {
            if (session.bng.profile.endsAtDeadline() && !session.hasEnded && session.deadlineMillis() <= loop.now()) {
                run.trace().reached(ApiScenario.ENDED_AT_DEADLINE);
                session.bng.drop(session);
            }
        });
    }

    @Override
    public void verify(ApiSession session) {
        renew(session, session.isPermanent(), newRound(session));
    }

    private BooleanSupplier newRound(ApiSession session) {
        int round = rounds.merge(session, 1, Integer::sum);
        return () -> rounds.get(session) == round && !session.hasEnded && session.bng.equals(bng) && bng.isUp();
    }

    private void renew(ApiSession session, boolean reclaims, BooleanSupplier isCurrent) {
        if (!isCurrent.getAsBoolean()) {
            return;
        }
        Allocation stored = session.allocation();
        String gateway = bng.profile.namesItself() ? bng.id : "";
        ApiRequest request = reclaims
                ? ApiRequest.reclaim(stored, gateway)
                : ApiRequest.renew(
                        stored,
                        loop.now() < session.deadlineMillis() ? bng.poolIdOf(stored) : stored.getPoolId(),
                        gateway);
        long sentMillis = loop.now();
        bng.channel.send(session.subscriber, request, PATIENCE_MILLIS, isCurrent, reply -> {
            if (reply.refusal() == null && reply.address().equals(session.address)) {
                if (reclaims && session.deadlineMillis() < sentMillis) {
                    run.trace().reached(ApiScenario.RECLAIM_AFTER_DEADLINE);
                }
                bng.store(session, reply, sentMillis);
            } else if (reply.isTransient() || reply.refusal() == Reason.RETRY_EXPIRED) {
                loop.after(1_000, () -> renew(session, reclaims, isCurrent));
            } else if (reclaims) {
                bng.endOnRefusal(session, reply);
            } else {
                renew(session, true, isCurrent);
            }
        });
    }
}
