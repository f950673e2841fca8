package io.nexus.cli.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.client.ClientSettings;
import io.nexus.api.client.NexusClient;
import io.nexus.api.client.ReadAt;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.CreatePoolRequest;
import io.nexus.api.v1.Isp;
import io.nexus.api.v1.PoolServiceGrpc;
import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.PutIspRequest;
import io.nexus.api.v1.RepairPoolRequest;
import io.nexus.cli.local.LocalCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;

/** A running cluster that serves RADIUS. Cases share it, so each gets its own pools, BNGs and lines. One thread. */
final class RadiusLab implements AutoCloseable {
    private static final int LEASE_SECONDS = 3600;

    private final LocalCluster cluster;
    private final NexusClient nexus;
    private final @Nullable RadiusServer server;
    private Radclient client;
    private int pools;
    private int lines;

    /** See {@link RadiusServer} for the parameters. A single node takes the place of all three. */
    RadiusLab(LocalCluster cluster, Path dir, Path configuration, String users, Map<String, String> security)
            throws IOException {
        this(cluster, new RadiusServer(dir, configuration, httpAddresses(cluster), users, security));
    }

    /** Closing the lab closes the server. */
    RadiusLab(LocalCluster cluster, RadiusServer server) {
        this(cluster, server, server.client());
    }

    /** Creates a lab whose BNGs send to a node's own RADIUS endpoint. */
    RadiusLab(LocalCluster cluster, Radclient client) {
        this(cluster, null, client);
    }

    private RadiusLab(LocalCluster cluster, @Nullable RadiusServer server, Radclient client) {
        this.cluster = cluster;
        this.client = client;
        this.server = server;
        this.nexus = new NexusClient(ClientSettings.only(cluster.servers(), Duration.ofSeconds(30))
                .withSecurity(cluster.nodes().get(0).clientSecurity()));
    }

    List<String> httpAddresses() {
        return httpAddresses(cluster);
    }

    private static List<String> httpAddresses(LocalCluster cluster) {
        return IntStream.range(0, 3)
                .mapToObj(i -> cluster.nodes().get(i % cluster.nodes().size()).httpAddress())
                .toList();
    }

    NexusClient nexus() {
        return nexus;
    }

    RadiusServer server() {
        return Objects.requireNonNull(server);
    }

    /** Makes new lines send their packets with this client. */
    void sendWith(Radclient other) {
        client = other;
    }

    /** Creates a /29, which has five addresses. */
    Pool pool() {
        return pool(PoolSpec.newBuilder());
    }

    Pool pool(PoolSpec.Builder spec) {
        int number = ++pools;
        String id = create(spec.setId("v4-" + number).setCidr("10.1." + number + ".0/29"));
        return new Pool(id, number);
    }

    /** Creates a pool of /56 prefixes inside a prefix of the given length, and returns its id. */
    String prefixPool(int length) {
        int number = ++pools;
        return create(PoolSpec.newBuilder()
                .setId("v6-" + number)
                .setCidr("2001:db8:" + number + "::/" + length)
                .setPrefixLength(56));
    }

    String create(PoolSpec.Builder spec) {
        if (spec.getDefaultTtlSeconds() == 0) {
            spec.setDefaultTtlSeconds(LEASE_SECONDS);
        }
        nexus.createPool(CreatePoolRequest.newBuilder().setSpec(spec).build()).join();
        return spec.getId();
    }

    /** Creates an ISP whose id is its realm, and waits until every running node knows it. */
    void isp(String realm, Isp.Builder isp) {
        nexus.catalogue()
                .putIsp(PutIspRequest.newBuilder()
                        .setIsp(isp.setId(realm).setRealm(realm))
                        .build())
                .join();
        awaitReplicas();
    }

    void awaitReplicas() {
        assertThat(cluster.awaitConvergence(Duration.ofMinutes(1)))
                .as("equal digests")
                .isTrue();
    }

    /** Waits until every segment has a leader that answers. */
    void awaitLeaders() {
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .ignoreExceptions()
                .until(() -> leasesOf("nobody").isEmpty());
    }

    /** A new device on a new line, without a Pool-Name. */
    RadiusLine line(String user) {
        int number = ++lines;
        return new RadiusLine(
                client,
                Map.of(
                        RadiusLine.USER,
                        user,
                        RadiusLine.NAS_NAME,
                        "bng-1",
                        RadiusLine.NAS_ADDRESS,
                        "192.0.2.1",
                        RadiusLine.CALLER,
                        String.format(Locale.ROOT, "02:aa:00:00:%02x:%02x", number / 256, number % 256),
                        "NAS-Port",
                        Integer.toString(number),
                        RadiusLine.PORT_ID,
                        "1/1/1:" + number,
                        RadiusLine.SESSION,
                        "S" + number));
    }

    /** The lease of an address or prefix, read from the leader. */
    Allocation lease(String address) {
        List<Allocation> found = nexus.lookupByIp(address, ReadAt.OWNER).join().getAllocationsList();
        assertThat(found).as("leases of %s", address).hasSize(1);
        return found.get(0);
    }

    /** Requires Access-Accepts of different users of an {@link AaaServer}, each with the address of its user's only lease. */
    void assertEachHasItsOwnLease(List<RadiusAnswer> answers) {
        assertThat(answers).allMatch(RadiusAnswer::isAccept);
        assertThat(answers)
                .map(answer -> answer.attributes().get(RadiusLine.ADDRESS))
                .doesNotHaveDuplicates();
        for (RadiusAnswer answer : answers) {
            assertThat(leasesOf(answer.attributes().get("Reply-Message")))
                    .as("leases for %s", answer)
                    .extracting(Allocation::getIp)
                    .containsExactly(answer.attributes().get(RadiusLine.ADDRESS));
        }
    }

    List<Allocation> leasesOf(String subscriber) {
        return nexus.lookupBySubscriber(subscriber, ReadAt.OWNER).join().getAllocationsList();
    }

    @Override
    public void close() {
        if (server != null) {
            server.close();
        }
        nexus.close();
    }

    /** An IPv4 pool with two BNGs of its own. */
    final class Pool {
        private final String id;
        private final int number;
        private final List<String> fillers = new ArrayList<>();

        private Pool(String id, int number) {
            this.id = id;
            this.number = number;
        }

        String id() {
            return id;
        }

        /** A user name that no other pool's case has. */
        String user(String name) {
            return name + "-" + number;
        }

        RadiusLine line(String user) {
            return line(user, 1);
        }

        /** A new device on a new line of the first or second BNG, with this pool as its Pool-Name. */
        RadiusLine line(String user, int bng) {
            return RadiusLab.this
                    .line(user)
                    .with(RadiusLine.POOLS, id)
                    .with(RadiusLine.NAS_NAME, "bng-" + number + "-" + bng)
                    .with(RadiusLine.NAS_ADDRESS, "198.18." + number + "." + bng);
        }

        /** Requires that the address of a line whose BNG has restarted goes to others only once an operator has vouched for it. */
        void assertWithheldUntilReleased(RadiusLine ended, RadiusLine... online) {
            assertUsedOnlyBy(Stream.concat(Stream.of(ended), Stream.of(online)).toArray(RadiusLine[]::new));
            nexus.ask(
                            PoolServiceGrpc.getRepairPoolMethod(),
                            RepairPoolRequest.newBuilder()
                                    .setPoolId(id)
                                    .setAction("release_suspects")
                                    .build())
                    .join();
            assertUsedOnlyBy(online);
        }

        /**
         * Logs other users in until the pool is full. They must get exactly the addresses that the given lines do not use,
         * so both an address given twice and a leaked one fail. The other users stay online for later calls.
         */
        void assertUsedOnlyBy(RadiusLine... online) {
            List<String> all = IntStream.rangeClosed(2, 6)
                    .mapToObj(host -> "10.1." + number + "." + host)
                    .toList();
            while (fillers.size() <= all.size()) {
                RadiusAnswer answer = RadiusLab.this
                        .line(user("other" + fillers.size()))
                        .with(RadiusLine.POOLS, id)
                        .request();
                if (!answer.isAccept()) {
                    break;
                }
                fillers.add(answer.attributes().get(RadiusLine.ADDRESS));
            }
            List<String> used = Stream.of(online).map(RadiusLine::address).toList();
            assertThat(Stream.concat(used.stream(), fillers.stream()))
                    .as("in use: %s; given to others: %s", used, fillers)
                    .containsExactlyInAnyOrderElementsOf(all);
        }
    }
}
