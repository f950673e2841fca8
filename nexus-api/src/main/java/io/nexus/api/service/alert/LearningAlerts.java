package io.nexus.api.service.alert;

import io.nexus.api.common.Remedy;
import io.nexus.api.service.access.CallContext;
import io.nexus.api.service.alert.AlertKind.Severity;
import io.nexus.api.service.pool.LearningStatus;
import io.nexus.api.v1.Alert;
import java.util.ArrayList;
import java.util.List;

/** Finds the pools that refuse new sessions until they know which addresses lost writes have assigned. */
final class LearningAlerts {
    private LearningAlerts() {}

    static List<Alert> of(CallContext context, long nowMillis) {
        List<Alert> alerts = new ArrayList<>();
        LearningStatus.waitingPools(context.directory(), context.scope(), nowMillis)
                .forEach((id, status) -> alerts.add(AlertKind.POOL_LEARNING
                        .alert(Severity.CRITICAL, id, "Pool " + id + " is learning which addresses are in use")
                        .setAdvice(
                                status.getSummary()
                                        + " A pool that is not shared resumes by itself. After an early `nexus pool resume`, a pool may give out an address that is in use.")
                        .addCommands(Remedy.nexus("pool show").operand(id).text())
                        .build()));
        return alerts;
    }
}
