package io.nexus.server.access;

import io.nexus.cluster.common.ApiKeys;
import io.nexus.cluster.metrics.Meters;
import io.nexus.cluster.metrics.MetricNames;
import io.nexus.cluster.raft.CommandRouter;
import io.nexus.server.config.HostPort;
import io.nexus.server.config.SecurityConfig;
import io.nexus.server.service.CommandIds;
import io.nexus.server.service.access.CallContextFactories;
import io.nexus.server.service.access.CallContextFactory;
import io.nexus.server.service.access.CredentialReplica;
import io.nexus.server.service.access.Scope;
import io.nexus.server.service.directory.PoolResolver;
import io.nexus.server.service.directory.StorePoolDirectory;
import io.nexus.statemachine.model.Credential;
import io.nexus.statemachine.model.Role;
import io.nexus.statemachine.rows.NexusIndexRule;
import io.nexus.statemachine.storage.InMemoryNodeStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

/**
 * Access control with credentials in the heap. Authentication is optional, so a call without credentials may do
 * anything, and a call with a key from {@link #key} is held to its role and limits.
 */
public final class TestAccess implements CredentialReplica {
    private volatile List<Credential> credentials = List.of();
    private final AtomicReference<Runnable> changeAfterUse = new AtomicReference<>();
    volatile State state = State.CAUGHT_UP;
    volatile boolean recent = true;

    public AccessControl control(StorePoolDirectory pools, CallContextFactory contexts, Meters meters) {
        try {
            return new AccessControl(
                    new SecurityConfig(
                            null,
                            SecurityConfig.Authentication.OPTIONAL,
                            List.of(),
                            List.of(),
                            0,
                            Duration.ofHours(1),
                            null),
                    new AccessControl.Dependencies(
                            this,
                            limits -> Scope.of(limits, pools, pools.catalogueDirectory()),
                            contexts,
                            chain -> true,
                            InstantSource.system(),
                            AuditLog.open(null, "test", InstantSource.system(), meters),
                            meters,
                            new RemoteAccessAdvice(new HostPort("", 9000))));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A request with an API key, or with no credential if the key is null. */
    record Request(InetAddress source, String authority, boolean isForwarded, String key) implements ClientRequest {
        @Override
        public String header(CredentialHeader header) {
            return header == CredentialHeader.X_API_KEY ? key : null;
        }

        @Override
        public X509Certificate[] certificates() {
            return null;
        }
    }

    /** Returns the access control of a node without pools. */
    AccessControl control(SecurityConfig.Authentication mode, List<String> allowedHosts, AuditLog log) {
        return new AccessControl(
                new SecurityConfig(null, mode, List.of(), allowedHosts, 0, Duration.ofHours(1), null),
                new AccessControl.Dependencies(
                        this,
                        limits -> Scope.ALL,
                        withoutPools(),
                        chain -> true,
                        InstantSource.system(),
                        log,
                        new Meters(MetricNames.base()),
                        new RemoteAccessAdvice(new HostPort("", 9000))));
    }

    /** Returns a factory of contexts in which no pool exists. */
    public static CallContextFactory withoutPools() {
        StorePoolDirectory pools = new StorePoolDirectory(new InMemoryNodeStore(new NexusIndexRule()), 1);
        CommandIds ids = new CommandIds();
        CommandRouter router = (segment, id, command, deadline) -> {
            throw new AssertionError("Unexpected command " + command);
        };
        return CallContextFactories.of(
                pools, new PoolResolver(pools, pools.catalogueDirectory(), router, ids, System::nanoTime), ids);
    }

    /** Stores a new API key and returns it. */
    public String key(String name, Role role, Credential.Limits limits) {
        String key = ApiKeys.generate();
        put(new Credential(name, Credential.Kind.API_KEY, List.of(ApiKeys.hash(key)), role, limits, 0, 1, 0, 0));
        return key;
    }

    public void revoke(String name) {
        Credential live = credentials.stream()
                .filter(one -> one.name().equals(name))
                .findFirst()
                .orElseThrow();
        put(new Credential(
                name, live.kind(), live.verifiers(), live.role(), live.limits(), 0, live.createdMillis(), 0, 2));
    }

    /** Revokes the credential as soon as the next request has been authenticated. */
    public void revokeDuringNextRequest(String name) {
        changeDuringNextRequest(() -> revoke(name));
    }

    /** Adds the credential, or replaces the one with its name. */
    public synchronized void put(Credential credential) {
        credentials = Stream.concat(
                        credentials.stream().filter(other -> !other.name().equals(credential.name())),
                        Stream.of(credential))
                .toList();
    }

    /** Runs the change as soon as the next request has read the credentials. */
    void changeDuringNextRequest(Runnable change) {
        changeAfterUse.set(change);
    }

    @Override
    public List<Credential> credentials() {
        List<Credential> current = credentials;
        Runnable change = changeAfterUse.getAndSet(null);
        if (change != null) {
            change.run();
        }
        return current;
    }

    @Override
    public State state() {
        return state;
    }

    @Override
    public boolean isRecent() {
        return recent;
    }
}
