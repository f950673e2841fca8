package io.nexus.api.transport.grpc;

import io.grpc.stub.StreamObserver;
import io.nexus.api.access.Permission;
import io.nexus.api.service.alert.AlertService;
import io.nexus.api.v1.AlertServiceGrpc;
import io.nexus.api.v1.ListAlertsRequest;
import io.nexus.api.v1.ListAlertsResponse;
import io.nexus.statemachine.model.Credential;

/** Serves {@code nexus.v1.AlertService}, which lists what needs an operator's action now. */
public final class AlertEndpoint extends AlertServiceGrpc.AlertServiceImplBase {
    private final AlertService alerts;

    public AlertEndpoint(AlertService alerts) {
        this.alerts = alerts;
    }

    @Override
    public void listAlerts(ListAlertsRequest request, StreamObserver<ListAlertsResponse> observer) {
        Credential credential = AccessInterceptor.admission().credential();
        AlertService.Caller caller = new AlertService.Caller(credential, Permission.READ.isGrantedTo(credential));
        UnaryCalls.respond(observer, context -> alerts.list(caller, context), response -> response);
    }
}
