package io.nexus.server.config;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.server.radius.transport.codec.AttributeDictionary;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class RadiusClientsFileTest {
    private static final String SECRET = "hunter2hunter2";
    private static final String ENTRY = """
            - name: bngs
              networks: [10.1.0.0/24]
              secret_file: bngs.secret
              mode: proxy
              upstreams: [10.0.5.1]
            """;

    @TempDir
    Path dir;

    @BeforeEach
    void writeSecret() throws IOException {
        Files.writeString(dir.resolve("bngs.secret"), SECRET + "\n");
    }

    @Test
    void everyKey_isRead() throws IOException {
        RadiusClients clients = read("""
                - name: bngs
                  networks: [10.1.0.0/24, "2001:db8::/48", 10.2.0.1]
                  secret_file: bngs.secret
                  mode: proxy
                  upstreams: [10.0.5.1, "10.0.5.2:1645:1646", "2001:db8::5", "[2001:db8::6]:1:2"]
                  pools: [homes, "homes-{nas-identifier}"]
                  space: blue
                  subscriber_id: "{User-Name}/{Packet-Src-IP-Address}"
                  credential: bng
                  unsigned: [upstreams]
                  disconnect_port: 3799
                  interim_interval: 300
                  accounting_on: ignore
                  netmask: route
                  reauthenticates: true
                  no_address: [nagios, "nas-identifier = lab*"]
                  ignore: NAS-Identifier=a=b
                - {name: lab, networks: 10.1.0.7, secret_file: bngs.secret, mode: Shadow, unsigned: clients}
                """);

        assertThat(SharedSettings.of(clients.all().get(0)))
                .hasSize(18)
                .containsEntry("class", "auto")
                .containsEntry("reauthenticates", "true")
                .containsEntry("netmask", "route")
                .containsEntry("no_address", "User-Name=nagios,NAS-Identifier=lab*")
                .containsEntry("ignore", "NAS-Identifier=a=b")
                .containsEntry("interim_interval", "300")
                .containsEntry("accounting_on", "ignore")
                .containsAllEntriesOf(Map.of(
                        "networks", "10.1.0.0/24,10.2.0.1/32,2001:db8::/48",
                        "mode", "proxy",
                        "upstreams",
                                "10.0.5.1:1812:1813,10.0.5.2:1645:1646,[2001:db8:0:0:0:0:0:5]:1812:1813,"
                                        + "[2001:db8:0:0:0:0:0:6]:1:2",
                        "pools", "homes,homes-{nas-identifier}",
                        "space", "blue",
                        "subscriber_id", "{User-Name}/{Packet-Src-IP-Address}",
                        "credential", "bng",
                        "unsigned", "upstreams",
                        "disconnect_port", "3799"));
        RadiusClient lab = clients.all().get(1);
        assertThat(lab.mode()).isEqualTo(RadiusClient.Mode.SHADOW);
        assertThat(lab.unsignedClients()).isTrue();
        assertThat(lab.unsignedUpstreams()).isFalse();
        assertThat(lab.disconnectPort()).isZero();
        assertThat(clients.find(InetAddress.getByName("10.1.0.7"))).isEqualTo(lab);
        assertThat(clients.find(InetAddress.getByName("2001:db8::9")))
                .isEqualTo(clients.all().get(0));
        assertThat(clients.find(InetAddress.getByName("10.2.0.2"))).isNull();
    }

    /** The first column replaces the line with its key, or is added to the entry. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            upstream: 10.0.5.1             | :6:3 bngs.upstream: unknown key; did you mean upstreams?
            secret: hunter2hunter2         | bngs.secret: unknown key; write the secret into a file
            secret:hunter2hunter2: x       | bngs.secret: unknown key
            secret: *hunter2hunter2        | not valid YAML: found undefined alias
            secret_file: hunter2hunter2    | :5:16 bngs.secret_file: no such file
            secret_file: .                 | expected a regular file
            secret_file:                   | is required, unless the entry has a secrets_file
            secrets_file: hunter2hunter2   | bngs.secrets_file: no such file
            upstream_secret: hunter2hunter2| name that in upstream_secret_file
            hidden: 4874.256               | expected VENDOR.NUMBER
            nas_address: 10.1.0.1          | expected keep or source
            mode:                          | bngs.mode: is required
            interim_interval: 0            | expected auto, none, or seconds from 1 to 86400
            accounting_on: off             | expected apply or ignore
            class: true                    | expected auto or always
            netmask: 24                    | expected auto, subnet or route
            no_address: NAS-Identifer=a    | did you mean NAS-Identifier?
            ignore: User-Name=*@vpn        | with * only at the end
            mode: relay                    | expected shadow or proxy, got "relay"
            networks: []                   | bngs.networks: is required
            networks: 10.1.0.1/24          | did you mean 10.1.0.0/24?
            networks: 10.1.0.1, 10.1.0.2   | write a list, like [a, b]
            upstreams: []                  | bngs.upstreams: is required in proxy mode
            upstreams: 10.0.0.1            | "10.0.0.1" is this node
            upstreams: 10.0.0.1:1645:1813  | is this node
            upstreams: 10.0.5.1:1812       | expected HOST, or HOST:AUTH:ACCT
            upstreams: ::1:1812:1813       | expected HOST, or HOST:AUTH:ACCT
            upstreams: 10.0.5.1:0:1813     | expected ports from 1 to 65535
            upstreams: 10.5.1              | it has 3 numbers instead of 4
            upstreams: 0.0.0.0             | expected the address of one server
            upstreams: [a,b,c,d,e,f,g,h,i] | has more than 8 values
            pools: [homes-{NAS-Identifier}]| quote each value that contains
            pools: homes-%{NAS-Identifier} | expected attribute names in braces
            pools: homes-{NAS-Identifer}   | Nexus knows no attribute NAS-Identifer; did you mean NAS-Identifier?
            subscriber_id: {User-Name}     | quote it if it begins with [ or {
            subscriber_id: User-Name       | would give all subscribers one id
            credential:                    | bngs.credential: is empty
            unsigned: true                 | expected clients or upstreams
            disconnect_port: 65536         | expected a port
            """)
    void invalidValue_isNamedWithoutTheSecret(String line, String error) {
        String key = line.substring(0, line.indexOf(':') + 1);

        assertInvalid(ENTRY.replaceFirst("  " + key + ".*\n", "") + "  " + line + "\n", error);
    }

    @Test
    void invalidStructure_isNamedWithoutTheSecret() {
        assertInvalid("# nothing\n", "is empty; add an entry");
        assertInvalid(ENTRY.replace("name: ", "name:\u00A0"), "no-break space");
        assertInvalid(SECRET, "expected a list of entries");
        assertInvalid("- " + SECRET, "entry 1: expected keys");
        assertInvalid(ENTRY + ENTRY, ":6:9 entry 2.name: another entry is named bngs");
        assertInvalid(
                ENTRY + ENTRY.replace("name: bngs", "name: more"),
                ":7:14 more.networks: 10.1.0.0/24 is already listed in bngs");
    }

    @Test
    void entries_mayShareListsUpToTheirLimit() throws IOException {
        String most = ENTRY.replace("upstreams:", "upstreams: &aaa")
                + IntStream.range(1, 1_024)
                        .mapToObj(i ->
                                "- {name: b%d, networks: 10.9.%d.%d, secret_file: bngs.secret, mode: proxy, upstreams: *aaa}\n"
                                        .formatted(i, i / 256, i % 256))
                        .collect(Collectors.joining());

        assertThat(read(most).all()).hasSize(1_024);
        assertInvalid(most + ENTRY, "has more than 1024 entries");
    }

    @ParameterizedTest
    @ValueSource(strings = {"%s", "%s\r\n", "\uFEFF%s\n\n"})
    void secret_hasNoLineEndOrByteOrderMark(String format) throws IOException {
        Files.writeString(dir.resolve("bngs.secret"), format.formatted("pä ss#"));

        assertThat(read("\uFEFF" + ENTRY.replace("\n", "\r\n"))
                        .all()
                        .get(0)
                        .secret()
                        .bytes())
                .isEqualTo("pä ss#".getBytes(UTF_8));
    }

    @Test
    void secret_mayBeUtf16() throws IOException {
        Files.writeString(dir.resolve("bngs.secret"), SECRET + "\r\n", UTF_16);

        assertThat(read(ENTRY).all().get(0).secret().bytes()).isEqualTo(SECRET.getBytes(UTF_8));
    }

    @ParameterizedTest
    @CsvSource({"'', is empty", "'hunter2hunter2 ', white space", "'hunter2hunter2\nold', has 2 lines"})
    void ambiguousSecret_isAnError(String content, String error) throws IOException {
        Files.writeString(dir.resolve("bngs.secret"), content);

        assertInvalid(ENTRY, error);
    }

    private void assertInvalid(String text, String error) {
        assertThatThrownBy(() -> read(text))
                .isInstanceOfSatisfying(
                        RadiusFileException.class,
                        e -> assertThat(e.isTemporary()).isFalse())
                .hasMessageStartingWith(dir.resolve("radius.yaml").toString())
                .hasMessageContaining(error)
                .hasMessageNotContaining(SECRET);
    }

    private RadiusClients read(String text) throws IOException {
        Path file = Files.writeString(dir.resolve("radius.yaml"), text);
        return RadiusClientsFile.read(
                new RadiusConfig(new HostPort("10.0.0.1", 1812), new HostPort("10.0.0.1", 1813), file, ""),
                AttributeDictionary.names());
    }
}
