package io.nexus.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.nexus.api.client.ReadAt;
import io.nexus.api.v1.DeleteIspRequest;
import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.RestoreConflict;
import io.nexus.api.v1.Tenure;
import io.nexus.api.v1.UpdatePoolRequest;
import io.nexus.server.service.record.RecordKind;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** From a node that serves into a directory, and from there into another cluster. */
class BackupRestoreTest {
    private static final AgeLimit MINUTE = new AgeLimit(Duration.ofMinutes(1));

    @TempDir
    Path dir;

    /** Of the last restore. */
    private final List<RestoreConflict> conflicts = new ArrayList<>();

    @Test
    void everythingThatAUserCanAsk_isAnsweredAsBefore() throws IOException {
        Path full = dir.resolve("full");
        Path later = dir.resolve("later");
        Map<String, String> before;
        try (OneNodeCluster source = new OneNodeCluster(dir.resolve("source"))) {
            source.fill();
            Manifest whole = backup(source, full, null);
            assertThat(whole.segments()).noneMatch(part -> part.file() == null);
            assertThat(whole.segments())
                    .allSatisfy(part -> assertThat(part.ageMillis()).isBetween(0L, 60_000L));
            source.goOn();
            Manifest increment = backup(source, later, full);
            assertThat(increment.segments()).anyMatch(part -> part.file() == null);
            assertThat(rowsWritten(increment)).isLessThan(rowsWritten(whole));
            before = source.answers();
        }
        assertThat(before.values().toString())
                .contains("HELD", "QUARANTINED", "DECLINED", "OFFERED", "RESERVED", "GATEWAY_RELEASED", "circuit-7");

        try (OneNodeCluster target = new OneNodeCluster(dir.resolve("target"))) {
            BackupChain chain = BackupChain.open(later);
            chain.verify();
            RestoreRun.Result result = restore(target, chain, new RestoreRun.Options(null, false, false, 0));
            assertThat(conflicts).isEmpty();
            assertThat(result.pools()).isEqualTo(3);
            assertThat(result.records()).isEqualTo(3);
            assertThat(target.answers()).isEqualTo(before);

            assertThatThrownBy(() -> restore(target, chain, new RestoreRun.Options(null, false, false, 0)))
                    .isInstanceOf(BackupException.class)
                    .hasMessageContaining("empty cluster");
            RestoreRun.Result again = restore(target, chain, new RestoreRun.Options(null, true, false, 0));
            assertThat(conflicts).isEmpty();
            assertThat(again.records()).isZero();
            RestoreRun.Options lost = new RestoreRun.Options(null, true, true, 0);
            assertThat(restore(target, chain, lost).records()).isEqualTo(3);
            assertThat(target.answers()).as("restored twice").isEqualTo(before);

            target.resume("homes");
            assertThat(target.allocate("homes", "held", 0)).as("who comes back").isEqualTo(source(before, "held"));
            target.isp("acme", "other.example", "all");
            restore(target, chain, new RestoreRun.Options(null, true, false, 0));
            assertThat(conflicts)
                    .singleElement()
                    .satisfies(conflict -> assertThat(conflict.getWhat()).isEqualTo("isp acme"));
            assertThat(target.isp("acme").getRealm()).isEqualTo("other.example");
        }
    }

    /** The address that the subscriber had last, out of what was said of him. */
    private static String source(Map<String, String> answers, String subscriber) {
        String explained = String.valueOf(answers.get("explain " + subscriber));
        int at = explained.indexOf("ip: \"") + 5;
        return explained.substring(at, explained.indexOf('"', at));
    }

    @Test
    void onePool_comesBack_andWhatIsNewerStaysAndIsNamed() throws IOException {
        Path full = dir.resolve("full");
        try (OneNodeCluster node = new OneNodeCluster(dir.resolve("node"))) {
            node.pool("homes", "100.64.0.0/28");
            String first = node.allocate("homes", "first", 0);
            String left = node.allocate("homes", "left", 0);
            node.allocate("homes", "second", 0);
            backup(node, full, null);
            node.release("homes", "first");
            node.allocateAt("homes", "thief", first);
            node.release("homes", "left");

            BackupChain chain = BackupChain.open(full);
            RestoreRun.Result result = restore(node, chain, new RestoreRun.Options("homes", true, false, 0));
            assertThat(result.rows()).isEqualTo(1);
            assertThat(conflicts)
                    .extracting(RestoreConflict::getWhat, RestoreConflict::getSubscriberId, RestoreConflict::getWhy)
                    .containsExactlyInAnyOrder(
                            tuple(first + "/32", "first", "the address is now held by thief"),
                            tuple(left + "/32", "left", "the allocation has ended since the backup"));
            assertThatThrownBy(() -> restore(node, chain, new RestoreRun.Options("nowhere", true, false, 0)))
                    .hasMessageContaining("no pool nowhere");
        }
    }

    @Test
    void aPoolThatWasDeletedByMistake_comesBackWhole() throws IOException {
        Path full = dir.resolve("full");
        try (OneNodeCluster node = new OneNodeCluster(dir.resolve("node"))) {
            node.pool("homes", "100.64.0.0/28");
            node.pool("others", "100.65.0.0/28");
            node.allocate("others", "o", 0);
            String first = node.allocate("homes", "first", 0);
            node.allocate("homes", "gone", 0);
            node.release("homes", "gone");
            backup(node, full, null);
            node.release("homes", "first");
            node.client.deletePool("homes").join();

            RestoreRun.Result result =
                    restore(node, BackupChain.open(full), new RestoreRun.Options("homes", false, false, 0));
            assertThat(conflicts).isEmpty();
            assertThat(node.allocate("homes", "first", 0)).isEqualTo(first);
            assertThat(node.whoHad(first).getTenuresList())
                    .extracting(Tenure::getSubscriberId)
                    .containsOnly("first");
        }
    }

    /** Its place was given to another pool since: that one stays, and does not keep anything else from coming back. */
    @Test
    void aPoolWhosePlaceIsTaken_isNamed_andTheOthersComeBackAndServe() throws IOException {
        Path full = dir.resolve("full");
        try (OneNodeCluster node = new OneNodeCluster(dir.resolve("node"))) {
            node.pool("offices", "100.65.0.0/28");
            node.pool("homes", "100.64.0.0/30");
            node.pool("spare", "100.66.0.0/28");
            node.group("all", "homes", "spare");
            String office = node.allocate("offices", "o", 0);
            node.allocate("all", "first", 0);
            node.allocate("all", "second", 0);
            backup(node, full, null);
            node.release("offices", "o");
            node.release("all", "first");
            node.release("all", "second");
            node.client.catalogue().deleteGroup("all").join();
            node.client.deletePool("offices").join();
            node.client.deletePool("homes").join();
            node.pool("flats", "100.64.0.0/28");

            RestoreRun.Result result =
                    restore(node, BackupChain.open(full), new RestoreRun.Options(null, true, false, 0));
            assertThat(result.pools()).isEqualTo(2);
            assertThat(conflicts)
                    .extracting(RestoreConflict::getWhat)
                    .contains("pool homes", "group all", "seats in group all");
            assertThat(node.allocate("offices", "o", 0)).isEqualTo(office);
            assertThat(node.client
                            .lookupBySubscriber("nobody", ReadAt.OWNER)
                            .join()
                            .getAllocationsList())
                    .isEmpty();
        }
    }

    @Test
    void lostRecords_comeBackWithoutWhatWasDeletedOnPurpose() throws IOException {
        Path full = dir.resolve("full");
        try (OneNodeCluster node = new OneNodeCluster(dir.resolve("node"))) {
            node.fill();
            backup(node, full, null);
            node.client
                    .catalogue()
                    .deleteIsp(DeleteIspRequest.newBuilder()
                            .setId("acme")
                            .setForce(true)
                            .build())
                    .join();
            node.client.catalogue().deleteGroup("all").join();
            RestoreRun.Result result =
                    restore(node, BackupChain.open(full), new RestoreRun.Options(null, true, true, 0));
            assertThat(result.records()).isEqualTo(3);
            assertThat(conflicts).isEmpty();
            assertThat(node.client.catalogue().listGroups().join().getGroupsList())
                    .isEmpty();
        }
    }

    /** There is a pool of the same name there, which gives larger prefixes. */
    @Test
    void intoAnotherCluster_nobodyGetsMoreThanHeHad_andNoMoreIsKnownThanBefore() throws IOException {
        Path full = dir.resolve("full");
        PoolSpec.Builder lines = PoolSpec.newBuilder().setId("lines").setCidr("2001:db8::/48");
        PoolSpec.Builder homes = PoolSpec.newBuilder().setId("homes").setCidr("100.64.0.0/28");
        long knownFrom;
        try (OneNodeCluster source = new OneNodeCluster(dir.resolve("source"))) {
            source.pool(lines.setPrefixLength(64));
            source.allocate("lines", "walter", 0);
            source.pool(homes.setHistorySeconds(1_000));
            String ip = source.allocate("homes", "anna", 0);
            source.client
                    .updatePool(UpdatePoolRequest.newBuilder()
                            .setSpec(homes.setHistorySeconds(100_000))
                            .addFields("history_seconds")
                            .build())
                    .join();
            source.allocate("homes", "otto", 0);
            knownFrom = source.whoHad(ip).getKnownFromMs();
            backup(source, full, null);
        }
        try (OneNodeCluster target = new OneNodeCluster(dir.resolve("target"))) {
            target.pool(lines.setPrefixLength(56));
            restore(target, BackupChain.open(full), new RestoreRun.Options(null, true, false, 0));
            assertThat(conflicts)
                    .extracting(RestoreConflict::getSubscriberId, RestoreConflict::getWhy)
                    .containsExactly(
                            tuple("", "the pool exists with different settings, which are kept"),
                            tuple("walter", "the pool no longer contains this address"));
            target.resume("homes");
            String ip = target.allocate("homes", "anna", 0);
            assertThat(target.whoHad(ip).getKnownFromMs()).isEqualTo(knownFrom);
        }
    }

    @Test
    void damage_isFound() throws IOException {
        Path full = dir.resolve("full");
        Path later = dir.resolve("later");
        try (OneNodeCluster node = new OneNodeCluster(dir.resolve("node"))) {
            node.pool("homes", "100.64.0.0/28");
            node.allocate("homes", "first", 0);
            backup(node, full, null);
            backup(node, later, full);
        }
        BackupChain.open(later).verify();
        Path meta = full.resolve("segment-0.rows.gz");
        byte[] bytes = Files.readAllBytes(meta);
        bytes[bytes.length / 2] ^= 1;
        Files.write(meta, bytes);
        BackupChain damaged = BackupChain.open(later);
        assertThatThrownBy(damaged::verify).isInstanceOf(BackupException.class).hasMessageContaining("damaged");
        Files.writeString(full.resolve(Manifest.NAME), " ", StandardOpenOption.APPEND);
        assertThatThrownBy(() -> BackupChain.open(later)).hasMessageContaining("builds on");
    }

    @Test
    void recordsThatChangedOnTheDisk_getIntoNoBackup() throws IOException, RocksDBException {
        Path data = dir.resolve("node");
        try (OneNodeCluster node = new OneNodeCluster(data)) {
            node.fill();
            backup(node, dir.resolve("before"), null);
        }
        byte[] key = ("r" + RecordKind.SUBSCRIBER.key("h1")).getBytes(StandardCharsets.UTF_8);
        try (Options options = new Options();
                RocksDB db = RocksDB.open(options, data.resolve("records").toString())) {
            byte[] value = db.get(key);
            value[value.length - 1] ^= 0x55;
            db.put(key, value);
        }
        try (OneNodeCluster node = new OneNodeCluster(data)) {
            assertThatThrownBy(() -> backup(node, dir.resolve("after"), null))
                    .hasMessageContaining("are corrupt. Back up another node");
            assertThat(dir.resolve("after")).doesNotExist();
        }
    }

    private static long rowsWritten(Manifest manifest) {
        return manifest.segments().stream()
                .mapToLong(Manifest.SegmentPart::written)
                .sum();
    }

    private static Manifest backup(OneNodeCluster node, Path target, @Nullable Path since) throws IOException {
        BackupChain base = since == null ? null : BackupChain.open(since);
        return new BackupRun(node.stub, target, base, MINUTE, (rows, expected, what) -> {}).run();
    }

    private RestoreRun.Result restore(OneNodeCluster node, BackupChain chain, RestoreRun.Options terms)
            throws IOException {
        conflicts.clear();
        return new RestoreRun(node.stub, chain, terms, (rows, expected, what) -> {}, conflicts::add).run();
    }
}
