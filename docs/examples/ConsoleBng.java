package examples;

import io.nexus.api.client.ClientSecurity;
import io.nexus.api.client.ClientSettings;
import io.nexus.api.client.NexusClient;
import io.nexus.api.client.Outcome;
import io.nexus.api.client.gateway.Gateway;
import io.nexus.api.client.gateway.SessionLease;
import io.nexus.api.client.gateway.SyncingGateway;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.ConfirmRequest;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A BNG that reads its subscribers' events from the standard input. docs/guides/java-client.md shows how to run it.
 *
 * <p>One thread handles all events, so the session table needs no lock, and the client's threads never wait for the disk.
 */
public final class ConsoleBng {
    private static final String USAGE = """
            Usage: ConsoleBng GATEWAY_ID, with these environment variables:
              NODES  the nodes' gRPC addresses, separated by commas
              CA     the file with the cluster's CA certificate
              KEY    an API key with the role bng
            Each input line has the form: allocate|offer|confirm|decline|release SUBSCRIBER POOL [ADDRESS]""";

    private static final Executor EVENT_THREAD = Executors.newSingleThreadExecutor(task -> {
        Thread thread = new Thread(task, "bng-events");
        thread.setDaemon(true);
        return thread;
    });

    /** Identifies a session. A dual-stack subscriber has two sessions, in two pools. */
    private record Key(String subscriber, String pool) {}

    private final Path file;
    private final Map<Key, SessionLease> sessions;
    private final SyncingGateway gateway;

    public static void main(String[] arguments) throws IOException {
        Map<String, String> environment = System.getenv();
        if (arguments.length != 1 || !environment.keySet().containsAll(Set.of("NODES", "CA", "KEY"))) {
            System.err.println(USAGE);
            System.exit(2);
        }
        List<String> nodes = List.of(environment.get("NODES").split(",", -1));
        ClientSecurity security =
                ClientSecurity.tls(Path.of(environment.get("CA"))).withApiKey(environment.get("KEY"));
        ClientSettings settings =
                ClientSettings.of(nodes, Duration.ofSeconds(10)).withSecurity(security);
        try (NexusClient nexus = new NexusClient(settings)) {
            // An order to end a saved session can arrive at once. On the event thread, it waits for the constructor.
            ConsoleBng bng = CompletableFuture.supplyAsync(() -> new ConsoleBng(nexus, arguments[0]), EVENT_THREAD)
                    .join();
            bng.readEvents();
            bng.gateway.close(); // releases nothing, so the next process can continue the sessions
        }
    }

    private ConsoleBng(NexusClient nexus, String gatewayId) {
        file = Path.of(gatewayId + ".sessions");
        sessions = load(file);
        gateway = Gateway.synchronizing(
                nexus,
                gatewayId,
                sessions.values(),
                (lease, reason) -> EVENT_THREAD.execute(() -> obey(lease, reason)));
    }

    /** Finishes each event before it reads the next, to keep the output in order. A real BNG would not wait. */
    private void readEvents() throws IOException {
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            List<String> words = List.of(line.strip().split("\\s+", -1));
            CompletableFuture.completedFuture(words)
                    .thenComposeAsync(this::handle, EVENT_THREAD)
                    .join();
        }
    }

    private CompletableFuture<?> handle(List<String> words) {
        String event = words.get(0);
        if (words.size() != (event.equals("confirm") ? 4 : 3)) {
            return reject(words);
        }
        Key key = new Key(words.get(1), words.get(2));
        return switch (event) {
            case "allocate" -> onSuccess(event, key, gateway.allocate(request(key)), lease -> start(event, key, lease));
            case "offer" -> onSuccess(event, key, gateway.offer(request(key)), offer -> tell(event, key, offer));
            case "confirm" ->
                onSuccess(event, key, gateway.confirm(request(key, words.get(3))), lease -> start(event, key, lease));
            case "decline" -> end(key, "DECLINED", gateway::decline);
            case "release" -> end(key, "HUNG_UP", gateway::release);
            default -> reject(words);
        };
    }

    /** Runs the action on the event thread if the call succeeds. After any other outcome, the subscriber has no address. */
    private static <R> CompletableFuture<?> onSuccess(
            String event, Key key, CompletableFuture<Outcome<R>> call, Consumer<R> action) {
        return call.thenAcceptAsync(
                outcome -> {
                    if (outcome instanceof Outcome.Success<R> success) {
                        action.accept(success.value());
                    } else {
                        System.out.println(event + " " + key.subscriber() + " failed: " + outcome);
                    }
                },
                EVENT_THREAD);
    }

    private void start(String event, Key key, SessionLease lease) {
        // If the earlier session has the same address, the gateway keeps that address for the new lease.
        var unused = end(key, "REPLACED", gateway::release);
        sessions.put(key, lease);
        save(); // before the subscriber learns the address, so that a restart cannot forget an address in use
        tell(event, key, lease.allocation());
    }

    /** Ends the session that has this lease, as Nexus has ordered. */
    private void obey(SessionLease lease, String reason) {
        sessions.entrySet().stream()
                .filter(session -> session.getValue().equals(lease))
                .map(Map.Entry::getKey)
                .findFirst()
                .ifPresent(key -> {
                    var unused = end(key, reason, gateway::release);
                });
    }

    /** The outcome of the release does not matter, because the gateway uploads its table after a failed release. */
    private CompletableFuture<?> end(Key key, String reason, Function<SessionLease, CompletableFuture<?>> release) {
        if (!sessions.containsKey(key)) {
            return CompletableFuture.completedFuture(null);
        }
        stopForwarding(key, reason);
        SessionLease lease = sessions.remove(key);
        save(); // before the release, so that a restart cannot bring back a session on a free address
        return release.apply(lease);
    }

    /** A real BNG sends the address to the subscriber here, by IPCP or DHCP. */
    private static void tell(String event, Key key, Allocation allocation) {
        System.out.println(event + " " + key.subscriber() + " " + allocation.getIp());
    }

    /** A real BNG removes the subscriber's route here, and ends the PPP or DHCP session. */
    private static void stopForwarding(Key key, String reason) {
        System.out.println("end " + key.subscriber() + " " + reason);
    }

    private static CompletableFuture<?> reject(List<String> words) {
        System.out.println("not an event: " + String.join(" ", words));
        return CompletableFuture.completedFuture(null);
    }

    private static AllocateRequest request(Key key) {
        return AllocateRequest.newBuilder()
                .setSubscriberId(key.subscriber())
                .setPoolId(key.pool())
                .build();
    }

    private static ConfirmRequest request(Key key, String offeredAddress) {
        return ConfirmRequest.newBuilder()
                .setSubscriberId(key.subscriber())
                .setPoolId(key.pool())
                .setIp(offeredAddress)
                .build();
    }

    /** Writes one line for each session: the subscriber, the pool, the consistency token and the allocation. */
    private void save() {
        List<String> lines = new ArrayList<>();
        sessions.forEach((key, lease) -> {
            byte[] allocation = lease.allocation().toByteArray();
            String encoded = Base64.getEncoder().encodeToString(allocation);
            lines.add(String.join(" ", key.subscriber(), key.pool(), lease.token(), encoded));
        });
        try {
            Path draft = Files.write(Path.of(file + ".new"), lines);
            forceToDisk(draft);
            Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
            forceToDisk(file.toAbsolutePath().getParent());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Without this, a power cut could bring back an older session table, and Nexus would free addresses in use. */
    private static void forceToDisk(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path)) {
            channel.force(true);
        }
    }

    private static Map<Key, SessionLease> load(Path file) {
        Map<Key, SessionLease> saved = new HashMap<>();
        try {
            for (String line : Files.exists(file) ? Files.readAllLines(file) : List.<String>of()) {
                String[] fields = line.split(" ", -1);
                Allocation allocation = Allocation.parseFrom(Base64.getDecoder().decode(fields[3]));
                saved.put(new Key(fields[0], fields[1]), new SessionLease(allocation, fields[2]));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return saved;
    }
}
