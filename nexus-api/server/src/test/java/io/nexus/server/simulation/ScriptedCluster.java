package io.nexus.server.simulation;

import io.nexus.api.v1.PoolSpec;
import io.nexus.cluster.error.Problem;
import io.nexus.server.local.LocalCluster;
import io.nexus.server.service.Idempotency;
import io.nexus.server.service.Requests;
import io.nexus.server.service.pool.IspService;
import io.nexus.statemachine.catalogue.PoolPlacement;
import io.nexus.statemachine.model.AllocPolicy;
import io.nexus.statemachine.model.HoldPolicy;
import io.nexus.statemachine.model.PoolEntry;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The cluster of a {@link PacketScript}, with the steps that configure it, break it and repair it. */
final class ScriptedCluster implements AutoCloseable {
    private static final int DETECTION_MILLIS = 10_000;
    private static final int TABLE_POLL_MILLIS = 50;
    private static final int TABLE_SECONDS = 300;
    private static final Set<Integer> SEGMENTS =
            IntStream.rangeClosed(1, LocalCluster.SEGMENTS).boxed().collect(Collectors.toUnmodifiableSet());

    final SimulatedCluster simulated;
    private final Run run;
    private final Outages outages;
    private final Repairs repairs;
    private final Map<String, SimulatedNode> nodes = new TreeMap<>();
    private final Map<String, RadiusEndpoint> endpoints = new HashMap<>();
    private final Map<String, PoolEntry> pools = new HashMap<>();
    private final Map<String, String> poolAndGroupIds = new HashMap<>();
    private final Map<String, Map<Integer, SegmentImage>> backups = new HashMap<>();
    private final Set<Integer> leaderless = new HashSet<>();

    /** Gives every random delay its minimum. */
    private static final class LowestDraws implements RandomGenerator {
        @Override
        public long nextLong() {
            return 0;
        }

        @Override
        public int nextInt(int origin, int bound) {
            return origin;
        }
    }

    ScriptedCluster(ScriptStep options, int featureLevel) {
        run = newRun(options.flag("released-freeradius"), options.flag("queued-restarts"), featureLevel);
        outages = new Outages(run);
        simulated = new SimulatedCluster(run, outages);
        repairs = new Repairs(run, simulated);
        simulated.nodes().forEach(node -> nodes.put("n" + (nodes.size() + 1), node));
        simulated.detectFailures();
        if (!options.flag("no-heartbeats")) {
            simulated.exchangeHeartbeats();
        }
    }

    /** The script creates its own pools and ISP. The model makes the leaders tick and compare their clocks. */
    private static Run newRun(boolean releasedConfiguration, boolean queuesRestarts, int featureLevel) {
        Isp isp = new Isp(List.of(), List.of(), 0, 0, false, false, releasedConfiguration);
        Model model = new Model(false, true, Set.of(), queuesRestarts, false);
        Setup setup = new Setup(0, Population.AMBIGUOUS, PoolSize.SMALL, random -> model, random -> Faults.NONE);
        return new Run(setup.atLevel(featureLevel), random -> isp, part -> new RandomStream(new LowestDraws()));
    }

    long now() {
        return run.loop().now();
    }

    PoolEntry pool(String name) {
        return ScriptStep.named(pools, "pool", name);
    }

    RadiusEndpoint endpoint(String node, String path, boolean usesUdp) {
        return endpoints.computeIfAbsent(
                node + " " + path + " " + usesUdp,
                key -> new RadiusEndpoint(run.loop(), node(node), run.isp(), path, usesUdp));
    }

    boolean hasUnusedFault() {
        return nodes.values().stream().anyMatch(node -> !node.router.planned.isEmpty());
    }

    void play(String verb, ScriptStep step) {
        switch (verb) {
            case "pool" -> createPool(step.word(), step.word(), step);
            case "group" -> createGroup(step.word(), ids(step));
            case "isp" -> putIsp(step);
            case "reserve" -> reserve(pool(step.word()), step.word(), step);
            case "silence-limit" -> simulated.limitSilence(ScriptStep.millis(step.word()));
            case "lag" -> node(step.word()).stalledSegments.addAll(segments(step));
            case "lag-catalogue" -> node(step.word()).stalledSegments.add(0);
            case "cut-off" -> {
                node(step.word()).cutOff();
                run.loop().after(DETECTION_MILLIS, simulated::detectFailures);
            }
            case "heal" -> {
                SimulatedNode node = node(step.word());
                node.stalledSegments.clear();
                node.reconnect();
                simulated.detectFailures();
            }
            case "leader-down" -> {
                leaderless.addAll(segments(step));
                outages.setLostSegments(leaderless);
            }
            case "leader-up" -> electLeaders(segments(step));
            case "command" -> planFault(step);
            case "clock" -> setClock(step.word());
            case "backup" -> backups.put(step.word(), images(segments(step)));
            case "restore" -> repairs.restore(prepareRepair(step.word()));
            case "recover" -> {
                Map<Integer, SegmentImage> survivors = prepareRepair(step.word());
                repairs.recover(survivors, step.key("orphans").map(this::backup).orElse(survivors));
            }
            case "table" -> sendTable(step.word(), step);
            case "resume" -> repairs.endLearning();
            default -> throw new IllegalArgumentException("unknown step " + verb);
        }
        simulated.run(0); // the replicas apply what the step has committed
    }

    private void sendTable(String bng, ScriptStep step) {
        long takesMillis = step.key("takes").map(ScriptStep::millis).orElse(0L);
        Listing listing = new Listing(now());
        step.keys(address -> true).forEach((address, user) -> listing.users.put(address, user + "@" + Isp.REALM));
        step.remainingWords().forEach(address -> listing.users.put(address, ""));
        ListingChannel channel = new ListingChannel(run, simulated, run.random("tables"));
        CompletableFuture<Void> read = new CompletableFuture<>();
        run.loop().after(takesMillis, null, () -> read.complete(null));
        CompletableFuture<@Nullable Problem> failure =
                new ListingRun(run, simulated, channel, bng, TABLE_SECONDS, listing).start(() -> read);
        do {
            simulated.run(TABLE_POLL_MILLIS);
        } while (takesMillis == 0 && !failure.isDone());
        if (failure.getNow(null) != null) {
            throw failure.join().exception();
        }
    }

    private void createPool(String name, String cidr, ScriptStep step) {
        int segment = step.key("segment").map(Integer::parseInt).orElse(pools.size() % LocalCluster.SEGMENTS + 1);
        PoolSpec terms = PoolSettings.terms(
                ScriptStep.constant(AllocPolicy.class, step.key("selection").orElse("lowest")),
                step.flag("strict") ? HoldPolicy.STRICT : HoldPolicy.SOFT,
                Long.parseLong(step.key("hold").orElse("0")),
                Long.parseLong(step.key("quarantine").orElse("0")));
        PoolSpec request = new PoolSettings(terms, step.flag("blocks"))
                .pool(
                        idInSegment(name, segment),
                        cidr,
                        cidr.contains(":") ? 56 : 0,
                        Integer.parseInt(step.key("ttl").orElse("180")));
        SimulatedNode node = node("n1");
        pools.put(
                name,
                simulated
                        .await(node.pools.create(request, "", Idempotency.NONE, node.context()))
                        .pool()
                        .entry());
        poolAndGroupIds.put(name, request.getId());
    }

    /** The hash of a pool's id decides its segment. */
    private static String idInSegment(String name, int segment) {
        return IntStream.range(0, 1_000)
                .mapToObj(suffix -> name + "-" + suffix)
                .filter(id ->
                        PoolPlacement.segment(LocalCluster.plan().hashSeed(), id, LocalCluster.SEGMENTS) == segment)
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("unknown segment " + segment));
    }

    private void createGroup(String name, List<String> members) {
        SimulatedNode node = node("n1");
        simulated.await(node.catalogue.groups().create(name, members, Idempotency.NONE, node.context()));
        poolAndGroupIds.put(name, name);
    }

    private void reserve(PoolEntry pool, String address, ScriptStep step) {
        String user = step.key("user")
                .map(name -> name.contains("@") ? name : name + "@" + Isp.REALM)
                .orElse("");
        Requests.Reserve request = new Requests.Reserve(
                pool.spec().id(), address, user, step.key("mac").orElse(""), "", 0, "", false);
        SimulatedNode node = node("n1");
        simulated.await(node.pools.reserve(request, Idempotency.NONE, node.context()));
    }

    private void putIsp(ScriptStep step) {
        IspService.Request request = new IspService.Request(
                "isp",
                "",
                Isp.REALM,
                ids(step),
                List.of(),
                Map.of(),
                step.key("second-line").orElse("allow"),
                step.key("partial").orElse("reject"));
        SimulatedNode node = node("n1");
        simulated.await(node.catalogue.isps().put(request, null, Idempotency.NONE, node.context()));
    }

    private void planFault(ScriptStep step) {
        ScriptedRouter.Fault fault = new ScriptedRouter.Fault(
                pool(step.word()).segment(),
                step.key("type").orElse(""),
                ScriptStep.constant(ScriptedRouter.Effect.class, step.word()),
                ScriptStep.millis(step.key("after").orElse("0")));
        node(step.key("node").orElse("n1")).router.planned.add(fault);
    }

    private void setClock(String word) {
        switch (word) {
            case "restart" -> simulated.clocks.restart();
            case "confirm" -> simulated.clocks.confirm();
            default -> simulated.clocks.setError(ScriptStep.millis(word));
        }
    }

    private void electLeaders(Set<Integer> segments) {
        leaderless.removeAll(segments);
        outages.setLostSegments(leaderless);
    }

    private Map<Integer, SegmentImage> prepareRepair(String backup) {
        Map<Integer, SegmentImage> images = backup(backup);
        electLeaders(images.keySet());
        simulated.clocks.restart();
        return images;
    }

    private Map<Integer, SegmentImage> images(Set<Integer> segments) {
        Map<Integer, SegmentImage> images = new TreeMap<>();
        segments.forEach(segment -> images.put(segment, simulated.image(segment)));
        return images;
    }

    private Map<Integer, SegmentImage> backup(String name) {
        return ScriptStep.named(backups, "backup", name);
    }

    SimulatedNode node(String name) {
        return ScriptStep.named(nodes, "node", name);
    }

    private List<String> ids(ScriptStep step) {
        return step.remainingWords().stream()
                .map(name -> ScriptStep.named(poolAndGroupIds, "pool or group", name))
                .toList();
    }

    private Set<Integer> segments(ScriptStep step) {
        List<String> names = step.remainingWords();
        return names.isEmpty()
                ? SEGMENTS
                : names.stream().map(name -> pool(name).segment()).collect(Collectors.toSet());
    }

    @Override
    public void close() {
        simulated.close();
    }
}
