package io.nexus.cluster.tls;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.nexus.cluster.metrics.Meters;
import io.nexus.cluster.metrics.MetricNames;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

final class HandshakeFailuresTest {
    private static final String REJECTED = "the caller rejected this node's certificate";

    @Test
    void onlyACertificateAlertCountsAsARejectionByTheCaller() {
        assertThat(logLine("error:10000438:SSL routines:OPENSSL_internal:TLSV1_ALERT_INTERNAL_ERROR"))
                .endsWith(REJECTED);
        assertThat(logLine("error:10000070:SSL routines:OPENSSL_internal:BAD_PACKET_LENGTH"))
                .contains(REJECTED);
        assertThat(logLine("Received fatal alert: unknown_ca")).endsWith(REJECTED);
        assertThat(logLine("OPENSSL_internal:PEER_DID_NOT_RETURN_A_CERTIFICATE"))
                .endsWith("A_CERTIFICATE");
        assertThat(logLine("Received fatal alert: protocol_version")).endsWith("protocol_version");
    }

    private static String logLine(String message) {
        Logger logger = (Logger) LoggerFactory.getLogger(HandshakeFailures.class);
        ListAppender<ILoggingEvent> appender = new ListAppender<>();
        appender.start();
        logger.addAppender(appender);
        try {
            new HandshakeFailures(new Meters(MetricNames.base()), "raft")
                    .record(null, new SSLHandshakeException(message));
            return appender.list.get(0).getFormattedMessage();
        } finally {
            logger.detachAppender(appender);
        }
    }
}
