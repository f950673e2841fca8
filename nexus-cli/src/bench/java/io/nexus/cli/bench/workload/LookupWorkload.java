package io.nexus.cli.bench.workload;

import io.nexus.cli.bench.load.FunctionJob;
import io.nexus.cli.bench.load.Job;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/** Measures lookups in four phases: hits and misses, by subscriber and by address. */
final class LookupWorkload implements Workload {
    @Override
    public void run(WorkloadContext context) throws InterruptedException {
        int subscribers = context.plan().subscribers();
        CheckedCalls calls = prepare(context);
        Job bySubscriber = bySubscriber(calls, subscribers);
        Job byAddress = FunctionJob.of(
                "by address",
                ticket -> calls.lookupAddress(randomBelow(calls.pools()), randomBelow(subscribers), ticket, 0));
        Job unknownSubscriber = unknownSubscriber(calls);
        Job freeAddress = FunctionJob.of(
                "by address, miss", ticket -> calls.lookupFreeAddress(randomBelow(calls.pools()), ticket, 0));
        context.warmUp(List.of(bySubscriber, byAddress, unknownSubscriber, freeAddress), Long.MAX_VALUE);
        context.measure("subscriber", bySubscriber);
        context.measure("address", byAddress);
        context.measure("no subscriber", unknownSubscriber);
        context.measure("free address", freeAddress);
    }

    static CheckedCalls prepare(WorkloadContext context) throws InterruptedException {
        int subscribers = context.plan().subscribers();
        CheckedCalls calls = context.createPools(subscribers, subscribers);
        context.populate(calls, subscribers, 0);
        return calls;
    }

    static Job bySubscriber(CheckedCalls calls, int subscribers) {
        return FunctionJob.of(
                "by subscriber",
                ticket -> calls.lookup(randomBelow(calls.pools()), randomBelow(subscribers), ticket, 0));
    }

    static Job unknownSubscriber(CheckedCalls calls) {
        return FunctionJob.of(
                "by subscriber, miss", ticket -> calls.lookupUnknownSubscriber(randomBelow(calls.pools()), ticket, 0));
    }

    private static int randomBelow(int bound) {
        return ThreadLocalRandom.current().nextInt(bound);
    }
}
