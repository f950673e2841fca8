package io.nexus.api.service.radius.packet;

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
        Bng fromAnywhere = new Bng(reported.name(), reported.ipv4(), reported.ipv6(), "");
        return candidate.isIdenticalTo(fromAnywhere)
                && (reported.isSentFromNasAddress()
                        || (isComplete && known.stream().noneMatch(reported::isIdenticalTo)));
    }
}
