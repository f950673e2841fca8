package io.nexus.server.config;

import io.nexus.statemachine.model.Prefix;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One entry of the RADIUS clients file: the BNGs in some networks, and what Nexus does with their packets.
 *
 * @param secret the secret wherever {@code overrides} has none; null if only the sources of a {@code secrets_file} are served
 * @param upstreams the AAA servers in order of preference; in proxy mode, empty only while no name resolves
 * @param pools ids of pools and pool groups, which may name attributes as in {@code homes-{NAS-Identifier}}; empty for
 *     those of the realm's ISP
 * @param space the address space of static and reported addresses; empty for the default
 * @param subscriberId the subscriber id, which may name attributes; empty for the user name
 * @param credential the name of the credential whose scope applies; empty for no limit
 * @param unsignedClients whether the BNGs may omit Message-Authenticator
 * @param unsignedUpstreams whether the AAA servers may omit it
 * @param disconnectPort the BNGs' port for Disconnect-Requests; 0 if Nexus may send none
 * @param ignoresAccountingOn whether Accounting-On and Accounting-Off are forwarded and acknowledged without ending a lease
 */
public record RadiusClient(
        String name,
        List<Prefix> networks,
        @Nullable SharedSecret secret,
        Mode mode,
        List<Upstream> upstreams,
        List<String> pools,
        String space,
        String subscriberId,
        String credential,
        boolean unsignedClients,
        boolean unsignedUpstreams,
        int disconnectPort,
        InterimInterval interimInterval,
        boolean ignoresAccountingOn,
        ReplyRules replyRules,
        SecretOverrides overrides,
        Forwarding forwarding) {

    public RadiusClient {
        networks = List.copyOf(networks);
        upstreams = List.copyOf(upstreams);
        pools = List.copyOf(pools);
    }

    /** Returns this entry with other AAA servers. */
    public RadiusClient withUpstreams(List<Upstream> servers) {
        return new RadiusClient(
                name,
                networks,
                secret,
                mode,
                servers,
                pools,
                space,
                subscriberId,
                credential,
                unsignedClients,
                unsignedUpstreams,
                disconnectPort,
                interimInterval,
                ignoresAccountingOn,
                replyRules,
                overrides,
                forwarding);
    }

    /** Returns the secret of the BNG with this address, or null if it has none. */
    public @Nullable SharedSecret secretOf(InetAddress bng) {
        SharedSecret listed = overrides.bySource == null ? null : overrides.bySource.find(bng);
        return listed == null ? secret : listed;
    }

    /** Returns the secret of a Disconnect-Request to this address, or null if the address has no BNG's secret. */
    public @Nullable SharedSecret disconnectSecretOf(InetAddress bng) {
        SharedSecret own = secretOf(bng);
        return own == null || overrides.disconnect == null ? own : overrides.disconnect;
    }

    /** Returns the secrets with which the entry's requests may reach its upstreams. */
    public Stream<SharedSecret> upstreamSecrets() {
        return overrides.upstream != null ? Stream.of(overrides.upstream) : bngSecrets();
    }

    /** Returns the secrets of the entry's sources. */
    Stream<SharedSecret> bngSecrets() {
        return Stream.concat(
                Stream.ofNullable(secret),
                overrides.bySource == null ? Stream.empty() : overrides.bySource.within(networks));
    }

    /**
     * The secrets that take precedence over {@code secret_file}. Each is null if its key is absent.
     *
     * @param bySource the secrets of single BNGs
     * @param upstream the secret between the nodes and the AAA servers
     * @param disconnect the secret of Disconnect-Requests
     */
    public record SecretOverrides(
            @Nullable SecretTable bySource,
            @Nullable SharedSecret upstream,
            @Nullable SharedSecret disconnect) {
        public static final SecretOverrides NONE = new SecretOverrides(null, null, null);
    }

    /**
     * How packets change between a BNG and the AAA server.
     *
     * @param hidden the salted attributes to convert besides the built-in ones, as {@code VENDOR.NUMBER}
     * @param replacesNasAddress whether the packet's source replaces the NAS address
     */
    public record Forwarding(List<String> hidden, boolean replacesNasAddress) {
        public static final Forwarding DEFAULT = new Forwarding(List.of(), false);

        public Forwarding {
            hidden = hidden.stream().distinct().sorted().toList();
        }
    }

    /** The role that Nexus plays for the entry's BNGs. */
    public enum Mode {
        /** Nexus learns leases from copied accounting, and drops Access-Requests. */
        SHADOW,
        /** Nexus forwards to an AAA server, and adds addresses to its Access-Accept. */
        PROXY
    }

    /** The two resolved ports of an AAA server. */
    public record Upstream(InetSocketAddress auth, InetSocketAddress accounting) {
        /** Returns the server as the file names it: {@code HOST:AUTH:ACCT}. */
        @Override
        public String toString() {
            return new HostPort(auth.getHostString(), auth.getPort()) + ":" + accounting.getPort();
        }
    }
}
