package io.nexus.api.transport.radius.simulation;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One transmission from a BNG.
 *
 * @param line the line that the packet is about; null for Accounting-On and Accounting-Off
 * @param attributes by the names of the FreeRADIUS dictionaries
 * @param source the IP address from which FreeRADIUS receives it
 * @param reliable neither the network nor the cluster may lose this transmission
 * @param prompt the network may not delay this transmission
 */
record Packet(
        @Nullable AccessLine line, Map<String, String> attributes, String source, boolean reliable, boolean prompt) {
    /** Separates the values of an attribute that occurs more than once. */
    static final String NEXT_VALUE = " & ";

    boolean isAccessRequest() {
        return !attributes.containsKey("Acct-Status-Type");
    }
}
