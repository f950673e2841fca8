package io.nexus.server.radius.transport;

import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The reason why the endpoint ignored a packet or left a request unanswered. */
public enum DropCause {
    UNKNOWN_SOURCE(
            "No entry of the clients file has this address in its networks, or the entry's secrets_file"
                    + " lacks it. If the sender is yours, add its address to `networks`, and to the secrets_file if there is one."),
    MALFORMED("The packet is not valid RADIUS."),
    WRONG_PORT("This port does not serve such packets. Are the authentication and accounting ports swapped?"),
    WRONG_SECRET("The packet's authenticator is wrong, so the sender probably has another secret than the entry's"
            + " secret_file or secrets_file."),
    WRONG_SIGNATURE(
            "The packet's authenticator is wrong, although other packets of this sender verify. accel-ppp signs"
                    + " retransmissions wrongly with blast-protection=1. For other BNGs, see docs/operations/runbook.md#nexusradiusdropping."),
    UNSIGNED("The packet has no Message-Authenticator. Enable it on the BNG, or set `unsigned: [clients]`, which"
            + " accel-ppp needs by default. EAP, Status-Server and packets with Proxy-State always need it."),
    SHADOW_MODE("The entry is in shadow mode, which ignores logins. Set `mode: proxy` before BNGs send them here."),
    TOO_LARGE("With the attributes that Nexus must add, the packet would exceed 4,096 octets."),
    OVERLOADED("This node has more requests than it can serve in time. The BNG will retransmit."),
    UNAVAILABLE("The cluster cannot serve the request now. The BNG will retransmit, or try another node."),
    UPSTREAM_TIMEOUT(
            "The AAA server did not respond. It may be down, lack this node as a client, or have another secret."),
    UPSTREAM_INVALID(
            "The AAA server's response is malformed, late or has a wrong authenticator. If no login succeeds, the"
                    + " server has another secret for this node; name that one in upstream_secret_file."),
    UPSTREAM_UNSIGNED("The AAA server's response has no Message-Authenticator. Upgrade the server, or set"
            + " `unsigned: [upstreams]`, which Debian 12's FreeRADIUS needs. EAP always needs it."),
    SEND_FAILED("The operating system refused to send a packet.");

    private final String advice;

    DropCause(String advice) {
        this.advice = advice;
    }

    /** Returns the name in metrics, logs and reports. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns the likely cause and its remedy. */
    public String advice() {
        return advice;
    }

    /** Returns the advice of every cause by its label. */
    public static Map<String, String> adviceByLabel() {
        return Stream.of(values()).collect(Collectors.toMap(DropCause::label, DropCause::advice));
    }
}
