package io.nexus.server.service;

import io.nexus.api.v1.PoolSpec;
import io.nexus.statemachine.model.Claimant;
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
        } else if (value instanceof PoolSpec pool) {
            return poolText(pool);
        } else if (value instanceof Claimant claimant) {
            return claimantText(claimant);
        }
        throw new IllegalArgumentException(
                "A request fingerprint cannot contain a " + value.getClass().getName());
    }

    private static String poolText(PoolSpec pool) {
        String metadata = new TreeMap<>(pool.getMetadataMap())
                .entrySet().stream()
                        .map(entry -> entry.getKey() + "=" + entry.getValue())
                        .collect(Collectors.joining(", ", "{", "}"));
        return "NewPool[id=" + pool.getId()
                + ", cidr=" + pool.getCidr()
                + ", prefixLength=" + pool.getPrefixLength()
                + ", gateway=" + pool.getGateway()
                + ", exclusions=" + text(pool.getExclusionsList())
                + ", dns=" + text(pool.getDnsList())
                + ", space=" + pool.getSpace()
                + ", defaultTtlSeconds=" + pool.getDefaultTtlSeconds()
                + ", metadata=" + metadata
                + ", terms=" + termsText(pool)
                + ", replicas=" + Integer.toUnsignedString(pool.getReplicas())
                + ", options=" + optionsText(pool)
                + "]";
    }

    private static String termsText(PoolSpec pool) {
        return "Terms[policy=" + policyText(pool.getPolicy())
                + ", holdPolicy=" + policyText(pool.getHoldPolicy())
                + ", holdSeconds=" + (pool.hasHoldSeconds() ? pool.getHoldSeconds() : "null")
                + ", quarantineSeconds=" + (pool.hasQuarantineSeconds() ? pool.getQuarantineSeconds() : "null")
                + ", declineSeconds=" + (pool.hasDeclineSeconds() ? pool.getDeclineSeconds() : "null")
                + ", offerSeconds=" + (pool.hasOfferSeconds() ? pool.getOfferSeconds() : "null")
                + ", subscriberLimit=" + pool.getSubscriberLimit()
                + ", historySeconds=" + (pool.hasHistorySeconds() ? pool.getHistorySeconds() : "null")
                + ", draining=" + pool.getDraining()
                + ", thresholds="
                + text(pool.getThresholdsList().stream()
                        .map(Integer::toUnsignedLong)
                        .toList())
                + ", thresholdHysteresis="
                + (pool.hasThresholdHysteresis() ? Integer.toUnsignedString(pool.getThresholdHysteresis()) : "null")
                + "]";
    }

    private static String optionsText(PoolSpec pool) {
        return "PoolOptions[range=" + pool.getRange()
                + ", allAddresses=" + pool.getAllAddresses()
                + ", radiusAttribute=" + pool.getRadiusAttribute()
                + (pool.getBlockLength() == 0 ? "" : ", blockLength=" + pool.getBlockLength())
                + (pool.getSharedRange().isEmpty() ? "" : ", sharedRange=" + pool.getSharedRange())
                + (pool.getOnRequestCount() == 0 ? "" : ", onRequest=" + text(pool.getOnRequestList()))
                + "]";
    }

    /** Returns {@code LRU} for {@code ALLOC_POLICY_LRU}. These names cannot change, because they are part of the API. */
    private static String policyText(Enum<?> policy) {
        String name = policy.name().substring(policy.name().lastIndexOf('_') + 1);
        return name.equals("UNSPECIFIED") ? "null" : name;
    }

    private static String claimantText(Claimant claimant) {
        return switch (claimant.kind()) {
            case SUBSCRIBER -> "subscriber " + claimant.name();
            case DUID -> "DUID/IAID " + claimant.name();
            case MAC -> "MAC " + claimant.shownName();
        };
    }
}
