package io.nexus.cli.tenancy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexus.cli.local.LocalSecurity;
import io.nexus.cluster.common.ApiKeys;
import io.nexus.server.config.ConfigLoader;
import io.nexus.server.node.NexusNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

/** A one-node cluster that requires API keys. It runs in this JVM, or through the launcher in {@code nexus.launcher}. */
final class SecuredNode implements AutoCloseable {
    /** The name of the admin credential. */
    static final String OPERATOR = "operator";

    private final Map<String, String> keys = new ConcurrentHashMap<>();
    private final Runnable stop;
    private final ApiClient client;

    /** Starts the node on four consecutive loopback ports, without waiting for it. */
    SecuredNode(Path dir, int firstPort) throws IOException {
        String grpc = "127.0.0.1:" + firstPort;
        String http = "127.0.0.1:" + (firstPort + 1);
        LocalSecurity security = LocalSecurity.create(dir.resolve("security"), List.of("n1"), List.of(grpc));
        Map<String, String> environment = new HashMap<>(security.environment("n1"));
        environment.putAll(Map.of(
                "NEXUS_PEER_ID",
                "n1",
                "NEXUS_SEGMENTS",
                "2",
                "NEXUS_CLIENT_TLS",
                "optional",
                "NEXUS_DATA_DIR",
                dir.resolve("data").toString(),
                "NEXUS_GRPC_ADDR",
                grpc,
                "NEXUS_HTTP_ADDR",
                http,
                "NEXUS_PEER_ADDR",
                "127.0.0.1:" + (firstPort + 2),
                "NEXUS_RAFT_ADDR",
                "127.0.0.1:" + (firstPort + 3)));
        String launcher = System.getProperty("nexus.launcher");
        stop = launcher == null ? startInThisJvm(environment) : startProcess(launcher, environment, dir);
        keys.put(OPERATOR, security.adminKey());
        client = new ApiClient(grpc, http, name -> Objects.requireNonNull(keys.get(name), name));
    }

    private static Runnable startInThisJvm(Map<String, String> environment) throws IOException {
        ConfigLoader.Loaded loaded = ConfigLoader.load(null, environment, "127.0.0.1");
        NexusNode node = new NexusNode(
                Objects.requireNonNull(loaded.config(), loaded.errors()::toString),
                "test",
                "127.0.0.1",
                (message, cause) -> {
                    throw new AssertionError(message, cause);
                });
        node.start();
        return node::close;
    }

    private static Runnable startProcess(String launcher, Map<String, String> environment, Path dir)
            throws IOException {
        ProcessBuilder builder = new ProcessBuilder(launcher, "serve")
                .redirectErrorStream(true)
                .redirectOutput(dir.resolve("node.log").toFile());
        builder.environment().putAll(environment);
        Process process = builder.start();
        return () -> process.destroyForcibly().onExit().join();
    }

    void awaitReady() {
        await().atMost(Duration.ofSeconds(90))
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> send(Call.of(OPERATOR, "GET /ready", "")).isSuccess()
                        && send(Call.of(OPERATOR, "GET /lookup?subscriber_id=nobody&owner=true", ""))
                                .isSuccess());
    }

    /** Creates an API key. The limits are fields of {@code CreateCredentialRequest}, such as {@code 'isps':['red']}. */
    void createCredential(String name, String role, String limits) throws Exception {
        keys.put(name, ApiKeys.generate());
        require(Call.of(
                OPERATOR,
                "nexus.v1.CredentialService/CreateCredential",
                "{'name':'%s','kind':'api_key','role':'%s','key_hash':'%s',%s}"
                        .formatted(name, role, ApiKeys.hash(keys.get(name)), limits)));
    }

    Reply send(Call call) throws Exception {
        return client.send(call);
    }

    /** Sends a call that must succeed. */
    void require(Call call) throws Exception {
        Reply reply = send(call);
        assertThat(reply.isSuccess()).as("%s got %s", call, reply).isTrue();
    }

    @Override
    public void close() {
        client.close();
        stop.run();
    }
}
