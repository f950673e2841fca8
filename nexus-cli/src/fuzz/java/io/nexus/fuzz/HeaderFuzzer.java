package io.nexus.fuzz;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.nexus.server.access.AuthorizationHeader;
import io.nexus.server.transport.http.route.BrowserGuard;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.params.provider.MethodSource;

/** The Authorization, Host and Origin headers. A line feed in the input separates Host from Origin. */
final class HeaderFuzzer {
    private static final BrowserGuard GUARD = new BrowserGuard(List.of("nexus.example"));

    static Stream<byte[]> seeds() {
        return Inputs.of(
                "Bearer key",
                "Basic " + Base64.getEncoder().encodeToString("bng:key".getBytes(UTF_8)),
                "nexus.example:80\nhttp://nexus.example",
                "[::1]:8080\nhttps://[::1]:8080",
                "localhost.\nnull");
    }

    @MethodSource("seeds")
    @FuzzTest
    void fuzz(byte[] input) {
        String text = new String(input, ISO_8859_1);
        checkAuthorization(text);
        String[] headers = text.split("\n", 2);
        if (headers.length == 2) {
            checkBrowserGuard(headers[0], headers[1]);
        }
    }

    private static void checkAuthorization(String header) {
        String key = AuthorizationHeader.key(header);
        if (key == null) {
            return;
        }
        assertThat(header.toLowerCase(Locale.ROOT)).matches("(?s)(bearer|basic) .*");
        assertThat(AuthorizationHeader.key("Bearer " + key)).isEqualTo(key);
        if (!key.isEmpty()) {
            assertThat(AuthorizationHeader.key(
                            "Basic " + Base64.getEncoder().encodeToString(("bng:" + key).getBytes(UTF_8))))
                    .isEqualTo(key);
        }
    }

    private static void checkBrowserGuard(String host, String origin) {
        assertThat(GUARD.check("POST", host, origin, "cross-site")).isNotNull();
        if (GUARD.check("POST", host, origin, null) == null) {
            assertThat(withoutDefaultPort(origin.replaceFirst("(?i)^https?://", "")))
                    .isEqualToIgnoringCase(withoutDefaultPort(host));
        }
        // A browser sends a DNS name only in this form.
        if (host.matches("(?i)[a-z][a-z0-9.-]*(:[0-9]+)?")) {
            assertThat(GUARD.check("GET", host, null, null) == null)
                    .isEqualTo(host.matches("(?i)(nexus\\.example|localhost)\\.?(:[0-9]+)?"));
        }
    }

    private static String withoutDefaultPort(String authority) {
        return authority.replaceFirst("(:80|:443)+\\z", "");
    }
}
