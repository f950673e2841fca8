package io.nexus.cli.system;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;

/** Carries the packets of a {@link RadiusLoad} to any node that answers. A refusal or a timeout fails an assertion. */
interface RadiusTransport {
    Duration TIMEOUT = Duration.ofSeconds(30);

    /** The attributes of an Access-Accept that the session's reports repeat. */
    record Accept(String address, String classValue) {}

    Accept logIn(Map<String, String> attributes) throws IOException, InterruptedException;

    void report(Map<String, String> attributes) throws IOException, InterruptedException;
}
