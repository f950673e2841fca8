package io.nexus.cli.compat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nexus.api.config.ConfigLoader;
import io.nexus.api.config.RadiusClient;
import io.nexus.api.config.RadiusClientsFile;
import io.nexus.api.config.RadiusConfig;
import io.nexus.api.transport.radius.codec.AttributeDictionary;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** A directory from {@code nexus init} with the RADIUS options, and a second clients file that uses every key. */
record RadiusSettingsFiles(Path directory) {
    private static final String EVERY_KEY_FILE = "every-key.yaml";

    private static final String EVERY_KEY = """
            - name: lists
              networks: [192.0.2.0/25, 198.51.100.7, "2001:db8:b::/48"]
              secret_file: n1/radius.secret
              mode: proxy
              upstreams: [127.0.0.2, "127.0.0.3:1645:1646", "[::1]:1645:1646"]
              pools: ["homes-{NAS-Identifier}", prefixes]
              space: lab
              subscriber_id: "{NAS-Identifier}/{ADSL-Agent-Circuit-Id}"
              credential: bng
              unsigned: [clients, upstreams]
              disconnect_port: 3799
            - name: single-values
              networks: 192.0.2.128/25
              secret_file: n1/radius.secret
              mode: proxy
              upstreams: 127.0.0.4
              pools: homes
              unsigned: clients
            - name: defaults
              networks: 203.0.113.1
              secret_file: n1/radius.secret
              mode: shadow
            """;

    void create() throws IOException {
        Caller.requireOffline(List.of(
                "init",
                "--dir=" + directory,
                "--days=3650",
                "--data-dir=/var/lib/nexus",
                "--node=n1=127.0.0.1",
                "--radius-listen=n1=127.0.0.1:11812",
                "--radius-clients=192.0.2.0/24",
                "--radius-upstream=127.0.0.2",
                "--radius-unsigned=upstreams",
                "--radius-pool=homes"));
        Files.writeString(directory.resolve(EVERY_KEY_FILE), EVERY_KEY);
    }

    /** Unpacks the directory, and restores the secret's mode, which the archive does not keep. */
    void unpack(Path archive) throws IOException {
        Archive.unpack(archive, directory);
        Files.setPosixFilePermissions(
                directory.resolve("n1/radius.secret"), PosixFilePermissions.fromString("rw-------"));
    }

    /** Describes the settings that the build on the class path reads from the files. */
    Surface describe() {
        ConfigLoader.Loaded loaded = ConfigLoader.load(directory.resolve("n1/config.yaml"), Map.of(), "127.0.0.1");
        RadiusConfig config = Objects.requireNonNull(loaded.config(), loaded.errors()::toString)
                .radius();
        Surface surface = new Surface().add("auth_addr: " + config.authAddr()).add("acct_addr: " + config.acctAddr());
        for (Path file : List.of(config.clientsFile(), directory.resolve(EVERY_KEY_FILE))) {
            RadiusClientsFile.read(
                            new RadiusConfig(config.authAddr(), config.acctAddr(), file), AttributeDictionary.names())
                    .all()
                    .forEach(client -> addEntry(surface, file.getFileName() + " " + client.name(), client));
        }
        return surface;
    }

    private static void addEntry(Surface surface, String entry, RadiusClient client) {
        surface.add(entry + " networks: " + client.networks())
                .add(entry + " secret: " + new String(client.secret().bytes(), UTF_8))
                .add(entry + " mode: " + client.mode())
                .add(entry + " upstreams: " + client.upstreams())
                .add(entry + " pools: " + client.pools())
                .add(entry + " space: [" + client.space() + "]")
                .add(entry + " subscriber_id: [" + client.subscriberId() + "]")
                .add(entry + " credential: [" + client.credential() + "]")
                .add(entry + " unsigned clients: " + client.unsignedClients())
                .add(entry + " unsigned upstreams: " + client.unsignedUpstreams())
                .add(entry + " disconnect_port: " + client.disconnectPort());
    }
}
