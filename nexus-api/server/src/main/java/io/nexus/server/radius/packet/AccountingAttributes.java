package io.nexus.server.radius.packet;

import static io.nexus.statemachine.allocator.session.Loops.any;

import java.time.DateTimeException;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the parent session, scope and event time of an Accounting-Request, in the forms of
 * docs/reference/radius-attributes.md.
 */
final class AccountingAttributes {
    private static final String JUNIPER_SERVICE = "ERX-Service-Session";
    /** FreeRADIUS' dictionaries lack Nokia's attribute, so it arrives under its number unless the operator defines it. */
    private static final List<String> SERVICE_NAMES =
            List.of(JUNIPER_SERVICE, "Alc-Sub-Serv-Activate", "Attr-26.6527.151");

    private static final Set<String> DEFAULT_INSTANCES = Set.of("", "default", "default:default");
    /** Attributes that limit an Accounting-On or Accounting-Off to a VRF or a domain. */
    private static final List<String> SCOPES = List.of("Huawei-VPN-Instance", "Huawei-Domain-Name");
    /** The BSSID and SSID of RFC 3580, section 3.20. */
    private static final Pattern WLAN = Pattern.compile("(?:\\p{XDigit}{2}-){5}\\p{XDigit}{2}:.+");

    /** FreeRADIUS prints local time. Zone abbreviations such as CST and IST are ambiguous, so only these zones are read. */
    private static final Pattern DATE = Pattern.compile("(.+) (?:UTC|GMT|([+-][0-9]{2,4}))");

    private static final DateTimeFormatter LOCAL_TIME =
            DateTimeFormatter.ofPattern("MMM ppd uuuu HH:mm:ss", Locale.ENGLISH);

    private AccountingAttributes() {}

    static String parentSessionId(RadiusPacket packet) {
        String own = packet.text("Acct-Session-Id");
        String parent = ciscoParent(packet);
        if (parent.isEmpty() && !packet.text(JUNIPER_SERVICE).isEmpty()) {
            // The id of a subscriber session may contain colons too, so only that of a service is split.
            parent = own.substring(0, Math.max(0, own.lastIndexOf(':')));
        }
        if (parent.isEmpty()) {
            parent = packet.text("Acct-Multi-Session-Id");
        }
        return parent.equals(own) ? "" : parent;
    }

    static boolean isServiceSession(RadiusPacket packet) {
        boolean hasParent = !parentSessionId(packet).isEmpty();
        // Huawei can add the service name to the reports of the subscriber session too.
        return any(SERVICE_NAMES, name -> !packet.text(name).isEmpty())
                || any(packet.values("Cisco-Service-Info"), info -> info.startsWith("N"))
                || (hasParent && !ciscoParent(packet).isEmpty())
                || (hasParent && !packet.text("Huawei-Service-Info").isEmpty());
    }

    static boolean isWholeBngRestart(RadiusPacket packet) {
        return DEFAULT_INSTANCES.contains(packet.text("ERX-Virtual-Router-Name"))
                && DEFAULT_INSTANCES.contains(packet.ciscoPair("vrf-id"))
                && DEFAULT_INSTANCES.contains(packet.ciscoPair("ip:vrf-id"))
                && SCOPES.stream().allMatch(name -> packet.text(name).isEmpty())
                && !WLAN.matcher(packet.text("Called-Station-Id")).matches();
    }

    static long eventSeconds(RadiusPacket packet) {
        Matcher date = DATE.matcher(packet.text("Event-Timestamp"));
        if (!date.matches()) {
            return packet.integer("Event-Timestamp");
        }
        try {
            ZoneOffset offset = date.group(2) == null ? ZoneOffset.UTC : ZoneOffset.of(date.group(2));
            return Math.max(0, LocalDateTime.parse(date.group(1), LOCAL_TIME).toEpochSecond(offset));
        } catch (DateTimeException e) {
            return 0;
        }
    }

    private static String ciscoParent(RadiusPacket packet) {
        String parent = packet.ciscoPair("parent-session-id");
        return parent.isEmpty() ? packet.text("Cisco-Parent-Session-Id") : parent;
    }
}
