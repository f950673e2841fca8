package io.nexus.api.transport.radius;

import static io.nexus.statemachine.model.RadiusAttribute.DELEGATED_IPV6_PREFIX;
import static io.nexus.statemachine.model.RadiusAttribute.FRAMED_IPV6_ADDRESS;
import static io.nexus.statemachine.model.RadiusAttribute.FRAMED_IPV6_PREFIX;
import static io.nexus.statemachine.model.RadiusAttribute.FRAMED_IP_ADDRESS;

import io.nexus.api.service.radius.MergeRule;
import io.nexus.api.service.radius.packet.AttributeText;
import io.nexus.api.transport.radius.codec.Attribute;
import io.nexus.api.transport.radius.codec.AttributeDictionary;
import io.nexus.api.transport.radius.codec.RadiusMessage;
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
import org.jspecify.annotations.Nullable;

/**
 * Reads the AAA server's Access-Accept in each vendor's form, and merges Nexus' attributes into it. FreeRADIUS applies the
 * same rules in conf/freeradius/mods-config/nexus/vendors. Immutable.
 */
final class UpstreamAccept {
    private static final String CISCO_PAIR = "Cisco-AVPair";
    private static final String ANY_ADDRESS = "255.255.255.254";

    /** For each kind of address, the attributes that name its pool. The standard one is first. */
    private static final Map<RadiusAttribute, Forms> POOLS = Map.of(
            FRAMED_IP_ADDRESS,
            new Forms(
                    "(?:ip:|ipv4:)?addr-pool=(.+)",
                    "Framed-Pool",
                    "ERX-Address-Pool-Name",
                    "Huawei-Framed-Pool",
                    "Ip-Address-Pool-Name"),
            FRAMED_IPV6_ADDRESS,
            new Forms(null, "Stateful-IPv6-Address-Pool"),
            FRAMED_IPV6_PREFIX,
            new Forms(null, "Framed-IPv6-Pool", "ERX-IPv6-NdRa-Pool-Name", "Alc-SLAAC-IPv6-Pool"),
            DELEGATED_IPV6_PREFIX,
            new Forms(
                    "(?:ipv6:)?delegated-ipv6-pool=(.+)",
                    "Delegated-IPv6-Prefix-Pool",
                    "ERX-IPv6-Delegated-Pool-Name",
                    "Alc-Delegated-IPv6-Pool",
                    "Huawei-Delegated-IPv6-Prefix-Pool",
                    "Mikrotik-Delegated-IPv6-Pool"));

    private static final List<Forms> DNS_SERVERS = List.of(
            new Forms(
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
            new Forms(
                    "(?:ipv6:)?(ipv6-dns-servers-addr)[=*].*",
                    "DNS-Server-IPv6-Address",
                    "ERX-Ipv6-Primary-Dns",
                    "Alc-Ipv6-Primary-Dns",
                    "Huawei-DNS-Server-IPv6-address",
                    "RB-IPV6-DNS",
                    "3GPP-IPv6-DNS-Servers"));

    private static final Forms CISCO_ADDRESSES = new Forms("(?:ip:|ipv4:)?addr[=*]([0-9]+(?:\\.[0-9]+){3})");
    private static final Forms ROUTES = new Forms(
            "(?i)(?:ip:|ipv4:|ipv6:)?route(?:#[0-9]+)?[=*] *(?:vrf +[^ ]+ +)?([0-9a-f:].*)",
            "Framed-Route",
            "Framed-IPv6-Route");
    /** The start of a route, such as {@code 192.0.2.8/29 0.0.0.0 1} or {@code 192.0.2.8 255.255.255.248}. */
    private static final Pattern ROUTE_START = Pattern.compile("[0-9a-fA-F:./ ]+");

    private static final Set<String> PPP_TUNNEL_TYPES = Set.of("L2TP", "PPTP", "L2F");
    private static final Forms TUNNELS = new Forms(
            "vpdn:(tunnel-type|ip-addresses|vpdn-group)[=*].*",
            "Tunnel-Server-Endpoint",
            "ERX-Tunnel-Group",
            "ERX-Tunnel-Switch-Profile",
            "Alc-Tunnel-Group",
            "Huawei-Tunnel-Group-Name",
            "Tunnel-Profile");

    private final RadiusMessage message;
    private final Map<String, List<String>> values;

    /**
     * The ways in which vendors say one thing.
     *
     * @param ciscoPair matches a Cisco-AVPair, and captures the value
     */
    private record Forms(@Nullable Pattern ciscoPair, List<String> names) {
        Forms(@Nullable String ciscoPair, String... names) {
            this(ciscoPair == null ? null : Pattern.compile(ciscoPair, Pattern.DOTALL), List.of(names));
        }

        @Nullable
        String ciscoValue(String pair) {
            Matcher matcher = ciscoPair == null ? null : ciscoPair.matcher(pair.replaceFirst("\0+$", ""));
            return matcher != null && matcher.matches() ? matcher.group(1) : null;
        }

        boolean matches(String name, String value) {
            return names.contains(name) || (name.equals(CISCO_PAIR) && ciscoValue(value) != null);
        }
    }

    UpstreamAccept(RadiusMessage message) {
        this.message = message;
        this.values = AttributeDictionary.decode(message.attributes());
    }

    List<String> all(String name) {
        return values.getOrDefault(name, List.of());
    }

    private List<String> all(Forms forms) {
        List<String> found = new ArrayList<>();
        for (String name : forms.names) {
            List<String> ofName = values.get(name);
            if (ofName != null) {
                found.addAll(ofName);
            }
        }
        for (String pair : all(CISCO_PAIR)) {
            String value = forms.ciscoValue(pair);
            if (value != null) {
                found.add(value);
            }
        }
        return found;
    }

    /** Returns whether the BNG must forward the PPP session to a tunnel server, which asks for the address itself. */
    boolean isTunnelled() {
        List<String> types = all("Tunnel-Type");
        return types.isEmpty() ? !all(TUNNELS).isEmpty() : types.stream().anyMatch(PPP_TUNNEL_TYPES::contains);
    }

    /** Returns whether the reply has a static address or a route, which may lie in a pool. */
    boolean claimsAddresses() {
        return !all(ROUTES).isEmpty()
                || Stream.of(RadiusAttribute.values())
                        .flatMap(kind -> addresses(kind).stream())
                        .anyMatch(address -> !address.equals(ANY_ADDRESS));
    }

    private List<String> addresses(RadiusAttribute kind) {
        List<String> cisco = kind == FRAMED_IP_ADDRESS ? all(CISCO_ADDRESSES) : List.of();
        return cisco.isEmpty() ? all(kind.text()) : cisco;
    }

    /** Returns what a login needs to know of the reply, under the standard names with the prefix {@code reply:}. */
    Map<String, List<String>> replyAttributes() {
        Map<String, List<String>> reply = new HashMap<>();
        POOLS.forEach((kind, pools) -> {
            reply.put("reply:" + kind.text(), addresses(kind));
            reply.put("reply:" + pools.names.get(0), all(pools));
        });
        DNS_SERVERS.forEach(family -> reply.put("reply:" + family.names.get(0), all(family)));
        reply.put("reply:Framed-IP-Netmask", all("Framed-IP-Netmask"));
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
        List<String> ciscoAddresses = all(CISCO_ADDRESSES);
        if (!ciscoAddresses.isEmpty()) { // another Framed-IP-Address has not been checked
            merged = merge(merged, FRAMED_IP_ADDRESS.text(), ciscoAddresses.subList(0, 1));
        }
        for (RadiusAttribute kind : RadiusAttribute.values()) {
            List<String> served = additions.getOrDefault(kind.text(), List.of());
            if (!served.isEmpty() && !served.get(0).startsWith("255.255.255.")) {
                merged = AttributeDictionary.without(merged, Objects.requireNonNull(POOLS.get(kind))::matches);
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
