package io.nexus.server.alert;

import io.nexus.api.v1.Alert;
import io.nexus.api.v1.TableWait;
import io.nexus.cluster.common.Remedy;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.bng.BngStatus;
import io.nexus.server.service.bng.OptInStatus;
import io.nexus.server.service.bng.TableWaitStatus;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.rows.OptInRow;
import java.util.ArrayList;
import java.util.List;

/**
 * Tells the reader of a capacity alert about addresses that could serve new subscribers without any growth: those
 * that a BNG keeps although its calls do not reach the pool, and those that wait for session tables.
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
            OptInStatus tables = OptInStatus.of(pool, context.directory());
            OptInRow slowest = tables.slowest();
            if (slowest != null && tables.waiting() > 0 && causes.size() < NAMED_MAX) {
                boolean mayName = OverdueTableAlerts.mayName(slowest.label(), context.scope(), bngs);
                causes.add("In pool " + pool.spec().id() + ", " + tables.describeWaiting(mayName)
                        + ". Check that the tables arrive.");
                commands.add(Remedy.nexus("pool show").operand(pool.spec().id()).text());
            }
        }
        List<BngStatus> synchronizing =
                bngs.stream().filter(bng -> bng.isOnApi() && bng.synchronizes()).toList();
        int waits = causes.size();
        for (BngStatus bng : synchronizing) {
            boolean isSilent = bng.state() == BngStatus.State.SILENT;
            for (PoolEntry pool : pools) {
                String id = pool.spec().id();
                BngStatus.InPool part =
                        isSilent || bng.api().poolsWithoutCalls().contains(id) ? bng.in(pool) : null;
                if (part == null || part.leases() + part.kept() == 0 || causes.size() >= waits + NAMED_MAX) {
                    continue;
                }
                String name = bng.identities().get(0).name();
                String holdings = BngAlerts.holdings(part.leases(), part.kept());
                if (isSilent) {
                    causes.add("BNG " + name + " is silent, and keeps " + holdings + " in pool " + id + ".");
                    commands.add(BngAlerts.releaseIfSilent(name, id));
                } else {
                    causes.add("BNG " + name + " keeps " + holdings + " in pool " + id + ", which its calls do not"
                            + " reach. Check that the scope of its key has this pool.");
                    commands.add(Remedy.nexus("release")
                            .option("--bng", name)
                            .option("--pool", id)
                            .text());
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
                        .addAllCommands(commands.stream().distinct().toList())
                        .addAllCommands(alert.getCommandsList())
                        .build();
    }
}
