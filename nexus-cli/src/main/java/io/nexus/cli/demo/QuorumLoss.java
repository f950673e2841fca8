package io.nexus.cli.demo;

import io.nexus.api.client.Outcome;
import io.nexus.api.client.gateway.SessionLease;
import io.nexus.api.v1.SyncGatewayResponse;
import io.nexus.api.v1.TablePageResult;
import io.nexus.cli.local.LocalCluster;
import io.nexus.cli.local.NodeProcess;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Kills two of three nodes, and checks that only new sessions fail: lookups continue, and no session ends. */
final class QuorumLoss {
    private static final String NEW_SUBSCRIBER = "pppoe-new";
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final LocalCluster cluster;
    private final DemoBng bng;
    private final Ledger ledger;
    private final StepPrinter printer;

    QuorumLoss(LocalCluster cluster, DemoBng bng, Ledger ledger, StepPrinter printer) {
        this.cluster = cluster;
        this.bng = bng;
        this.ledger = ledger;
        this.printer = printer;
    }

    /**
     * Kills the leader of the BNG's pool and one other node, and returns both. A surviving leader could append the failed
     * request to its log and commit it later, which would make the output differ from run to run.
     */
    List<NodeProcess> begin(NodeProcess leader) throws InterruptedException {
        NodeProcess survivor = cluster.nodes().stream()
                .filter(node -> node != leader)
                .findFirst()
                .orElseThrow();
        List<NodeProcess> killed =
                cluster.nodes().stream().filter(node -> node != survivor).toList();
        printer.heading("Lose the quorum: kill " + killed.get(0).name() + " and "
                + killed.get(1).name() + " with SIGKILL");
        // The survivor may lag behind the majority, and can answer only for the leases that it has received.
        if (!cluster.awaitConvergence(TIMEOUT)) {
            ledger.violation("the replicas did not converge before the loss of the quorum");
        }
        killed.forEach(NodeProcess::kill);
        CompletableFuture<Outcome<SessionLease>> allocation = bng.connect(NEW_SUBSCRIBER);
        CompletableFuture<Outcome<SyncGatewayResponse>> synchronization = bng.synchronize();
        expectFailure("Allocate for a new subscriber", allocation.join());
        expectFailure("SyncGateway", synchronization.join());
        List<Ledger.Entry> all = ledger.entries();
        try (LedgerLookups lookups = new LedgerLookups(ledger, survivor)) {
            printer.line(
                    "%s alone still answers lookups: it found %,d of %,d allocations",
                    survivor.name(), lookups.bySubscriber(all, done -> {}).succeeded(), all.size());
        }
        printer.line("%s keeps its %d sessions", DemoBng.ID, bng.sessions());
        return killed;
    }

    private void expectFailure(String call, Outcome<?> outcome) {
        if (outcome instanceof Outcome.NotDone || outcome instanceof Outcome.Unknown) {
            printer.line("%s fails, because it needs a quorum", call);
        } else {
            ledger.violation(call + " should have been unavailable without a quorum, but returned " + outcome);
        }
    }

    /** Checks the BNG's sessions after the killed nodes have returned. */
    void checkRecovery() throws InterruptedException {
        TablePageResult table = bng.uploadTable();
        printer.line(
                "%s synchronized again: Nexus has the leases of %d of its %d sessions, and told it to end %d",
                DemoBng.ID, table.getAgreed(), bng.sessions(), bng.ordersToEnd());
        Outcome<SessionLease> retry =
                Polling.until(TIMEOUT, () -> bng.connect(NEW_SUBSCRIBER).join(), Outcome.Success.class::isInstance);
        if (retry instanceof Outcome.Success) {
            printer.line(
                    "the new subscriber tried again, and got %s",
                    retry.value().allocation().getIp());
        } else {
            ledger.violation("allocation did not resume when the quorum was back: " + retry);
        }
    }
}
