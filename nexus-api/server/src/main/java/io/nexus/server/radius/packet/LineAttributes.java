package io.nexus.server.radius.packet;

import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Macs;
import io.nexus.statemachine.model.Parsed;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the device and the access line from a packet, in the forms of docs/reference/radius-attributes.md. An empty string
 * means unknown.
 */
final class LineAttributes {
    private static final String CALLING_STATION = "Calling-Station-Id";
    private static final String PORT = "NAS-Port-Id";
    private static final List<String> MACS = List.of(
            "ERX-Pppoe-Description", "ERX-Dhcp-Mac-Addr", "Alc-Client-Hardware-Addr", "Huawei-User-Mac", "Mac-Addr");
    private static final List<String> CIRCUIT_IDS = List.of("ADSL-Agent-Circuit-Id", "Agent-Circuit-Id");
    private static final List<String> REMOTE_IDS =
            List.of("ADSL-Agent-Remote-Id", "Agent-Remote-Id", "ERX-Acc-Loop-Remote-Id");

    private static final Set<String> NO_DEVICE = Set.of("00:00:00:00:00:00", "ff:ff:ff:ff:ff:ff");
    private static final Set<String> PLACEHOLDERS = Set.of("unknown", "anonymous", "none", "null", "n/a", "-", "0");

    private static final Pattern BARE_MAC = Pattern.compile("\\p{XDigit}{12}");
    /** Twelve decimal digits, unless they begin like a unicast MAC: no country code begins with 0. */
    private static final Pattern PHONE_NUMBER = Pattern.compile("(?!0[02468])[0-9]{12}");
    /** accel-ppp's {@code eth0.100:MAC} and Juniper's {@code pppoe MAC}. */
    private static final Pattern PREFIXED_MAC =
            Pattern.compile("(?:pppoe |[a-z][\\w.-]{2,14}:)((?:\\p{XDigit}{2}:){5}\\p{XDigit}{2})");
    /** An IPv4 address or a bracketed IPv6 address, with a port. */
    private static final Pattern SOCKET_ADDRESS = Pattern.compile("(?:([0-9.]+)|\\[(.+)]):[0-9]{1,5}");

    /** Junos numbers the units of dynamic interfaces from 2^30, while configured units have at most five digits. */
    private static final Pattern DYNAMIC_UNIT = Pattern.compile("\\.[1-4][0-9]{9}(?![0-9])");
    /** Interfaces that the BNG creates for one session, and Junos pseudo-interfaces that all sessions share. */
    private static final Pattern SESSION_INTERFACE =
            Pattern.compile("(?:ppp|pppoe|ipoe|l2tp|pptp|sstp|pp|demux|Uniq-Sess-ID|Virtual-Access|Vi)[0-9]+"
                    + "|(?:Virtual-Access|Vi)[0-9]+\\.[0-9]+"
                    + "|si-[0-9/]+"
                    + "|LNS .*#lsid-.*");

    private LineAttributes() {}

    static String mac(RadiusPacket packet) {
        String caller = packet.text(CALLING_STATION);
        String mac = deviceMac(isPhoneNumber(caller) || isIpAddress(caller) ? "" : caller);
        if (mac.isEmpty()) {
            mac = deviceMac(packet.ciscoPair("client-mac-address"));
        }
        for (int i = 0; mac.isEmpty() && i < MACS.size(); i++) {
            mac = deviceMac(packet.text(MACS.get(i)));
        }
        return mac;
    }

    private static boolean isPhoneNumber(String text) {
        return text.indexOf(':') < 0 && PHONE_NUMBER.matcher(text).matches();
    }

    private static String deviceMac(String text) {
        String mac = text.isEmpty() ? "" : canonicalMac(withoutPrefix(text));
        return NO_DEVICE.contains(mac) ? "" : mac;
    }

    static String callerId(RadiusPacket packet) {
        String caller = packet.identifier(CALLING_STATION);
        boolean isMac = !isPhoneNumber(caller) && !canonicalMac(caller).isEmpty();
        boolean isPlaceholder = caller.isBlank() || PLACEHOLDERS.contains(caller.toLowerCase(Locale.ROOT));
        return isMac || isPlaceholder || isIpAddress(caller) ? "" : caller;
    }

    /** The outer IP address of a VPN or tunnel client, as the gateway writes it. */
    static String endpoint(RadiusPacket packet) {
        String caller = packet.identifier(CALLING_STATION);
        return isIpAddress(caller) ? caller : packet.identifier("Tunnel-Client-Endpoint");
    }

    /** The connection of a SIM. Without an NSAPI, the SIM may have several with one access point name. */
    static String bearer(RadiusPacket packet) {
        String nsapi = packet.identifier("3GPP-NSAPI");
        return nsapi.isEmpty() ? "" : nsapi + " " + packet.identifier("Called-Station-Id");
    }

    static String circuit(RadiusPacket packet) {
        String circuit = agentCircuitId(packet);
        return AttributeText.abbreviate(
                circuit.isEmpty() ? packet.identifier(PORT) : circuit, Attachment.CIRCUIT_BYTES_MAX);
    }

    static String agentCircuitId(RadiusPacket packet) {
        return agentOption(packet, CIRCUIT_IDS, "circuit-id-tag");
    }

    static String agentRemoteId(RadiusPacket packet) {
        return agentOption(packet, REMOTE_IDS, "remote-id-tag");
    }

    static String portId(RadiusPacket packet) {
        String sent = packet.identifier(PORT);
        String port = sent.indexOf('.') < 0 ? sent : DYNAMIC_UNIT.matcher(sent).replaceAll("");
        return port.isEmpty() || SESSION_INTERFACE.matcher(port).matches() ? "" : port;
    }

    private static String agentOption(RadiusPacket packet, List<String> names, String ciscoKey) {
        for (String name : names) {
            String option = packet.identifier(name);
            if (!option.isEmpty()) {
                return option;
            }
        }
        return packet.ciscoPair(ciscoKey);
    }

    private static String withoutPrefix(String text) {
        if (Macs.hasColonForm(text)) {
            return text;
        }
        Matcher prefixed = PREFIXED_MAC.matcher(text);
        return prefixed.matches() ? prefixed.group(1) : text;
    }

    private static String canonicalMac(String text) {
        if (Macs.hasColonForm(text)) {
            return text.toLowerCase(Locale.ROOT);
        }
        if (BARE_MAC.matcher(text).matches()) {
            return Macs.format(HexFormat.of().parseHex(text));
        }
        Parsed<byte[]> parsed = Macs.parse(text);
        return parsed.isOk() ? Macs.format(parsed.get()) : "";
    }

    private static boolean isIpAddress(String text) {
        if (Macs.hasColonForm(text)) {
            return false; // the usual Calling-Station-Id, which the IPv6 parser is slow to reject
        }
        Matcher socket = SOCKET_ADDRESS.matcher(text);
        String host = socket.matches() ? socket.group(socket.group(1) == null ? 2 : 1) : text;
        return AddressText.parseAddress(host).isOk();
    }
}
