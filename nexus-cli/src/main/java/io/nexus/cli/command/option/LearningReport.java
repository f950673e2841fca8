package io.nexus.cli.command.option;

import io.nexus.api.client.NexusClientException;
import io.nexus.api.client.ReadAt;
import io.nexus.api.v1.ListPoolsRequest;
import io.nexus.api.v1.Pool;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.Plurals;
import io.nexus.cli.common.TerminalText;
import java.util.List;

/** Tells the operator which pools wait after a restore or recovery, and which have no BNG to wait for. */
public final class LearningReport {
    private LearningReport() {}

    /** Returns the pools by a linearizable read. */
    public static List<Pool> allPools(ServerOptions server) {
        ListPoolsRequest request = ListPoolsRequest.newBuilder()
                .setConsistency(ReadAt.OWNER.consistency())
                .build();
        return server.call(client -> client.listPools(request)).getPoolsList();
    }

    /** Never fails the finished command: a restore may have revoked the caller's key, or another segment may still be lost. */
    public static void print(ServerOptions server) {
        try {
            print(server, allPools(server).stream().filter(Pool::hasLearning).toList());
        } catch (NexusClientException | CommandException e) {
            server.print(
                    "Pools may refuse new sessions until their BNGs have sent accounting. Run `nexus alerts` to see which.");
        }
    }

    private static void print(ServerOptions server, List<Pool> pools) {
        if (pools.isEmpty()) {
            server.print(
                    "No pool is learning. If writes were lost, their addresses may be assigned again; see docs/operations/disaster-recovery.md.");
        }
        int serving = 0;
        for (Pool pool : pools) {
            if (pool.getLearning().getPhase().equals("LEARNING")) {
                server.print(TerminalText.escape("Pool " + pool.getSpec().getId() + " is learning. "
                        + pool.getLearning().getSummary()));
            } else {
                serving++;
            }
        }
        if (serving < pools.size()) {
            server.print(
                    "Let the BNGs' accounting or API calls reach the cluster. `nexus alerts` shows the progress."
                            + " `nexus pool resume POOL --accept-risk` ends the wait, but the pool may then give out an address that is in use.");
        }
        if (serving > 0) {
            server.print("Nexus knows no BNG to wait for in " + Plurals.count(serving, "pool")
                    + ". Such a pool starts to learn when RADIUS or a BNG that synchronizes uses it."
                    + " A client without a BNG, such as billing, must name each address: repeat its lost allocations, and then run"
                    + " `nexus pool resume POOL --accept-risk`. Where billing has let the pool choose addresses, the new"
                    + " subscribers of BNGs wait for that command too.");
        }
    }
}
