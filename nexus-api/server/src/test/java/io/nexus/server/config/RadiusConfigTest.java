package io.nexus.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RadiusConfigTest {
    @Test
    void radius_isOffByDefault() {
        assertThat(ConfigLoader.load(null, Map.of(), "box").config().radius()).isNull();
    }

    @Test
    void clientsFile_liesBesideTheConfiguration_andPortsHaveDefaults(@TempDir Path dir) throws IOException {
        Path file =
                Files.writeString(dir.resolve("config.yaml"), "radius: {acct_addr: 10.0.0.1, clients_file: r.yaml}");
        HostPort accounting = new HostPort("10.0.0.1", 1813);

        assertThat(ConfigLoader.load(file, Map.of(), "box").config().radius())
                .isEqualTo(new RadiusConfig(null, accounting, dir.resolve("r.yaml"), ""));
        assertThat(ConfigLoader.load(file, Map.of("NEXUS_RADIUS_AUTH_ADDR", "2001:db8::1"), "box")
                        .config()
                        .radius())
                .isEqualTo(new RadiusConfig(new HostPort("2001:db8::1", 1812), accounting, dir.resolve("r.yaml"), ""));
    }

    @ParameterizedTest
    @CsvSource({
        "'', :1813, f, means all interfaces",
        "'', 0.0.0.0, f, means all interfaces",
        "'', [0:0::]:1813, f, means all interfaces",
        "'', 1813, f, expected an address like 10.0.0.1:1813",
        "10.0.0.1, '', f, radius.acct_addr: is required with radius.auth_addr",
        "'', 10.0.0.1, '', radius.clients_file: is required with radius.acct_addr",
        "10.0.0.1, 10.0.0.1:1812, f, is already used by radius.auth_addr"
    })
    void invalidKeys_giveOneError(String auth, String accounting, String file, String error) {
        Map<String, String> environment = Map.of(
                "NEXUS_RADIUS_AUTH_ADDR",
                auth,
                "NEXUS_RADIUS_ACCT_ADDR",
                accounting,
                "NEXUS_RADIUS_CLIENTS_FILE",
                file);

        assertThat(ConfigLoader.load(null, environment, "box").errors())
                .singleElement()
                .asString()
                .contains(error);
    }
}
