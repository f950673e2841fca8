package io.nexus.server.simulation;

import org.jspecify.annotations.Nullable;

/** The pools from which some BNGs allocate. The sources of one run have different address families. */
final class AddressSource {
    /** The id of the pool or pool group. */
    final String id;

    /** The address family, as {@link Answer#attributeOf} names it. */
    final String family;

    /** A pool outside the group that the BNGs name for half of their new sessions; null for none. */
    @Nullable
    String furtherPool;

    AddressSource(String id, String cidr) {
        this.id = id;
        this.family = Answer.attributeOf(cidr);
    }

    /** Returns the id that the request for a new session names. */
    String target(RandomStream random) {
        return furtherPool != null && random.chance(0.5) ? furtherPool : id;
    }

    boolean contains(String address) {
        return Answer.attributeOf(address).equals(family);
    }

    boolean isIpv4() {
        return family.equals(Answer.IPV4);
    }
}
