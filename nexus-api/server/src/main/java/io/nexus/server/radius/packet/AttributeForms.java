package io.nexus.server.radius.packet;

import io.nexus.statemachine.model.RadiusAttribute;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The attributes in which vendors say one thing.
 *
 * @param ciscoPair matches a Cisco-AVPair, and captures the value
 * @param names the standard attribute is first
 */
public record AttributeForms(@Nullable Pattern ciscoPair, List<String> names) {
    /** Matches the start of a Cisco-AVPair with interface commands, up to the arguments of {@code peer default}. */
    public static final String PEER_DEFAULT =
            "(?:lcp:|ip:)?interface-config(?:#[0-9]+)?[=*](?:.*(?:\\n|\\\\n))? *peer default ";

    /** Matches the further commands of such a pair. A newline or the two characters {@code \n} separate them. */
    public static final String FURTHER_COMMANDS = " *(?:(?:\\n|\\\\n).*)?";

    public static final AttributeForms CISCO_IPV4_ADDRESS =
            of("(?:(?:ip:|ipv4:)?addr[=*]|" + PEER_DEFAULT + "ip address )([0-9]+(?:\\.[0-9]+){3})" + FURTHER_COMMANDS);

    private static final String CISCO_PAIR = "Cisco-AVPair";
    private static final Pattern TRAILING_NULS = Pattern.compile("\0+$");
    private static final AttributeForms IPV4_ADDRESS = of(null, "Framed-IP-Address");
    private static final AttributeForms IPV6_ADDRESS = of(
            "(?:ipv6:)?addrv6[=*]([0-9a-fA-F:]+)",
            "Framed-IPv6-Address",
            "Alc-Ipv6-Address",
            "Huawei-Framed-IPv6-Address",
            "NetElastic-Framed-IPv6-Address");
    private static final AttributeForms IPV6_PREFIX = of(null, "Framed-IPv6-Prefix", "ERX-IPv6-NdRa-Prefix");
    private static final AttributeForms DELEGATED_PREFIX =
            of("(?:ipv6:)?delegated-prefix[=*]([0-9a-fA-F:]+/[0-9]+).*", "Delegated-IPv6-Prefix");

    /** Compiles the expression for Cisco's form, if there is one. */
    public static AttributeForms of(@Nullable String ciscoPair, String... names) {
        return new AttributeForms(
                ciscoPair == null ? null : Pattern.compile(ciscoPair, Pattern.DOTALL), List.of(names));
    }

    /** Returns the forms that carry an address of this kind, in a reply as in a report. */
    public static AttributeForms ofAddress(RadiusAttribute kind) {
        return switch (kind) {
            case FRAMED_IP_ADDRESS -> IPV4_ADDRESS;
            case FRAMED_IPV6_ADDRESS -> IPV6_ADDRESS;
            case FRAMED_IPV6_PREFIX -> IPV6_PREFIX;
            case DELEGATED_IPV6_PREFIX -> DELEGATED_PREFIX;
        };
    }

    /** Returns whether a reply's address asks for one from a pool: by RFC 2865, section 5.8, or by being all zeros. */
    public static boolean asksForAddress(String value) {
        return value.equals("255.255.255.254")
                || value.equals("0.0.0.0")
                || value.equals("::")
                || value.startsWith("::/");
    }

    /** Returns a new list with the values in all forms, given a packet's values by attribute name. */
    public List<String> valuesIn(Function<String, List<String>> packet) {
        List<String> found = new ArrayList<>();
        names.forEach(name -> found.addAll(packet.apply(name)));
        if (ciscoPair != null) {
            for (String pair : packet.apply(CISCO_PAIR)) {
                String value = ciscoValue(pair);
                if (value != null) {
                    found.add(value);
                }
            }
        }
        return found;
    }

    /** Returns whether the attribute says this and nothing else, unlike a Cisco-AVPair with several commands. */
    public boolean matchesWhole(String name, String value) {
        return names.contains(name)
                || (name.equals(CISCO_PAIR)
                        && ciscoValue(value) != null
                        && !value.contains("\n")
                        && !value.contains("\\n"));
    }

    private @Nullable String ciscoValue(String pair) {
        Matcher matcher = ciscoPair == null
                ? null
                : ciscoPair.matcher(
                        pair.indexOf(0) < 0 ? pair : TRAILING_NULS.matcher(pair).replaceFirst(""));
        return matcher != null && matcher.matches() ? matcher.group(1) : null;
    }
}
