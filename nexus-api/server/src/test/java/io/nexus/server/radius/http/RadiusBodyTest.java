package io.nexus.server.radius.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.server.radius.packet.RadiusPacket;
import io.nexus.server.transport.http.json.RadiusJson;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The ways in which versions and builds of rlm_rest write octets. */
class RadiusBodyTest {
    private static Map<String, List<String>> attributes(byte[] body) {
        return RadiusJson.parseAttributes(body);
    }

    private static String user(byte[] body) {
        return new RadiusPacket(attributes(body), "", "", 0).subscriber();
    }

    @Test
    void name_isTheSame_whetherItsOctetsAreEscapedOrNot() {
        assertThat(user("{\"User-Name\": \"b\\u00C3\\u00BCro\"}".getBytes(UTF_8)))
                .isEqualTo("büro");
        assertThat(user("{\"User-Name\": \"büro\"}".getBytes(UTF_8))).isEqualTo("büro");
        assertThat(user("{\"User-Name\": \"büro\"}".getBytes(ISO_8859_1))).isEqualTo("büro");
    }

    @Test
    void octetAttribute_isHex_whetherItWasWrittenInHexOrAsAString() {
        String body = "{\"Class\": {\"type\": \"octets\", \"value\": [\"0x6e00ff\", \"n\\u0000\\u00FF\"]}}";

        assertThat(attributes(body.getBytes(UTF_8))).containsEntry("Class", List.of("0x6e00ff", "0x6e00ff"));
    }

    @Test
    void hexForm_replacesAValueThatWasCutAtANul() {
        String body = "{\"a\": {\"value\": \"x\", \"hex\": \"780079\"}, \"b\": {\"value\": \"x\", \"hex\": \"\"}}";

        assertThat(attributes(body.getBytes(UTF_8))).isEqualTo(Map.of("a", List.of("x\0y"), "b", List.of("x")));
    }
}
