package io.nexus.server.watch.keyspace;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cluster.metrics.Meters;
import io.nexus.cluster.replication.records.RecordMetrics;
import io.nexus.cluster.replication.records.RecordSettings;
import io.nexus.cluster.replication.records.RecordSync;
import io.nexus.cluster.replication.records.Records;
import io.nexus.server.local.LocalCluster;
import io.nexus.server.local.NoPeers;
import io.nexus.server.service.record.RecordKind;
import io.nexus.server.service.record.RecordService;
import io.nexus.server.watch.keyspace.ChangeSource.Changes;
import io.nexus.server.watch.keyspace.ChangeSource.DifferenceReader;
import io.nexus.server.watch.keyspace.ChangeSource.Differs;
import io.nexus.server.watch.keyspace.ChangeSource.KeyChange;
import io.nexus.server.watch.keyspace.ChangeSource.Lost;
import io.nexus.statemachine.storage.InMemoryRecordDisk;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RecordSubtreesTest {
    private static final RecordSettings SETTINGS = new RecordSettings(Duration.ofSeconds(5), Duration.ofMillis(500));

    private final RecordMetrics metrics = new RecordMetrics(new Meters());
    private final Records records = new Records(new Records.Setup(
            new InMemoryRecordDisk(),
            "00000000-0000-4000-8000-000000000001",
            SETTINGS,
            metrics,
            InstantSource.system(),
            failure -> {
                throw new AssertionError(failure);
            }));
    private final RecordService service = new RecordService(records, view -> view, Runnable::run, () -> true);
    private final Subtree subscribers = RecordSubtrees.of(records, view -> view).get(0);
    private final Subtree devices = RecordSubtrees.of(records, view -> view).get(1);

    @BeforeEach
    void start() {
        new RecordSync(records, new NoPeers(), () -> 0, metrics, SETTINGS).start(false);
    }

    @AfterEach
    void close() {
        records.close();
    }

    private void put(RecordKind kind, String id, String field, String value) {
        service.put(kind, id, Map.of(field, value), "", LocalCluster.deadline()).join();
    }

    @Test
    void subscribers_haveTwoLeaves_andArePaged() {
        put(RecordKind.SUBSCRIBER, "olt/1", "name", "Ann");
        put(RecordKind.SESSION, "olt/1", "bng_id", "b1");
        put(RecordKind.SESSION, "a", "bng_id", "b2");
        put(RecordKind.SUBSCRIBER, "z", "name", "Zoe");
        put(RecordKind.DEVICE, "ont-1", "serial", "S1");
        assertThat(names(subscribers.list(List.of(), "", 10))).containsExactly("a", "olt/1", "z");
        Subtree.Page first = subscribers.list(List.of(), "", 2);
        assertThat(names(first)).containsExactly("a", "olt/1");
        assertThat(names(subscribers.list(List.of(), Objects.requireNonNull(first.next()), 2)))
                .containsExactly("z");
        assertThat(names(subscribers.list(List.of("olt/1"), "", 10))).containsExactly("config", "session");
        assertThat(names(subscribers.list(List.of("a"), "", 10))).containsExactly("session");
        assertThat(subscribers
                        .get(List.of("olt/1", "config"))
                        .json()
                        .path("name")
                        .asText())
                .isEqualTo("Ann");
        assertThat(subscribers.get(List.of("a", "config")).json()).isNull();
        assertThat(names(devices.list(List.of(), "", 10))).containsExactly("ont-1");
        assertThat(devices.get(List.of("ont-1")).json().path("serial").asText()).isEqualTo("S1");
    }

    @Test
    void subscriberThatIsAMac_isFoundInEitherCase_andADeviceIsNot() {
        String mac = "AA:BB:CC:DD:EE:01";
        put(RecordKind.SUBSCRIBER, mac, "name", "Ann");
        put(RecordKind.DEVICE, mac, "serial", "S1");
        assertThat(names(subscribers.list(List.of(), "", 10))).containsExactly("aa:bb:cc:dd:ee:01");
        assertThat(subscribers.get(List.of(mac, "config")).json()).isNotNull();
        assertThat(names(devices.list(List.of(), "", 10))).containsExactly(mac);
        assertThat(devices.get(List.of("aa:bb:cc:dd:ee:01")).json()).isNull();
    }

    private static List<String> names(Subtree.Page page) {
        return page.children().stream().map(Subtree.Child::name).toList();
    }

    @Test
    void changes_areWhole_andOnlyOfTheSubtree() {
        ChangeSource source = Objects.requireNonNull(subscribers.changes());
        AtomicInteger woken = new AtomicInteger();
        source.addWakeCallback(woken::incrementAndGet);
        String start = source.position();
        put(RecordKind.SUBSCRIBER, "s", "name", "Ann");
        put(RecordKind.DEVICE, "d", "serial", "S1");
        put(RecordKind.SUBSCRIBER, "s", "name", "Bob");
        service.delete(RecordKind.SUBSCRIBER, "s", "", LocalCluster.deadline()).join();
        Changes changes = (Changes) source.read(start, 10);
        assertThat(changes.changes()).extracting(KeyChange::path).containsOnly(List.of("s", "config"));
        assertThat(changes.changes())
                .extracting(change -> change.json() == null
                        ? "gone"
                        : change.json().path("name").asText())
                .containsExactly("Ann", "Bob", "gone");
        assertThat(changes.changes().get(2).previous().path("name").asText()).isEqualTo("Bob");
        assertThat(changes.next()).isEqualTo(source.position());
        assertThat(woken.get()).isGreaterThanOrEqualTo(4);
        Changes one = (Changes) source.read(start, 1);
        assertThat(one.changes()).hasSize(1);
        assertThat(((Changes) source.read(one.next(), 10)).changes()).hasSize(2);
        assertThat(((Changes) source.read(changes.next(), 10)).changes()).isEmpty();
    }

    @Test
    void positionOfAnotherRun_isGoneOnFrom() {
        put(RecordKind.SUBSCRIBER, "gone", "name", "Ann");
        put(RecordKind.SUBSCRIBER, "same", "name", "Bob");
        String elsewhere = Objects.requireNonNull(devices.changes()).position();
        put(RecordKind.SUBSCRIBER, "new", "name", "Cat");
        put(RecordKind.DEVICE, "d", "serial", "S1");
        service.delete(RecordKind.SUBSCRIBER, "gone", "", LocalCluster.deadline())
                .join();
        ChangeSource source = Objects.requireNonNull(subscribers.changes());
        try (DifferenceReader rest = ((Differs) source.read(elsewhere, 10)).reader()) {
            List<String> told = new ArrayList<>();
            Changes last = Objects.requireNonNull(rest.next());
            for (Changes page = last; !page.changes().isEmpty(); page = Objects.requireNonNull(rest.next())) {
                page.changes()
                        .forEach(change -> told.add(change.path().get(0) + (change.json() == null ? " gone" : "")));
                last = page;
            }
            assertThat(told).containsExactly("new", "gone gone");
            assertThat(last.next()).isEqualTo(source.position());
        }
        put(RecordKind.SUBSCRIBER, "new", "name", "Dan");
        assertThat(source.read(elsewhere, 10)).isInstanceOf(Differs.class);
    }

    @Test
    void closedRest_isNotRead() {
        ChangeSource source = Objects.requireNonNull(subscribers.changes());
        DifferenceReader rest =
                ((Differs) source.read(Objects.requireNonNull(devices.changes()).position(), 10)).reader();
        rest.close();
        assertThat(rest.next()).isNull();
    }

    @Test
    void otherText_isNoPosition() {
        ChangeSource source = Objects.requireNonNull(subscribers.changes());
        assertThat(source.read("x", 10)).isInstanceOf(Lost.class);
        assertThat(source.read("0.0.", 10)).isInstanceOf(Lost.class);
    }
}
