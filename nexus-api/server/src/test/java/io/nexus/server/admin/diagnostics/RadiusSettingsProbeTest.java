package io.nexus.server.admin.diagnostics;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.server.config.ClientsFiles;
import io.nexus.server.config.RadiusClients;
import io.nexus.server.config.RadiusClientsFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RadiusSettingsProbeTest {
    @TempDir
    Path dir;

    /** The values are those of RFC 4231, section 4.3. */
    @Test
    void proofOfOneSecret_isThePlainHmacThatEarlierReleasesSend() throws IOException {
        assertThat(proof(Map.of("secret_file", "Jefe")))
                .isEqualTo("5bdcc146bf60754e6a042426089575c75a003f089d2739839dec58b964ec3843");
    }

    @Test
    void proof_coversEverySecret_butNotTheOrderOfLines() throws IOException {
        Map<String, String> secrets = new HashMap<>();
        RadiusClientsFile.SECRET_KEYS.forEach(key -> secrets.put(key, "10.0.0.1 a"));
        for (String key : RadiusClientsFile.SECRET_KEYS) {
            String before = proof(secrets);
            secrets.put(key, "10.0.0.1 b");
            assertThat(proof(secrets)).as(key).isNotEqualTo(before);
        }
        assertThat(proof(Map.of("secrets_file", "10.0.0.1 a\n::1 b")))
                .isEqualTo(proof(Map.of("secrets_file", "::1 b\n10.0.0.1/32 a")));
    }

    private String proof(Map<String, String> secrets) throws IOException {
        RadiusClients clients = ClientsFiles.oneEntry(dir, "networks: 10.0.0.1, mode: shadow", secrets);
        byte[] nonce = "what do ya want for nothing?".getBytes(UTF_8);
        return HexFormat.of().formatHex(RadiusSettingsProbe.proof(clients.all().get(0), nonce));
    }
}
