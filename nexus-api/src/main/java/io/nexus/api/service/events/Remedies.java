package io.nexus.api.service.events;

import io.nexus.api.common.ShellWords;
import io.nexus.api.v1.Refusal;
import io.nexus.statemachine.model.Ids;
import java.util.ArrayList;
import java.util.List;

/** Knows the advice and the command for each reason of a refusal. */
final class Remedies {
    private Remedies() {}

    /** Returns the refusal with its advice and remedy, as far as its reason has them. */
    static Refusal addTo(Refusal refusal) {
        String pool = refusal.getPoolId();
        String show = command(pool, refusal.getIsGroup() ? "group" : "pool", "show");
        String explain = command(refusal.getSubscriberId(), "explain", "--by-subscriber");
        return switch (refusal.getReason()) {
            case "POOL_EXHAUSTED" ->
                with(
                        refusal,
                        refusal.getIsGroup() ? "Add a pool to the group." : "Grow the pool, or use a pool group.",
                        show);
            case "POOL_DRAINING" ->
                with(
                        refusal,
                        "Use another pool, or end the drain.",
                        refusal.getIsGroup() ? show : command(pool, "pool", "update", "--no-drain"));
            case "NO_SUCH_POOL", "POOL_SEALED" ->
                with(refusal, "Create the pool, or correct its id in the request.", "nexus pool list");
            case "NOT_ALLOCATABLE" -> with(refusal, "Request an address that the pool can allocate.", show);
            case "SUBSCRIBER_LIMIT" ->
                with(refusal, "End the subscriber's other session, or raise the limit.", explain);
            case "ADDRESS_TAKEN", "ADDRESS_HELD", "ADDRESS_QUARANTINED", "ADDRESS_DECLINED", "ADDRESS_RESERVED" ->
                with(refusal, "Free the requested address, or request another one.", explain);
            case "NO_LEADER",
                    "OWNER_UNREACHABLE",
                    "OUTCOME_UNKNOWN",
                    "STALE_READ",
                    "WRITE_LOST",
                    "OVERLOADED",
                    "NODE_STARTING",
                    "NODE_STOPPING",
                    "SEGMENT_RECOVERING" -> with(refusal, "Check the cluster if retries fail too.", "nexus doctor");
            case "UNAUTHENTICATED", "PERMISSION_DENIED", "RATE_LIMITED" ->
                with(refusal, "Check the caller's credential.", "nexus key list");
            case "UPGRADE_REQUIRED" -> with(refusal, "Finish the upgrade.", "nexus upgrade status");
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

    /** Returns a command whose operand the CLI reads neither as an option nor as an {@code @file}; empty for an invalid id. */
    private static String command(String operand, String... words) {
        if (Ids.subscriberProblem(operand) != null) {
            return "";
        }
        List<String> all = new ArrayList<>(List.of("nexus"));
        all.addAll(List.of(words));
        if (operand.startsWith("-")) {
            all.add("--");
        }
        all.add(operand.startsWith("@") ? "@" + operand : operand);
        return ShellWords.join(all);
    }
}
