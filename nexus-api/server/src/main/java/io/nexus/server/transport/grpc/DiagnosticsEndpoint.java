package io.nexus.server.transport.grpc;

import io.grpc.stub.StreamObserver;
import io.nexus.api.v1.DiagnoseRequest;
import io.nexus.api.v1.DiagnosticsServiceGrpc;
import io.nexus.api.v1.NodeReport;
import io.nexus.server.admin.diagnostics.NodeDiagnostics;

/** Serves {@code nexus.v1.DiagnosticsService}. */
public final class DiagnosticsEndpoint extends DiagnosticsServiceGrpc.DiagnosticsServiceImplBase {
    private final NodeDiagnostics diagnostics;

    public DiagnosticsEndpoint(NodeDiagnostics diagnostics) {
        this.diagnostics = diagnostics;
    }

    @Override
    public void diagnose(DiagnoseRequest request, StreamObserver<NodeReport> observer) {
        UnaryCalls.respond(observer, context -> diagnostics.report(), report -> report);
    }
}
