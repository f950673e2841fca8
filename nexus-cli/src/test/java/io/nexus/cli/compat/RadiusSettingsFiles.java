package io.nexus.cli.compat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nexus.server.config.ConfigLoader;
import io.nexus.server.config.RadiusClient;
import io.nexus.server.config.RadiusClients;
import io.nexus.server.config.RadiusClientsFile;
import io.nexus.server.config.RadiusConfig;
import io.nexus.server.config.SharedSecret;
import io.nexus.server.radius.transport.codec.AttributeDictionary;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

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
              secrets_file: table.secret
              upstream_secret_file: upstream.secret
              disconnect_secret_file: disconnect.secret
              hidden: ["64999.1", "64999.20"]
              nas_address: source
              interim_interval: 600
              accounting_on: ignore
              netmask: route
              no_address: [nagios, Mikrotik-Group=vpn]
              ignore: ["ERX-Virtual-Router-Name=default:vpn-*", "Cisco-AVPair=ip:vrf-id=red"]
              class: always
              reauthenticates: true
            - name: single-values
              networks: 192.0.2.128/25
              secret_file: n1/radius.secret
              mode: proxy
              upstreams: 127.0.0.4
              pools: homes
              unsigned: clients
              hidden: "64999.2"
              nas_address: keep
              interim_interval: none
              accounting_on: apply
              netmask: subnet
              no_address: Framed-Pool=local
              ignore: probe-*
              reauthenticates: false
            - name: only-listed-secrets
              networks: 203.0.113.128/25
              secrets_file: table.secret
              mode: shadow
              interim_interval: auto
              netmask: auto
              class: auto
              reauthenticates: auto
            - name: defaults
              networks: 203.0.113.1
              secret_file: n1/radius.secret
              mode: shadow
            """;

    private static final String SECRETS = """
            # The longest prefix wins.
            192.0.2.0/28     "a made-up secret with spaces"
            192.0.2.1        made-up#secret-of-one-bng
            2001:db8:b::/64  made-up-secret-for-ipv6
            203.0.113.129    made-up-secret-of-another-entry
            """;

    /** One source for each line of {@link #SECRETS}, and one that it does not list. */
    private static final List<String> SOURCES =
            List.of("192.0.2.2", "192.0.2.1", "2001:db8:b::1", "203.0.113.129", "192.0.2.99");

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
        Files.writeString(directory.resolve("table.secret"), SECRETS);
        Files.writeString(directory.resolve("upstream.secret"), "made-up-upstream-secret\n");
        Files.writeString(directory.resolve("disconnect.secret"), "made-up-disconnect-secret\n");
        Path config = directory.resolve("n1/config.yaml");
        Files.writeString(
                config, Files.readString(config).replace("\nradius:\n", "\nradius:\n  source_addr: 127.0.0.1\n"));
        protectSecrets();
    }

    /** Unpacks the directory, and restores the secrets' mode, which the archive does not keep. */
    void unpack(Path archive) throws IOException {
        Archive.unpack(archive, directory);
        protectSecrets();
    }

    private void protectSecrets() throws IOException {
        try (Stream<Path> tree = Files.walk(directory)) {
            for (Path secret :
                    tree.filter(file -> file.toString().endsWith(".secret")).toList()) {
                Files.setPosixFilePermissions(secret, PosixFilePermissions.fromString("rw-------"));
            }
        }
    }

    /** Describes the settings that the build on the class path reads from the files. */
    Surface describe() throws UnknownHostException {
        ConfigLoader.Loaded loaded = ConfigLoader.load(directory.resolve("n1/config.yaml"), Map.of(), "127.0.0.1");
        RadiusConfig config = Objects.requireNonNull(loaded.config(), loaded.errors()::toString)
                .radius();
        Surface surface = new Surface()
                .add("auth_addr: " + config.authAddr())
                .add("acct_addr: " + config.acctAddr())
                .add("source_addr: [" + config.sourceAddr() + "]");
        for (Path file : List.of(config.clientsFile(), directory.resolve(EVERY_KEY_FILE))) {
            RadiusClients clients = RadiusClientsFile.read(
                    new RadiusConfig(config.authAddr(), config.acctAddr(), file, ""), AttributeDictionary.names());
            for (RadiusClient client : clients.all()) {
                addEntry(surface, file.getFileName() + " " + client.name(), client);
            }
        }
        return surface;
    }

    private static void addEntry(Surface surface, String entry, RadiusClient client) throws UnknownHostException {
        surface.add(entry + " networks: " + client.networks())
                .add(entry + " secret: " + text(client.secret()))
                .add(entry + " mode: " + client.mode())
                .add(entry + " upstreams: " + client.upstreams())
                .add(entry + " pools: " + client.pools())
                .add(entry + " space: [" + client.space() + "]")
                .add(entry + " subscriber_id: [" + client.subscriberId() + "]")
                .add(entry + " credential: [" + client.credential() + "]")
                .add(entry + " unsigned clients: " + client.unsignedClients())
                .add(entry + " unsigned upstreams: " + client.unsignedUpstreams())
                .add(entry + " disconnect_port: " + client.disconnectPort())
                .add(entry + " upstream secret: " + text(client.overrides().upstream()))
                .add(entry + " disconnect secret: " + text(client.overrides().disconnect()))
                .add(entry + " hidden: " + client.forwarding().hidden())
                .add(entry + " replaces the NAS address: " + client.forwarding().replacesNasAddress())
                .add(entry + " interim_interval: " + client.interimInterval())
                .add(entry + " ignores Accounting-On: " + client.ignoresAccountingOn())
                .add(entry + " netmask: " + client.replyRules().netmask())
                .add(entry + " no_address: " + client.replyRules().noAddress())
                .add(entry + " ignore: " + client.replyRules().ignored())
                .add(entry + " always sends Class: " + client.replyRules().alwaysSendsClass())
                .add(entry + " reauthenticates: " + client.replyRules().reauthenticates());
        for (String source : SOURCES) {
            surface.add(entry + " secret of " + source + ": " + text(client.secretOf(InetAddress.getByName(source))));
        }
    }

    private static String text(SharedSecret secret) {
        return secret == null ? "none" : new String(secret.bytes(), UTF_8);
    }
}
