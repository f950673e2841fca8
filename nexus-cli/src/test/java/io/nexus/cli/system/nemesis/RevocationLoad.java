package io.nexus.cli.system.nemesis;

import io.nexus.api.client.ClientSettings;
import io.nexus.api.client.NexusClient;
import io.nexus.api.v1.CredentialChange;
import io.nexus.api.v1.CredentialServiceGrpc;
import io.nexus.api.v1.RevokeCredentialRequest;
import io.nexus.cli.system.lab.Lab;
import io.nexus.cli.system.nemesis.RevocationChecker.LateWrite;
import io.nexus.cli.system.nemesis.RevocationChecker.Revocation;
import io.nexus.cluster.common.ApiKeys;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Creates admin keys, writes with them at random nodes, revokes them, and then tries every {@link WriteKind} at every node. It
 * records the history for {@link RevocationChecker} on a thread of its own.
 *
 * <p>It keeps a valid key in reserve, which it created before the current one was revoked. A node that is cut off meanwhile
 * therefore knows the key, and misses only its revocation.
 */
final class RevocationLoad {
    static final WriteKind.Target TARGET = new WriteKind.Target("nemesis-keys", 33);

    private static final Duration ADMIN_TIMEOUT = Duration.ofSeconds(6);
    private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(1);

    private final Workload load;
    private final Random random;
    private final NexusClient admin;
    private final List<Host> hosts;
    private final FutureTask<@Nullable Void> task = new FutureTask<>(this::run, null);
    private final ConcurrentLinkedQueue<LateWrite> lateWrites = new ConcurrentLinkedQueue<>();
    private final Set<WriteKind> neverAccepted = EnumSet.allOf(WriteKind.class);
    /** The key that the hosts' clients send. It changes only while they have no call in progress. */
    private volatile String currentKey = ApiKeys.generate();

    private volatile boolean stopped;
    private int numbers;

    private record Host(String name, String address, NexusClient client) {}

    private record Key(String name, String secret) {}

    /** Starts the load. The pool {@link #TARGET} must exist. */
    RevocationLoad(Lab lab, Workload load, long seed) {
        this.load = load;
        this.random = new Random(seed);
        this.admin = lab.adminClient(lab.servers(), ADMIN_TIMEOUT);
        this.hosts = lab.hosts().stream()
                .map(host -> new Host(
                        host.name(),
                        host.grpcAddress(),
                        new NexusClient(ClientSettings.only(List.of(host.grpcAddress()), WRITE_TIMEOUT)
                                .withSecurity(lab.adminSecurity().withApiKey(() -> currentKey)))))
                .toList();
        Thread thread = new Thread(task, "load-revocations");
        thread.setDaemon(true);
        thread.start();
    }

    private void run() {
        try {
            Optional<Key> key = createKey();
            while (key.isPresent()) {
                Optional<Key> reserve = createKey();
                useAndRevoke(key.get());
                key = reserve;
            }
        } finally {
            admin.close();
            hosts.forEach(host -> host.client.close());
        }
    }

    /** Each attempt has a new name, because an attempt with an unknown outcome may have taken the last one. */
    private Optional<Key> createKey() {
        return untilAcknowledged(() -> {
            Key key = new Key("key-" + numbers++, ApiKeys.generate());
            return admin.ask(
                            CredentialServiceGrpc.getCreateCredentialMethod(), WriteKind.adminKey(key.name, key.secret))
                    .thenApply(created -> key);
        });
    }

    private void useAndRevoke(Key key) {
        currentKey = key.secret;
        load.unlessSuspended(this::writeAtRandomNodes);
        RevokeCredentialRequest request =
                RevokeCredentialRequest.newBuilder().setName(key.name).build();
        untilAcknowledged(() -> admin.ask(CredentialServiceGrpc.getRevokeCredentialMethod(), request))
                .map(change -> revocation(key, change))
                .ifPresent(revocation -> load.unlessSuspended(() -> writeAtEveryNode(revocation)));
    }

    private static Revocation revocation(Key key, CredentialChange change) {
        return new Revocation(key.name, System.nanoTime(), Set.copyOf(change.getUnconfirmedNodesList()));
    }

    private void writeAtRandomNodes() {
        List<Host> present = presentHosts();
        Map<WriteKind, CompletableFuture<Boolean>> writes = new EnumMap<>(WriteKind.class);
        for (WriteKind kind : WriteKind.values()) {
            writes.put(kind, succeeds(kind, present.get(random.nextInt(present.size())), numbers++));
        }
        writes.forEach((kind, succeeded) -> {
            if (succeeded.join()) {
                neverAccepted.remove(kind);
            }
        });
    }

    private void writeAtEveryNode(Revocation revocation) {
        List<CompletableFuture<LateWrite>> writes = new ArrayList<>();
        for (Host host : presentHosts()) {
            for (WriteKind kind : WriteKind.values()) {
                int number = numbers++;
                long start = System.nanoTime();
                writes.add(succeeds(kind, host, number)
                        .thenApply(succeeded -> new LateWrite(
                                revocation,
                                kind,
                                WriteKind.name(number),
                                host.name,
                                start,
                                System.nanoTime(),
                                succeeded)));
            }
        }
        writes.forEach(write -> lateWrites.add(write.join()));
    }

    private static CompletableFuture<Boolean> succeeds(WriteKind kind, Host host, int number) {
        return kind.send(host.client, TARGET, number).handle((response, thrown) -> thrown == null);
    }

    private List<Host> presentHosts() {
        return hosts.stream().filter(host -> load.isPresent(host.address)).toList();
    }

    /**
     * Repeats a call until it succeeds or the load stops. It awaits the response outside of {@link Workload#unlessSuspended},
     * because the wait for the nodes' confirmations would delay a suspension by seconds.
     */
    private <T> Optional<T> untilAcknowledged(Supplier<CompletableFuture<T>> call) {
        while (!stopped) {
            List<CompletableFuture<T>> sent = new ArrayList<>();
            load.unlessSuspended(() -> sent.add(call.get()));
            try {
                return Optional.of(sent.get(0).join());
            } catch (CompletionException e) {
                load.pause();
            }
        }
        return Optional.empty();
    }

    /** Ends the load, and waits for its calls. */
    void stop() throws InterruptedException {
        stopped = true;
        try {
            task.get();
        } catch (ExecutionException e) {
            throw new IllegalStateException("The revocation load failed.", e);
        }
    }

    List<LateWrite> lateWrites() {
        return List.copyOf(lateWrites);
    }

    /** Returns the kinds that no valid key could write, whose refusals therefore prove nothing. Call it after {@link #stop}. */
    Set<WriteKind> neverAccepted() {
        return Set.copyOf(neverAccepted);
    }
}
