package io.nexus.cli.system.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.client.NexusClient;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.LookupByIPRequest;
import io.nexus.api.v1.ReleaseRequest;
import io.nexus.cli.local.LocalCluster;
import io.nexus.cli.system.HttpLookups;
import io.nexus.cli.system.lab.Lab;
import io.nexus.cli.system.lab.LabNode;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Checks which nodes serve while links are broken. Every node that reaches a majority must serve every segment that has a voter
 * which all such nodes reach. If some segment has no such voter, a node may refuse instead, but must say so at {@code /connected}.
 *
 * <p>Create it before the fault, because it needs a pool in each segment and the voters of each. Not thread-safe.
 */
final class ServiceProbe {
    static final Duration LIMIT = Patience.ofSeconds(15);

    private static final Duration CALL = Patience.ofSeconds(1);
    private static final Duration FRESH = Patience.ofSeconds(2);

    private final Lab lab;
    private final HttpLookups http;
    private final Map<Integer, String> pools;
    private final Map<Integer, String> freeAddresses = new TreeMap<>();
    private final Map<Integer, List<LabNode>> voters = new TreeMap<>();

    ServiceProbe(Lab lab) {
        this.lab = lab;
        this.http = new HttpLookups(lab.adminSecurity(), CALL);
        this.pools = SegmentProbe.poolsBySegment(lab);
        try (NexusClient admin = lab.adminClient(lab.servers(), Scene.READY)) {
            // The network address belongs to the pool, but is never allocated.
            pools.forEach((segment, pool) -> freeAddresses.put(
                    segment, admin.getPool(pool).join().getSpec().getCidr().split("/", -1)[0]));
        }
        for (LabNode node : lab.nodes()) {
            LocalCluster.status(node.process()).getSegmentsList().stream()
                    .filter(replica -> !replica.getRole().equals("follower"))
                    .forEach(replica -> voters.computeIfAbsent(replica.getSegment(), segment -> new ArrayList<>())
                            .add(node));
        }
    }

    /** Repeats the check until it passes or the limit is over, and returns what the last attempt found wrong. */
    List<String> awaitService() {
        List<String> problems = new ArrayList<>();
        Scene.await(LIMIT, () -> {
            problems.clear();
            problems.addAll(check());
            return problems.isEmpty();
        });
        return problems;
    }

    private List<String> check() {
        List<LabNode> serving = lab.nodes().stream()
                .filter(node -> reachesMajority(node, lab.nodes()))
                .toList();
        List<Integer> segments = voters.keySet().stream()
                .filter(segment -> possibleLeaders(segment).anyMatch(serving::contains))
                .toList();
        boolean allCanServe = segments.stream()
                .allMatch(segment -> possibleLeaders(segment)
                        .anyMatch(leader -> serving.stream().allMatch(node -> lab.areLinked(leader, node))));
        List<CompletableFuture<List<String>>> checks = serving.stream()
                .map(node -> CompletableFuture.supplyAsync(
                        () -> check(node, segments, allCanServe), task -> new Thread(task, "service-probe").start()))
                .toList();
        return checks.stream().flatMap(check -> check.join().stream()).toList();
    }

    private Stream<LabNode> possibleLeaders(int segment) {
        return voters.get(segment).stream().filter(voter -> reachesMajority(voter, voters.get(segment)));
    }

    private boolean reachesMajority(LabNode node, List<LabNode> nodes) {
        return 2 * nodes.stream().filter(other -> lab.areLinked(node, other)).count() > nodes.size();
    }

    private List<String> check(LabNode node, List<Integer> segments, boolean mustServe) {
        List<String> problems = new ArrayList<>();
        try (NexusClient client = lab.adminClient(List.of(node.grpcAddress()), CALL)) {
            segments.stream()
                    .filter(pools::containsKey)
                    .map(segment -> use(node, client, segment))
                    .toList()
                    .forEach(outcome -> outcome.join().ifPresent(problems::add));
            long written = System.nanoTime();
            if (problems.isEmpty() && !Scene.await(FRESH, () -> isFreshAsOf(written, client, segments))) {
                problems.add("has stale replicas");
            }
            int connected =
                    http.getPath(node.process().httpAddress(), "/connected").statusCode();
            if (connected == 503 && !mustServe) {
                return List.of();
            }
            if (connected != 200) {
                problems.add("answers /connected with " + connected);
            }
        } catch (CompletionException | UncheckedIOException e) {
            problems.add("does not answer: " + e.getCause());
        }
        return problems.stream().map(problem -> node.name() + " " + problem).toList();
    }

    /** Allocates, finds the lease over HTTP, confirms that a free address has none, and releases. */
    private CompletableFuture<Optional<String>> use(LabNode node, NexusClient client, int segment) {
        String pool = pools.get(segment);
        String subscriber = "service-" + node.name() + "-" + segment;
        return client.allocate(AllocateRequest.newBuilder()
                        .setSubscriberId(subscriber)
                        .setPoolId(pool)
                        .build())
                .thenAcceptAsync(
                        granted -> assertThat(http.get(node.process().httpAddress(), subscriber)
                                        .body())
                                .contains('"' + granted.getIp() + '"'),
                        task -> new Thread(task, "service-probe-http").start())
                .thenCompose(found -> client.lookupByIp(LookupByIPRequest.newBuilder()
                        .setIp(freeAddresses.get(segment))
                        .build()))
                .thenAccept(miss -> assertThat(miss.getFound()).isFalse())
                .thenCompose(missed -> client.release(ReleaseRequest.newBuilder()
                        .setSubscriberId(subscriber)
                        .setPoolId(pool)
                        .build()))
                .handle((released, failure) -> Optional.ofNullable(failure)
                        .map(thrown -> "does not serve segment " + segment + ": " + thrown.getCause()));
    }

    /** A replica whose staleness is below the time since the writes has them all. */
    private static boolean isFreshAsOf(long writtenNanos, NexusClient client, List<Integer> segments) {
        long sinceMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - writtenNanos);
        return client.status().join().getSegmentsList().stream()
                .filter(replica -> segments.contains(replica.getSegment()))
                .allMatch(replica -> replica.getStalenessMs() >= 0 && replica.getStalenessMs() < sinceMillis);
    }
}
