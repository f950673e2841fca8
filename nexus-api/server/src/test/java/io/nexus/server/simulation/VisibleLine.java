package io.nexus.server.simulation;

import java.util.Locale;
import java.util.Map;

/**
 * What an Access-Request shows of its line, once FreeRADIUS has passed it on. An empty string means that it is not shown.
 *
 * @param portId a NAS-Port-Id that does not change when the line redials
 */
record VisibleLine(
        Bng bng,
        String userName,
        String mac,
        String circuit,
        String remote,
        String imsi,
        String nsapi,
        String portId,
        String nasPort,
        String sessionId) {
    static VisibleLine of(Bng bng, Map<String, String> request, boolean releasedConfiguration) {
        Vendor vendor = bng.profile.vendor();
        boolean isComplete = !releasedConfiguration;
        String device = vendor == Vendor.CISCO
                ? request.get("Cisco-AVPair").replace("client-mac-address=", "")
                : request.getOrDefault(vendor == Vendor.SR_OS ? "Alc-Client-Hardware-Addr" : "Calling-Station-Id", "");
        return new VisibleLine(
                bng,
                request.get("User-Name").toLowerCase(Locale.ROOT),
                vendor.showsMac(releasedConfiguration)
                        ? device.replaceAll("[-:.]", "").toLowerCase(Locale.ROOT)
                        : "",
                request.getOrDefault("ADSL-Agent-Circuit-Id", ""),
                isComplete ? request.getOrDefault(Bng.REMOTE_ID, "") : "",
                isComplete ? request.getOrDefault("3GPP-IMSI", "") : "",
                isComplete ? request.getOrDefault("3GPP-NSAPI", "") : "",
                vendor.portId == Vendor.PortId.PER_CONNECTION ? "" : request.getOrDefault("NAS-Port-Id", ""),
                request.getOrDefault("NAS-Port", ""),
                request.getOrDefault("Acct-Session-Id", ""));
    }

    /** True if the two requests certainly come from one line. */
    boolean isProvablySame(VisibleLine other) {
        return isProvablySameAtAnyBng(other)
                || (bng.equals(other.bng) && agree(mac, other.mac) && !differsAtBng(other));
    }

    boolean isProvablySameAtAnyBng(VisibleLine other) {
        return !differ(mac, other.mac)
                && !differ(remote, other.remote)
                && (agree(circuit, other.circuit) || (agree(imsi, other.imsi) && agree(nsapi, other.nsapi)));
    }

    /** True if a further request like this one would prove that the line redials. */
    boolean identifiesLine() {
        return isProvablySame(this);
    }

    /** True if one line is the likely source of the two requests, although two lines could have sent them. */
    boolean isLikelySame(VisibleLine other) {
        boolean isSamePort = bng.equals(other.bng) && agree(nasPort, other.nasPort) && !nasPort.equals("0");
        return isProvablySame(other)
                || (agree(mac, other.mac) && agree(circuit, other.circuit))
                || agree(imsi, other.imsi)
                || (isSamePort && !differsAtBng(other));
    }

    /** True if the requests may come from one device that has moved to another BNG. */
    boolean mayHaveMovedFrom(VisibleLine other) {
        return !bng.equals(other.bng)
                && agree(mac, other.mac)
                && !hasOtherCircuit(other)
                && !differ(remote, other.remote);
    }

    boolean hasOtherCircuit(VisibleLine other) {
        return differ(circuit, other.circuit);
    }

    private boolean differsAtBng(VisibleLine other) {
        return differ(mac, other.mac)
                || hasOtherCircuit(other)
                || differ(remote, other.remote)
                || differ(imsi, other.imsi)
                || differ(portId, other.portId);
    }

    private static boolean agree(String a, String b) {
        return !a.isEmpty() && a.equals(b);
    }

    static boolean differ(String a, String b) {
        return !a.isEmpty() && !b.isEmpty() && !a.equals(b);
    }
}
