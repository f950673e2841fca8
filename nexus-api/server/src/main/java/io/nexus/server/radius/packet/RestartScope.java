package io.nexus.server.radius.packet;

import io.nexus.statemachine.model.Bng;
import java.util.Set;

/**
 * Decides which BNGs an Accounting-On or Accounting-Off certainly means. Pure.
 *
 * @param known the BNGs with sessions that share an attribute with the reported one
 * @param isComplete every pool has contributed to {@code known}
 */
public record RestartScope(Bng reported, Set<Bng> known, boolean isComplete) {
    /** A BNG that matches only in part counts if no other known BNG casts doubt on the match. */
    public boolean includes(Bng candidate) {
        if (candidate.isIdenticalTo(reported)) {
            return true;
        }
        if (!isComplete || !candidate.mayBeSenderOf(reported)) {
            return false;
        }
        boolean hasMoreAttributes = !candidate.completedBy(reported).isIdenticalTo(reported);
        if (hasMoreAttributes && known.stream().anyMatch(reported::isIdenticalTo)) {
            return false; // some BNG describes itself exactly like the packet, so this is another one
        }
        return known.stream().allMatch(other -> other.mayBeSenderOf(reported) == other.mayBeSenderOf(candidate));
    }

    /**
     * A lease without a line records only the BNG's name, or its address if it has no name. So a packet with both cannot
     * prove that such a lease is its own.
     */
    public boolean includesUnboundLeases() {
        return (reported.name().isEmpty() || !reported.hasAddress())
                && known.stream().allMatch(other -> known.stream().allMatch(other::mayBe));
    }

    /**
     * Decides on a BNG that only copied reports have shown, so that its own source is unknown. Unless the packet comes from
     * its NAS address, a sender that has sessions of its own may be a look-alike.
     */
    public boolean includesCopied(Bng candidate) {
        return includesByOtherRoute(candidate, reported);
    }

    /** Decides for a copied packet on a BNG that has reported directly. The copy cannot tell two such look-alikes apart. */
    public boolean includesProxied(Bng candidate) {
        return includesByOtherRoute(candidate, candidate)
                && (candidate.isSentFromNasAddress()
                        || known.stream().filter(reported::mayBe).allMatch(candidate::mayBeSenderOf));
    }

    private boolean includesByOtherRoute(Bng candidate, Bng direct) {
        Bng fromAnywhere = new Bng(reported.name(), reported.ipv4(), reported.ipv6(), "");
        return candidate.isIdenticalTo(fromAnywhere)
                && (direct.isSentFromNasAddress()
                        || (isComplete && known.stream().noneMatch(reported::isIdenticalTo)));
    }
}
