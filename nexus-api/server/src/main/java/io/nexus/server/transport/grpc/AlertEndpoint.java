package io.nexus.server.transport.grpc;

import io.grpc.stub.StreamObserver;
import io.nexus.api.v1.AlertServiceGrpc;
import io.nexus.api.v1.DismissCollisionsRequest;
import io.nexus.api.v1.DismissCollisionsResponse;
import io.nexus.api.v1.ListAlertsRequest;
import io.nexus.api.v1.ListAlertsResponse;
import io.nexus.server.access.Permission;
import io.nexus.server.alert.AlertService;
import io.nexus.server.alert.CollisionService;
import io.nexus.server.service.Idempotency;
import io.nexus.statemachine.model.Credential;

/** Serves {@code nexus.v1.AlertService}, which lists what needs an operator's action now. */
public final class AlertEndpoint extends AlertServiceGrpc.AlertServiceImplBase {
    private final AlertService alerts;
    private final CollisionService collisions;

    public AlertEndpoint(AlertService alerts, CollisionService collisions) {
        this.collisions = collisions;
        this.alerts = alerts;
    }

    @Override
    public void listAlerts(ListAlertsRequest request, StreamObserver<ListAlertsResponse> observer) {
        Credential credential = AccessInterceptor.admission().credential();
        AlertService.Caller caller = new AlertService.Caller(credential, Permission.READ.isGrantedTo(credential));
        UnaryCalls.respond(observer, context -> alerts.list(caller, context), response -> response);
    }

    @Override
    public void dismissCollisions(
            DismissCollisionsRequest request, StreamObserver<DismissCollisionsResponse> observer) {
        UnaryCalls.respond(
                observer,
                context -> collisions.dismiss(
                        request, Idempotency.of(request.getRequestId(), request.getRetryAgeMs()), context),
                response -> response);
    }
}
