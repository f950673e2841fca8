package io.nexus.api.service.alert;

import io.nexus.api.common.Remedy;
import io.nexus.api.service.access.CallContext;
import io.nexus.api.service.bng.BngStatus;
import io.nexus.api.service.pool.TableWaitStatus;
import io.nexus.api.v1.Alert;
import io.nexus.api.v1.TableWait;
import io.nexus.statemachine.model.PoolEntry;
import java.util.ArrayList;
import java.util.List;

/**
 * Tells the reader of a capacity alert about addresses that could serve new subscribers without any growth: those that a silent BNG
 * keeps, and those that wait for a session table.
 */
final class WithheldAddresses {
    private static final int NAMED_MAX = 3;

    private WithheldAddresses() {}

    /**
     * Puts these causes, if the pools have any, before the alert's own remedy.
     *
     * @param bngs the BNGs that the caller may know of
     */
    static Alert addRemedy(Alert alert, List<PoolEntry> pools, List<BngStatus> bngs, CallContext context) {
        List<String> causes = new ArrayList<>();
        List<String> commands = new ArrayList<>();
        for (PoolEntry pool : pools) {
            TableWait wait = TableWaitStatus.of(pool, context.directory(), context.scope());
            if (wait != null && causes.size() < NAMED_MAX) {
                causes.add("In pool " + pool.spec().id() + ", " + wait.getSummary()
                        + " They become available when that table has arrived.");
                commands.add(Remedy.nexus("pool show").operand(pool.spec().id()).text());
            }
        }
        List<BngStatus> silent = bngs.stream()
                .filter(bng -> bng.state() == BngStatus.State.SILENT && bng.isOnApi() && bng.synchronizes())
                .toList();
        int waits = causes.size();
        for (BngStatus bng : silent) {
            for (PoolEntry pool : pools) {
                BngStatus.InPool part = bng.in(pool);
                if (part != null && part.leases() + part.kept() > 0 && causes.size() < waits + NAMED_MAX) {
                    String name = bng.identities().get(0).name();
                    causes.add("BNG " + name + " is silent, and keeps " + BngAlerts.holdings(part.leases(), part.kept())
                            + " in pool " + pool.spec().id() + ".");
                    commands.add(BngAlerts.releaseIfSilent(name, pool.spec().id()));
                }
            }
        }
        if (causes.size() > waits) {
            causes.add(
                    "Release a BNG only if its sessions have ended: the release also frees addresses that are in use.");
        }
        return causes.isEmpty()
                ? alert
                : alert.toBuilder()
                        .setAdvice(String.join(" ", causes) + " If that is not enough: " + alert.getAdvice())
                        .clearCommands()
                        .addAllCommands(commands)
                        .addAllCommands(alert.getCommandsList())
                        .build();
    }
}
