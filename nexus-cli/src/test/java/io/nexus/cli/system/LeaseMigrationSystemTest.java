package io.nexus.cli.system;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.nexus.api.v1.AllocType;
import io.nexus.api.v1.Allocation;
import io.nexus.cli.NexusCommand;
import io.nexus.cli.local.LocalCluster;
import io.nexus.cli.local.NodeProcess;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Migrates leases from real Kea and a pool table to one node behind real FreeRADIUS, and back to Kea. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LeaseMigrationSystemTest {
    private static final String ANN = "02:00:00:00:00:0a";
    private static final String BOB = "02:00:00:00:00:0b";
    private static final String CAT = "02:00:00:00:00:0c";
    private static final String DAN = "02:00:00:00:00:0d";
    private static final long INFINITE_LIFETIME = 0xffff_ffffL;

    private Path dir;
    private LocalCluster cluster;
    private RadiusLab lab;

    @BeforeAll
    void start(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path dir) throws IOException {
        KeaServer.requireInstalled();
        RadiusServer.requireInstalled();
        this.dir = dir;
        Path launcher = Path.of(System.getProperty("nexus.launcher"));
        cluster = new LocalCluster(1, dir, FreePorts.base(), launcher, Map.of("NEXUS_SEGMENTS", "1"));
        cluster.start();
        lab = new RadiusLab(cluster, dir.resolve("radius"), RadiusServer.SHIPPED, "", Map.of());
        cluster.awaitReady(Duration.ofMinutes(2), text -> {});
    }

    @AfterAll
    void stop() {
        if (cluster != null) {
            cluster.nodes().forEach(NodeProcess::kill);
        }
        if (lab != null) {
            lab.close();
        }
    }

    @Test
    void keaClients_keepTheirAddresses_inNexusAndBackInKea() throws IOException {
        Path leases = leaseFile("from4");
        Map<String, JsonNode> before;
        String ann;
        String bob;
        String cat;
        try (DhcpRelay relay = new DhcpRelay()) {
            try (KeaServer kea = KeaServer.v4(leases, "10.4.0", relay)) {
                ann = relay.acquire(ANN);
                bob = relay.acquire(BOB);
                cat = relay.acquire(CAT);
                kea.send("""
                        {"command": "lease4-update", "arguments": {"ip-address": "%s", "hw-address": "%s", "valid-lft": 600}}
                        """.formatted(bob, BOB));
            }
            KeaServer.rotate(leases);
            try (KeaServer kea = KeaServer.v4(leases, "10.4.0", relay)) {
                relay.release(CAT, cat);
                relay.renew(BOB, bob);
                before = kea.leases();
            }
        }
        assertThat(Files.readString(leases))
                .as("only the rotated file has this lease")
                .doesNotContain(ANN);
        assertThat(before).containsOnlyKeys(ann, bob);

        nexus("pool create homes --cidr 10.4.0.0/24 --ttl 3600");
        nexus("import " + leases + " --apply");

        assertThat(lab.leasesOf("0200.0000.000a")).extracting(Allocation::getIp).containsExactly(ann);
        assertThat(lab.leasesOf(CAT)).isEmpty();
        before.forEach((ip, lease) -> assertThat(lab.lease(ip).getExpiresAt()).isBetween(end(lease), end(lease) + 60));
        assertThat(line("02-00-00-00-00-0A", ANN, "homes").up().address()).isEqualTo(ann);
        assertThat(line(BOB, BOB, "homes").up().address()).isEqualTo(bob);

        nexus("allocate =1+1,b\u00fcro --pool homes --ip 10.4.0.12");
        nexus("allocate " + DAN + " --pool homes --ip 10.4.0.13 --type permanent");
        Path exported = leaseFile("to4");
        nexus("export --format kea4 --pool homes --subnet-id homes=" + KeaServer.SUBNET_ID + " --to " + exported);

        try (DhcpRelay relay = new DhcpRelay();
                KeaServer kea = KeaServer.v4(exported, "10.4.0", relay)) {
            Map<String, JsonNode> after = kea.leases();
            assertThat(after).containsOnlyKeys(ann, bob, "10.4.0.12", "10.4.0.13");
            after.forEach(this::assertSameEnd);
            assertThat(relay.acquire(CAT)).isNotIn(after.keySet());
            assertThat(relay.acquire(ANN)).isEqualTo(ann);
            assertThat(relay.acquire(BOB)).isEqualTo(bob);
            assertThat(relay.acquire(DAN)).isEqualTo("10.4.0.13");
        }
    }

    @Test
    void delegatedPrefix_keepsItsClient_inNexusAndBackInKea() throws IOException {
        String mac = "02:00:00:00:06:0a";
        String duid = "00:03:00:01:" + mac;
        Path leases = leaseFile("from6");
        try (KeaServer kea = KeaServer.v6(leases, "2001:db8:6")) {
            kea.send("""
                    {"command": "lease6-add", "arguments": {"subnet-id": %d, "type": "IA_PD", "ip-address": "2001:db8:6:500::",
                     "prefix-len": 56, "duid": "%s", "iaid": 4000000000, "hw-address": "%s"}}
                    """.formatted(KeaServer.SUBNET_ID, duid, mac));
        }
        nexus("pool create prefixes --cidr 2001:db8:6::/48 --prefix-length 56 --ttl 3600");
        nexus("import " + leases + " --apply");

        assertThat(line(mac, mac, "prefixes").up().get(RadiusLine.PREFIX)).isEqualTo("2001:db8:6:500::/56");

        nexus("allocate no-duid --pool prefixes --ip 2001:db8:6:600::/56 --type permanent");
        Path exported = leaseFile("to6");
        nexus("export --format kea6 --subnet-id prefixes=" + KeaServer.SUBNET_ID + " --to " + exported);
        try (KeaServer kea = KeaServer.v6(exported, "2001:db8:6")) {
            Map<String, JsonNode> after = kea.leases();
            assertThat(after).containsOnlyKeys("2001:db8:6:500::", "2001:db8:6:600::");
            after.forEach(this::assertSameEnd);
            JsonNode lease = after.get("2001:db8:6:500::");
            assertThat(lease.path("duid").asText()).isEqualTo(duid);
            assertThat(lease.path("iaid").asLong()).isEqualTo(4_000_000_000L);
            assertThat(lease.path("type").asText()).isEqualTo("IA_PD");
            assertThat(lease.path("prefix-len").asInt()).isEqualTo(56);
        }
    }

    @Test
    void twoLinesOfOneName_keepTheirAddressesFromAPoolTable_inAPoolGroup() throws IOException {
        Path table = Files.writeString(dir.resolve("radippool.csv"), """
                id,pool_name,framedipaddress,nasipaddress,calledstationid,callingstationid,expiry_time,username,pool_key
                1,main,10.5.0.20,192.0.2.1,,02-00-00-00-05-01,%1$s,shop@Acme.example,17
                2,main,10.5.0.21,192.0.2.1,,02-00-00-00-05-02,%1$s,shop@Acme.example,18
                3,main,10.5.0.22,192.0.2.1,,,%1$s,jane,19
                """.formatted(
                Instant.now().plusSeconds(3600).toString().substring(0, 19).replace('T', ' ')));
        nexus("pool create spare --cidr 10.5.1.0/24 --ttl 3600");
        nexus("pool create ppp --cidr 10.5.0.0/24 --ttl 3600");
        nexus("group create dialup spare ppp");
        nexus("import " + table + " --zone UTC --apply");

        assertThat(line("shop@Acme.example", "02:00:00:00:05:02", "dialup").up().address())
                .isEqualTo("10.5.0.21");
        assertThat(line("shop@Acme.example", "02:00:00:00:05:01", "dialup").up().address())
                .isEqualTo("10.5.0.20");
        assertThat(line("jane", "02:00:00:00:05:03", "dialup").up().address()).isEqualTo("10.5.0.22");
    }

    private void assertSameEnd(String ip, JsonNode keaLease) {
        Allocation allocation = lab.lease(ip);
        if (allocation.getAllocType() == AllocType.ALLOC_TYPE_PERMANENT) {
            assertThat(keaLease.path("valid-lft").asLong()).isEqualTo(INFINITE_LIFETIME);
        } else {
            assertThat(end(keaLease)).isEqualTo(allocation.getExpiresAt());
        }
    }

    private static long end(JsonNode keaLease) {
        return keaLease.path("cltt").asLong() + keaLease.path("valid-lft").asLong();
    }

    private RadiusLine line(String user, String mac, String pool) {
        return lab.line(user).with(RadiusLine.CALLER, mac).with(RadiusLine.POOLS, pool);
    }

    private Path leaseFile(String server) throws IOException {
        return Files.createDirectory(dir.resolve(server)).resolve("leases.csv");
    }

    /** Runs a command that must succeed. Spaces separate its arguments. */
    private void nexus(String command) {
        StringWriter text = new StringWriter();
        int exitCode = NexusCommand.commandLine(command.split(" ", -1))
                .setOut(new PrintWriter(text))
                .setErr(new PrintWriter(text))
                .execute((command + " --server " + cluster.servers().get(0)).split(" ", -1));
        assertThat(exitCode).as("nexus %s%n%s", command, text).isZero();
    }
}
