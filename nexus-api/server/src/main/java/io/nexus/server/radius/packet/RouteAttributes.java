package io.nexus.server.radius.packet;

import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.Family;
import io.nexus.statemachine.model.Parsed;
import io.nexus.statemachine.model.Prefix;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Reads the blocks of addresses that an Access-Accept or a report routes to the subscriber. Stateless. */
public final class RouteAttributes {
    private static final List<String> ATTRIBUTES = List.of("Framed-Route", "Framed-IPv6-Route");
    private static final Pattern LENGTH = Pattern.compile("[0-9]{1,3}");

    private RouteAttributes() {}

    /**
     * Returns the destinations of the routes (RFC 2865, section 5.22; RFC 3162, section 2.5). One value may hold several
     * routes, separated by commas. A default route claims no addresses, and a BNG cannot install an unreadable route, so
     * both are left out.
     *
     * @param list {@code reply:} for the Access-Accept, or empty for the request
     */
    public static List<Prefix> destinations(RadiusPacket packet, String list) {
        List<Prefix> destinations = new ArrayList<>();
        for (String attribute : ATTRIBUTES) {
            for (String value : packet.values(list + attribute)) {
                for (String route : value.split(",", -1)) {
                    destination(route).filter(prefix -> prefix.length() > 0).ifPresent(destinations::add);
                }
            }
        }
        return destinations;
    }

    /** Returns the prefix length of Framed-IP-Netmask; empty if it is absent, invalid or the mask of one host. */
    public static Optional<Integer> netmaskLength(RadiusPacket packet) {
        return maskLength(packet.text("reply:Framed-IP-Netmask")).filter(length -> length < Family.IPV4.bits());
    }

    /** Accepts {@code 192.0.2.8/29}, {@code 192.0.2.8/255.255.255.248} and {@code 192.0.2.8 255.255.255.248}. */
    private static Optional<Prefix> destination(String route) {
        String[] words = route.strip().split("\\s+", -1);
        String[] parts = words[0].split("/", 2);
        Parsed<Prefix> parsed = AddressText.parseAddress(parts[0]);
        if (!parsed.isOk()) {
            return Optional.empty();
        }
        Prefix address = parsed.get();
        Optional<Integer> length;
        if (parts.length == 2) {
            length = LENGTH.matcher(parts[1]).matches() ? Optional.of(Integer.valueOf(parts[1])) : maskLength(parts[1]);
        } else {
            // A second word of 0.0.0.0 is the next hop.
            length = maskLength(words.length > 1 ? words[1] : "")
                    .filter(bits -> bits >= Byte.SIZE)
                    .or(() -> Optional.of(impliedLength(address)));
        }
        return length.filter(bits -> bits <= address.length()).map(bits -> block(address, bits));
    }

    /** RFC 2865 implies the length of the address class. An address with host bits in its class is a host route. */
    private static int impliedLength(Prefix address) {
        if (address.family() != Family.IPV4) {
            return address.length();
        }
        if (address.lo() == 0) {
            return 0; // the default route
        }
        long firstOctet = address.lo() >>> 24;
        int classLength = firstOctet < 128 ? 8 : firstOctet < 192 ? 16 : 24;
        return block(address, classLength).firstAddress().equals(address) ? classLength : address.length();
    }

    private static Optional<Integer> maskLength(String netmask) {
        if (netmask.indexOf('.') < 0) {
            return Optional.empty();
        }
        Parsed<Prefix> subnet = AddressText.parseSubnet("0.0.0.0/" + netmask);
        return subnet.isOk() ? Optional.of(subnet.get().length()) : Optional.empty();
    }

    /** Returns the prefix of the given length that contains the address. */
    public static Prefix block(Prefix address, int length) {
        return Prefix.masked(address.family(), address.hi(), address.lo(), length);
    }
}
