package io.nexus.statemachine.model;

import java.util.List;

/**
 * What the operator lets a limited provisioner write to the catalogue. A grant adds no pool or ISP to the credential's
 * scope.
 *
 * @param ranges the addresses in which it may create and grow pools, each in the text form of a {@link Range}
 * @param attributes the names of the RADIUS attributes that it may set on its ISPs, besides the harmless ones
 * @param singleReplica whether it may create single-replica pools
 */
public record Grants(List<String> ranges, List<String> attributes, boolean singleReplica) {
    public static final Grants NONE = new Grants(List.of(), List.of(), false);

    public Grants {
        ranges = List.copyOf(ranges);
        attributes = List.copyOf(attributes);
    }

    public boolean isEmpty() {
        return equals(NONE);
    }

    /**
     * Granted addresses, written as {@code 100.64.0.0/16} or {@code red=100.64.0.0/16}.
     *
     * @param space empty for the credential's address spaces, or for the default space if it has none
     */
    public record Range(String space, AddressRange addresses) {
        public static Parsed<Range> parse(String text) {
            int separator = text.lastIndexOf('=');
            String space = separator < 0 ? "" : text.substring(0, separator);
            String problem = separator < 0 ? null : Ids.spaceProblem(space);
            if (problem != null) {
                return Parsed.bad("the address space %s", problem);
            }
            Parsed<AddressRange> addresses = AddressRange.parse(text.substring(separator + 1));
            return addresses.isOk() ? Parsed.ok(new Range(space, addresses.get())) : addresses.recast();
        }

        @Override
        public String toString() {
            return space.isEmpty() ? addresses.toString() : space + "=" + addresses;
        }
    }
}
