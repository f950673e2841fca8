package io.nexus.server.transport.grpc;

import io.grpc.stub.StreamObserver;
import io.nexus.api.v1.BngIdentity;
import io.nexus.api.v1.DisconnectRequest;
import io.nexus.api.v1.DisconnectResponse;
import io.nexus.api.v1.DisconnectServiceGrpc;
import io.nexus.api.v1.LeaseSession;
import io.nexus.api.v1.PlanDisconnectRequest;
import io.nexus.api.v1.PlanDisconnectResponse;
import io.nexus.api.v1.PlannedDisconnect;
import io.nexus.cluster.error.Problem;
import io.nexus.server.radius.disconnect.DisconnectPlan;
import io.nexus.server.radius.disconnect.DisconnectService;
import io.nexus.server.radius.disconnect.LeaseSession.SessionKey;
import io.nexus.statemachine.model.Bng;
import java.net.InetSocketAddress;

/** Serves {@code nexus.v1.DisconnectService}, which asks BNGs to end sessions. */
public final class DisconnectEndpoint extends DisconnectServiceGrpc.DisconnectServiceImplBase {
    private final DisconnectService disconnects;

    public DisconnectEndpoint(DisconnectService disconnects) {
        this.disconnects = disconnects;
    }

    @Override
    public void planDisconnect(PlanDisconnectRequest request, StreamObserver<PlanDisconnectResponse> observer) {
        DisconnectService.Selection selection = new DisconnectService.Selection(
                request.getSubscriberId(),
                request.getIp(),
                request.getSpace(),
                request.getPoolId(),
                request.getFromUnit());
        UnaryCalls.respond(
                observer,
                context -> disconnects.plan(selection, context),
                page -> PlanDisconnectResponse.newBuilder()
                        .addAllSessions(page.sessions().stream()
                                .map(DisconnectEndpoint::message)
                                .toList())
                        .setNextUnit(page.nextUnit())
                        .build());
    }

    @Override
    public void disconnect(DisconnectRequest request, StreamObserver<DisconnectResponse> observer) {
        UnaryCalls.respond(
                observer,
                context -> disconnects.disconnect(key(request.getSession()), context),
                result -> DisconnectResponse.newBuilder()
                        .setSession(request.getSession())
                        .setResult(result.status().name())
                        .setDetail(result.detail())
                        .setErrorCause(result.errorCause())
                        .build());
    }

    private static SessionKey key(LeaseSession session) {
        BngIdentity bng = session.getBng();
        try {
            return new SessionKey(
                    session.getPoolId(),
                    session.getIp(),
                    session.getSubscriberId(),
                    session.getSessionId(),
                    new Bng(bng.getName(), bng.getIpv4(), bng.getIpv6(), bng.getSource()));
        } catch (IllegalArgumentException e) {
            throw Problem.field("bng", "%s", String.valueOf(e.getMessage())).exception();
        }
    }

    private static PlannedDisconnect message(DisconnectService.Planned planned) {
        SessionKey key = planned.session().key();
        PlannedDisconnect.Builder message = PlannedDisconnect.newBuilder()
                .setSession(LeaseSession.newBuilder()
                        .setPoolId(key.poolId())
                        .setIp(key.ip())
                        .setSubscriberId(key.subscriber())
                        .setSessionId(key.sessionId())
                        .setBng(BngIdentity.newBuilder()
                                .setName(key.bng().name())
                                .setIpv4(key.bng().ipv4())
                                .setIpv6(key.bng().ipv6())
                                .setSource(key.bng().source())))
                .setInConflict(planned.session().isInConflict());
        if (planned.plan() instanceof DisconnectPlan.Request request) {
            message.setDestination(text(request.destination()));
        } else if (planned.plan() instanceof DisconnectPlan.Obstacle obstacle) {
            message.setObstacle(obstacle.reason());
        } else if (planned.plan() instanceof DisconnectPlan.RefuseRenewal refusal) {
            message.setDestination(refusal.synchronizes() ? "next call" : "next renewal");
        }
        return message.build();
    }

    private static String text(InetSocketAddress address) {
        String host = address.getAddress().getHostAddress();
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + address.getPort();
    }
}
