package io.nexus.server.simulation;

import io.nexus.api.v1.Allocation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The RADIUS packets of a BNG that shares its pools and subscribers with BNGs on the API. A reply's token is the Acct-Session-Id. */
final class AccountingLoop implements LeaseKeeper {
    private static final int INTERVAL_MILLIS = 60_000;

    private final Run run;
    private final ApiBng bng;
    private final Map<SimulatedNode, RadiusEndpoint> endpoints = new HashMap<>();
    private int logins;

    AccountingLoop(Run run, ApiBng bng) {
        this.run = run;
        this.bng = bng;
    }

    ApiRequest login(ApiSubscriber subscriber) {
        String sessionId = bng.id + "-session-" + ++logins;
        return new ApiRequest(
                "Access-Request " + sessionId,
                ApiRequest.Type.BEGINS_SESSION,
                (node, context, id, age) -> endpoint(node)
                        .overHttp(attributes(subscriber.name, sessionId), true, 0)
                        .thenApply(accept -> {
                            String address = accept.getOrDefault(Answer.IPV4, accept.get(Answer.PREFIX))
                                    .get(0);
                            // The session has no deadline before which a full pool must spare it.
                            return new ApiReply(
                                    Allocation.newBuilder()
                                            .setSubscriberId(subscriber.name)
                                            .setGatewayId(bng.id)
                                            .setIp(address.replace("/56", ""))
                                            .setPrefixLength(56)
                                            .setExpiresAt(1)
                                            .build(),
                                    sessionId,
                                    null);
                        }));
    }

    ApiRequest report(String status, ApiReply grant) {
        long eventSeconds = run.loop().now() / 1_000;
        return new ApiRequest(status + " " + grant.token(), ApiRequest.Type.OTHER, (node, context, id, age) -> {
            Map<String, List<String>> attributes = attributes(grant.allocation().getSubscriberId(), grant.token());
            attributes.put("Acct-Status-Type", List.of(status));
            attributes.put("Acct-Delay-Time", List.of(Integer.toString(age / 1_000)));
            attributes.put("Event-Timestamp", List.of(Long.toString(eventSeconds)));
            attributes.put(Answer.attributeOf(grant.address()), List.of(grant.address()));
            return endpoint(node).overHttp(attributes, false, run.loop().now()).thenApply(done -> ApiReply.DONE);
        });
    }

    @Override
    public void keep(ApiSession session) {
        keepReporting(session, "Start");
    }

    @Override
    public void verify(ApiSession session) {}

    private void keepReporting(ApiSession session, String status) {
        if (session.hasEnded) {
            return;
        }
        if (bng.isUp()) {
            bng.channel.send(
                    session.subscriber,
                    report(status, session.stored),
                    ApiBng.RELEASE_MILLIS,
                    () -> !session.hasEnded,
                    reply -> {});
        }
        run.loop().after(INTERVAL_MILLIS, () -> keepReporting(session, "Interim-Update"));
    }

    private Map<String, List<String>> attributes(String user, String sessionId) {
        return new HashMap<>(Map.of(
                "User-Name",
                List.of(user),
                "NAS-Identifier",
                List.of(bng.id),
                "ADSL-Agent-Circuit-Id",
                List.of("line of " + user),
                "Acct-Session-Id",
                List.of(sessionId)));
    }

    private RadiusEndpoint endpoint(SimulatedNode node) {
        String name = Integer.toString(endpoints.size());
        return endpoints.computeIfAbsent(node, first -> new RadiusEndpoint(run.loop(), node, run.isp(), name, false));
    }
}
