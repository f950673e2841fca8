package io.nexus.server.service.events;

import io.nexus.api.v1.Refusal;
import io.nexus.cluster.common.Remedy;
import io.nexus.statemachine.model.Ids;

/** Knows the advice and the command for each reason of a refusal. */
final class Remedies {
    private Remedies() {}

    /** Returns the refusal with its advice and remedy, as far as its reason has them. */
    static Refusal addTo(Refusal refusal) {
        String pool = refusal.getPoolId();
        String show = about(pool, refusal.getIsGroup() ? Remedy.nexus("group show") : Remedy.nexus("pool show"));
        String explain =
                about(refusal.getSubscriberId(), Remedy.nexus("explain").option("--by-subscriber"));
        return switch (refusal.getReason()) {
            case "POOL_EXHAUSTED" ->
                with(
                        refusal,
                        "See whether addresses are withheld, and what they wait for. Otherwise "
                                + (refusal.getIsGroup()
                                        ? "add a pool to the group."
                                        : "grow the pool, or use a pool group."),
                        show);
            case "POOL_DRAINING" ->
                with(
                        refusal,
                        "Use another pool, or end the drain.",
                        refusal.getIsGroup()
                                ? show
                                : about(pool, Remedy.nexus("pool update").option("--no-drain")));
            case "NO_SUCH_POOL", "POOL_SEALED" ->
                with(refusal, "Create the pool, or correct its id in the request.", "nexus pool list");
            case "NOT_ALLOCATABLE" -> with(refusal, "Request an address that the pool can allocate.", show);
            case "SUBSCRIBER_LIMIT" ->
                with(refusal, "End the subscriber's other session, or raise the limit.", explain);
            case "ADDRESS_TAKEN" ->
                with(
                        refusal,
                        "Find the holder of the address and end its session first, or request another address.",
                        explain);
            case "SEGMENT_RECOVERING" ->
                with(refusal, "Wait until the pool has learned which of its addresses are in use.", show);
            case "ADDRESS_HELD", "ADDRESS_QUARANTINED", "ADDRESS_DECLINED", "ADDRESS_RESERVED" ->
                with(refusal, "Free the requested address, or request another one.", explain);
            case "NO_LEADER",
                    "OWNER_UNREACHABLE",
                    "OUTCOME_UNKNOWN",
                    "STALE_READ",
                    "WRITE_LOST",
                    "OVERLOADED",
                    "NODE_STARTING",
                    "NODE_STOPPING" -> with(refusal, "Check the cluster if retries fail too.", "nexus doctor");
            case "UNAUTHENTICATED", "PERMISSION_DENIED", "RATE_LIMITED" ->
                with(refusal, "Check the caller's credential.", "nexus key list");
            case "UPGRADE_REQUIRED", "UPGRADE_NOT_FINALIZED" ->
                with(refusal, "Finish the upgrade.", "nexus upgrade status");
            case RefusedRequest.NO_POOL ->
                with(refusal, "Create an ISP for the realm, or set `pools` in the clients file.", "nexus isp list");
            case RefusedRequest.UPSTREAM_REJECT ->
                with(refusal, "Check the account and its password on the AAA server.", "");
            case RefusedRequest.UPSTREAM_TIMEOUT ->
                with(refusal, "Check that the AAA server runs, and that it has the nodes as clients.", "nexus doctor");
            default -> refusal;
        };
    }

    private static Refusal with(Refusal refusal, String advice, String remedy) {
        return refusal.toBuilder().setAdvice(advice).setRemedy(remedy).build();
    }

    /** Returns the empty text for an invalid id, which no command accepts. */
    private static String about(String id, Remedy command) {
        return Ids.subscriberProblem(id) == null ? command.operand(id).text() : "";
    }
}
