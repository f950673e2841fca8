package io.nexus.crdt;

/** A sender's response to a reader's cursor. Any value but STEPS ends the subscription. */
public enum Verdict {
    /** The change sets after the cursor follow; there may be none yet. */
    STEPS,
    /** The change sets after the cursor were evicted. Transfer the segment or try another node. */
    TOO_OLD,
    /** The cursor and the sender's store are on different branches of the stream. */
    FORK,
    /** The sender has no trustworthy replica of the stream. */
    NOT_HERE,
    /** The sender's store is behind the cursor. */
    BEHIND,
    /** The sender has reached its subscriber limit. Follow one of its subscribers instead. */
    FULL
}
