package io.nexus.server.transport.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.server.local.HttpFixture;
import io.nexus.server.transport.http.route.BrowserGuard;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CrossSiteRequestTest {
    @Test
    void formOnAnotherSite_cannotReleaseABng() {
        try (HttpFixture http = new HttpFixture()) {
            http.pool("homes", "100.64.0.0/24");
            http.allocate("ann", "homes", "\"gateway_id\":\"bng9\"");
            String release = "/api/v1/gateways/bng9/release";

            HttpFixture.Answer refused = http.post(
                    release,
                    "",
                    "Origin",
                    "https://other.example",
                    "Content-Type",
                    "application/x-www-form-urlencoded");
            assertThat(refused.status()).isEqualTo(403);
            assertThat(refused.text("reason")).isEqualTo("PERMISSION_DENIED");
            assertThat(http.get("/api/v1/allocations/ann", "Origin", "https://other.example")
                            .status())
                    .isEqualTo(200);

            assertThat(http.post(release, "", "Origin", "http://127.0.0.1:" + http.port())
                            .text("released"))
                    .isEqualTo("1");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "n1:9001, , , true",
        "n1:9001, http://N1:9001, , true",
        "n1:443, https://n1, , true",
        "[::1]:9001, http://[::1]:9001, , true",
        "backend:9001, https://nexus.example, same-origin, true",
        "n1:9001, http://n1:8080, , false",
        "n1:9001, http://n1, , false",
        "n1:9001, http://n1:9001.other.example, , false",
        "n1:9001, null, , false",
        ", http://n1:9001, , false",
        "n1:9001, http://n1:9001, same-site, false",
        "n1:9001, , cross-site, false"
    })
    void write_needsTheSameOrigin(String host, String origin, String fetchSite, boolean permitted) {
        assertThat(new BrowserGuard(List.of()).check("POST", host, origin, fetchSite) == null)
                .isEqualTo(permitted);
    }

    @ParameterizedTest
    @CsvSource({
        "Nexus.Example:9001, true",
        "nexus.example., true",
        "localhost:9001, true",
        "192.0.2.1:9001, true",
        "[2001:db8::1]:9001, true",
        "rebound.example:9001, false",
        "nexus.example.other.example, false",
        "192.0.2.1.other.example, false"
    })
    void read_needsAnAllowedHost(String host, boolean permitted) {
        assertThat(new BrowserGuard(List.of("nexus.example")).check("GET", host, null, null) == null)
                .isEqualTo(permitted);
    }
}
