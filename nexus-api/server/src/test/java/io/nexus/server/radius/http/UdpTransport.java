package io.nexus.server.radius.http;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.nexus.cluster.error.StatusTable;
import io.nexus.server.config.RadiusClients;
import io.nexus.server.local.HttpFixture;
import io.nexus.server.local.HttpFixture.Answer;
import io.nexus.server.radius.transport.ClusterDecisions;
import io.nexus.server.radius.transport.UdpCaller;
import io.nexus.server.transport.http.json.RadiusJson;
import io.nexus.statemachine.model.Reason;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLSession;

/** Sends the session cases' requests in their UDP form, and returns the results as the HTTP routes would. */
public final class UdpTransport {
    /** The other query parameters have no counterpart in the clients file. */
    private static final Pattern PATH = Pattern.compile("/api/v1/radius/(?:accounting|access\\?(?:pool_id=([^&]+))?)");

    private final HttpFixture http;
    private final UdpCaller caller;
    private long requests;

    public UdpTransport(HttpFixture http) {
        this.http = http;
        caller = new UdpCaller(new ClusterDecisions(
                http.radius,
                http.cluster.accessControl(),
                Duration.ofSeconds(5),
                http.cluster.meters,
                "n1",
                () -> new RadiusClients(List.of())));
    }

    public Answer post(String path, String body) {
        Matcher target = PATH.matcher(path);
        if (!target.matches()) {
            return http.post(path, body);
        }
        List<String> pools =
                target.group(1) == null ? List.of() : List.of(target.group(1).split(",", -1));
        Map<String, List<String>> attributes = RadiusJson.parseAttributes(body.getBytes(StandardCharsets.UTF_8));
        // The caller takes text, which it encodes as UTF-8 again.
        attributes.replaceAll((name, values) -> values.stream()
                .map(octets -> new String(octets.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8))
                .toList());
        attributes.putIfAbsent(UdpCaller.VECTOR, List.of("0x" + HexFormat.of().toHexDigits(++requests)));
        UdpCaller.Result result =
                caller.send(UdpCaller.client(pools, "", "", ""), attributes, 0).join();
        Reason refusal = result.refusal();
        if (refusal != null) {
            return answer(
                    StatusTable.row(refusal).http(),
                    JsonNodeFactory.instance.objectNode().put("reason", refusal.name()));
        }
        // rlm_rest gets only the additions.
        Map<String, List<String>> added = new TreeMap<>(result.attributes());
        added.entrySet().removeIf(entry -> entry.getValue().equals(attributes.get("reply:" + entry.getKey())));
        return path.endsWith("accounting") ? answer(204, "") : answer(200, RadiusJson.reply(added, false));
    }

    private static Answer answer(int status, Object body) {
        return new Answer(status, new JsonResponse(status, body.toString()));
    }

    private record JsonResponse(int statusCode, String body) implements HttpResponse<String> {
        @Override
        public HttpHeaders headers() {
            return HttpHeaders.of(Map.of("Content-Type", List.of("application/json")), (name, value) -> true);
        }

        @Override
        public HttpRequest request() {
            throw new UnsupportedOperationException();
        }

        @Override
        public URI uri() {
            throw new UnsupportedOperationException();
        }

        @Override
        public HttpClient.Version version() {
            return HttpClient.Version.HTTP_1_1;
        }

        @Override
        public Optional<HttpResponse<String>> previousResponse() {
            return Optional.empty();
        }

        @Override
        public Optional<SSLSession> sslSession() {
            return Optional.empty();
        }
    }
}
