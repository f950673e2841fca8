package io.nexus.cli.systemd;

import java.io.IOException;
import java.util.List;

/** Delivers notifications to the service manager. */
@FunctionalInterface
interface NotifyTransport {
    /** Sends assignments such as {@code READY=1} as one message. No assignment may contain a line break. */
    void send(List<String> assignments) throws IOException;
}
