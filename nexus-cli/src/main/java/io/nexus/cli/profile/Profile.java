package io.nexus.cli.profile;

import io.nexus.cli.common.CommandException;
import io.nexus.statemachine.files.DurableFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The addresses of a cluster and the credentials for it, as stored in a YAML file. Every part is optional.
 *
 * @param servers gRPC addresses in the forms of {@link ServerAddress}
 * @param tlsCa the PEM file with the CA certificates that verify the nodes
 * @param tlsCrl the PEM file with the certificate revocation lists; null for {@link #CRL_FILE_NAME}
 * @param tlsCert the PEM file with the client certificate
 * @param tlsKey the PEM file with the private key of the client certificate
 */
public record Profile(
        List<String> servers,
        @Nullable Path tlsCa,
        @Nullable Path tlsCrl,
        @Nullable Path tlsCert,
        @Nullable Path tlsKey,
        @Nullable String apiKey) {
    /** The name of the profile in a directory. */
    public static final String FILE_NAME = "profile.yaml";

    /**
     * The revocation list that applies without {@code tls_crl}, if it exists beside the profile. {@code nexus init} relies
     * on this default.
     */
    public static final String CRL_FILE_NAME = "crl.pem";

    public static final Profile EMPTY = new Profile(List.of(), null, null, null, null, null);

    static final String SERVERS = "servers";
    static final String TLS_CA = "tls_ca";
    static final String TLS_CRL = "tls_crl";
    static final String TLS_CERT = "tls_cert";
    static final String TLS_KEY = "tls_key";
    static final String API_KEY = "api_key";

    public Profile {
        servers = List.copyOf(servers);
    }

    /**
     * Reads a profile, and resolves its paths against the file's directory.
     *
     * @throws CommandException if the file is unreadable or invalid
     */
    public static Profile read(Path file) {
        return new ProfileParser(file).parse();
    }

    /**
     * Replaces the file atomically with one that only its owner can read. A relative path is written as it is, and so
     * refers to the file's directory. An absolute path below that directory is written as a relative one.
     */
    public void write(Path file) throws IOException {
        Path directory = file.toAbsolutePath().resolveSibling(".").normalize();
        StringBuilder yaml =
                new StringBuilder("# Use this file with `nexus COMMAND --profile FILE` or NEXUS_PROFILE.\n");
        if (!servers.isEmpty()) {
            yaml.append(servers.stream().map(Profile::quote).collect(Collectors.joining(", ", SERVERS + ": [", "]\n")));
        }
        append(yaml, TLS_CA, relativize(directory, tlsCa));
        append(yaml, TLS_CRL, relativize(directory, tlsCrl));
        append(yaml, TLS_CERT, relativize(directory, tlsCert));
        append(yaml, TLS_KEY, relativize(directory, tlsKey));
        append(yaml, API_KEY, apiKey);
        DurableFile.replace(file, yaml.toString().getBytes(StandardCharsets.UTF_8));
    }

    private static @Nullable String relativize(Path directory, @Nullable Path path) {
        if (path == null) {
            return null;
        }
        Path normal = path.normalize();
        return (normal.startsWith(directory) ? directory.relativize(normal) : path).toString();
    }

    private static void append(StringBuilder yaml, String key, @Nullable String value) {
        if (value != null) {
            yaml.append(key).append(": ").append(quote(value)).append('\n');
        }
    }

    private static String quote(String value) {
        return '"' + value.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n") + '"';
    }

    /** Omits the API key. */
    @Override
    public String toString() {
        return "Profile[servers=" + servers + ", tlsCa=" + tlsCa + ", tlsCrl=" + tlsCrl + ", tlsCert=" + tlsCert
                + ", tlsKey=" + tlsKey + ", apiKey=" + (apiKey == null ? "none" : "hidden") + "]";
    }
}
