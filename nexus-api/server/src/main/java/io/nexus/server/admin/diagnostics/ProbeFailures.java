package io.nexus.server.admin.diagnostics;

import io.grpc.Status;
import io.nexus.api.client.security.HandshakeDiagnosis;
import io.nexus.api.client.security.HandshakeException;
import io.nexus.api.v1.PortProbe;
import io.nexus.api.v1.PortProbe.Result;
import io.nexus.cluster.peer.tls.TlsFailures;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.net.http.HttpTimeoutException;
import java.nio.channels.UnresolvedAddressException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/** Classifies a failed gRPC or HTTP call, for the probes of a node and those of {@code nexus doctor}. */
public final class ProbeFailures {
    private static final int CAUSES_MAX = 16;

    private ProbeFailures() {}

    /** Completes the probe with the result and the detail that the failure stands for. */
    public static PortProbe describe(PortProbe.Builder probe, Throwable failure) {
        List<Throwable> causes = Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(CAUSES_MAX)
                .toList();
        Status status = Status.fromThrowable(failure);
        String message = String.valueOf(causes.get(causes.size() - 1).getMessage());
        if (HandshakeException.isCauseOf(failure)) {
            String explanation = String.valueOf(status.getDescription());
            boolean isHttp = explanation.contains(HandshakeException.WRONG_PORT_ADVICE);
            return with(probe, isHttp ? Result.WRONG_SERVICE : Result.TLS_FAILED, explanation);
        }
        Optional<String> tlsFailure = TlsFailures.describe(failure);
        if (tlsFailure.isPresent()) {
            return with(probe, Result.TLS_FAILED, tlsFailure.get());
        }
        if (has(causes, UnknownHostException.class) || has(causes, UnresolvedAddressException.class)) {
            return with(probe, Result.UNRESOLVED, "the host name does not resolve");
        }
        if (status.getCode() == Status.Code.DEADLINE_EXCEEDED
                || has(causes, TimeoutException.class)
                || has(causes, HttpTimeoutException.class)
                || message.contains("timed out")) {
            return with(probe, Result.NO_RESPONSE, "timeout");
        }
        if (has(causes, NoRouteToHostException.class)
                || message.contains("No route")
                || message.contains("is unreachable")) {
            return with(probe, Result.NO_RESPONSE, "no route to the host");
        }
        if (has(causes, ConnectException.class)) {
            return with(probe, Result.REFUSED, "connection refused");
        }
        if (status.getCode() == Status.Code.UNIMPLEMENTED || new HandshakeDiagnosis(status).isHttpResponse()) {
            return with(probe, Result.WRONG_SERVICE, "another service responds");
        }
        if (has(causes, SSLException.class)) {
            return with(probe, Result.TLS_FAILED, "the TLS handshake failed: " + message);
        }
        return with(probe, Result.FAILED, status.getDescription() == null ? message : status.getDescription());
    }

    private static boolean has(List<Throwable> causes, Class<? extends Throwable> type) {
        return causes.stream().anyMatch(type::isInstance);
    }

    private static PortProbe with(PortProbe.Builder probe, Result result, String detail) {
        return probe.setResult(result).setDetail(detail).build();
    }
}
