package io.nexus.server.alert;

import io.nexus.api.v1.Alert;
import io.nexus.server.radius.report.TwoAllocators;
import io.nexus.server.service.directory.PoolDirectory;
import java.util.List;

/** Names the pools in which Nexus and the old allocator of a shadowed BNG draw from the same addresses. */
final class TwoAllocatorAlerts {
    private TwoAllocatorAlerts() {}

    /** Returns the alerts for the directory's pools, with an example if the caller may read every session. */
    static List<Alert> of(List<TwoAllocators.Overlap> overlaps, PoolDirectory directory, boolean withExample) {
        return overlaps.stream()
                .filter(overlap -> directory.byInstance(overlap.pool().instance()) != null)
                .map(overlap -> alert(overlap, withExample))
                .toList();
    }

    static Alert alert(TwoAllocators.Overlap overlap, boolean withExample) {
        String id = overlap.pool().spec().id();
        String example = "BNG " + overlap.bng() + " got " + overlap.address() + " from the other allocator. ";
        return AlertKind.POOL_TWO_ALLOCATORS
                .alert(AlertKind.Severity.CRITICAL, id, "Two allocators draw from the same addresses of pool " + id)
                .setAdvice((withExample ? example : "")
                        + "Two sessions may get one address. Divide the pool, and reserve the static addresses in it.")
                .addCommands(TwoAllocators.shareCommand(overlap.pool()))
                .build();
    }
}
