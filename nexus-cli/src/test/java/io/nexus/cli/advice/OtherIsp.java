package io.nexus.cli.advice;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;

/** An ISP that has no part in a test's condition, and that no advice may harm. */
public final class OtherIsp {

    private int logins;

    public OtherIsp(OperatorShell nexus) throws IOException {

        nexus.ok("nexus pool create others --cidr=10.255.0.0/24 --ttl=1h");
        nexus.ok("nexus isp set others --realm=others.example --pool=others");
        nexus.ok("nexus allocate online --pool=others --bng=other-api-bng --ip=10.255.0.200");
    }

    /** Requires that its earlier subscriber still has the address, and that a new one can log in. */
    public void verifyServed(OperatorShell nexus) throws IOException {
        Map<String, String> login =
                Map.of("User-Name", "new" + logins++ + "@others.example", "NAS-Identifier", "other-bng");
        await().atMost(Duration.ofMinutes(1))
                .pollDelay(Duration.ZERO)
                .untilAsserted(() -> assertThat(nexus.post("radius/access", login))
                        .contains("reply:Framed-IP-Address", "10.255.0."));
        assertThat(nexus.ok("nexus lookup online")).contains("10.255.0.200");
    }
}
