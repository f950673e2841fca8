package io.nexus.cli.doctor;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.nexus.api.client.ClientSecurity;
import io.nexus.api.client.call.Failure;
import io.nexus.api.v1.AlertServiceGrpc;
import io.nexus.api.v1.BngServiceGrpc;
import io.nexus.api.v1.ClusterServiceGrpc;
import io.nexus.api.v1.DiagnoseRequest;
import io.nexus.api.v1.DiagnosticsServiceGrpc;
import io.nexus.api.v1.GetRadiusReportRequest;
import io.nexus.api.v1.HashringRequest;
import io.nexus.api.v1.ListAlertsRequest;
import io.nexus.api.v1.ListAlertsResponse;
import io.nexus.api.v1.NodeReport;
import io.nexus.api.v1.NodeStatus;
import io.nexus.api.v1.PortProbe;
import io.nexus.api.v1.PortProbe.Port;
import io.nexus.api.v1.PortProbe.Result;
import io.nexus.api.v1.RadiusSender;
import io.nexus.api.v1.StatusRequest;
import io.nexus.api.v1.StatusResponse;
import io.nexus.cli.common.RingSegments;
import io.nexus.cli.doctor.NodeSurvey.CallError;
import io.nexus.cli.doctor.NodeSurvey.ClockOffset;
import io.nexus.server.admin.diagnostics.ProbeFailures;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.HttpsURLConnection;

/**
 * Calls the gRPC and HTTP ports of single nodes. Its methods block, and report failures as results. Each port gets a
 * second attempt, because on a busy machine the first handshake of a new JVM can outlast a timeout.
 */
final class NodeCaller {
    /** The time that a node may spend on its own probes. */
    private static final Duration NODE_PROBE_TIME = Duration.ofSeconds(4);

    /** A less precise clock reading is repeated. The first call is slow, because both JVMs load classes. */
    private static final long CLOCK_ERROR_GOAL_MILLIS = 10;

    private final ClientSecurity security;
    private final Duration timeout;
    private final Executor executor;

    NodeCaller(ClientSecurity security, Duration timeout, Executor executor) {
        this.security = security;
        this.timeout = timeout;
        this.executor = executor;
    }

    /** Fetches the status of the node at a gRPC address, and its report if asked to. */
    NodeSurvey call(String address, NodeStatus expected, boolean withReport) {
        NodeSurvey first = callOnce(address, expected, withReport);
        return first.ports().get(0).getResult() == Result.OK ? first : callOnce(address, expected, withReport);
    }

    private NodeSurvey callOnce(String address, NodeStatus expected, boolean withReport) {
        PortProbe.Builder probe = PortProbe.newBuilder().setPort(Port.GRPC).setAddress(address);
        List<PortProbe> reached = List.of(probe.setResult(Result.OK).build());
        ManagedChannel channel;
        try {
            channel = security.newChannelBuilder(address).build();
        } catch (IllegalArgumentException e) {
            return new NodeSurvey(expected, List.of(ProbeFailures.describe(probe, e)), null, null, null, null);
        }
        try {
            StatusResponse status = ClusterServiceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS)
                    .status(StatusRequest.getDefaultInstance());
            NodeStatus self = status.getNodesList().stream()
                    .filter(node -> node.getNodeId().equals(status.getNodeId()))
                    .findFirst()
                    .orElseGet(() ->
                            expected.toBuilder().setNodeId(status.getNodeId()).build());
            NodeSurvey node = new NodeSurvey(self, reached, status, null, null, null);
            return withReport ? addReport(node, channel) : node;
        } catch (StatusRuntimeException e) {
            return Failure.of(e, true).reason().isEmpty()
                    ? new NodeSurvey(expected, List.of(ProbeFailures.describe(probe, e)), null, null, null, null)
                    : new NodeSurvey(expected, reached, null, null, null, error(e));
        } finally {
            channel.shutdownNow();
        }
    }

    private NodeSurvey addReport(NodeSurvey node, ManagedChannel channel) {
        try {
            NodeSurvey first = diagnose(node, channel);
            return Objects.requireNonNull(first.clock()).errorMillis() <= CLOCK_ERROR_GOAL_MILLIS
                    ? first
                    : diagnose(node, channel);
        } catch (StatusRuntimeException e) {
            return new NodeSurvey(node.member(), node.ports(), node.status(), null, null, error(e));
        }
    }

    private NodeSurvey diagnose(NodeSurvey node, ManagedChannel channel) {
        long calledMillis = System.currentTimeMillis();
        NodeReport report = DiagnosticsServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(timeout.plus(NODE_PROBE_TIME).toMillis(), TimeUnit.MILLISECONDS)
                .diagnose(DiagnoseRequest.getDefaultInstance());
        ClockOffset clock = ClockOffset.of(calledMillis, report, System.currentTimeMillis());
        return new NodeSurvey(node.member(), node.ports(), node.status(), report, clock, null);
    }

    ClusterFacts facts(String address) {
        ManagedChannel channel = security.newChannelBuilder(address).build();
        List<Integer> segments = List.of();
        try {
            segments = RingSegments.of(ClusterServiceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS)
                    .getHashring(HashringRequest.getDefaultInstance()));
            ListAlertsResponse alerts = AlertServiceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(timeout.plus(NODE_PROBE_TIME).toMillis(), TimeUnit.MILLISECONDS)
                    .listAlerts(ListAlertsRequest.getDefaultInstance());
            return new ClusterFacts(segments, alerts, "");
        } catch (StatusRuntimeException e) {
            return new ClusterFacts(segments, ListAlertsResponse.getDefaultInstance(), error(e).message());
        } finally {
            channel.shutdownNow();
        }
    }

    /** Returns the RADIUS counters of all nodes, or none if the call fails. Other checks report a failing node. */
    List<RadiusSender> radiusSenders(String address, Duration period) {
        ManagedChannel channel = security.newChannelBuilder(address).build();
        try {
            return BngServiceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(timeout.plus(NODE_PROBE_TIME).toMillis(), TimeUnit.MILLISECONDS)
                    .getRadiusReport(GetRadiusReportRequest.newBuilder()
                            .setSinceSeconds(period.toSeconds())
                            .build())
                    .getSendersList();
        } catch (StatusRuntimeException e) {
            return List.of();
        } finally {
            channel.shutdownNow();
        }
    }

    private static CallError error(StatusRuntimeException failure) {
        Status status = failure.getStatus();
        String message = switch (status.getCode()) {
            case DEADLINE_EXCEEDED -> "timeout";
            case UNIMPLEMENTED -> "the node runs an old release and must be upgraded";
            default ->
                Objects.requireNonNullElse(
                        status.getDescription(), status.getCode().name());
        };
        return new CallError(Failure.isAccessDenied(Failure.of(failure, true).reason()), message);
    }

    /** Requests {@code /health}. Any HTTP status counts as success, because other checks cover the node's state. */
    PortProbe probeHttp(String address) {
        PortProbe first = probeHttpOnce(address);
        return first.getResult() == Result.OK ? first : probeHttpOnce(address);
    }

    private PortProbe probeHttpOnce(String address) {
        // The connection's own timeouts cover neither name resolution nor a response that trickles in.
        return CompletableFuture.supplyAsync(() -> requestHealth(address), executor)
                .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(failure -> ProbeFailures.describe(httpProbe(address), failure))
                .join();
    }

    private PortProbe requestHealth(String address) {
        PortProbe.Builder probe = httpProbe(address);
        try {
            URI uri = URI.create((security.isPlaintext() ? "http://" : "https://") + address + "/health");
            HttpURLConnection connection = (HttpURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
            if (connection instanceof HttpsURLConnection https) {
                security.newSslContext().ifPresent(context -> https.setSSLSocketFactory(context.getSocketFactory()));
            }
            int millis = (int) Math.min(timeout.toMillis(), Integer.MAX_VALUE);
            connection.setConnectTimeout(millis);
            connection.setReadTimeout(millis);
            connection.setInstanceFollowRedirects(false);
            try {
                return connection.getResponseCode() > 0
                        ? probe.setResult(Result.OK).build()
                        : probe.setResult(Result.WRONG_SERVICE)
                                .setDetail("the response is not HTTP")
                                .build();
            } finally {
                connection.disconnect();
            }
        } catch (IOException e) {
            return ProbeFailures.describe(probe, e);
        }
    }

    private static PortProbe.Builder httpProbe(String address) {
        return PortProbe.newBuilder().setPort(Port.HTTP).setAddress(address);
    }
}
