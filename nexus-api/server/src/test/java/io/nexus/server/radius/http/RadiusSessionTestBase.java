package io.nexus.server.radius.http;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs each case twice: its lines use rlm_rest's routes, and then the decisions of the UDP endpoint. */
@ParameterizedClass(name = "usesUdp={0}")
@ValueSource(booleans = {false, true})
abstract class RadiusSessionTestBase extends RadiusHttpTestBase {
    @Parameter
    boolean usesUdp;

    @BeforeEach
    final void chooseTransport() {
        if (usesUdp) {
            http.radiusTransport = new UdpTransport(http)::post;
        }
    }
}
