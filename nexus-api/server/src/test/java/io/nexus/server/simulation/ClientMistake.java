package io.nexus.server.simulation;

/** A rule of docs/design/claims.md that a simulated BNG breaks, to show that the rule is needed. */
enum ClientMistake {
    /** The BNG reads its sessions before it gets the table's token. */
    TOKEN_AFTER_READING,
    /** A table omits the subscribers for whom the BNG awaits an answer. */
    NO_PENDING,
    /** The BNG gives a request up after a second, but still uses the answer. */
    USES_ABANDONED_ANSWER
}
