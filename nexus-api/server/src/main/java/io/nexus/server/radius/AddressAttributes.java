package io.nexus.server.radius;

import io.nexus.server.radius.session.LeaseSource;
import io.nexus.statemachine.model.RadiusAttribute;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Recognizes the standard reply attributes that choose a subscriber's address, under each of their names. Stateless. */
final class AddressAttributes {
    /** RFC 2865, section 5.8: these values leave the choice of the address to the BNG or the user. */
    private static final Set<String> NO_ADDRESS = Set.of("255.255.255.254", "255.255.255.255");

    /**
     * One way to choose an address.
     *
     * @param address matches the names of the attribute that carries the address
     * @param pool matches the names of the attribute that names a pool for it
     */
    private record Names(RadiusAttribute attribute, Pattern address, Pattern pool) {}

    private static final List<Names> NAMES = Stream.of(RadiusAttribute.values())
            .map(attribute -> switch (attribute) {
                case FRAMED_IP_ADDRESS -> names(attribute, "Framed-Address|Attr-0*8", "Attr-0*88");
                case FRAMED_IPV6_ADDRESS -> names(attribute, "Attr-0*168", "Attr-0*172");
                case FRAMED_IPV6_PREFIX -> names(attribute, "Attr-0*97", "Attr-0*100");
                case DELEGATED_IPV6_PREFIX -> names(attribute, "Attr-0*123", "Attr-0*171");
            })
            .toList();

    private AddressAttributes() {}

    /** RFC 2869, section 5.18; RFC 3162, section 2.6; RFC 6911, sections 3.4 and 3.5. */
    static String poolAttribute(RadiusAttribute attribute) {
        return switch (attribute) {
            case FRAMED_IP_ADDRESS -> "Framed-Pool";
            case FRAMED_IPV6_ADDRESS -> "Stateful-IPv6-Address-Pool";
            case FRAMED_IPV6_PREFIX -> "Framed-IPv6-Pool";
            case DELEGATED_IPV6_PREFIX -> "Delegated-IPv6-Prefix-Pool";
        };
    }

    /**
     * Returns whether an ISP's attribute must stay out of a reply. A fixed address or prefix always must, because every
     * user of the ISP would get it. An attribute that leaves the choice to the BNG must if the login has a source for
     * that address.
     */
    static boolean conflicts(String name, String value, List<LeaseSource> sources) {
        for (Names names : NAMES) {
            boolean isAddress = names.address.matcher(name).matches();
            if (isAddress || names.pool.matcher(name).matches()) {
                return (isAddress && !NO_ADDRESS.contains(value))
                        || sources.stream().anyMatch(source -> source.attribute() == names.attribute);
            }
        }
        return false;
    }

    private static Names names(RadiusAttribute attribute, String addressAliases, String poolAliases) {
        return new Names(
                attribute,
                anySpelling(attribute.text(), addressAliases),
                anySpelling(poolAttribute(attribute), poolAliases));
    }

    /** FreeRADIUS ignores case, and accepts a list before a name and a tag after it, as in {@code reply:Framed-Pool:1}. */
    private static Pattern anySpelling(String name, String aliases) {
        return Pattern.compile("(.*[:.])?(" + name + "|" + aliases + ")(:.*)?", Pattern.CASE_INSENSITIVE);
    }
}
