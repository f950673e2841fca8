package io.nexus.server.config;

import io.nexus.cluster.membership.PeerAddresses;
import io.nexus.statemachine.model.Credential;
import io.nexus.statemachine.model.ExpiryLimits;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.Parsed;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Loads a node's configuration. The file overrides the defaults, and the environment overrides the file. Validation is
 * strict and collects all errors. The loader neither prints nor exits; the caller decides what to do with the result.
 */
public final class ConfigLoader {
    /** The environment variable that names the configuration file if the command line does not. */
    public static final String CONFIG_ENV = "NEXUS_CONFIG";

    private static final String ENV_PREFIX = "NEXUS_";
    private static final String DEFAULT_SOURCE = "default";

    /** The variables of the command line, which are not configuration keys. */
    private static final Set<String> OTHER_VARIABLES = Set.of(CONFIG_ENV, "NEXUS_API_KEY", "NEXUS_PROFILE");

    private final Map<ConfigKey, Object> values = new EnumMap<>(ConfigKey.class);
    private final Map<ConfigKey, Setting> settings = new EnumMap<>(ConfigKey.class);
    private final List<String> errors = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();

    private ConfigLoader() {}

    /**
     * The result of loading.
     *
     * @param config the configuration; null if and only if there are errors
     * @param errors one line each, as {@code file:line:column key: message} or with the variable in place of the
     *     position
     * @param warnings environment variables that look like misspelt keys, and values of the file that are not used
     * @param settings every key with its effective value, in the order of {@link ConfigKey}
     */
    public record Loaded(
            @Nullable NodeConfig config, List<String> errors, List<String> warnings, List<Setting> settings) {}

    /**
     * The effective value of one key.
     *
     * @param value the text for the log, in which key hashes are shortened
     * @param source {@code default}, the file name or the name of the environment variable
     */
    public record Setting(String key, String value, String source) {}

    /**
     * Loads and validates the configuration. Blocks while it reads the file.
     *
     * @param file the configuration file; null for the one that {@value #CONFIG_ENV} names, if any
     * @param environment the environment variables, as from {@link System#getenv()}
     * @param machineName the host name to advertise if the configuration does not determine one
     */
    public static Loaded load(@Nullable Path file, Map<String, String> environment, String machineName) {
        ConfigLoader loader = new ConfigLoader();
        loader.applyDefaults();
        String named = environment.getOrDefault(CONFIG_ENV, "");
        Path source = file != null || named.isEmpty() ? file : Path.of(named);
        if (source != null) {
            loader.applyFile(source);
        }
        loader.applyEnvironment(environment);
        loader.applyStateDirectory(environment);
        loader.warnings.addAll(misspellings(environment));
        loader.checkCombinations();
        loader.checkRadius();
        new SecuritySection(loader.values).check(loader.errors);
        loader.checkPeerAddresses(machineName);
        return new Loaded(
                loader.errors.isEmpty() ? loader.config() : null,
                List.copyOf(loader.errors),
                List.copyOf(loader.warnings),
                List.copyOf(loader.settings.values()));
    }

    private void applyDefaults() {
        for (ConfigKey key : ConfigKey.values()) {
            Parsed<Object> parsed = key.kind().parse(key.defaultText());
            if (parsed.value() == null) {
                throw new IllegalStateException("Invalid default for " + key.path() + ": " + parsed.problem());
            }
            set(key, parsed.value(), DEFAULT_SOURCE);
        }
    }

    private void applyFile(Path file) {
        try {
            Parsed<String> text = ConfigText.read(file);
            if (!text.isOk()) {
                errors.add(file + ": " + text.problem());
                return;
            }
            new ConfigFile(file.toString(), text.get(), errors)
                    .read()
                    .forEach((key, value) ->
                            set(key, key.kind().isFile() ? besideFile(file, (Path) value) : value, file.toString()));
        } catch (IOException e) {
            errors.add(file + ": cannot be read: " + e);
        }
    }

    private static Path besideFile(Path configFile, Path path) {
        return path.toString().isEmpty() ? path : configFile.toAbsolutePath().resolveSibling(path);
    }

    private void applyEnvironment(Map<String, String> environment) {
        for (ConfigKey key : ConfigKey.values()) {
            String text = environment.get(key.env());
            if (text == null || text.isBlank()) {
                continue;
            }
            Parsed<Object> parsed = key.kind().parse(text);
            if (parsed.value() == null) {
                errors.add(key.env() + " (" + key.path() + "): " + parsed.problem());
            } else {
                warnIfOverridden(key, parsed.value());
                set(key, parsed.value(), key.env());
            }
        }
    }

    private void warnIfOverridden(ConfigKey key, Object value) {
        Setting earlier = java.util.Objects.requireNonNull(settings.get(key));
        if (!earlier.source().equals(DEFAULT_SOURCE) && !value.equals(values.get(key))) {
            warnings.add(key.env() + "=" + ValueKind.format(value) + " overrides " + key.path() + ", which is "
                    + (earlier.value().isEmpty() ? "empty" : earlier.value()) + " in " + earlier.source() + ".");
        }
    }

    private void applyStateDirectory(Map<String, String> environment) {
        String stateDirectories = environment.getOrDefault(DataDirectoryChoice.STATE_DIRECTORY_ENV, "");
        if (!stateDirectories.startsWith("/")
                || !environment.getOrDefault(ConfigKey.DATA_DIR.env(), "").isBlank()) {
            return;
        }
        Path configured = get(ConfigKey.DATA_DIR);
        Path chosen = new DataDirectoryChoice(configured, stateDirectories).choose(errors, warnings);
        if (!chosen.equals(configured)) {
            set(ConfigKey.DATA_DIR, chosen, DataDirectoryChoice.STATE_DIRECTORY_ENV);
        }
    }

    private void set(ConfigKey key, Object value, String source) {
        values.put(key, value);
        Object shown = key == ConfigKey.ADMIN_KEY_HASHES && value instanceof List<?> hashes
                ? hashes.stream()
                        .map(hash -> Credential.fingerprint(hash.toString()) + "...")
                        .toList()
                : value;
        settings.put(key, new Setting(key.path(), ValueKind.format(shown), source));
    }

    /** Checks the constraints that involve two keys. */
    private void checkCombinations() {
        Duration timeout = get(ConfigKey.REQUEST_TIMEOUT);
        Duration timeoutMax = get(ConfigKey.REQUEST_TIMEOUT_MAX);
        if (timeout.compareTo(timeoutMax) > 0) {
            errors.add(ConfigKey.REQUEST_TIMEOUT.path() + ": " + ValueKind.format(timeout) + " is longer than "
                    + ConfigKey.REQUEST_TIMEOUT_MAX.path() + ", " + ValueKind.format(timeoutMax));
        }
        List<HostPort> peers = get(ConfigKey.PEERS);
        if (autoJoin() && peers.isEmpty()) {
            errors.add(ConfigKey.AUTO_JOIN.path() + ": needs " + ConfigKey.PEERS.path()
                    + "; otherwise every node would bootstrap its own cluster");
        }
        if (silentBngMax().equals(Optional.of(Duration.ofDays(7)))) {
            warnings.add(ConfigKey.SILENT_BNG_MAX.path()
                    + " is set to a week, as in the sample file of earlier versions. Remove"
                    + " it, or other subscribers can get the addresses of a BNG that has been silent for a week.");
        }
        Stream<ConfigKey> addresses =
                Stream.of(ConfigKey.GRPC_ADDR, ConfigKey.HTTP_ADDR, ConfigKey.PEER_ADDR, ConfigKey.RAFT_ADDR);
        List<ConfigKey> earlierKeys = new ArrayList<>();
        addresses.forEach(key -> {
            for (ConfigKey other : earlierKeys) {
                if (overlap(get(key), get(other))) {
                    errors.add(key.path() + ": " + get(key) + " is already used by " + other.path());
                }
            }
            earlierKeys.add(key);
        });
    }

    /** Requires the accounting port with any RADIUS key, because leases would expire in use without accounting. */
    private void checkRadius() {
        List<ConfigKey> set = Stream.of(
                        ConfigKey.RADIUS_AUTH_ADDR,
                        ConfigKey.RADIUS_ACCT_ADDR,
                        ConfigKey.RADIUS_SOURCE_ADDR,
                        ConfigKey.RADIUS_CLIENTS_FILE)
                .filter(key -> !String.valueOf(values.get(key)).isEmpty())
                .toList();
        for (ConfigKey key : List.of(ConfigKey.RADIUS_ACCT_ADDR, ConfigKey.RADIUS_CLIENTS_FILE)) {
            boolean isReported = errors.stream().anyMatch(error -> error.contains(key.path()));
            if (!set.isEmpty() && !set.contains(key) && !isReported) {
                errors.add(key.path() + ": is required with " + set.get(0).path());
            }
        }
        RadiusConfig radius = radius();
        if (radius != null && radius.acctAddr().equals(radius.authAddr())) {
            errors.add(ConfigKey.RADIUS_ACCT_ADDR.path() + ": " + radius.acctAddr() + " is already used by "
                    + ConfigKey.RADIUS_AUTH_ADDR.path());
        }
    }

    /** Checks the addresses that other nodes will dial. Their rules are stricter than those for listen addresses. */
    private void checkPeerAddresses(String machineName) {
        NodeConfig config = config();
        try {
            PeerAddresses.normal(config.advertised(config.cluster().peerAddr(), machineName));
        } catch (IllegalArgumentException e) {
            errors.add(ConfigKey.ADVERTISE_HOST.path() + ": other nodes could not reach this node: " + e.getMessage());
            return;
        }
        try {
            config.peerAddresses(machineName);
        } catch (IllegalArgumentException e) {
            errors.add(ConfigKey.PEERS.path() + ": " + e.getMessage());
        }
    }

    private static boolean overlap(HostPort a, HostPort b) {
        return a.port() != 0
                && a.port() == b.port()
                && (a.isWildcard() || b.isWildcard() || a.host().equals(b.host()));
    }

    private boolean autoJoin() {
        return Boolean.parseBoolean(get(ConfigKey.AUTO_JOIN));
    }

    private Optional<Duration> silentBngMax() {
        return get(ConfigKey.SILENT_BNG_MAX);
    }

    private NodeConfig config() {
        int replication = get(ConfigKey.REPLICATION);
        Optional<Integer> segments = get(ConfigKey.SEGMENTS);
        return new NodeConfig(
                new NodeConfig.Cluster(
                        get(ConfigKey.PEER_ID),
                        get(ConfigKey.PEERS),
                        get(ConfigKey.PEER_ADDR),
                        get(ConfigKey.RAFT_ADDR),
                        get(ConfigKey.ADVERTISE_HOST),
                        segments.orElse(NodeConfig.Cluster.AUTO_SEGMENTS),
                        autoJoin(),
                        Boolean.parseBoolean(get(ConfigKey.BOOTSTRAP)),
                        get(ConfigKey.ELECTION_TIMEOUT)),
                new NodeConfig.Clset(
                        get(ConfigKey.NAMESPACE),
                        get(ConfigKey.SYNC_INTERVAL),
                        get(ConfigKey.MAX_CLOCK_OFFSET),
                        get(ConfigKey.PEER_TTL),
                        get(ConfigKey.FAN_OUT),
                        get(ConfigKey.SCRUB_INTERVAL)),
                new NodeConfig.Hashring(
                        get(ConfigKey.VIRTUAL_NODES),
                        replication == 0 ? NodeConfig.Hashring.DEFAULT_REPLICATION : replication,
                        get(ConfigKey.REBALANCE_DELAY),
                        replication == 0),
                new NodeConfig.Api(get(ConfigKey.GRPC_ADDR), get(ConfigKey.HTTP_ADDR)),
                new NodeConfig.Node(get(ConfigKey.DATA_DIR), get(ConfigKey.STORE_MEMORY)),
                new NodeConfig.Limits(
                        get(ConfigKey.QUEUE_COMMANDS),
                        get(ConfigKey.REQUEST_TIMEOUT),
                        get(ConfigKey.REQUEST_TIMEOUT_MAX),
                        get(ConfigKey.GRPC_CALLS),
                        get(ConfigKey.HTTP_THREADS),
                        get(ConfigKey.HTTP_CONNECTIONS),
                        get(ConfigKey.CLOCK_OFFSET_WARN),
                        get(ConfigKey.CLOCK_OFFSET_MAX),
                        get(ConfigKey.WATCHERS),
                        get(ConfigKey.WATCH_WINDOW)),
                new NodeConfig.Snapshots(get(ConfigKey.SNAPSHOT_LOG_BYTES), get(ConfigKey.SNAPSHOT_INTERVAL)),
                new SecuritySection(values).config(),
                new ExpiryLimits(
                        silentBngMax().map(Duration::toMillis).orElse(ExpiryLimits.DEFAULT.silenceMillis()),
                        this.<Duration>get(ConfigKey.OUTAGE_GRACE).toMillis(),
                        FeatureLevel.LEVEL_2,
                        false,
                        silentBngMax().isPresent()),
                radius());
    }

    private @Nullable RadiusConfig radius() {
        return values.get(ConfigKey.RADIUS_ACCT_ADDR) instanceof HostPort accounting
                ? new RadiusConfig(
                        values.get(ConfigKey.RADIUS_AUTH_ADDR) instanceof HostPort auth ? auth : null,
                        accounting,
                        get(ConfigKey.RADIUS_CLIENTS_FILE),
                        get(ConfigKey.RADIUS_SOURCE_ADDR))
                : null;
    }

    /**
     * Returns a key's value, whose type follows from the key's {@link ValueKind}. {@code ConfigLoaderTest} covers every
     * key.
     */
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
    private <T> T get(ConfigKey key) {
        return (T) java.util.Objects.requireNonNull(values.get(key));
    }

    /**
     * Warns about variables that look like misspelt keys. An unknown NEXUS_ variable is not an error, because
     * orchestrators such as Kubernetes set their own.
     */
    private static List<String> misspellings(Map<String, String> environment) {
        List<String> known = Stream.of(ConfigKey.values())
                .map(key -> key.env().substring(ENV_PREFIX.length()))
                .toList();
        List<String> warnings = new ArrayList<>();
        environment.keySet().stream().sorted().forEach(name -> {
            String suffix = name.startsWith(ENV_PREFIX) ? name.substring(ENV_PREFIX.length()) : "";
            if (!suffix.isEmpty() && !OTHER_VARIABLES.contains(name) && !known.contains(suffix)) {
                String suggestion = SpellingSuggester.suggest(suffix, known);
                if (suggestion != null) {
                    warnings.add(name + " is not a Nexus setting. Did you mean " + ENV_PREFIX + suggestion + "?");
                }
            }
        });
        return warnings;
    }
}
