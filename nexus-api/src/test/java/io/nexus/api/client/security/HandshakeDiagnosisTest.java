package io.nexus.api.client.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import javax.net.ssl.SSLException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class HandshakeDiagnosisTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "error:10000438:SSL routines:OPENSSL_internal:TLSV1_ALERT_INTERNAL_ERROR",
                "Received fatal alert: internal_error",
                "Received fatal alert: certificate_unknown"
            })
    void alertOfANode_isReportedAsARejectedCertificateOnlyIfTheClientHasOne(String alert) {
        Status status = Status.UNAVAILABLE.withCause(new SSLException(alert));

        assertThat(new HandshakeDiagnosis(status).forTls("n1:9000", true))
                .startsWith("n1:9000 rejected the client certificate");
        assertThat(new HandshakeDiagnosis(status).forTls("n1:9002", false))
                .startsWith("n1:9002 requires a client certificate, and this client has none.")
                .endsWith(HandshakeException.PEER_PORT_ADVICE);
    }
}
