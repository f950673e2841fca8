package io.nexus.cli.system;

import io.nexus.api.client.NexusClient;
import io.nexus.api.client.gateway.Gateway;
import io.nexus.api.client.gateway.GatewaySettings;
import io.nexus.api.client.gateway.Holder;
import io.nexus.api.client.gateway.Reply;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.ReleaseRequest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Two BNGs that print what they see. {@link ApiUpgradeSystemTest} runs this class with the jars of a release. */
final class ReleasedGatewayProcess {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String POOL = "homes";

    private ReleasedGatewayProcess() {}

    public static void main(String[] nodes) throws InterruptedException {
        GatewaySettings settings = GatewaySettings.of(List.of(POOL))
                .withRetryEvery(Duration.ofMillis(100))
                .withPatience(TIMEOUT);
        try (NexusClient client = new NexusClient(List.of(nodes), TIMEOUT);
                Gateway first = new Gateway(client, settings);
                Gateway second = new Gateway(client, settings)) {
            await(() -> first.isCurrent() && second.isCurrent());
            Holder ann = Holder.of("ann", POOL);
            Allocation lease = allocate(client, "ann");
            await(() -> first.find(ann).isPresent());
            CompletableFuture<Void> earlier = first.keep(ann, 7_200);
            await(() -> first.find(ann).orElseThrow().allocation().getExpiresAt() > lease.getExpiresAt());

            System.out.println("the move keeps the address: "
                    + dial(second, "ann", "bng-2").equals(lease.getIp()));
            CompletableFuture<Void> newer = second.keep(ann, 0);
            await(earlier::isDone);
            System.out.println("the earlier session releases: " + hangUp(first, "ann", "bng-1"));
            System.out.println("the newer session is lost: " + newer.isDone());
            System.out.println("the newer session releases: " + hangUp(second, "ann", "bng-2"));

            dial(first, "static", "bng-1");
            System.out.println("the static customer releases: " + hangUp(first, "static", "bng-1"));
            System.out.println("the redial gets: " + dial(first, "static", "bng-1"));
            System.out.println("the redial is cached: "
                    + first.find(Holder.of("static", POOL)).isPresent());
        }
    }

    /** Allocates past the gateway, which therefore renews the lease at once. */
    private static Allocation allocate(NexusClient client, String subscriber) {
        return client.allocate(request(subscriber, "bng-1")).join().getAllocation();
    }

    private static String dial(Gateway gateway, String subscriber, String bng) {
        return ((Reply.Done) gateway.allocate(request(subscriber, bng)).join())
                .allocations()
                .get(0)
                .getIp();
    }

    private static AllocateRequest request(String subscriber, String bng) {
        return AllocateRequest.newBuilder()
                .setSubscriberId(subscriber)
                .setPoolId(POOL)
                .setGatewayId(bng)
                .build();
    }

    private static boolean hangUp(Gateway gateway, String subscriber, String bng) {
        ReleaseRequest request = ReleaseRequest.newBuilder()
                .setSubscriberId(subscriber)
                .setPoolId(POOL)
                .setGatewayId(bng)
                .build();
        return gateway.release(request).join() instanceof Reply.Done;
    }

    /** Polls, because a release's jars do not include Awaitility. */
    private static void await(BooleanSupplier condition) throws InterruptedException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - deadline > 0) {
                throw new AssertionError("The condition was not met within " + TIMEOUT);
            }
            TimeUnit.MILLISECONDS.sleep(20);
        }
    }
}
