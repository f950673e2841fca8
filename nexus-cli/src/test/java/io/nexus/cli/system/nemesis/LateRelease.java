package io.nexus.cli.system.nemesis;

import io.nexus.api.client.NexusClient;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.Consistency;
import io.nexus.api.v1.LookupRequest;
import io.nexus.api.v1.ReleaseRequest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A gateway that sends a release to a node that stands still, gives up, and keeps its subscriber's address. */
final class LateRelease implements AutoCloseable {
    /** Shorter than every pause: after it nobody waits, and the request must not take effect. */
    private static final Duration PATIENCE = Duration.ofSeconds(3);

    private final NexusClient gateway;
    private final String pool;
    private final String subscriber;
    private CompletableFuture<String> release = CompletableFuture.completedFuture("nothing");

    LateRelease(Workload load, String node, String pool, int number) {
        this.subscriber = "gave-up-its-release-" + number;
        this.gateway = load.client(List.of(node), PATIENCE);
        this.pool = pool;
    }

    /** Connects, too: only on a connection that stands does a request reach a node that does not run. */
    void allocate() {
        gateway.allocate(AllocateRequest.newBuilder()
                        .setSubscriberId(subscriber)
                        .setPoolId(pool)
                        .build())
                .join();
    }

    void releaseIntoThePause() {
        release = gateway.release(ReleaseRequest.newBuilder()
                        .setSubscriberId(subscriber)
                        .setPoolId(pool)
                        .build())
                .handle((answer, failure) -> failure == null ? "a success" : failure.toString());
    }

    /** Waits until the call has ended, and describes how. */
    String result() {
        return release.join();
    }

    boolean stillHeld(NexusClient any) {
        try (any) {
            release.join();
            return any.lookupBySubscriber(LookupRequest.newBuilder()
                                    .setSubscriberId(subscriber)
                                    .setConsistency(Consistency.newBuilder().setOwner(true))
                                    .build())
                            .join()
                            .getAllocationsCount()
                    == 1;
        }
    }

    @Override
    public void close() {
        gateway.close();
    }
}
