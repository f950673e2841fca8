package io.nexus.cli.transfer.source;

import io.nexus.cli.common.TerminalText;
import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.Family;
import io.nexus.statemachine.model.Prefix;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reports the blocks that a route or a netmask gives to one subscriber. */
public final class RoutedBlocks {
    /** A shorter route is a default route or an aggregate, which may well contain the pools. */
    private static final int IPV4_LENGTH_MIN = 16;

    private static final int IPV6_LENGTH_MIN = 40;
    /** Operators commonly send 255.255.255.0 as the mask of a subnet that many subscribers share. */
    private static final int NETMASK_LENGTH_MIN = 25;

    private static final Pattern DESTINATION =
            Pattern.compile("\\s*+([\\p{XDigit}.:]++)(?:[/\\s]++(255\\.[0-9.]++)|/([0-9]{1,3}))?(?=\\s|$)");
    private static final Pattern CISCO_ROUTE = Pattern.compile("ip(?:v6)?:route(?:#[0-9]++)?=(?:vrf \\S++ )?");

    private RoutedBlocks() {}

    /**
     * Reports the block of a RADIUS attribute, if that is a route.
     *
     * @param key the attribute's name in lower case without punctuation
     */
    public static void reportAttribute(RowPosition position, String key, String value, RowSink sink) {
        Matcher cisco = CISCO_ROUTE.matcher(value);
        if (key.equals("framedroute") || key.equals("framedipv6route")) {
            reportRoute(position, "", value, sink);
        } else if (key.equals("ciscoavpair") && cisco.lookingAt()) {
            reportRoute(position, "", value.substring(cisco.end()), sink);
        }
    }

    /** Reports the destination of a route such as {@code 10.0.0.8/29 0.0.0.0 1} or {@code 10.0.0.8 255.255.255.248}. */
    public static void reportRoute(RowPosition position, String space, String route, RowSink sink) {
        Prefix block = destination(route);
        if (block != null && block.length() >= (block.family() == Family.IPV4 ? IPV4_LENGTH_MIN : IPV6_LENGTH_MIN)) {
            sink.network(new NetworkFact(position, NetworkFact.Kind.ROUTED, space, "", block.toString(), 0));
        } else if (!route.isBlank()) {
            sink.warning("The route " + TerminalText.quote(route) + " is unreadable or too wide for one subscriber,"
                    + " so new pools ignore it.");
        }
    }

    /** Returns whether a Framed-IP-Netmask gives its user a block, and warns if the mask leaves that in doubt. */
    public static boolean checkNetmask(String mask, RowSink sink) {
        int length = maskLength(mask);
        if (length < NETMASK_LENGTH_MIN) {
            sink.warning("Nexus takes Framed-IP-Netmask " + TerminalText.quote(mask) + " for the mask of a shared"
                    + " subnet. If the BNG routes that subnet to one user, exclude it from its pool.");
        }
        return length >= NETMASK_LENGTH_MIN && length < Integer.SIZE;
    }

    private static @Nullable Prefix destination(String route) {
        Matcher parts = DESTINATION.matcher(route);
        Prefix address =
                parts.lookingAt() ? AddressText.parseAddress(parts.group(1)).value() : null;
        if (address == null) {
            return null;
        }
        int length = parts.group(2) != null
                ? maskLength(parts.group(2))
                : parts.group(3) != null ? Integer.parseInt(parts.group(3)) : defaultLength(address);
        return length > address.length() ? null : Prefix.masked(address.family(), address.hi(), address.lo(), length);
    }

    /** Returns the length of the address's class (RFC 2865, section 5.22), or that of a host if it has host bits. */
    private static int defaultLength(Prefix address) {
        long firstOctet = address.lo() >>> 24;
        int classful = firstOctet < 128 ? 8 : firstOctet < 192 ? 16 : 24;
        boolean isNetwork =
                address.family() == Family.IPV4 && Long.numberOfTrailingZeros(address.lo()) >= Integer.SIZE - classful;
        return isNetwork ? classful : address.length();
    }

    /** Returns 0 for text that is no netmask. */
    private static int maskLength(String mask) {
        Prefix parsed = AddressText.parseAddress(mask).value();
        int bits = parsed == null || parsed.family() != Family.IPV4 ? 0 : (int) parsed.lo();
        return Integer.bitCount(bits) + Integer.numberOfTrailingZeros(bits) == Integer.SIZE
                ? Integer.bitCount(bits)
                : 0;
    }
}
