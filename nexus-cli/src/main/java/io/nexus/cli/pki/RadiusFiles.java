package io.nexus.cli.pki;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.server.config.ConfigText;
import io.nexus.server.config.RadiusClientsFile;
import io.nexus.server.config.RadiusConfig;
import io.nexus.server.config.RadiusFileException;
import io.nexus.server.radius.transport.codec.AttributeDictionary;
import io.nexus.statemachine.files.DurableFile;
import io.nexus.statemachine.model.Parsed;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/** The RADIUS clients file and its secret files, which are equal on all nodes. */
public final class RadiusFiles {
    public static final String CLIENTS_FILE = "radius.yaml";
    public static final String SECRET_FILE = "radius.secret";
    public static final String UPSTREAM_SECRET_FILE = "radius-upstream.secret";

    /** As 32 hexadecimal digits, the secret needs no quoting in a BNG's configuration. */
    private static final int GENERATED_BYTES = 16;
    /** This exceeds the node's limit, so that {@link #check} refuses a truncated secret. */
    private static final int READ_BYTES_MAX = 64 << 10;

    private static final SecureRandom RANDOM = new SecureRandom();

    private final Path clientsFile;
    /** The contents by path, relative to a node's directory. */
    private final Map<Path, byte[]> contents;

    private RadiusFiles(Path clientsFile, Map<Path, byte[]> contents) {
        this.clientsFile = clientsFile;
        this.contents = contents;
    }

    /**
     * Describes one entry, which is in proxy mode if it has upstreams.
     *
     * @param secretFile null for a random secret
     * @param upstreamSecretFile null if the AAA servers have the BNGs' secret
     */
    public static RadiusFiles create(
            List<String> networks,
            List<String> upstreams,
            List<String> pools,
            List<String> unsigned,
            @Nullable Path secretFile,
            @Nullable Path upstreamSecretFile) {
        String text = """
                # Keep this file equal on all nodes, which reload it when it changes. See docs/guides/radius.md.
                - name: %s
                  networks: %s
                  secret_file: %s
                  # shadow learns from a copy of the accounting. proxy forwards to the upstreams, and adds addresses.
                  mode: %s
                  upstreams: %s
                  # Empty: the pools of the realm's ISP.
                  pools: %s
                  # Who may omit Message-Authenticator: clients, upstreams.
                  unsigned: %s
                  # `nexus disconnect` needs the BNGs' port for Disconnect-Requests, in the entry with their networks.
                  # disconnect_port: 3799
                """.formatted(
                        upstreams.isEmpty() ? "copies" : "bngs",
                        ConfigWriter.list(networks),
                        SECRET_FILE,
                        upstreams.isEmpty() ? "shadow" : "proxy",
                        ConfigWriter.list(upstreams),
                        ConfigWriter.list(pools),
                        ConfigWriter.list(unsigned));
        Map<Path, byte[]> contents = new HashMap<>();
        contents.put(
                Path.of(SECRET_FILE),
                secretFile == null ? generateSecret() : readSecret("--radius-secret-file", secretFile));
        if (upstreamSecretFile != null) {
            text += "  upstream_secret_file: " + UPSTREAM_SECRET_FILE + "\n";
            contents.put(
                    Path.of(UPSTREAM_SECRET_FILE), readSecret("--radius-upstream-secret-file", upstreamSecretFile));
        }
        contents.put(Path.of(CLIENTS_FILE), text.getBytes(UTF_8));
        return new RadiusFiles(Path.of(CLIENTS_FILE), contents);
    }

    private static byte[] generateSecret() {
        byte[] random = new byte[GENERATED_BYTES];
        RANDOM.nextBytes(random);
        return (HexFormat.of().formatHex(random) + "\n").getBytes(UTF_8);
    }

    private static byte[] readSecret(String option, Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            return in.readNBytes(READ_BYTES_MAX);
        } catch (IOException e) {
            // The message omits the path, because a user may have passed the secret in its place.
            throw new CommandException(
                    ExitCode.USAGE,
                    "Cannot read " + option + " (" + e.getClass().getSimpleName()
                            + "). Give the path of a file that holds the secret.");
        }
    }

    /** Reads the files of an existing node. A file outside its directory is left to the operator. */
    static RadiusFiles copyOf(Path nodeDir, RadiusConfig config) throws IOException {
        Path home = nodeDir.toAbsolutePath().normalize();
        Path clientsFile = config.clientsFile().toAbsolutePath().normalize();
        if (!clientsFile.startsWith(home)) {
            return new RadiusFiles(clientsFile, Map.of());
        }
        List<Path> files = new ArrayList<>(List.of(clientsFile));
        files.addAll(secretFiles(clientsFile));
        Map<Path, byte[]> contents = new HashMap<>();
        for (Path file : files) {
            if (file.startsWith(home)) {
                if (!Files.isRegularFile(file)) {
                    throw new CommandException(
                            ExitCode.USAGE,
                            clientsFile + " names a secret_file that is missing. Copy it back from a node.");
                }
                contents.put(home.relativize(file), Files.readAllBytes(file));
            }
        }
        return new RadiusFiles(home.relativize(clientsFile), contents);
    }

    /** Reads only the keys that name secret files, because other values may be valid only on a node's machine. */
    private static List<Path> secretFiles(Path clientsFile) throws IOException {
        Parsed<String> text = ConfigText.read(clientsFile, RadiusClientsFile.BYTES_MAX);
        if (!text.isOk()) {
            throw new CommandException(ExitCode.USAGE, clientsFile + ": " + text.problem() + ".");
        }
        List<Path> files = new ArrayList<>();
        try {
            LoadSettings settings = LoadSettings.builder()
                    .setMaxAliasesForCollections(Integer.MAX_VALUE)
                    .build();
            if (new Load(settings).loadFromString(text.get()) instanceof List<?> entries) {
                for (Object entry : entries) {
                    for (String key : RadiusClientsFile.SECRET_KEYS) {
                        if (entry instanceof Map<?, ?> keys && keys.get(key) != null && !"".equals(keys.get(key))) {
                            files.add(clientsFile
                                    .resolveSibling(String.valueOf(keys.get(key)))
                                    .normalize());
                        }
                    }
                }
            }
        } catch (YamlEngineException
                | InvalidPathException e) { // Their messages quote the file, which may hold a secret.
            throw new CommandException(
                    ExitCode.USAGE, clientsFile + " is invalid. `nexus serve --check-config` names the error.");
        }
        return files;
    }

    /** Returns the value of {@code radius.clients_file}. */
    Path clientsFile() {
        return clientsFile;
    }

    /** Throws if a node with one of these endpoints would refuse the files from {@link #create}. */
    void check(Collection<RadiusConfig> endpoints) throws IOException {
        Path scratch = Files.createTempDirectory("nexus-init"); // Only its owner can enter it.
        try {
            writeTo(scratch);
            for (RadiusConfig endpoint : endpoints) {
                check(
                        new RadiusConfig(endpoint.authAddr(), endpoint.acctAddr(), scratch.resolve(clientsFile), ""),
                        scratch);
            }
        } finally {
            for (Path file : contents.keySet()) {
                Files.deleteIfExists(scratch.resolve(file));
            }
            Files.delete(scratch);
        }
    }

    private static void check(RadiusConfig config, Path scratch) {
        try {
            RadiusClientsFile.read(config, AttributeDictionary.names());
        } catch (RadiusFileException e) {
            if (!e.isTemporary()) { // The nodes may resolve a name that this machine cannot.
                throw new CommandException(
                        ExitCode.USAGE,
                        "The --radius options would give an invalid clients file:\n  "
                                + String.valueOf(e.getMessage()).replace(scratch + "/", ""));
            }
        }
    }

    /** Writes every file with mode 0600. */
    void writeTo(Path nodeDir) throws IOException {
        for (Map.Entry<Path, byte[]> file : contents.entrySet()) {
            Path target = nodeDir.resolve(file.getKey());
            Files.createDirectories(target.resolveSibling(""));
            DurableFile.replace(target, file.getValue());
        }
    }
}
