package io.nexus.server.simulation;

/** A wrong result that no {@link Exemption} excuses, with the packets that led to it. */
record Violation(Kind kind, String description) {
    enum Category {
        /** Holds at every step. */
        SAFETY,
        /** Holds after the faults have ended and a stated time has passed. */
        RECOVERY,
        /** An inconvenience that ends by itself. Ambiguous packets make some of these unavoidable. */
        QUALITY
    }

    enum Kind {
        ADDRESS_ON_TWO_LINES(Category.SAFETY),
        LEASE_ENDED_IN_USE(Category.SAFETY),
        /** Some BNGs end a session whose report gets no answer. */
        RUNNING_SESSION_UNANSWERED(Category.SAFETY),
        /** A running session has authenticated again, and was refused or got other addresses. */
        REAUTHENTICATION_FAILED(Category.SAFETY),
        /** The history neither names the line that had an address nor warns. */
        HISTORY_WRONG(Category.SAFETY),
        /** A pool has taken a Class for proof of lost writes, although it has lost none or knew of the loss. */
        FALSE_ALARM(Category.SAFETY),
        /** An internal error, or an answer that contradicts the ISP's configuration. */
        UNEXPECTED_ANSWER(Category.SAFETY),
        /** Nexus has refused the renewal and the reclaim of a subscriber's newest session on the API. */
        RUNNING_SESSION_ENDED(Category.SAFETY),
        /** A session has renewed its address after a newer session of the subscriber came up on it. */
        DISPLACED_SESSION_RENEWED(Category.SAFETY),
        /** The allocation that billing made has ended, or its subscriber has got another address. */
        PERMANENT_ADDRESS_LOST(Category.SAFETY),

        /** The leases and claims of a BNG that synchronizes differ from its table. */
        TABLE_DIFFERS(Category.RECOVERY),
        LOCKED_OUT(Category.RECOVERY),
        POOL_DID_NOT_RESUME(Category.RECOVERY),
        LEASE_NEVER_ENDED(Category.RECOVERY),

        /** A redial got another address, although the previous one was still leased or held for its line. */
        ADDRESS_CHANGED(Category.QUALITY),
        /** A line was refused although there was room. Its further attempts do not count. */
        LOGIN_REFUSED(Category.QUALITY),
        REFUSED_AFTER_RESTART(Category.QUALITY),
        /** A second line of a user name has passed the one-line policy. */
        SECOND_LINE_ADMITTED(Category.QUALITY),
        /** A lease has outlasted its line's last Stop, its Access-Reject or its BNG's Accounting-On. */
        LEFTOVER_LEASE(Category.QUALITY),
        /** See {@link AbandonedLeases}. */
        SLOW_EXPIRY(Category.QUALITY),
        /** See {@link LearningDeadline}. */
        SLOW_LEARNING(Category.QUALITY),
        /** An Access-Accept asks for a much shorter interval than its BNG uses. */
        SHORT_INTERVAL(Category.QUALITY),
        NEEDLESS_WARNING(Category.QUALITY);

        final Category category;

        Kind(Category category) {
            this.category = category;
        }
    }

    String headline() {
        return description.lines().findFirst().orElseThrow();
    }
}
