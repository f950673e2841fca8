package io.nexus.server.alert;

import io.nexus.api.v1.AddressCounts;
import io.nexus.api.v1.AddressWait;
import io.nexus.api.v1.Alert;
import io.nexus.cluster.common.Remedy;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.bng.AddressStatusText;
import io.nexus.server.service.bng.BngStatus;
import io.nexus.server.service.directory.Capacity;
import io.nexus.statemachine.model.PoolEntry;
import java.util.ArrayList;
import java.util.List;

/**
 * Tells the reader of a capacity alert about addresses that could serve new subscribers without any growth: the withheld ones, and those
 * that a BNG keeps although its calls do not reach the pool.
 */
final class WithheldAddresses {
    private static final int NAMED_MAX = 3;

    private WithheldAddresses() {}

    /**
     * Puts these causes, if the pools have any, before the alert's own remedy.
     *
     * @param bngs the BNGs that the caller may know of
     */
    static Alert addRemedy(Alert alert, Capacity capacity, List<BngStatus> bngs, CallContext context) {
        AddressCounts counts = new AddressStatusText(
                        context.directory(),
                        context.scope(),
                        name -> OverdueTableAlerts.mayName(name, context.scope(), bngs))
                .counts(capacity.pools());
        return addWaits(addUnheardBngs(alert, capacity.pools(), bngs), counts, capacity.group() != null);
    }

    /** Ending a wait risks a duplicate, so only an alert about refused subscribers offers the commands, and after its other ones. */
    private static Alert addWaits(Alert alert, AddressCounts counts, boolean isGroup) {
        List<AddressWait> waits =
                counts.getWithheldForList().stream().limit(NAMED_MAX).toList();
        List<String> advice = new ArrayList<>();
        waits.forEach(wait -> advice.add(AddressStatusText.sentence(wait, isGroup)));
        if (counts.getWithheldForCount() > NAMED_MAX) {
            advice.add("In all, " + counts.getWithheld() + " addresses are withheld.");
        }
        advice.add(alert.getAdvice());
        List<String> commands = waits.stream()
                .map(AddressWait::getCommand)
                .filter(command -> counts.getFree() == 0 && !command.isEmpty())
                .distinct()
                .toList();
        commands.forEach(command -> advice.add(AddressStatusText.remedy(command)));
        return alert.toBuilder()
                .setAdvice(String.join(" ", advice))
                .addAllCommands(commands)
                .build();
    }

    private static Alert addUnheardBngs(Alert alert, List<PoolEntry> pools, List<BngStatus> bngs) {
        List<String> causes = new ArrayList<>();
        List<String> commands = new ArrayList<>();
        List<BngStatus> synchronizing =
                bngs.stream().filter(bng -> bng.isOnApi() && bng.synchronizes()).toList();
        for (BngStatus bng : synchronizing) {
            boolean isSilent = bng.state() == BngStatus.State.SILENT;
            for (PoolEntry pool : pools) {
                String id = pool.spec().id();
                BngStatus.InPool part =
                        isSilent || bng.api().poolsWithoutCalls().contains(id) ? bng.in(pool) : null;
                if (part == null || part.leases() + part.kept() == 0 || causes.size() >= NAMED_MAX) {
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
        if (!causes.isEmpty()) {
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
