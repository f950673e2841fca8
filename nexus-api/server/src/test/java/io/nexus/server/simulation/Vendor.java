package io.nexus.server.simulation;

import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The parts of a BNG's RADIUS dialect that its operator cannot configure away. */
enum Vendor {
    JUNIPER(PortId.PER_LINE, "aa:bb", false),
    /** Sends the MAC address in a vendor attribute and no Calling-Station-Id. */
    CISCO(PortId.PER_LINE, "", true),
    NOKIA(PortId.PER_LINE, "aa:bb", false),
    /**
     * Nokia's session or host accounting. Each report's Acct-Multi-Session-Id names a queue instance, which never reports, and the
     * MAC address is in a vendor attribute.
     */
    SR_OS(PortId.PER_LINE, "", false),
    HUAWEI(PortId.PER_LINE, "aa-bb", false),
    MIKROTIK(PortId.SHARED, "AA:BB", true),
    /** RouterOS' DHCP server. Its Calling-Station-Id is the DHCP client id, which Nexus does not read as a MAC address. */
    ROUTEROS_DHCP(PortId.SHARED, "", true),
    /** RouterOS' DHCP server with a plain MAC address in Calling-Station-Id. */
    ROUTEROS_DHCP_WITH_MAC(PortId.SHARED, "AA:BB", true),
    ACCEL_PPP(PortId.PER_CONNECTION, "aa:bb", false),
    /** accel-ppp without any port attribute. */
    PORTLESS_PPPOE(PortId.NONE, "aa:bb", false),
    /** A VPN server, whose Calling-Station-Id is the client's public address. Clients behind one NAT share it. */
    OCSERV(PortId.NONE, "", false),
    /** pppd behind an SSTP server: all sessions have the same Calling-Station-Id. */
    PPPD_SSTP(PortId.NONE, "", false),
    /** Knows the line only if the LAC passes on a circuit id. */
    L2TP_LNS(PortId.PER_CONNECTION, "", true),
    /** Sends 3GPP-IMSI, but not the 3GPP-NSAPI that tells the connections of one SIM apart. */
    MOBILE(PortId.NONE, "", false),
    MOBILE_WITH_NSAPI(PortId.NONE, "", false);

    /** The vendors of the basic {@link Model}. */
    static final List<Vendor> WIRELINE = List.of(JUNIPER, CISCO, NOKIA, HUAWEI, MIKROTIK, ACCEL_PPP);
    /** The vendors of {@link Hazard#POOR_IDENTITIES}. */
    static final List<Vendor> POOR = List.of(PORTLESS_PPPOE, OCSERV, PPPD_SSTP, L2TP_LNS, MOBILE, MOBILE_WITH_NSAPI);

    /**
     * The vendors of {@link Hazard#DHCP_SERVERS}. No Access-Request of theirs has a session id. A renewal names the session's address,
     * and a new login may name the line's previous address as a hint.
     */
    static final List<Vendor> DHCP = List.of(ROUTEROS_DHCP, ROUTEROS_DHCP_WITH_MAC);

    /** What NAS-Port-Id names. */
    enum PortId {
        /** The VLAN of one line. */
        PER_LINE,
        /** The interface that all lines share. */
        SHARED,
        /** The PPP interface, whose number the next connection of any line may reuse. */
        PER_CONNECTION,
        NONE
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
        return portId == PortId.PER_LINE && this != SR_OS;
    }

    /** False if a service session looks like a link of a bundle. */
    boolean marksServices() {
        return this != HUAWEI;
    }

    /** The released FreeRADIUS configuration does not pass on the vendor attributes. */
    boolean showsMac(boolean releasedConfiguration) {
        return (this == CISCO || this == SR_OS) ? !releasedConfiguration : !macStyle.isEmpty();
    }

    /** The attributes that name the device on a link of the line. */
    Map<String, String> device(AccessLine line, int link) {
        String imsi = Long.toString(1_001_010_000_000_000L + line.device()).substring(1);
        return switch (this) {
            case CISCO ->
                Map.of("Cisco-AVPair", "client-mac-address=" + dotted(line.mac(link)), "Framed-Protocol", "PPP");
            case SR_OS -> Map.of("Alc-Client-Hardware-Addr", line.mac(link), "Framed-Protocol", "PPP");
            case ROUTEROS_DHCP -> Map.of("Calling-Station-Id", ("1:" + line.mac(link)).replace(":0", ":"));
            case OCSERV -> Map.of("Calling-Station-Id", "198.18.0." + (1 + line.device() % 5));
            case PPPD_SSTP -> Map.of("Calling-Station-Id", "pptpd");
            case L2TP_LNS -> Map.of();
            case MOBILE -> Map.of("3GPP-IMSI", imsi);
            case MOBILE_WITH_NSAPI -> Map.of("3GPP-IMSI", imsi, "3GPP-NSAPI", Integer.toHexString(5 + line.number()));
            default -> callingStation(line.mac(link));
        };
    }

    private Map<String, String> callingStation(String mac) {
        return switch (macStyle) {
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
