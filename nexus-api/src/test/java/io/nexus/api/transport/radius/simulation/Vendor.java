package io.nexus.api.transport.radius.simulation;

import java.util.Locale;
import java.util.Map;

/** The parts of a BNG's RADIUS dialect that its operator cannot configure away. */
enum Vendor {
    JUNIPER(PortId.PER_LINE, "aa:bb", false),
    /** Sends the MAC address in a vendor attribute and no Calling-Station-Id. */
    CISCO(PortId.PER_LINE, "", true),
    NOKIA(PortId.PER_LINE, "aa:bb", false),
    HUAWEI(PortId.PER_LINE, "aa-bb", false),
    MIKROTIK(PortId.SHARED, "AA:BB", true),
    ACCEL_PPP(PortId.PER_CONNECTION, "aa:bb", false);

    /** What NAS-Port-Id names. */
    enum PortId {
        /** The VLAN of one line. */
        PER_LINE,
        /** The interface that all lines share. */
        SHARED,
        /** The PPP interface, whose number the next connection of any line may reuse. */
        PER_CONNECTION
    }

    final PortId portId;
    /** The session id counter starts at the same value after every reboot. */
    final boolean restartsSessionIds;

    private final String macStyle;

    Vendor(PortId portId, String macStyle, boolean restartsSessionIds) {
        this.portId = portId;
        this.macStyle = macStyle;
        this.restartsSessionIds = restartsSessionIds;
    }

    boolean hasServiceSessions() {
        return portId == PortId.PER_LINE;
    }

    /** False if a service session looks like a link of a bundle. */
    boolean marksServices() {
        return this != HUAWEI;
    }

    Map<String, String> device(String mac) {
        return switch (macStyle) {
            case "" -> Map.of("Cisco-AVPair", "client-mac-address=" + dotted(mac));
            case "aa-bb" -> Map.of("Calling-Station-Id", mac.replace(':', '-'));
            case "AA:BB" -> Map.of("Calling-Station-Id", mac.toUpperCase(Locale.ROOT));
            default -> Map.of("Calling-Station-Id", mac);
        };
    }

    private static String dotted(String mac) {
        return mac.replaceAll("(..):(..):(..):(..):(..):(..)", "$1$2.$3$4.$5$6");
    }

    /** The attributes that mark a service session and name its parent session. */
    Map<String, String> service(String parentId, String ownId) {
        return switch (this) {
            case JUNIPER -> Map.of("Acct-Session-Id", parentId + ":" + ownId, "ERX-Service-Session", "video");
            case CISCO -> Map.of("Cisco-AVPair", "parent-session-id=" + parentId, "Cisco-Service-Info", "Nvideo");

            case NOKIA -> Map.of("Acct-Multi-Session-Id", parentId, "Alc-Sub-Serv-Activate", "video");
            default -> Map.of("Acct-Multi-Session-Id", parentId);
        };
    }
}
