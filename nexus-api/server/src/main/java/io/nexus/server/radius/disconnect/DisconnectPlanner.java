package io.nexus.server.radius.disconnect;

import io.nexus.server.config.RadiusClient;
import io.nexus.server.config.RadiusClients;
import io.nexus.server.config.SharedSecret;
import io.nexus.server.radius.disconnect.DisconnectPlan.Obstacle;
import io.nexus.server.radius.packet.AttributeText;
import io.nexus.server.service.access.CredentialSource;
import io.nexus.server.service.access.Scope;
import io.nexus.server.service.directory.CatalogueDirectory;
import io.nexus.server.service.directory.PoolDirectory;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.AccountingSession.State;
import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.Credential;
import io.nexus.statemachine.model.Family;
import io.nexus.statemachine.model.Ids;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Role;
import io.nexus.statemachine.model.SentNames;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides where a session's Disconnect-Request goes, and which attributes identify the session. Whoever may report in a
 * pool chooses the BNG address and the session id that its rows store, so neither is trusted. Thread-safe; never blocks.
 */
public final class DisconnectPlanner {
    private static final List<Role> REPORTING_ROLES = List.of(Role.BNG, Role.PROVISIONER, Role.ADMIN);

    private final Supplier<RadiusClients> clients;
    private final CredentialSource credentials;
    private final PoolDirectory pools;
    private final CatalogueDirectory catalogue;
    private final InstantSource clock;

    /** Takes the node's unrestricted components, and the current entries of the clients file. */
    public DisconnectPlanner(
            Supplier<RadiusClients> clients,
            CredentialSource credentials,
            PoolDirectory pools,
            CatalogueDirectory catalogue,
            InstantSource clock) {
        this.clients = clients;
        this.credentials = credentials;
        this.pools = pools;
        this.catalogue = catalogue;
        this.clock = clock;
    }

    /** An address, the entry of the clients file that contains it, and the secret of its Disconnect-Requests. */
    private record Peer(
            InetAddress address,
            RadiusClient client,
            @Nullable SharedSecret secret) {
        boolean acceptsRequests() {
            return client.disconnectPort() != 0 && secret != null;
        }
    }

    /** Plans the request that a caller with this scope asks for. */
    public DisconnectPlan plan(LeaseSession session, Scope caller) {
        AccountingSession entry = session.entry();
        if ((entry.state() != State.OPEN && entry.state() != State.FOREIGN)
                || entry.id().isEmpty()) {
            return new Obstacle("No accounting packet has given the session's Acct-Session-Id.");
        }
        SentNames sent = entry.timing().names();
        if (sent.sessionId().isEmpty() && !AttributeText.isVerbatim(entry.id())) {
            return new Obstacle("The Acct-Session-Id is binary or long, and the lease has no exact copy of it yet.");
        }
        Bng bng = entry.bng();
        RadiusClients configured = clients.get();
        Optional<Peer> source = peer(bng.source(), configured);
        Peer peer = destination(bng, source, configured).orElse(null);
        String refusal = peer == null
                ? "No entry of the node's RADIUS clients file has the BNG's address and a disconnect_port."
                : scopeRefusal(peer.client, session.pool(), caller);
        if (peer == null || refusal != null) {
            // A tenant must not learn of the other tenants' BNGs.
            return new Obstacle(
                    caller.isUnlimited() && refusal != null
                            ? refusal
                            : "The scope of this credential has no BNG with that address and a disconnect_port.");
        }
        boolean isUserName = Stream.concat(source.stream(), Stream.of(peer))
                        .allMatch(known -> known.client.subscriberId().isEmpty())
                && isSpelledAsSent(session.subscriber());
        SentNames names = sent.or(
                new SentNames(SentNames.octets(entry.id()), isUserName ? SentNames.octets(session.subscriber()) : ""));
        boolean isIpv4Address =
                session.address().family() == Family.IPV4 && session.address().isAddress();
        if (names.userName().isEmpty() && !isIpv4Address) {
            return new Obstacle(
                    "Nexus knows neither the User-Name nor an IPv4 address, and a BNG may reuse an Acct-Session-Id.");
        }
        return new DisconnectPlan.Request(
                new InetSocketAddress(peer.address, peer.client.disconnectPort()),
                Objects.requireNonNull(peer.secret),
                names.sessionId(),
                names.userName(),
                isIpv4Address ? session.address().address() : "",
                new Bng(AttributeText.isVerbatim(bng.name()) ? bng.name() : "", bng.ipv4(), bng.ipv6(), ""));
    }

    /** Nexus stores a MAC address in its own notation, whichever the BNG used. */
    private static boolean isSpelledAsSent(String subscriber) {
        return !Ids.isMac(subscriber)
                && AttributeText.isVerbatim(subscriber)
                && subscriber.getBytes(StandardCharsets.UTF_8).length <= SentNames.OCTETS_MAX;
    }

    /**
     * Prefers the NAS address, because the source may be a proxy. If the source's entry has a disconnect port, the
     * request stays within that entry, because a BNG behind NAT may report the address of another one. With
     * {@code nas_address: source}, the NAS address does not count.
     */
    private static Optional<Peer> destination(Bng bng, Optional<Peer> source, RadiusClients configured) {
        Optional<Peer> sender = source.filter(Peer::acceptsRequests);
        if (source.isPresent() && source.get().client.forwarding().replacesNasAddress()) {
            return sender;
        }
        return Stream.of(bng.ipv4(), bng.ipv6())
                .flatMap(address -> peer(address, configured).stream())
                .filter(nas -> nas.acceptsRequests()
                        && (sender.isEmpty() || sender.get().client.equals(nas.client)))
                .findFirst()
                .or(() -> sender);
    }

    private static Optional<Peer> peer(String text, RadiusClients configured) {
        var parsed = AddressText.parseAddress(text);
        if (!parsed.isOk()) {
            return Optional.empty();
        }
        try {
            InetAddress address = InetAddress.getByName(parsed.get().address()); // a literal needs no lookup
            return Optional.ofNullable(configured.find(address))
                    .filter(client -> !address.isMulticastAddress() && !address.isAnyLocalAddress())
                    .map(client -> new Peer(address, client, client.disconnectSecretOf(address)));
        } catch (UnknownHostException e) {
            return Optional.empty();
        }
    }

    /**
     * Returns why the caller may not send to the entry's BNGs for a session in this pool, or null. The entry's scope must
     * have the pool, and the caller's scope every pool of the entry's. For example, on a BNG that serves {@code red} and
     * {@code blue}, a caller limited to {@code red} could report the id of a {@code blue} session as its own.
     */
    private @Nullable String scopeRefusal(RadiusClient client, PoolEntry pool, Scope caller) {
        Scope served = Scope.ALL;
        if (!client.credential().isEmpty()) {
            Optional<Credential> credential = credentials.credentials().stream()
                    .filter(known -> known.name().equals(client.credential())
                            && !known.isRevoked()
                            && !known.isExpired(clock.millis()))
                    .findFirst();
            if (credential.isEmpty()) {
                return "The credential of client " + client.name() + " is unknown, revoked or expired.";
            }
            served = scopeOf(credential.get());
        } else if (credentials.credentials().stream().anyMatch(known -> isTenantOf(known, pool))) {
            return "A limited credential may send accounting for sessions in pool "
                    + pool.spec().id() + ", so client " + client.name()
                    + " needs a credential whose scope has that pool.";
        }
        boolean isCallersBng = caller.isUnlimited()
                || (!served.isUnlimited()
                        && pools.all().stream().filter(served::allowsPool).allMatch(caller::allowsPool));
        return served.allowsPool(pool) && isCallersBng
                ? null
                : "Pool " + pool.spec().id() + " is outside the scope of client " + client.name() + ".";
    }

    /** A revoked credential counts, because the sessions that it reported remain. */
    private boolean isTenantOf(Credential credential, PoolEntry pool) {
        return !credential.limits().isUnlimited()
                && REPORTING_ROLES.contains(credential.role())
                && scopeOf(credential).allowsPool(pool);
    }

    private Scope scopeOf(Credential credential) {
        return Scope.of(credential.limits(), pools, catalogue);
    }
}
