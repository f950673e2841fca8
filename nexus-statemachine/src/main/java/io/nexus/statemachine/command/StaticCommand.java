package io.nexus.statemachine.command;

import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.StaticOrigin;

/** Changes a {@linkplain StaticOrigin static address}. A login that requests an address makes it static by itself. */
public sealed interface StaticCommand extends Command.Extension {
    int instance();

    Prefix prefix();

    /** The user name that has the address. Move and End change nothing if another name has it. */
    String subscriber();

    @Override
    default int requiredFeatureLevel() {
        return FeatureLevel.LEVEL_3;
    }

    /** Reserves the address, for an import. */
    record Add(int instance, Prefix prefix, String subscriber, StaticOrigin origin) implements StaticCommand {}

    /** Gives the address to another name. The proposer checks that both names belong to one tenant. */
    record Move(int instance, Prefix prefix, String subscriber, String successor) implements StaticCommand {}

    /**
     * Returns the address to dynamic use. A running session keeps its lease.
     *
     * @param sinceMillis when the name got the address; a later reservation of the same address stays
     */
    record End(int instance, Prefix prefix, String subscriber, long sinceMillis, Cause cause)
            implements StaticCommand {}

    /** Why a static address ends. The order of the constants is part of the log format. */
    enum Cause {
        /** A reply gave the user another address or none. */
        REPLY,
        /** An operator released it. Applies only without a lease; the outcome lists the address as a permanent allocation. */
        RELEASE,
        /** Nobody has used it for 90 days. */
        LAPSE
    }
}
