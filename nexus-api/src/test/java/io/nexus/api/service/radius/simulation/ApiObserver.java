package io.nexus.api.service.radius.simulation;

/** Hears of the changes to the session tables of the BNGs on the API. */
interface ApiObserver {
    /** A BNG asks for an offer or an allocation. */
    default void dialled(ApiSubscriber subscriber, ApiBng bng) {}

    default void began(ApiSession session) {}

    /** The session has stored the reply to a renewal or reclaim. */
    default void renewed(ApiSession session) {}

    /** Nexus has told the BNG to end the session, which is still in its table. */
    default void refused(ApiSession session, ApiReply reply) {}

    default void ended(ApiSession session) {}
}
