package io.nexus.server.transport.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexus.server.local.HttpFixture;
import io.nexus.server.local.LocalCluster;
import io.nexus.server.service.Idempotency;
import io.nexus.server.service.NewPools;
import io.nexus.server.transport.ResponseMemory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Requests a list that takes more than half of the memory for responses, and does not read it. */
final class HttpResponseBudgetTest {
    private static final String LIST = "/api/v1/pools";

    @Test
    void largeResponse_isRefused_untilTheClientThatDoesNotReadHasLeft() throws IOException {
        // JSON doubles the length of quotation marks, so fewer pools suffice.
        Map<String, String> metadata =
                IntStream.range(0, 32).boxed().collect(Collectors.toMap(key -> "k" + key, key -> "\"".repeat(256)));
        try (HttpFixture http = new HttpFixture()) {
            for (int i = 0; i < ResponseMemory.BYTES_MAX / 2 / (32 * 2 * 256); i++) {
                String cidr = "10.%d.%d.0/24".formatted(i / 256, i % 256);
                http.cluster
                        .pools
                        .create(
                                NewPools.of("p" + i, cidr, 0, "", List.of(), List.of(), "", 180, metadata),
                                "",
                                Idempotency.NONE,
                                LocalCluster.deadline())
                        .join();
            }
            try (Socket stalled = new Socket()) {
                stalled.setReceiveBufferSize(4_096);
                stalled.setSoTimeout(30_000);
                stalled.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), http.port()));
                stalled.getOutputStream()
                        .write(("GET " + LIST + " HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n").getBytes(US_ASCII));
                assertThat(new String(stalled.getInputStream().readNBytes(12), US_ASCII))
                        .isEqualTo("HTTP/1.1 200");

                HttpFixture.Answer refused = http.get(LIST, "Accept", "application/json");

                assertThat(refused.status()).isEqualTo(503);
                assertThat(refused.text("reason")).isEqualTo("OVERLOADED");
                assertThat(refused.header("Retry-After")).isEqualTo("1");
                assertThat(http.get(LIST + "?page_size=100").status()).isEqualTo(200);
            }
            await().atMost(Duration.ofMinutes(1)).until(() -> http.get(LIST).status() == 200);
        }
    }
}
