package io.nexus.api.service.radius;

import io.nexus.api.common.concurrent.Futures;
import io.nexus.api.error.Problem;
import io.nexus.api.service.access.CallContext;
import io.nexus.api.service.radius.packet.RadiusPacket;
import io.nexus.api.service.radius.session.SessionLogic;
import java.util.concurrent.CompletableFuture;

/**
 * Dispatches an Accounting-Request by its Acct-Status-Type. Thread-safe, never blocks; futures fail with
 * {@link io.nexus.api.error.ProblemException}.
 */
public final class RadiusAccounting {
    private final RadiusLevels levels;

    public RadiusAccounting(RadiusLevels levels) {
        this.levels = levels;
    }

    /**
     * Status types that say nothing about addresses are acknowledged without an effect.
     *
     * @param space of the addresses in the packet; empty for the default space
     */
    public CompletableFuture<Void> report(RadiusPacket packet, String space, CallContext context) {
        return report(packet, space, false, context);
    }

    /** Like {@link #report(RadiusPacket, String, CallContext)}, but can leave Accounting-On and Accounting-Off without an effect. */
    public CompletableFuture<Void> report(
            RadiusPacket packet, String space, boolean ignoresRestarts, CallContext context) {
        SessionLogic logic = levels.current(context);
        return switch (packet.text("Acct-Status-Type")) {
            case "Start", "1", "Interim-Update", "Alive", "3" -> startOrUpdate(logic, packet, space, context);
            case "Stop", "2" -> logic.report(packet, true, space, context);
            case "Accounting-On", "7", "Accounting-Off", "8" ->
                !ignoresRestarts && packet.isWholeBngRestart()
                        ? restart(logic, packet, context)
                        : CompletableFuture.completedFuture(null);
            case "" -> throw Problem.field("Acct-Status-Type", "is missing").exception();
            default -> CompletableFuture.completedFuture(null);
        };
    }

    private CompletableFuture<Void> startOrUpdate(
            SessionLogic logic, RadiusPacket packet, String space, CallContext context) {
        return Futures.guarded(() -> logic.report(packet, false, space, context))
                .whenComplete((done, thrown) -> {
                    if (thrown != null) {
                        dropped().recordFailure(thrown);
                    }
                });
    }

    private CompletableFuture<Void> restart(SessionLogic logic, RadiusPacket packet, CallContext context) {
        levels.replicas().requirePoolOrRecentCatalogue(context.directory().all());
        return logic.restart(packet, context);
    }

    /** Returns the rule for reports whose commit is late or has failed. */
    public UncommittedReports uncommitted() {
        return levels.uncommitted();
    }

    /** Returns the record of drops. A transport adds the reports that it never passes to {@link #report}. */
    public DroppedReports dropped() {
        return levels.dropped();
    }
}
