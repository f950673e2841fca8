package io.nexus.cli.bench.rivals.login;

import io.nexus.api.v1.CreatePoolRequest;
import io.nexus.api.v1.PoolSpec;
import io.nexus.cli.bench.BenchCluster;
import io.nexus.cli.bench.fleet.Fleet;
import io.nexus.cli.command.bench.Benchmarks.PeersOptions;
import io.nexus.cli.command.bench.CallMode;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A three-node Nexus cluster with the pools of a RADIUS comparison, and the shipped FreeRADIUS configuration for it. */
public final class NexusBackend implements FreeRadius.Backend, AutoCloseable {
    static final int NODES = 3;
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final Path shipped;
    private final BenchCluster cluster;
    private final List<Integer> httpPorts;
    private final String version;

    /** @param environment the additional environment variables of each node, counted from 0 */
    public NexusBackend(
            PeersOptions options, Path dir, Subscribers subscribers, IntFunction<Map<String, String>> environment) {
        this.shipped = options.launcher()
                .toAbsolutePath()
                .resolveSibling("../conf/freeradius")
                .normalize();
        if (!Files.isDirectory(shipped)) {
            throw new CommandException(ExitCode.FAILED, "The FreeRADIUS configuration " + shipped + " is missing.");
        }
        this.cluster = BenchCluster.start(
                NODES, dir.resolve("nodes"), options.basePort(), options.launcher(), false, environment, false);
        try (Fleet fleet = Fleet.open(cluster.servers(), cluster.security(), 1, CallMode.unary, TIMEOUT)) {
            this.httpPorts = fleet.nodes().stream()
                    .map(node ->
                            Integer.valueOf(node.http().substring(node.http().lastIndexOf(':') + 1)))
                    .toList();
            this.version = "Nexus " + fleet.status().getVersion();
            createPools(fleet, subscribers.pools(), subscribers::cidr);
        } catch (RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    /** Creates the pools that {@link Subscribers#poolName} names. */
    public static void createPools(Fleet fleet, int count, IntFunction<String> cidr) {
        for (int pool = 0; pool < count; pool++) {
            CreatePoolRequest request = CreatePoolRequest.newBuilder()
                    .setSpec(PoolSpec.newBuilder()
                            .setId(Subscribers.poolName(pool))
                            .setCidr(cidr.apply(pool))
                            .setAllAddresses(true)
                            .setDefaultTtlSeconds(Subscribers.LEASE_SECONDS))
                    .build();
            Fleet.await(() -> fleet.admin().createPool(request).join());
        }
    }

    public String version() {
        return version;
    }

    public static FreeRadius.Installation requireFreeRadius() {
        return FreeRadius.requireInstalled("rlm_rest", "freeradius-rest");
    }

    List<Integer> httpPorts() {
        return httpPorts;
    }

    AccessTemplate accessTemplate() {
        try {
            return new AccessTemplate(Files.readString(shipped.resolve("mods-config/nexus/requests")));
        } catch (IOException e) {
            throw new CommandException(ExitCode.FAILED, "Cannot read the FreeRADIUS configuration: " + e);
        }
    }

    /** Copies the shipped files, and changes only the nodes' addresses. */
    @Override
    public FreeRadius.Sections configure(Path dir) throws IOException {
        try (Stream<Path> files = Files.walk(shipped)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Path copy = dir.resolve(shipped.relativize(file));
                Files.createDirectories(copy.getParent());
                Files.writeString(copy, withLocalNodes(Files.readString(file)));
            }
        }
        return new FreeRadius.Sections("nexus", "$INCLUDE mods-available/nexus", "$INCLUDE policy.d/nexus");
    }

    /** Replaces every node, so that no load reaches a real cluster that an operator has entered in the file. */
    private String withLocalNodes(String text) {
        AtomicInteger node = new AtomicInteger();
        return Pattern.compile("(?m)^(\\s*connect_uri\\s*=).*$")
                .matcher(text)
                .replaceAll(line ->
                        "$1 \"http://127.0.0.1:" + httpPorts.get(node.getAndIncrement() % httpPorts.size()) + "\"");
    }

    public double cpuSeconds() {
        return cluster.cpuSeconds();
    }

    @Override
    public void close() {
        cluster.close();
    }
}
