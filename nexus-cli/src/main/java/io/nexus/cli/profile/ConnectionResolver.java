package io.nexus.cli.profile;

import io.nexus.api.client.ClientSecurity;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cluster.common.ApiKeys;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Combines options, environment variables and a profile into one {@link Connection}, in that order of precedence. Any
 * credential turns TLS on, so an API key never travels in plaintext. An instance resolves once.
 */
public final class ConnectionResolver {

    private static final String PROFILE_ENV = "NEXUS_PROFILE";
    private static final String API_KEY_ENV = "NEXUS_API_KEY";
    private static final List<String> DEFAULT_SERVERS = List.of("127.0.0.1:9000");
    private static final Pattern LOOPBACK = Pattern.compile("(?i)(localhost|127(\\.\\d+){3}|\\[::1]):\\d+");

    private final SecurityOptions options;
    private final Map<String, String> environment;
    private final Consumer<String> warnings;
    /** The origin of each credential that does not come from the profile. */
    private final List<String> credentialSources = new ArrayList<>();

    private Profile profile = Profile.EMPTY;
    private Path profileFile = Path.of("");

    /** An API key, and where it comes from. */
    private static final class ApiKey {
        final String value;
        final String source;

        ApiKey(String value, String source) {
            this.value = value;
            this.source = source;
        }
    }

    public ConnectionResolver(SecurityOptions options, Map<String, String> environment, Consumer<String> warnings) {
        this.options = options;
        this.environment = environment;
        this.warnings = warnings;
    }

    /**
     * Reads the files and returns the connection.
     *
     * @param named the addresses of {@code --server} or {@code $NEXUS_SERVER}, or none
     * @throws CommandException if a file or variable is invalid
     */
    public Connection resolve(List<String> named) {
        List<String> namedHosts = hostsAndPorts(named);
        loadProfile(namedHosts);
        List<String> servers =
                !named.isEmpty() ? named : profile.servers().isEmpty() ? DEFAULT_SERVERS : profile.servers();
        // A URL in the profile also demands TLS when --server names the same node without a scheme.
        List<String> hosts = hostsAndPorts(servers);
        boolean urlRequiresTls = Stream.concat(servers.stream(), profile.servers().stream())
                .map(ServerAddress::parse)
                .anyMatch(server -> server.requiresTls() && hosts.contains(server.hostAndPort()));
        ClientSecurity security = security(apiKey(namedHosts), urlRequiresTls);
        return new Connection(hosts, security, security + describeSources());
    }

    private static List<String> hostsAndPorts(List<String> servers) {
        return servers.stream()
                .map(server -> ServerAddress.parse(server).hostAndPort())
                .toList();
    }

    private String describeSources() {
        List<String> sources = new ArrayList<>(credentialSources);
        if (!profile.equals(Profile.EMPTY)) {
            sources.add((sources.isEmpty() ? "" : "other settings ") + "from the profile " + profileFile);
        }
        return sources.isEmpty() ? "" : " (" + String.join("; ", sources) + ")";
    }

    /** Returns true if a command without options would read a profile, which may name another cluster. */
    public static boolean hasProfile(Map<String, String> environment) {
        return !environment.getOrDefault(PROFILE_ENV, "").isBlank() || Files.exists(defaultProfile(environment));
    }

    private static Path defaultProfile(Map<String, String> environment) {
        String home = environment.getOrDefault("HOME", "");
        return Path.of(home.isEmpty() ? System.getProperty("user.home") : home, ".config", "nexus", Profile.FILE_NAME);
    }

    private void loadProfile(List<String> named) {
        String variable = variable(PROFILE_ENV);
        Path chosen = options.profile != null || variable.isEmpty() ? options.profile : Path.of(variable);
        if (chosen != null) {
            profileFile = Files.isDirectory(chosen) ? chosen.resolve(Profile.FILE_NAME) : chosen;
        } else {
            profileFile = defaultProfile(environment);
            if (!Files.exists(profileFile)) {
                return;
            }
        }
        Profile read = Profile.read(profileFile);
        // The default profile describes the user's usual cluster, not a demo or a test on this machine.
        boolean isOtherLocalCluster = !named.isEmpty()
                && named.stream()
                        .allMatch(server -> LOOPBACK.matcher(server).matches()
                                && !hostsAndPorts(read.servers()).contains(server));
        if (chosen == null && isOtherLocalCluster) {
            return;
        }
        profile = read;
        if (read.apiKey() != null) {
            warnIfReadableByOthers(profileFile);
        }
    }

    private @Nullable ApiKey apiKey(List<String> named) {
        if (options.apiKeyFile != null) {
            String key = SecretFiles.read(options.apiKeyFile, "API key file");
            warnIfReadableByOthers(options.apiKeyFile);
            credentialSources.add("the key from " + options.apiKeyFile);
            return new ApiKey(key, options.apiKeyFile.toString());
        }
        if (options.certificate != null) {
            return null; // A key from elsewhere would replace the identity that the option chooses.
        }
        if (!variable(API_KEY_ENV).isEmpty()) {
            credentialSources.add("the key from $" + API_KEY_ENV);
            return new ApiKey(variable(API_KEY_ENV), "$" + API_KEY_ENV);
        }
        String key = profile.apiKey();
        if (key == null) {
            return null;
        }
        boolean usesProfileCa = profile.tlsCa() != null && options.ca == null && !options.tls;
        if (!usesProfileCa && !hostsAndPorts(profile.servers()).containsAll(named)) {
            warnings.accept("The API key in " + profileFile + " is not sent, because the profile does not list the"
                    + " address and its " + Profile.TLS_CA + " is not in use. Pass a key with --api-key-file or $"
                    + API_KEY_ENV + ".");
            return null;
        }
        return new ApiKey(key, inProfile(Profile.API_KEY));
    }

    private ClientSecurity security(@Nullable ApiKey apiKey, boolean urlRequiresTls) {
        boolean fromOptions = options.certificate != null || options.key != null;
        Path certificate = fromOptions ? options.certificate : profile.tlsCert();
        Path key = fromOptions ? options.key : profile.tlsKey();
        String source =
                fromOptions ? "--tls-cert and --tls-key" : inProfile(Profile.TLS_CERT + " and " + Profile.TLS_KEY);
        if ((certificate == null) != (key == null)) {
            throw new CommandException(ExitCode.USAGE, source + " must be given together.");
        }
        if (fromOptions) {
            credentialSources.add("the certificate from " + certificate);
        }
        ClientSecurity transport =
                transport(urlRequiresTls || certificate != null || apiKey != null || profile.apiKey() != null);
        ClientSecurity identified = certificate == null || key == null
                ? transport
                : from(source, () -> transport.withCertificate(certificate, key));
        return apiKey == null ? identified : from(apiKey.source, () -> identified.withApiKey(apiKey.value));
    }

    private ClientSecurity transport(boolean requiresTls) {
        Path ca = options.ca != null || options.tls ? options.ca : profile.tlsCa();
        String crlSource = options.crl != null ? "--tls-crl" : inProfile(Profile.TLS_CRL);
        if (ca != null) {
            ClientSecurity withoutCrl =
                    from(options.ca != null ? "--tls-ca" : inProfile(Profile.TLS_CA), () -> ClientSecurity.tls(ca));
            Path crl = crl();
            return crl == null ? withoutCrl : from(crlSource, () -> ClientSecurity.tls(ca, crl));
        }
        if (options.crl != null || (profile.tlsCrl() != null && !options.tls)) {
            throw new CommandException(
                    ExitCode.USAGE,
                    crlSource + " needs the CA certificates from --tls-ca or a profile's " + Profile.TLS_CA + ".");
        }
        return options.tls || requiresTls ? ClientSecurity.tls() : ClientSecurity.plaintext();
    }

    /** Returns the revocation list. The profile's list also applies with {@code --tls-ca}, since it binds only its issuer. */
    private @Nullable Path crl() {
        Path named = options.crl != null ? options.crl : profile.tlsCrl();
        if (named != null || profile.equals(Profile.EMPTY)) {
            return named;
        }
        Path beside = profileFile.toAbsolutePath().resolveSibling(Profile.CRL_FILE_NAME);
        return Files.exists(beside, LinkOption.NOFOLLOW_LINKS) ? beside : null;
    }

    private void warnIfReadableByOthers(Path file) {
        if (SecretFiles.isReadableByOthers(file)) {
            warnings.accept("Other users can read the API key in " + file + ". Run `chmod 600 " + file + "`.");
        }
    }

    private String inProfile(String key) {
        return profileFile + ": " + key;
    }

    private String variable(String name) {
        return environment.getOrDefault(name, "").strip();
    }

    /** Evaluates a setting, and names its source if it is invalid. */
    private static <T> T from(String source, Supplier<T> setting) {
        try {
            return setting.get();
        } catch (IllegalArgumentException e) {
            throw new CommandException(ExitCode.USAGE, ApiKeys.redact(source + ": " + e.getMessage()));
        }
    }
}
