package io.nexus.cli.bench.rivals.login;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.server.transport.http.json.RadiusJson;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

final class AccessTemplateTest {
    private static final PppoeSubscriber SUBSCRIBER = new PppoeSubscriber(17, "pool-5", false);

    @Test
    void shippedTemplateExpandsToARequestThatANodeReads() throws IOException {
        AccessTemplate template =
                new AccessTemplate(Files.readString(Path.of("../conf/freeradius/mods-config/nexus/requests")));
        assertThat(template.uri(SUBSCRIBER))
                .startsWith("/api/v1/radius/access?")
                .contains("pool_id=pool-5&");
        assertThat(RadiusJson.parseAttributes(template.body(SUBSCRIBER).getBytes(StandardCharsets.US_ASCII)))
                .containsEntry("User-Name", List.of("user17@isp.example"))
                .containsEntry("NAS-IP-Address", List.of("192.0.2.2"))
                .containsEntry("Calling-Station-Id", List.of("02:00:00:00:00:11"));
    }

    @Test
    void absentAttributesExpandToNothingOrTheirAlternative() {
        assertThat(withData("<%{Class}%{User-Name[1]}|%{%{Class}:-%{NAS-Port}}|%{hex:NAS-Port}>")
                        .body(SUBSCRIBER))
                .isEqualTo("<|17|3137>");
    }

    @Test
    void unknownExpansionIsNamed() {
        assertThatThrownBy(() -> withData("%{md5:%{User-Name}}")).hasMessageContaining("%{md5:");
    }

    private static AccessTemplate withData(String data) {
        return new AccessTemplate("post-auth {\n uri = \"/\"\n data = \"" + data + "\"\n}\n");
    }
}
