package io.nexus.server.rules.scopes;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Reads and watches the keys of blocks with a limited credential. */
final class BlockKeysHttpTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String BLOCKS = "/nexus/pools/acme-1/blocks";

    private final TwoIsps isps = new TwoIsps();

    @BeforeEach
    void bindABlock() {
        isps.write("PATCH", "pools/acme-1", "{'block_length':26}");
        bind("10.1.0.64/26", "a");
    }

    @AfterEach
    void close() {
        isps.close();
    }

    private void bind(String prefix, String gateway) {
        isps.write("POST", "pools/acme-1/blocks", "{'prefix':'" + prefix + "','gateway_id':'" + gateway + "'}");
    }

    private void login(String subscriber, String gateway) {
        assertThat(isps.http
                        .allocate(subscriber, "acme-1", "\"gateway_id\":\"" + gateway + "\"")
                        .status())
                .isEqualTo(201);
    }

    @Test
    void watch_sendsBindings_butNotLeaseCounts() throws IOException {
        try (Events all = new Events("prefix=" + BLOCKS);
                Events one = new Events("prefix=" + BLOCKS + "/10.1.0.128%252F26")) {
            assertThat(all.next()).isEqualTo("entry 10.1.0.64%2F26 a");
            assertThat(all.next()).isEqualTo("snapshot-end");
            assertThat(one.next()).isEqualTo("snapshot-end");

            login("jane", "a");
            isps.write("POST", "pools/acme-1/blocks/release", "{'gateway_id':'a'}");
            login("john", "b");

            assertThat(all.next()).isEqualTo("delete 10.1.0.64%2F26 a");
            assertThat(all.next()).isEqualTo("put 10.1.0.128%2F26 b").isEqualTo(one.next());
        }
    }

    @Test
    void resumedWatch_namesBlocksByTheLengthThatTheyHad() throws IOException {
        String token;
        try (Events events = new Events("prefix=" + BLOCKS)) {
            events.next();
            events.next();
            token = events.token;
        }
        isps.write("POST", "pools/acme-1/blocks/release", "{'all':true}");
        isps.write("PATCH", "pools/acme-1", "{'block_length':25}");
        isps.http.cluster.passSeconds(3_601);
        bind("10.1.0.0/25", "b");

        try (Events events = new Events("prefix=" + BLOCKS + "&since=" + token)) {
            assertThat(events.next()).isEqualTo("delete 10.1.0.64%2F26 a");
            assertThat(events.next()).isEqualTo("put 10.1.0.0%2F25 b");
        }
    }

    @Test
    void widerFilter_matchesNoBlock() throws IOException {
        try (Events events = new Events("pool=acme-1&prefix=/nexus&prefix=/nexus/pools&prefix=/nexus/pools/acme-1")) {
            for (String event = events.next(); !event.equals("snapshot-end"); event = events.next()) {
                assertThat(event).doesNotContain("%2F");
            }
            bind("10.1.0.128/26", "b");
            isps.write("PATCH", "pools/acme-1", "{'hold_seconds':5}");

            assertThat(events.next()).isEqualTo("put /nexus/pools/acme-1/config");
        }
    }

    @Test
    void getAndList_showTheBoundBlocks() {
        bind("10.1.0.128/26", "b");
        bind("10.1.0.192/26", "c");
        isps.write("POST", "pools/acme-1/blocks/release", "{'gateway_id':'b'}");

        assertThat(keys("prefix=/nexus/pools/acme-1").findValuesAsText("key")).contains(BLOCKS);
        JsonNode first = keys("page_size=1&prefix=" + BLOCKS);
        JsonNode second = keys("page_size=1&prefix=" + BLOCKS + "&page_token="
                + first.path("next_page_token").asText());
        assertThat(first.findValuesAsText("key")).containsExactly(BLOCKS + "/10.1.0.64%2F26");
        assertThat(second.findValuesAsText("gateway_id")).containsExactly("c");
        assertThat(second.path("next_page_token").asText()).isEmpty();
        assertThat(keys("key=" + BLOCKS + "/10.1.0.64/26")
                        .at("/value/gateway_id")
                        .asText())
                .isEqualTo("a");
        assertThat(isps.get("/api/v1/keys?key=" + BLOCKS + "/10.1.0.128/26").status())
                .isEqualTo(404);
        assertThat(keys("key=" + BLOCKS + "/10.1.0.64").path("error").asText()).contains("no prefix length");
    }

    @Test
    void blocksOfAForeignPool_areHidden() {
        isps.write("PATCH", "pools/rival-1", "{'block_length':26}");
        isps.write("POST", "pools/rival-1/blocks", "{'prefix':'10.9.0.64/26','gateway_id':'a'}");
        String blocks = "/nexus/pools/rival-1/blocks";

        assertThat(isps.get("/api/v1/watch?prefix=" + blocks).status()).isEqualTo(403);
        assertThat(keys("prefix=" + blocks).findValues("gateway_id")).isEmpty();
        assertThat(isps.get("/api/v1/keys?key=" + blocks + "/10.9.0.64/26").status())
                .isEqualTo(404);
    }

    private JsonNode keys(String query) {
        return isps.get("/api/v1/keys?" + query).json();
    }

    private final class Events implements AutoCloseable {
        private final Socket socket;
        private final BufferedReader in;
        private String token = "";

        Events(String query) throws IOException {
            socket = isps.http.open("GET /api/v1/watch?" + query
                    + " HTTP/1.0\r\nHost: localhost\r\nAuthorization: Bearer " + isps.key + "\r\n\r\n");
            in = new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
            assertThat(in.readLine()).contains(" 200 ");
        }

        /** Returns the next event's name, key and gateway id. The key of a block is relative to its directory. */
        String next() throws IOException {
            long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(30); // Heartbeats defeat the socket's timeout.
            String name = "";
            for (String line = in.readLine(); line != null && System.nanoTime() < deadline; line = in.readLine()) {
                if (line.startsWith("id: ")) {
                    token = line.substring("id: ".length());
                } else if (line.startsWith("event: ")) {
                    name = line.substring("event: ".length());
                } else if (line.startsWith("data: ")) {
                    JsonNode data = JSON.readTree(line.substring("data: ".length()));
                    String key = data.path("key").asText().replace(BLOCKS + "/", "");
                    return String.join(
                                    " ", name, key, data.findPath("gateway_id").asText())
                            .strip();
                }
            }
            throw new AssertionError("No event arrived.");
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }
}
