package io.nexus.server.radius.transport;

import static io.nexus.server.radius.packet.AttributeForms.CISCO_IPV4_ADDRESS;
import static io.nexus.server.radius.packet.AttributeForms.FURTHER_COMMANDS;
import static io.nexus.server.radius.packet.AttributeForms.PEER_DEFAULT;
import static io.nexus.statemachine.model.RadiusAttribute.DELEGATED_IPV6_PREFIX;
import static io.nexus.statemachine.model.RadiusAttribute.FRAMED_IPV6_ADDRESS;
import static io.nexus.statemachine.model.RadiusAttribute.FRAMED_IPV6_PREFIX;
import static io.nexus.statemachine.model.RadiusAttribute.FRAMED_IP_ADDRESS;

import io.nexus.server.radius.CrossNamedPool;
import io.nexus.server.radius.MergeRule;
import io.nexus.server.radius.packet.AttributeForms;
import io.nexus.server.radius.packet.AttributeText;
import io.nexus.server.radius.transport.codec.Attribute;
import io.nexus.server.radius.transport.codec.AttributeDictionary;
import io.nexus.server.radius.transport.codec.RadiusMessage;
import io.nexus.statemachine.model.RadiusAttribute;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads the AAA server's Access-Accept in each vendor's form, and merges Nexus' attributes into it. FreeRADIUS applies the
 * same rules in conf/freeradius/mods-config/nexus/vendors. Immutable.
 */
final class UpstreamAccept {

    /** For each kind of address, the attributes that name its pool. The standard one is first. */
    private static final Map<RadiusAttribute, AttributeForms> POOLS = Map.of(
            FRAMED_IP_ADDRESS,
            AttributeForms.of(
                    "(?:(?:ip:|ipv4:)?addr-pool[=*]|" + PEER_DEFAULT + "ip address (?:pool |dhcp-pool |(?=dhcp)))(.+?)"
                            + FURTHER_COMMANDS,
                    "Framed-Pool",
                    "ERX-Address-Pool-Name",
                    "Huawei-Framed-Pool",
                    "Ip-Address-Pool-Name",
                    "Huawei-Framed-Pool-Group",
                    "Juniper-Ip-Pool-Name",
                    "ASA-Address-Pools",
                    "Ascend-Assign-IP-Global-Pool"),
            FRAMED_IPV6_ADDRESS,
            AttributeForms.of(
                    "(?:ipv6:)?stateful-ipv6-address-pool[=*](.+)",
                    "Stateful-IPv6-Address-Pool",
                    "ASA-IPv6-Address-Pools"),
            FRAMED_IPV6_PREFIX,
            AttributeForms.of(
                    PEER_DEFAULT + "ipv6 pool (.+?)" + FURTHER_COMMANDS,
                    "Framed-IPv6-Pool",
                    "ERX-IPv6-NdRa-Pool-Name",
                    "Alc-SLAAC-IPv6-Pool"),
            DELEGATED_IPV6_PREFIX,
            AttributeForms.of(
                    "(?:ipv6:)?delegated-ipv6-pool=(.+)",
                    "Delegated-IPv6-Prefix-Pool",
                    "ERX-IPv6-Delegated-Pool-Name",
                    "Alc-Delegated-IPv6-Pool",
                    "Huawei-Delegated-IPv6-Prefix-Pool",
                    "Mikrotik-Delegated-IPv6-Pool"));

    private static final List<AttributeForms> DNS_SERVERS = List.of(
            AttributeForms.of(
                    "(?:ip:|ipv4:)?(dns-servers|primary-dns)[=*].*",
                    "MS-Primary-DNS-Server",
                    "MS-Secondary-DNS-Server",
                    "ERX-Primary-Dns",
                    "Juniper-Primary-Dns",
                    "Alc-Primary-Dns",
                    "Huawei-Primary-DNS",
                    "Client-DNS-Pri",
                    "Ascend-Client-Primary-DNS",
                    "H3C-Client-Primary-DNS",
                    "ZTE-Client-DNS-Pri"),
            AttributeForms.of(
                    "(?:ipv6:)?(ipv6-dns-servers-addr)[=*].*",
                    "DNS-Server-IPv6-Address",
                    "ERX-Ipv6-Primary-Dns",
                    "Alc-Ipv6-Primary-Dns",
                    "Huawei-DNS-Server-IPv6-address",
                    "RB-IPV6-DNS",
                    "3GPP-IPv6-DNS-Servers"));

    private static final AttributeForms ROUTES = AttributeForms.of(
            "(?i)(?:ip:|ipv4:|ipv6:)?route(?:#[0-9]+)?[=*] *(?:vrf +[^ ]+ +)?([0-9a-f:].*)",
            "Framed-Route",
            "Framed-IPv6-Route");
    /** The start of a route, such as {@code 192.0.2.8/29 0.0.0.0 1} or {@code 192.0.2.8 255.255.255.248}. */
    private static final Pattern ROUTE_START = Pattern.compile("[0-9a-fA-F:./ ]+");

    private static final Set<String> PPP_TUNNEL_TYPES = Set.of("L2TP", "PPTP", "L2F");
    private static final AttributeForms TUNNELS = AttributeForms.of(
            "vpdn:(tunnel-type|ip-addresses|vpdn-group)[=*].*",
            "Tunnel-Server-Endpoint",
            "ERX-Tunnel-Group",
            "ERX-Tunnel-Switch-Profile",
            "Alc-Tunnel-Group",
            "Huawei-Tunnel-Group-Name",
            "Tunnel-Profile");

    /** The console logins of RFC 2865, section 5.6, Authenticate-Only (8), and Framed-Management (18) of RFC 5607. */
    private static final Set<String> SERVICES_WITHOUT_ADDRESS =
            Set.of("Login-User", "3", "Administrative-User", "NAS-Prompt-User", "8", "9", "11", "18");

    private static final int ATTRIBUTE_BYTES_MAX = 255;
    private static final String SERVICE_TYPE = "Service-Type";
    private static final String OUTBOUND = "5";
    private static final String AUTHENTICATE_ONLY = "8";
    private static final AttributeForms SERVICE_PROFILES =
            AttributeForms.of("(?:ip:)?(traffic-class|pool-def)[#=*].*", "Cisco-Service-Info");
    private static final AttributeForms ADMINISTRATOR_RIGHTS = AttributeForms.of(
            "shell:(.*)",
            "Management-Privilege-Level",
            "HP-Privilege-Level",
            "Dlink-User-Level",
            "Brocade-Auth-Role",
            "Extreme-CLI-Authorization",
            "Foundry-Privilege-Level",
            "Huawei-Exec-Privilege",
            "TTY-Level-Max",
            "TTY-Level-Start",
            "Juniper-Local-User-Name",
            "F5-LTM-User-Role",
            "ZTE-SW-Privilege",
            "ERX-Cli-Initial-Access-Level",
            "Timetra-Access",
            "Timetra-Profile",
            "Fortinet-Access-Profile",
            "Aruba-Admin-Role",
            "PaloAlto-Admin-Role",
            "H3C-Exec-Privilege",
            "Arista-User-Priv-Level");

    private final RadiusMessage message;
    private final Map<String, List<String>> values;

    UpstreamAccept(RadiusMessage message) {
        this.message = message;
        this.values = AttributeDictionary.decode(message.attributes());
    }

    List<String> all(String name) {
        return values.getOrDefault(name, List.of());
    }

    private List<String> all(AttributeForms forms) {
        return forms.valuesIn(this::all);
    }

    /** Returns whether the BNG must forward the PPP session to a tunnel server, which asks for the address itself. */
    boolean isTunnelled() {
        List<String> types = all("Tunnel-Type");
        return types.isEmpty() ? !all(TUNNELS).isEmpty() : types.stream().anyMatch(PPP_TUNNEL_TYPES::contains);
    }

    /**
     * Returns whether the login is an administrator's, only checks a password, or downloads a service profile. One account may
     * serve for the console and for PPPoE, so an administrator's rights count only if neither packet names a service.
     */
    boolean startsNoSession(Map<String, List<String>> request) {
        List<String> requested = request.getOrDefault(SERVICE_TYPE, List.of());
        List<String> services = values.getOrDefault(SERVICE_TYPE, requested);
        if (services.isEmpty()) {
            return !request.containsKey("Framed-Protocol")
                    && !all(ADMINISTRATOR_RIGHTS).isEmpty();
        }
        if (services.contains(AUTHENTICATE_ONLY)
                && request.getOrDefault("NAS-Port-Type", List.of()).contains("Async")) {
            return false; // ocserv starts its VPN sessions this way
        }
        return SERVICES_WITHOUT_ADDRESS.contains(services.get(0))
                || (requested.contains(OUTBOUND)
                        && services.contains(OUTBOUND)
                        && !all(SERVICE_PROFILES).isEmpty());
    }

    boolean namesPool() {
        return POOLS.values().stream().anyMatch(forms -> !all(forms).isEmpty());
    }

    /** Returns whether the reply has a static address or a route, which may lie in a pool. */
    boolean claimsAddresses() {
        return !all(ROUTES).isEmpty()
                || Stream.of(RadiusAttribute.values())
                        .flatMap(kind -> addresses(kind).stream())
                        .anyMatch(address -> !AttributeForms.asksForAddress(address));
    }

    private List<String> addresses(RadiusAttribute kind) {
        List<String> cisco = kind == FRAMED_IP_ADDRESS ? all(CISCO_IPV4_ADDRESS) : List.of();
        return cisco.isEmpty() ? all(AttributeForms.ofAddress(kind)) : cisco;
    }

    /** Returns what a login needs to know of the reply, under the standard names with the prefix {@code reply:}. */
    Map<String, List<String>> replyAttributes() {
        Map<String, List<String>> reply = new HashMap<>();
        POOLS.forEach((kind, pools) -> {
            reply.put("reply:" + kind.text(), addresses(kind));
            reply.put("reply:" + pools.names().get(0), all(pools));
        });
        DNS_SERVERS.forEach(family -> reply.put("reply:" + family.names().get(0), all(family)));
        reply.put("reply:Framed-IP-Netmask", all("Framed-IP-Netmask"));
        reply.put("reply:Termination-Action", all("Termination-Action"));
        reply.put(
                "reply:Framed-Route",
                all(ROUTES).stream()
                        .map(route -> ROUTE_START.matcher(AttributeText.decode(route)))
                        .filter(Matcher::lookingAt)
                        .map(Matcher::group)
                        .toList());
        return reply;
    }

    /**
     * Returns the reply with Nexus' attributes, and without the names of the pools from which Nexus has served an address.
     *
     * @param onSkipped receives the name of each attribute that cannot be encoded, and the cause
     */
    RadiusMessage mergedWith(Map<String, List<String>> additions, BiConsumer<String, String> onSkipped) {
        List<Attribute> merged = new ArrayList<>(message.attributes());
        List<String> ciscoAddresses = all(CISCO_IPV4_ADDRESS);
        if (!ciscoAddresses.isEmpty()) { // another Framed-IP-Address has not been checked
            merged = merge(merged, FRAMED_IP_ADDRESS.text(), ciscoAddresses.subList(0, 1));
        }
        for (RadiusAttribute kind : RadiusAttribute.values()) {
            List<String> served = additions.getOrDefault(kind.text(), List.of());
            if (!served.isEmpty() && !served.get(0).startsWith("255.255.255.")) {
                merged = AttributeDictionary.without(merged, Objects.requireNonNull(POOLS.get(kind))::matchesWhole);
            }
        }
        for (Map.Entry<String, List<String>> addition : additions.entrySet()) {
            try {
                merged = merge(merged, addition.getKey(), addition.getValue());
            } catch (IllegalArgumentException e) {
                onSkipped.accept(addition.getKey(), String.valueOf(e.getMessage()));
            }
        }
        return message.with(merged);
    }

    /** Returns the reply without the names of these pools. */
    UpstreamAccept without(List<CrossNamedPool> pools) {
        List<Attribute> kept = message.attributes();
        for (CrossNamedPool pool : pools) {
            AttributeForms forms = Objects.requireNonNull(POOLS.get(pool.kind()));
            // Another form may name a pool of the BNG, as Alc-SLAAC-IPv6-Pool does beside Framed-IPv6-Pool.
            kept = AttributeDictionary.without(
                    kept,
                    (name, value) -> forms.matchesWhole(name, value)
                            && forms.valuesIn(form ->
                                            form.equals(name) ? List.of(AttributeText.decode(value)) : List.of())
                                    .contains(pool.name()));
        }
        return pools.isEmpty() ? this : new UpstreamAccept(message.with(kept));
    }

    /** Returns whether the signed reply would fit in a packet even if each added value filled an attribute. */
    boolean hasAmpleRoomFor(Map<String, List<String>> additions) {
        int attributes = 2; // the Message-Authenticator, and the Framed-IP-Address for a Cisco-AVPair
        for (List<String> added : additions.values()) {
            attributes += added.size();
        }
        return message.size() + attributes * ATTRIBUTE_BYTES_MAX <= RadiusMessage.BYTES_MAX;
    }

    private List<Attribute> merge(List<Attribute> attributes, String name, List<String> ours) {
        List<Attribute> encoded = ours.stream()
                .map(value -> AttributeDictionary.encode(name, value))
                .toList();
        String canonicalName = Objects.requireNonNull(AttributeDictionary.canonicalName(name));
        MergeRule rule = MergeRule.of(name);
        List<String> theirs = rule == MergeRule.SHORTER // the ISP may spell the attribute in another case than Nexus
                ? AttributeDictionary.decode(attributes).getOrDefault(canonicalName, List.of())
                : all(canonicalName);
        boolean isSent = switch (rule) {
            case REPLACE, APPEND -> true;
            case SHORTER -> theirs.isEmpty() || limitSeconds(ours.get(0)) < limitSeconds(theirs.get(0));
            case IF_ABSENT -> theirs.isEmpty();
        };
        if (!isSent) {
            return attributes;
        }
        List<Attribute> merged = rule == MergeRule.REPLACE || rule == MergeRule.SHORTER
                ? AttributeDictionary.without(attributes, (other, value) -> other.equals(canonicalName))
                : attributes;
        merged.addAll(encoded);
        return merged;
    }

    private static long limitSeconds(String text) {
        long seconds = Long.parseLong(text);
        return seconds == 0 ? Long.MAX_VALUE : seconds;
    }
}
