package io.nexus.cli.profile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.cli.common.CommandException;
import io.nexus.cluster.tls.CertificateAuthority;
import io.nexus.cluster.tls.PemWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Resolves connections from a default profile in a temporary home directory. Nothing is dialled. */
final class ConnectionResolverTest {
    private static final CertificateAuthority CA = CertificateAuthority.create("cluster", Duration.ofDays(1));
    private static final String KEY = "nxk_0123456789abcdef";
    private static final String LISTED = "n1.test:9000";
    private static final String UNLISTED = "n4.test:9000";

    private final SecurityOptions options = new SecurityOptions();
    private final Map<String, String> environment = new HashMap<>();
    private final List<String> warnings = new ArrayList<>();
    private Path dir;
    private Path file;
    private Path ca;

    @BeforeEach
    void writeDefaultProfile(@TempDir Path home) throws IOException {
        environment.put("HOME", home.toString());
        dir = Files.createDirectories(home.resolve(".config/nexus"));
        file = dir.resolve(Profile.FILE_NAME);
        ca = dir.resolve("ca.crt");
        CA.certifiedKey().write(ca, dir.resolve("ca.key"));
        new Profile(List.of(LISTED), ca, null, null, null, KEY).write(file);
    }

    @Test
    void defaultProfile_suppliesEverything() throws IOException {
        Connection connection = resolve();

        assertThat(connection.servers()).containsExactly(LISTED);
        assertThat(connection.security().apiKey()).contains(KEY);
        assertThat(connection.toString())
                .contains(ca.toString(), file.toString())
                .doesNotContain(KEY);
        assertThat(Profile.read(file).toString()).doesNotContain(KEY);
        assertThat(Files.readString(file)).contains("tls_ca: \"ca.crt\"");
        assertThat(warnings).isEmpty();
    }

    @Test
    void optionsOverrideVariables_whichOverrideTheProfile() throws IOException {
        environment.put("NEXUS_API_KEY", "variable");
        assertThat(resolve().security().apiKey()).contains("variable");

        options.certificate = ca;
        options.key = dir.resolve("ca.key");
        assertThat(resolve().security().apiKey()).isEmpty();

        options.apiKeyFile = Files.writeString(dir.resolve("key"), "option\n");
        assertThat(resolve().security().apiKey()).contains("option");

        environment.put("NEXUS_PROFILE", "/dev/null");
        assertThat(resolve().servers()).containsExactly("127.0.0.1:9000");

        options.profile = dir;
        assertThat(resolve().servers()).containsExactly(LISTED);
    }

    @Test
    void description_namesTheSourceOfEachCredential() throws IOException {
        assertThat(resolve().description()).endsWith("(from the profile " + file + ")");

        options.apiKeyFile = Files.writeString(dir.resolve("key"), "option");
        options.certificate = ca;
        options.key = dir.resolve("ca.key");
        assertThat(resolve().description())
                .endsWith("(the key from " + options.apiKeyFile + "; the certificate from " + ca
                        + "; other settings from the profile " + file + ")");
    }

    @Test
    void defaultProfile_doesNotApplyToAnotherLocalCluster() {
        assertThat(resolve("127.0.0.1:9000", "localhost:9010").security().isPlaintext())
                .isTrue();

        options.profile = file;
        assertThat(resolve("127.0.0.1:9000").security().isPlaintext()).isFalse();
    }

    @Test
    void profileKey_leavesItsServersOnlyUnderItsCa() throws IOException {
        assertThat(resolve(UNLISTED).security().apiKey()).contains(KEY);

        options.tls = true;
        assertThat(resolve(LISTED).security().apiKey()).contains(KEY);
        assertThat(resolve(LISTED, UNLISTED).security().apiKey()).isEmpty();

        options.tls = false;
        new Profile(List.of(LISTED), null, null, null, null, KEY).write(file);
        assertThat(resolve().security().isPlaintext()).isFalse();
        assertThat(resolve(UNLISTED).security().apiKey()).isEmpty();
        assertThat(warnings).hasSize(2).allMatch(warning -> warning.contains("is not sent"));
    }

    @Test
    void crl_comesFromTheOption_theProfile_orTheFileBesideIt() throws IOException {
        assertThat(resolve().description()).doesNotContain("CRL");

        Path beside = writeCrl("crl.pem");
        assertThat(resolve().description()).contains("the CRL " + beside);

        Path named = writeCrl("named.pem");
        new Profile(List.of(LISTED), ca, named, null, null, KEY).write(file);
        options.ca = ca;
        assertThat(resolve().description()).contains("the CRL " + named);

        options.crl = writeCrl("option.pem");
        assertThat(resolve().description()).contains("the CRL " + options.crl);
    }

    @Test
    void unusableCrl_isAnError() throws IOException {
        Files.writeString(dir.resolve("crl.pem"), "");
        assertThatThrownBy(this::resolve).hasMessageContaining("crl.pem is empty");

        new Profile(List.of(LISTED), ca, Path.of("absent.pem"), null, null, KEY).write(file);
        assertThatThrownBy(this::resolve).hasMessageContainingAll("tls_crl: Cannot read", "absent.pem: no such file");

        options.crl = writeCrl("option.pem");
        options.tls = true;
        assertThatThrownBy(this::resolve).hasMessageStartingWith("--tls-crl needs the CA certificates");
    }

    private Path writeCrl(String name) throws IOException {
        PemWriter.writeCrls(dir.resolve(name), List.of(CA.crl(List.of())));
        return dir.resolve(name);
    }

    @Test
    void readableKey_getsAWarning() throws IOException {
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));

        resolve();

        assertThat(warnings).singleElement().asString().contains("chmod 600 " + file);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "apikey: nxk_0123456789abcdef | :1: apikey: unknown key",
                "nxk_0123456789abcdef | :1: expected a profile",
                "{api_key: a, api_key: b} | :1: api_key: duplicate key",
                "api_key: \"nxk_0123456789abcdef | :1: not valid YAML",
                "api_key: nxk_0123456789abcdef x | : api_key: An API key must",
                "servers: n1:9000 | :1: servers: expected a list",
                "servers: [nxk_0123456789abcdef] | :1: servers: ",
                "tls_ca: absent.crt | : tls_ca: Cannot read",
                "tls_cert: ca.crt | : tls_cert and tls_key must be given together"
            })
    void invalidProfile_isReportedWithFileAndKey(String yaml, String expected) throws IOException {
        Files.writeString(file, yaml);

        assertThatThrownBy(this::resolve)
                .isInstanceOf(CommandException.class)
                .hasMessageContaining(file + expected)
                .hasMessageNotContaining(KEY);
    }

    private Connection resolve(String... servers) {
        return new ConnectionResolver(options, environment, warnings::add).resolve(List.of(servers));
    }
}
