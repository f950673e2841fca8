package io.nexus.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cluster.common.ApiKeys;
import io.nexus.cluster.tls.TlsSettings;
import io.nexus.server.config.SecurityConfig.Authentication;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SecuritySectionTest {
    @TempDir
    Path dir;

    private ConfigLoader.Loaded load(String keys) throws IOException {
        Path file =
                Files.writeString(dir.resolve("config.yaml"), "node: {data_dir: /data}\nsecurity: {" + keys + "}\n");
        return ConfigLoader.load(file, Map.of(), "machine");
    }

    @Test
    void emptySection_turnsNothingOn() throws IOException {
        assertThat(load("").config().security()).isEqualTo(SecurityConfig.NONE);
    }

    @Test
    void certificate_turnsEverythingOn_andPathsFollowTheFile() throws IOException {
        SecurityConfig security = load("tls_cert: node.crt, tls_key: node.key, tls_ca: /etc/ca.crt")
                .config()
                .security();
        var node = new TlsSettings.KeyFiles(dir.resolve("node.crt"), dir.resolve("node.key"));
        Path ca = Path.of("/etc/ca.crt");
        assertThat(security.tls())
                .isEqualTo(new TlsSettings(
                        node, ca, node, ca, null, TlsSettings.PeerMode.REQUIRE, TlsSettings.ClientMode.REQUIRE));
        assertThat(security.authentication()).isEqualTo(Authentication.REQUIRE);
        assertThat(security.auditLog().file()).isEqualTo(Path.of("/data/audit/audit.log"));
    }

    @Test
    void adminKey_turnsAuthenticationOn_unlessItIsSetOff() throws IOException {
        String hashes = "admin_key_hashes: [" + ApiKeys.hash("key") + "]";
        assertThat(load(hashes).config().security().authentication()).isEqualTo(Authentication.REQUIRE);
        assertThat(load(hashes + ", auth: off").config().security().authentication())
                .isEqualTo(Authentication.OFF);
    }

    @Test
    void incompleteSettings_areErrors() throws IOException {
        assertThat(load("tls_cert: node.crt").errors())
                .containsExactly(
                        "security.tls_key: is required with security.tls_cert",
                        "security.tls_ca: is required with security.tls_cert");
        assertThat(load("peer_tls: require").errors())
                .containsExactly("security.peer_tls: needs a certificate; set security.tls_cert");
        assertThat(load("auth: true").errors()).singleElement().asString().contains("auto, off, optional, require");
    }

    @Test
    void keyInPlaceOfItsHash_isNotRepeatedInTheError() throws IOException {
        String key = ApiKeys.generate();
        for (String value : new String[] {"[" + key + "]", key}) {
            assertThat(load("admin_key_hashes: " + value).errors())
                    .singleElement()
                    .asString()
                    .doesNotContain(key.substring(4, 20));
        }
    }
}
