package io.nexus.server.radius.transport;

import io.nexus.cluster.error.Problem;
import io.nexus.server.access.AccessControl;
import io.nexus.server.config.RadiusClient;
import io.nexus.server.radius.packet.AttributeText;
import io.nexus.server.radius.packet.RadiusPacket;
import io.nexus.server.radius.transport.codec.Attribute;
import io.nexus.server.radius.transport.codec.AttributeDictionary;
import io.nexus.server.radius.transport.codec.RadiusMessage;
import io.nexus.server.service.events.RefusalQueue;
import io.nexus.server.service.events.RefusedRequest;
import io.nexus.statemachine.model.Reason;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * Records the UDP logins that fail before they reach {@code RadiusAccess}, which records the others. Each method only
 * queues the packet, and another thread decodes it. Thread-safe; never blocks.
 */
record LoginRefusals(RefusalQueue queue, AccessControl access) {
    void rejectedUpstream(ClientPacket request, RadiusMessage reject) {
        queue.add(request.client().name(), () -> {
            List<String> texts = AttributeDictionary.decode(reject.all(Attribute.REPLY_MESSAGE))
                    .getOrDefault("Reply-Message", List.of());
            String said = texts.stream()
                    .map(text -> AttributeText.decode(text).strip())
                    .collect(Collectors.joining(" "));
            return describe(
                    request,
                    RefusedRequest.UPSTREAM_REJECT,
                    "The AAA server rejected the login" + (said.isEmpty() ? "." : ": " + said));
        });
    }

    void dropped(ClientPacket request, DropCause cause) {
        String reason = switch (cause) {
            case UPSTREAM_TIMEOUT -> RefusedRequest.UPSTREAM_TIMEOUT;
            case UNAVAILABLE -> Reason.NO_LEADER.name();
            case TOO_LARGE -> Reason.MESSAGE_TOO_LARGE.name();
            default -> Reason.OVERLOADED.name();
        };
        queue.add(request.client().name(), () -> describe(request, reason, cause.advice()));
    }

    void failed(ClientPacket request, Problem problem) {
        queue.add(
                request.client().name(),
                () -> describe(request, problem.reason().name(), problem.message()));
    }

    private RefusedRequest describe(ClientPacket request, String reason, String message) {
        RadiusClient client = request.client();
        Map<String, List<String>> attributes = ClusterDecisions.attributesOf(request);
        String subscriber = AttributeTemplate.expand(client.subscriberId(), attributes);
        String pool = client.pools().isEmpty()
                ? null
                : AttributeTemplate.expand(client.pools().get(0), attributes);
        return new RadiusPacket(attributes, Objects.requireNonNullElse(subscriber, ""), "", 0)
                .refused(Objects.requireNonNullElse(pool, ""), reason, message, access.scopeOf(client.credential()));
    }
}
