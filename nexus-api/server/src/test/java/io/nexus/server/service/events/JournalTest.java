package io.nexus.server.service.events;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.nexus.api.v1.ClusterEvent;
import io.nexus.api.v1.ListEventsRequest;
import io.nexus.api.v1.ListEventsResponse;
import io.nexus.cluster.common.Warning;
import io.nexus.cluster.membership.ClusterView;
import io.nexus.cluster.peer.v1.StoredEvent;
import io.nexus.cluster.raft.RaftGroupView;
import io.nexus.server.local.LocalCluster;
import io.nexus.server.service.Idempotency;
import io.nexus.server.service.NewPools;
import io.nexus.server.service.Readiness;
import io.nexus.server.service.access.Scope;
import io.nexus.server.service.bng.ApiUse;
import io.nexus.server.service.bng.BngEvidence;
import io.nexus.server.service.bng.BngStatus;
import io.nexus.server.service.bng.SyncStatus;
import io.nexus.server.service.bng.TableSummary;
import io.nexus.server.service.directory.CatalogueDirectory;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.Credential.Limits;
import io.nexus.statemachine.model.Grants;
import io.nexus.statemachine.model.NodeEntry;
import io.nexus.statemachine.rows.TableChecks.Shrinkage;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.locks.Condition;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what a node records about a simulated cluster, and how events are saved, bounded and merged. */
final class JournalTest {
    private final LocalCluster local = new LocalCluster();
    private final CatalogueDirectory catalogue = new CatalogueDirectory();
    private final World world = new World();
    private long nowMillis = 1_000_000;
    private final InstantSource clock = () -> Instant.ofEpochMilli(nowMillis);
    private EventTable table = new EventTable(local.directory, catalogue, clock, clock);
    private ClusterObserver observer = newObserver();

    @TempDir
    Path directory;

    /** Node n1's view of a cluster with two segments. */
    private static final class World implements ClusterView, RaftGroupView, Readiness {
        final Map<String, State> states = new TreeMap<>(Map.of("n1", State.UP, "n2", State.UP));
        final List<Warning> warnings = new ArrayList<>();

        @Nullable
        String leader = "n2";

        List<BngStatus> bngs = List.of();
        List<String> writeObstacles = List.of();

        @Override
        public String selfId() {
            return "n1";
        }

        @Override
        public ClusterPlan plan() {
            List<NodeEntry> nodes = states.keySet().stream()
                    .map(id -> new NodeEntry(id, id, id + ":1", id + ":2", id + ":3", id + ":4"))
                    .toList();
            return new ClusterPlan(1, "c", nodes, 2, 0, 0, 1, Collections.nCopies(3, List.of("n1")));
        }

        @Override
        public Liveness liveness(String nodeId) {
            return new Liveness(states.getOrDefault(nodeId, State.DOWN), 0);
        }

        @Override
        public long stalenessMillis(int segment) {
            return 0;
        }

        @Override
        public GroupState group(int segment) {
            return new GroupState(segment, true, false, 1, leader, List.of(), Condition.LIVE);
        }

        @Override
        public @Nullable String leader(int segment) {
            return leader;
        }

        @Override
        public boolean ready() {
            return true;
        }

        @Override
        public boolean servesLookups() {
            return true;
        }

        @Override
        public List<String> reasons() {
            return List.of();
        }

        @Override
        public List<String> writeObstacles() {
            return writeObstacles;
        }

        @Override
        public List<Warning> warnings() {
            return warnings;
        }
    }

    @AfterEach
    void close() {
        local.close();
    }

    @Test
    void failover_isOneEventForTheNode_andOneForItsLeaderships() {
        assertThat(observe()).containsExactly("Node n1 started, with version 1.0.");
        world.states.put("n2", ClusterView.State.SUSPECT);
        world.leader = null;
        assertThat(observe()).containsExactly("Node n2 stopped responding.");
        world.states.put("n2", ClusterView.State.DOWN);
        world.leader = "n1";
        assertThat(observe()).containsExactly("Node n1 became the leader of the meta group and segments 1, 2.");
        world.states.put("n2", ClusterView.State.UP);
        world.states.put("n3", ClusterView.State.SUSPECT);
        assertThat(observe()).containsExactly("Node n2 responds again.", "Node n3 joined the cluster.");
        world.states.remove("n3");
        assertThat(observe()).containsExactly("Node n3 is no longer a member.");
    }

    @Test
    void warnings_areRecordedWhenTheyBeginAndEnd_andHiddenFromTenants() {
        observe();
        world.warnings.add(Warning.Kind.DISK_STALLED.about("n2", "stalled"));
        world.warnings.add(Warning.Kind.INSECURE_CONFIGURATION.of("open"));
        assertThat(observe()).containsExactly("Warning: stalled");
        assertThat(observe()).isEmpty();
        world.warnings.clear();
        assertThat(observe()).containsExactly("No longer true: stalled");

        Scope tenant =
                Scope.of(new Limits(List.of("a"), List.of(), List.of(), Grants.NONE, ""), local.directory, catalogue);
        assertThat(table.read(ListEventsRequest.getDefaultInstance(), tenant))
                .allMatch(EventKind.NODE_STARTED::matches)
                .hasSize(1);
    }

    @Test
    void silentBng_isRecordedOnce_andOnlyWhileTheReplicasAreCurrent() {
        observe();
        local.pools
                .create(
                        NewPools.of("a", "10.0.0.0/24", 0, "", List.of(), List.of(), "", 3_600, Map.of()),
                        "",
                        Idempotency.NONE,
                        LocalCluster.deadline())
                .join();
        List<BngStatus.InPool> pools =
                List.of(new BngStatus.InPool(Objects.requireNonNull(local.directory.byId("a")), 1, 0, 0, 0, 0, 0));
        world.bngs = List.of(new BngStatus(
                List.of(Bng.named("edge")),
                BngStatus.State.SILENT,
                pools,
                BngEvidence.NONE,
                SyncStatus.NONE,
                ApiUse.NONE));
        world.writeObstacles = List.of("cut off");
        assertThat(observe()).isEmpty();
        world.writeObstacles = List.of();
        assertThat(observe()).containsExactly("BNG edge is silent, so it keeps its leases.");
        restart(new EventFile(directory.resolve("events")));
        assertThat(observe()).singleElement().asString().startsWith("Node n1 started");
        world.bngs = List.of(new BngStatus(
                List.of(Bng.named("edge")),
                BngStatus.State.REPORTING,
                pools,
                BngEvidence.NONE,
                SyncStatus.NONE,
                ApiUse.NONE));
        assertThat(observe()).containsExactly("BNG edge is no longer silent.");
    }

    @Test
    void twoBngsWithOneId_eachHaveTheirOwnEvents() {
        observe();
        world.bngs = List.of(onApi(1, BngStatus.State.SILENT, 0), onApi(3, BngStatus.State.REPORTING, 0));
        assertThat(observe()).containsExactly("BNG edge is silent, so it keeps its leases.");
        assertThat(observe()).isEmpty();

        world.bngs = List.of(onApi(1, BngStatus.State.SILENT, 0), onApi(3, BngStatus.State.REPORTING, 60_000));
        assertThat(observe()).singleElement().asString().contains("sent a table that lacks most of its sessions");
        assertThat(observe()).isEmpty();
    }

    private static BngStatus onApi(long tenant, BngStatus.State state, long shrunkAtMillis) {
        return new BngStatus(
                List.of(Bng.ofApi("edge")),
                state,
                List.of(),
                BngEvidence.NONE,
                new SyncStatus(1, true, TableSummary.NONE, false, 0, new Shrinkage(shrunkAtMillis, 0)),
                new ApiUse(tenant, true, List.of(), List.of(), List.of()));
    }

    @Test
    void restart_keepsTheEvents_andTellsACrashFromAShutdown() {
        EventFile file = new EventFile(directory.resolve("events"));
        observe();
        restart(file);
        assertThat(observe()).containsExactly("Node n1 started after a crash or power failure, with version 1.0.");
        observer.stopping();
        restart(file);
        assertThat(observe()).containsExactly("Node n1 started, with version 1.0.");
        assertThat(table.all()).hasSize(4);

        nowMillis += Duration.ofDays(31).toMillis();
        assertThat(table.all()).isEmpty();
    }

    @Test
    void damagedFile_yieldsTheEventsBeforeTheDamage() throws IOException {
        EventFile file = new EventFile(directory.resolve("events"));
        assertThat(file.read()).isEmpty();
        List<StoredEvent> events = List.of(down(1), down(2));
        file.write(events);
        byte[] whole = Files.readAllBytes(file.path());
        for (int length = 0; length < whole.length; length++) {
            Files.write(file.path(), Arrays.copyOf(whole, length));
            assertThat(file.read()).isEqualTo(events.subList(0, length / (whole.length / 2)));
        }
        Random random = new Random(1);
        for (int i = 0; i < 50; i++) {
            random.nextBytes(whole);
            Files.write(file.path(), whole);
            assertThat(file.read()).noneMatch(StoredEvent::hasEvent);
        }
    }

    @Test
    void tenantWithManyPools_displacesNoOtherEvents() {
        observe();
        table.add(EventKind.THRESHOLD_EXCEEDED
                .about("quiet", "")
                .setSpace("quiet")
                .addPoolInstances(1));
        for (int pool = 2; pool < 3 * EventTable.CAPACITY; pool++) {
            table.add(
                    EventKind.THRESHOLD_EXCEEDED.about("", "").setSpace("busy").addPoolInstances(pool));
            if (pool % 1_000 == 0) {
                table.update();
            }
        }

        assertThat(table.all())
                .hasSize(EventTable.CAPACITY)
                .extracting(StoredEvent::getSubject)
                .contains("n1", "quiet");
    }

    @Test
    void sightingsOfSeveralNodes_areOneEvent_butRepeatsAreNot() {
        List<ClusterEvent> merged = EventMerger.merge(Map.of(
                "n1",
                List.of(down(1_000), down(5_000), down(60_000)),
                "n3",
                List.of(down(1_400), down(5_400), down(90_000))));

        assertThat(merged)
                .map(event -> event.getAtMs() + " " + event.getSeenByList())
                .containsExactly("90000 [n3]", "60000 [n1]", "5000 [n1, n3]", "1000 [n1, n3]");
    }

    @Test
    void nodesThatCannotAnswer_areNamed() throws IOException {
        observe();
        world.states.put("n3", ClusterView.State.SUSPECT);
        Server withoutJournal = NettyServerBuilder.forAddress(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .build()
                .start();
        ManagedChannel channel = NettyChannelBuilder.forAddress(
                        withoutJournal.getListenSockets().get(0))
                .usePlaintext()
                .build();
        RefusalTable refusals = new RefusalTable(new RefusalQueue(), local.directory, catalogue, clock);
        try (Journal journal = new Journal("n1", table, refusals, limits -> Scope.ALL)) {
            ListEventsResponse response = new EventQueryService(
                            new JournalCollector(journal, world, id -> channel, Runnable::run))
                    .events(ListEventsRequest.getDefaultInstance(), LocalCluster.deadline())
                    .join();

            assertThat(response.getEventsList()).hasSize(1);
            assertThat(response.getMissingNodesList())
                    .map(node -> node.getName() + ": " + node.getFailure())
                    .containsExactly(
                            "n2: Method not found: nexus.peer.v1.JournalService/ReadJournal", "n3: not reachable");
        } finally {
            channel.shutdownNow();
            withoutJournal.shutdownNow();
        }
    }

    private ClusterObserver newObserver() {
        return new ClusterObserver(table, new ClusterObserver.Sources(world, world, world, () -> world.bngs, "1.0"));
    }

    private void restart(EventFile file) {
        file.write(table.all());
        table = new EventTable(local.directory, catalogue, clock, clock);
        table.load(file.read());
        observer = newObserver();
    }

    /** Lets a minute pass, and returns the messages of the new events, newest first. */
    private List<String> observe() {
        nowMillis += 60_000;
        observer.observe();
        ListEventsRequest latest =
                ListEventsRequest.newBuilder().setSinceSeconds(1).build();
        return EventMerger.merge(Map.of("n1", table.read(latest, Scope.ALL))).stream()
                .map(ClusterEvent::getMessage)
                .toList();
    }

    private static StoredEvent down(long atMillis) {
        StoredEvent.Builder event = EventKind.NODE_DOWN.about("n2", "Node n2 stopped responding.");
        event.getEventBuilder().setAtMs(atMillis);
        return event.build();
    }
}
