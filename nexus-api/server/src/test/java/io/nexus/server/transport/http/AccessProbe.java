package io.nexus.server.transport.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.protobuf.ProtoUtils;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Calls any gRPC method or HTTP route with a request that it builds from values by field name. */
final class AccessProbe {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** The query parameters by which a read route can be aimed at something. */
    private static final List<String> READ_PARAMETERS = List.of("subscriber_id", "pool_id");

    private final Channel grpc;
    private final HttpClient http;
    private final String baseUrl;

    enum Verdict {
        UNAUTHENTICATED,
        DENIED,
        /** The call reached its handler, which may still have rejected the request. */
        ADMITTED
    }

    /** The verdict, and everything that the server sent. */
    record Response(Verdict verdict, String text) {}

    AccessProbe(Channel grpc, HttpClient http, String baseUrl) {
        this.grpc = grpc;
        this.http = http;
        this.baseUrl = baseUrl;
    }

    /** Calls the method. A stream is read up to its first message. An empty key sends no credentials. */
    Response call(MethodDescriptor method, String key, Map<String, String> values) throws Exception {
        var descriptor = io.grpc.MethodDescriptor.<Message, Message>newBuilder()
                .setFullMethodName(name(method))
                .setType(io.grpc.MethodDescriptor.MethodType.UNKNOWN)
                .setRequestMarshaller(ProtoUtils.marshaller(DynamicMessage.getDefaultInstance(method.getInputType())))
                .setResponseMarshaller(ProtoUtils.marshaller(DynamicMessage.getDefaultInstance(method.getOutputType())))
                .build();
        Metadata headers = new Metadata();
        if (!key.isEmpty()) {
            headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + key);
        }
        CompletableFuture<Response> response = new CompletableFuture<>();
        ClientCall<Message, Message> call = grpc.newCall(descriptor, CallOptions.DEFAULT.withDeadlineAfter(TIMEOUT));
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(Message message) {
                        response.complete(new Response(Verdict.ADMITTED, message.toString()));
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        Verdict verdict = switch (status.getCode()) {
                            case UNAUTHENTICATED -> Verdict.UNAUTHENTICATED;
                            case PERMISSION_DENIED -> Verdict.DENIED;
                            default -> Verdict.ADMITTED;
                        };
                        response.complete(new Response(verdict, status.toString()));
                    }
                },
                headers);
        call.request(1);
        call.sendMessage(fill(DynamicMessage.newBuilder(method.getInputType()), values));
        call.halfClose();
        try {
            return response.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } finally {
            call.cancel("done", null);
        }
    }

    static String name(MethodDescriptor method) {
        return method.getService().getFullName() + "/" + method.getName();
    }

    private static Message fill(Message.Builder message, Map<String, String> values) {
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            String text = values.get(field.getName());
            Object value = switch (field.getJavaType()) {
                case STRING -> text;
                case LONG -> text != null && text.matches("[0-9]+") ? Long.valueOf(text) : null;
                case BOOLEAN -> text == null ? null : Boolean.valueOf(text);
                case MESSAGE ->
                    field.isMapField() || !values.containsKey(field.getName())
                            ? null
                            : fill(message.newBuilderForField(field), values);
                default -> null;
            };
            if (value != null && field.isRepeated()) {
                message.addRepeatedField(field, value);
            } else if (value != null) {
                message.setField(field, value);
            }
        }
        return message.build();
    }

    /** Calls the route, given as method and path pattern. A watch is read up to the end of its snapshot. */
    Response call(String route, String key, Map<String, String> values) throws Exception {
        String method = route.substring(0, route.indexOf(' '));
        String path = route.substring(method.length() + 1);
        Map<String, String> parameters = new HashMap<>(values);
        parameters.putAll(Map.of(
                "subscriber", values.get("subscriber_id"), "gateway", values.get("gateway_id"), "file", "app.js"));
        for (var parameter : parameters.entrySet()) {
            path = path.replace("{" + parameter.getKey() + "}", parameter.getValue());
        }
        if (method.equals("GET") && !path.contains("/history/")) {
            path += READ_PARAMETERS.stream()
                    .filter(name -> values.containsKey(name)
                            && (name.equals("pool_id") || route.endsWith("/lookup") || route.endsWith("/explain")))
                    .map(name -> name + "=" + values.get(name))
                    .collect(Collectors.joining("&", "?", ""));
        }
        return send(method, path, key, List.of("POST", "PUT", "PATCH").contains(method) ? body(route, values) : null);
    }

    private static String body(String route, Map<String, String> values) {
        if (route.contains("/radius/")) {
            return "{\"User-Name\":{\"value\":[\"%s\"]},\"NAS-Identifier\":{\"value\":[\"%s\"]},\"Acct-Status-Type\":{\"value\":[\"Accounting-On\"]}}"
                    .formatted(values.get("subscriber_id"), values.get("gateway_id"));
        }
        List<String> fields = route.contains("/groups") || route.contains("/isps")
                ? List.of("id")
                : route.endsWith("/reservations")
                        ? List.of("ip", "subscriber_id")
                        : route.contains("/pools")
                                ? List.of("id", "cidr")
                                : route.matches("PUT .*") ? List.of() : List.of("subscriber_id", "pool_id");
        String pools =
                route.contains("/groups") || route.contains("/isps") ? ",\"pools\":[\"" + values.get("id") + "\"]" : "";
        return fields.stream()
                .filter(values::containsKey)
                .map(field -> "\"" + field + "\":\"" + values.get(field) + "\"")
                .collect(Collectors.joining(",", "{", pools + "}"));
    }

    Response send(String method, String path, String key, String body) throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(baseUrl + path))
                .timeout(TIMEOUT)
                .header("Accept", "application/json")
                .method(
                        method,
                        body == null ? HttpRequest.BodyPublishers.noBody() : HttpRequest.BodyPublishers.ofString(body));
        if (!key.isEmpty()) {
            request.header("Authorization", "Bearer " + key);
        }
        var response = http.send(request.build(), HttpResponse.BodyHandlers.ofInputStream());
        try (BufferedReader lines = new BufferedReader(new InputStreamReader(response.body(), UTF_8))) {
            String text = lines.lines()
                    .takeWhile(line -> !line.equals("event: snapshot-end"))
                    .collect(Collectors.joining("\n"));
            int status = response.statusCode();
            return new Response(
                    status == 401 ? Verdict.UNAUTHENTICATED : status == 403 ? Verdict.DENIED : Verdict.ADMITTED,
                    status + " " + text);
        }
    }
}
