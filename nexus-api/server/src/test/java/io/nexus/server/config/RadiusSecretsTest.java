package io.nexus.server.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Covers the keys of the clients file that give BNGs and AAA servers their own secrets. */
final class RadiusSecretsTest {
    private static final String LISTED = entry(1, "secrets_file: table");

    @TempDir
    Path dir;

    private RadiusConfig config;

    @BeforeEach
    void writeSecrets() throws IOException {
        config = new RadiusConfig(
                new HostPort("10.0.0.1", 1812), new HostPort("10.0.0.1", 1813), dir.resolve("r.yaml"), "");
        write("a", "hunter-a");
        write("b", "hunter-b");
        write("table", "10.1.0.1 hunter-1\n10.1.0.2 hunter-2\n10.2.0.1 hunter-3\n");
    }

    @Test
    void longestPrefixWins_andSecretFileServesTheRest() throws IOException {
        write("table", "\uFEFF# north\r\n10.1.0.0/24\thunter#ä \r\n\r\n 10.1.0.7  \"a \"b\" \"\r\n2001:db8::/48 six");
        RadiusClients clients = read(entry(1, "secrets_file: table, secret_file: a, disconnect_secret_file: b"));

        assertThat(secret(clients, "10.1.0.6")).isEqualTo("hunter#ä");
        assertThat(secret(clients, "10.1.0.7")).isEqualTo("a \"b\" ");
        assertThat(secret(clients, "2001:db8::1")).isEqualTo("six");
        assertThat(secret(clients, "10.1.1.1")).isEqualTo("hunter-a");
        RadiusClient client = clients.all().get(0);
        assertThat(client.overrides().disconnect().bytes()).asString(UTF_8).isEqualTo("hunter-b");
        assertThat(client + " " + SharedSettings.of(client)).doesNotContain("hunter");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            hunter 10.1.0.2         | must begin with an IP address
            10.1.0.2,hunter         | must begin with an IP address
            10.1.0.2                | has no secret
            10.1.0.2 ""             | has no secret
            10.1.0.2 hunter # north | must end with one secret
            10.1.0.2 'hunter'       | must end with one secret
            10.1.0.2 "hunter        | must end with one secret
            10.1.0.1/32 hunter      | gives another secret
            """)
    void invalidLine_isNamedWithoutItsText(String line, String error) throws IOException {
        write("table", "10.1.0.1 first\n" + line);

        assertThatThrownBy(() -> read(LISTED))
                .hasMessageContaining("e1.secrets_file: line 2 " + error)
                .hasMessageNotContaining("hunter");
    }

    @Test
    void table_holds16384Secrets() {
        String most = IntStream.range(0, 16_384)
                .mapToObj(i -> "10.1." + i / 256 + "." + i % 256 + " s" + i + "\n")
                .collect(Collectors.joining());

        assertThat(SecretTable.parse(most + "10.2.0.1 more").problem()).startsWith("line 16385 exceeds the limit");
    }

    @Test
    void changedLine_isReloaded_butAnEmptyFileIsNot() throws IOException {
        write("r.yaml", LISTED);
        try (var reloader = new RadiusClientsReloader(() -> RadiusClientsFile.read(config, List.of()))) {
            for (String table : List.of("10.1.0.1 new\n10.1.0.2 hunter-2", "")) {
                write("table", table);
                reloader.poll();
                reloader.poll();

                assertThat(secret(reloader.get(), "10.1.0.1")).isEqualTo("new");
                assertThat(secret(reloader.get(), "10.1.0.2")).isEqualTo("hunter-2");
                assertThat(reloader.warning().isPresent()).isEqualTo(table.isEmpty());
            }
        }
    }

    @Test
    void twoSecretsAtOneUpstream_giveAWarning() throws IOException {
        String first = entry(1, "secret_file: a");
        String second = entry(2, "secret_file: b");

        assertThat(config.warnings(read(first + second)))
                .singleElement()
                .asString()
                .contains("10.0.5.1:1812:1813", "clients e1 and e2", "upstream_secret_file");
        assertThat(config.warnings(read(LISTED))).singleElement().asString().contains("client e1,");
        for (String valid : List.of(
                first + entry(2, "secret_file: a, upstream_secret_file: a"),
                first + second.replace("proxy", "shadow"),
                first + second.replace("10.0.5.1", "10.0.5.1:1645:1646"),
                entry(2, "secrets_file: table"))) {
            assertThat(config.warnings(read(valid))).as(valid).isEmpty();
        }
    }

    @Test
    void bngWithTheUpstreamSecretOfOtherBngs_givesAWarning() throws IOException {
        String first = entry(1, "secret_file: a");
        String second = entry(2, "secret_file: b, upstream_secret_file: a");
        write("listed", "hunter-2");

        assertThat(config.warnings(read(first + second)))
                .singleElement()
                .asString()
                .contains("client e1 has the secret of e2.upstream_secret_file")
                .doesNotContain("hunter");
        for (String keys :
                List.of("upstream_secret_file: listed", "upstream_secret_file: a, disconnect_secret_file: a")) {
            assertThat(config.warnings(read(entry(1, "secrets_file: table, " + keys))))
                    .singleElement()
                    .asString()
                    .contains("client e1 has the secret of e1.upstream_secret_file");
        }
        assertThat(config.warnings(read(first.replace("proxy", "shadow") + second)))
                .isEmpty();
        assertThat(config.warnings(read(entry(1, "secrets_file: table, upstream_secret_file: a") + second)))
                .isEmpty();
    }

    private static String entry(int number, String keys) {
        return "- {name: e%1$s, networks: 10.%1$s.0.0/16, mode: proxy, upstreams: '10.0.5.1', %2$s}\n"
                .formatted(number, keys);
    }

    private static String secret(RadiusClients clients, String source) throws IOException {
        return new String(
                clients.all().get(0).secretOf(InetAddress.getByName(source)).bytes(), UTF_8);
    }

    private RadiusClients read(String text) throws IOException {
        write("r.yaml", text);
        return RadiusClientsFile.read(config, List.of());
    }

    private void write(String name, String text) throws IOException {
        Files.writeString(dir.resolve(name), text);
    }
}
