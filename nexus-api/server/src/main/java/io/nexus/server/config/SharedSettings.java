package io.nexus.server.config;

import io.nexus.cluster.common.ApiKeys;
import io.nexus.cluster.tls.TlsSettings;
import io.nexus.statemachine.model.ExpiryLimits;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Lists the effective settings that should be the same on all nodes of a cluster. */
public final class SharedSettings {
    private static final int FINGERPRINT_LENGTH = 8;

    private SharedSettings() {}

    /**
     * Returns the values by key, in a canonical form, so that {@code 60s} equals {@code 1m} and {@code auto} equals the
     * mode that it selects. No value is secret.
     */
    public static Map<String, String> of(NodeConfig config) {
        Map<String, String> settings = new LinkedHashMap<>();
        for (ConfigKey key : ConfigKey.values()) {
            Object value = value(key, config);
            if (value != null) {
                settings.put(
                        key.path(),
                        value instanceof Enum<?> choice
                                ? choice.name().toLowerCase(Locale.ROOT)
                                : ValueKind.format(value));
            }
        }
        return settings;
    }

    /** Returns the values of an entry of the RADIUS clients file by key, without its name and secrets. */
    public static Map<String, String> of(RadiusClient client) {
        Map<String, String> settings = new LinkedHashMap<>();
        settings.put(
                "networks", ValueKind.format(client.networks().stream().sorted().toList()));
        settings.put("mode", client.mode().name().toLowerCase(Locale.ROOT));
        settings.put("upstreams", ValueKind.format(client.upstreams()));
        settings.put("pools", ValueKind.format(client.pools()));
        settings.put("hidden", ValueKind.format(client.forwarding().hidden()));
        settings.put("nas_address", client.forwarding().replacesNasAddress() ? "source" : "keep");
        settings.put("space", client.space());
        settings.put("subscriber_id", client.subscriberId());
        settings.put("credential", client.credential());
        settings.put(
                "unsigned",
                ((client.unsignedClients() ? "clients " : "") + (client.unsignedUpstreams() ? "upstreams" : ""))
                        .strip());
        settings.put("disconnect_port", client.disconnectPort() == 0 ? "" : String.valueOf(client.disconnectPort()));
        settings.put("interim_interval", client.interimInterval().toString());
        settings.put("accounting_on", client.ignoresAccountingOn() ? "ignore" : "apply");
        settings.put("class", client.replyRules().alwaysSendsClass() ? "always" : "auto");
        settings.put("netmask", client.replyRules().netmask().toString());
        settings.put("reauthenticates", client.replyRules().reauthenticates().toString());
        settings.put("no_address", ValueKind.format(client.replyRules().noAddress()));
        settings.put("ignore", ValueKind.format(client.replyRules().ignored()));
        settings.replaceAll((key, value) -> value.isEmpty() ? "empty" : value);
        return settings;
    }

    /** Returns null for a setting that may differ. The switch has no default, so that a new key must be classified. */
    private static @Nullable Object value(ConfigKey key, NodeConfig config) {
        SecurityConfig security = config.security();
        TlsSettings tls = security.tls();
        RadiusConfig radius = config.radius();
        return switch (key) {
            // auto agrees with every number
            case SEGMENTS ->
                config.cluster().hasAutoSegments() ? null : config.cluster().segments();
            case ELECTION_TIMEOUT -> config.cluster().electionTimeout();
            case NAMESPACE -> config.clset().namespace();
            case SYNC_INTERVAL -> config.clset().syncInterval();
            case MAX_CLOCK_OFFSET -> config.clset().maxClockOffset();
            case PEER_TTL -> config.clset().peerTtl();
            case FAN_OUT -> config.clset().fanOut();
            case SCRUB_INTERVAL -> config.clset().scrubInterval();
            case VIRTUAL_NODES -> config.hashring().virtualNodes();
            case REPLICATION -> config.hashring().replication();
            case REBALANCE_DELAY -> config.hashring().rebalanceDelay();
            case QUEUE_COMMANDS -> config.limits().queueCommands();
            case REQUEST_TIMEOUT -> config.limits().requestTimeout();
            case REQUEST_TIMEOUT_MAX -> config.limits().requestTimeoutMax();
            case GRPC_CALLS -> config.limits().grpcCalls();
            case CLOCK_OFFSET_WARN -> config.limits().clockOffsetWarn();
            case CLOCK_OFFSET_MAX -> config.limits().clockOffsetMax();
            case SILENT_BNG_MAX ->
                ValueKind.format(Duration.ofMillis(config.leases().silenceMillis()))
                        + (config.leases().isSilenceConfigured()
                                        && config.leases().silenceMillis() == ExpiryLimits.DEFAULT.silenceMillis()
                                ? ", set explicitly"
                                : "");
            case OUTAGE_GRACE -> Duration.ofMillis(config.leases().graceMillis());
            case SNAPSHOT_LOG_BYTES -> config.snapshots().logBytes();
            case SNAPSHOT_INTERVAL -> config.snapshots().interval();
            case PEER_TLS -> tls == null ? "off" : tls.peerMode();
            case CLIENT_TLS -> tls == null ? "off" : tls.clientMode();
            // Only the value auto selects the mode LOOPBACK.
            case AUTH ->
                security.authentication() == SecurityConfig.Authentication.LOOPBACK
                        ? "auto"
                        : security.authentication();
            case ADMIN_KEY_HASHES -> fingerprint(security.adminKeyHashes());
            case RATE_LIMIT -> security.rateLimit();
            case REVOCATION_WINDOW -> security.revocationWindow();
            case RADIUS_AUTH_ADDR -> radius == null || radius.authAddr() == null ? "empty" : "set";
            case RADIUS_ACCT_ADDR -> radius == null ? "empty" : "set";
            // Names and addresses. A node that joined later has other peers than the initial nodes.
            case PEER_ID,
                    PEERS,
                    PEER_ADDR,
                    RAFT_ADDR,
                    ADVERTISE_HOST,
                    GRPC_ADDR,
                    HTTP_ADDR,
                    ALLOWED_HOSTS,
                    RADIUS_SOURCE_ADDR -> null;

            // Matters only to a node without data
            case AUTO_JOIN, BOOTSTRAP -> null;
            // Files
            case DATA_DIR,
                    TLS_CERT,
                    TLS_KEY,
                    TLS_CA,
                    TLS_CRL,
                    API_TLS_CERT,
                    API_TLS_KEY,
                    CLIENT_CA,
                    AUDIT_LOG,
                    RADIUS_CLIENTS_FILE -> null;
            // Sizes that depend on the machine
            case STORE_MEMORY,
                    HTTP_THREADS,
                    HTTP_CONNECTIONS,
                    WATCHERS,
                    WATCH_WINDOW,
                    AUDIT_LOG_BYTES,
                    AUDIT_LOG_FILES -> null;
        };
    }

    /** Identifies a set of key hashes without revealing any of them. */
    private static String fingerprint(List<String> hashes) {
        List<String> canonical = hashes.stream()
                .map(hash -> hash.toLowerCase(Locale.ROOT))
                .distinct()
                .sorted()
                .toList();
        return canonical.isEmpty()
                ? "empty"
                : "a list of " + canonical.size() + " with fingerprint "
                        + ApiKeys.hash(String.join(",", canonical)).substring(0, FINGERPRINT_LENGTH);
    }
}
