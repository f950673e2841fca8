package io.nexus.api.service.radius;

import io.nexus.api.error.Problem;
import io.nexus.api.service.access.Scope;
import io.nexus.api.service.access.Scoped;
import io.nexus.api.service.radius.packet.RadiusPacket;
import io.nexus.api.service.radius.session.SessionLogic;
import java.util.concurrent.CompletableFuture;

/**
 * Dispatches an Accounting-Request by its Acct-Status-Type. Thread-safe, never blocks; futures fail with
 * {@link io.nexus.api.error.ProblemException}.
 */
public final class RadiusAccounting implements Scoped<RadiusAccounting> {
    private final RadiusLevels levels;

    public RadiusAccounting(RadiusLevels levels) {
        this.levels = levels;
    }

    @Override
    public RadiusAccounting within(Scope scope) {
        return scope.isUnlimited() ? this : new RadiusAccounting(levels.within(scope));
    }

    /**
     * Status types that say nothing about addresses are acknowledged without an effect.
     *
     * @param space of the addresses in the packet; empty for the default space
     */
    public CompletableFuture<Void> report(RadiusPacket packet, String space, long deadlineNanos) {
        SessionLogic logic = levels.current();
        return switch (packet.text("Acct-Status-Type")) {
            case "Start", "1", "Interim-Update", "Alive", "3" -> logic.report(packet, false, space, deadlineNanos);
            case "Stop", "2" -> logic.report(packet, true, space, deadlineNanos);
            case "Accounting-On", "7", "Accounting-Off", "8" ->
                packet.isWholeBngRestart()
                        ? logic.restart(packet, deadlineNanos)
                        : CompletableFuture.completedFuture(null);
            case "" -> throw Problem.field("Acct-Status-Type", "is missing").exception();
            default -> CompletableFuture.completedFuture(null);
        };
    }
}
