package io.nexus.server.service;

import io.nexus.statemachine.model.AllocPolicy;
import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.HoldPolicy;
import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Computes the fingerprint of a request: a hash of the values that must be equal in a retry. A receipt stores it, so a
 * retry through a node of another version succeeds only if both nodes hash the same text. That text therefore never
 * changes, whatever the types and their components are called. A new component is appended, and only if it differs from
 * its default.
 */
final class RequestFingerprint {
    private RequestFingerprint() {}

    /** Throws IllegalArgumentException for a value of a type that has no text here. */
    static int of(@Nullable Object... values) {
        int fingerprint = 0;
        for (Object value : values) {
            fingerprint = 31 * fingerprint + text(value).hashCode();
        }
        return fingerprint;
    }

    private static String text(@Nullable Object value) {
        if (value == null
                || value instanceof String
                || value instanceof Boolean
                || value instanceof Integer
                || value instanceof Long) {
            return String.valueOf(value);
        } else if (value instanceof List<?> || value instanceof SortedSet<?>) {
            return ((Collection<?>) value)
                    .stream().map(RequestFingerprint::text).collect(Collectors.joining(", ", "[", "]"));
        } else if (value instanceof Requests.NewPool pool) {
            return poolText(pool);
        } else if (value instanceof Claimant claimant) {
            return claimantText(claimant);
        }
        throw new IllegalArgumentException(
                "A request fingerprint cannot contain a " + value.getClass().getName());
    }

    private static String poolText(Requests.NewPool pool) {
        String metadata = new TreeMap<>(pool.metadata())
                .entrySet().stream()
                        .map(entry -> entry.getKey() + "=" + entry.getValue())
                        .collect(Collectors.joining(", ", "{", "}"));
        return "NewPool[id=" + pool.id()
                + ", cidr=" + pool.cidr()
                + ", prefixLength=" + pool.prefixLength()
                + ", gateway=" + pool.gateway()
                + ", exclusions=" + text(pool.exclusions())
                + ", dns=" + text(pool.dns())
                + ", space=" + pool.space()
                + ", defaultTtlSeconds=" + pool.defaultTtlSeconds()
                + ", metadata=" + metadata
                + ", terms=" + termsText(pool.terms())
                + ", replicas=" + pool.replicas()
                + ", options=" + optionsText(pool.options())
                + "]";
    }

    private static String termsText(Requests.Terms terms) {
        return "Terms[policy=" + policyText(terms.policy())
                + ", holdPolicy=" + holdPolicyText(terms.holdPolicy())
                + ", holdSeconds=" + terms.holdSeconds()
                + ", quarantineSeconds=" + terms.quarantineSeconds()
                + ", declineSeconds=" + terms.declineSeconds()
                + ", offerSeconds=" + terms.offerSeconds()
                + ", subscriberLimit=" + terms.subscriberLimit()
                + ", historySeconds=" + terms.historySeconds()
                + ", draining=" + terms.draining()
                + ", thresholds=" + text(terms.thresholds())
                + ", thresholdHysteresis=" + terms.thresholdHysteresis()
                + "]";
    }

    private static String optionsText(Requests.PoolOptions options) {
        return "PoolOptions[range=" + options.range()
                + ", allAddresses=" + options.allAddresses()
                + ", radiusAttribute=" + options.radiusAttribute()
                + (options.blockLength() == 0 ? "" : ", blockLength=" + options.blockLength())
                + (options.sharedRange().isEmpty() ? "" : ", sharedRange=" + options.sharedRange())
                + (options.onRequest().isEmpty() ? "" : ", onRequest=" + text(options.onRequest()))
                + "]";
    }

    private static String policyText(@Nullable AllocPolicy policy) {
        if (policy == null) {
            return "null";
        }
        return switch (policy) {
            case ROTATE -> "ROTATE";
            case LOWEST -> "LOWEST";
            case LRU -> "LRU";
            case RANDOM -> "RANDOM";
        };
    }

    private static String holdPolicyText(@Nullable HoldPolicy policy) {
        if (policy == null) {
            return "null";
        }
        return switch (policy) {
            case SOFT -> "SOFT";
            case STRICT -> "STRICT";
        };
    }

    private static String claimantText(Claimant claimant) {
        return switch (claimant.kind()) {
            case SUBSCRIBER -> "subscriber " + claimant.name();
            case DUID -> "DUID/IAID " + claimant.name();
            case MAC -> "MAC " + claimant.shownName();
        };
    }
}
