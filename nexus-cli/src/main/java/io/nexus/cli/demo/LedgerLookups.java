package io.nexus.cli.demo;

import io.nexus.api.client.NexusClient;
import io.nexus.api.v1.LookupByIPRequest;
import io.nexus.api.v1.LookupRequest;
import io.nexus.api.v1.LookupResponse;
import io.nexus.cli.common.Plurals;
import io.nexus.cli.local.NodeProcess;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongConsumer;

/** Looks up entries of the ledger on one node. A failed call or a wrong answer counts as failed, and is a violation. */
final class LedgerLookups implements AutoCloseable {
    private static final int IN_FLIGHT = 64;
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final Ledger ledger;
    private final String node;
    private final NexusClient client;

    LedgerLookups(Ledger ledger, NodeProcess node) {
        this.ledger = ledger;
        this.node = node.name();
        this.client = new NexusClient(List.of(node.grpcAddress()), TIMEOUT);
    }

    ConcurrentCalls.Result bySubscriber(List<Ledger.Entry> entries, LongConsumer progress) throws InterruptedException {
        return run(
                entries,
                progress,
                entry -> client.lookupBySubscriber(LookupRequest.newBuilder()
                        .setSubscriberId(entry.subscriber())
                        .setPoolId(entry.pool())
                        .build()));
    }

    ConcurrentCalls.Result byAddress(List<Ledger.Entry> entries) throws InterruptedException {
        return run(
                entries,
                done -> {},
                entry -> client.lookupByIp(LookupByIPRequest.newBuilder()
                        .setIp(entry.address().substring(0, entry.address().indexOf('/')))
                        .build()));
    }

    private ConcurrentCalls.Result run(
            List<Ledger.Entry> entries,
            LongConsumer progress,
            Function<Ledger.Entry, CompletableFuture<LookupResponse>> lookup)
            throws InterruptedException {
        ConcurrentCalls.Result result = ConcurrentCalls.run(
                entries,
                IN_FLIGHT,
                (entry, i) -> lookup.apply(entry).thenAccept(response -> {
                    if (!ledger.check(node, entry, response.getAllocationsList())) {
                        throw new IllegalStateException("The answer lacks " + entry);
                    }
                }),
                progress);
        if (result.failed() > 0) {
            ledger.violation(Plurals.count(result.failed(), "lookup") + " failed on " + node);
        }
        return result;
    }

    @Override
    public void close() {
        client.close();
    }
}
