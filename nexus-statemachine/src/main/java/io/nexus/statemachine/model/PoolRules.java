package io.nexus.statemachine.model;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Validates a pool before it enters the catalogue. Reports all problems at once, with the field names of
 * {@code nexus.v1.PoolSpec}.
 */
public final class PoolRules {
    public static final int EXCLUSIONS_MAX = 1024;
    public static final int DNS_MAX = 16;
    public static final int THRESHOLDS_MAX = 8;
    /** Ten years. */
    public static final long TTL_SECONDS_MAX = 315_360_000;

    public static final int METADATA_ENTRIES_MAX = 32;
    public static final int METADATA_KEY_BYTES_MAX = 64;
    public static final int METADATA_VALUE_BYTES_MAX = 256;

    private static final String ALL_ADDRESSES = "all_addresses (--all-addresses)";

    private final PoolSpec spec;
    private final List<FieldProblem> problems = new ArrayList<>();

    private PoolRules(PoolSpec spec) {
        this.spec = spec;
    }

    /** Returns all problems in field order. An empty list means that the pool is valid. */
    public static List<FieldProblem> problems(PoolSpec spec) {
        PoolRules rules = new PoolRules(spec);
        rules.check();
        return List.copyOf(rules.problems);
    }

    private void check() {
        addIfPresent("id", Ids.poolProblem(spec.id()));
        addIfPresent("prefix_length", spec.cidr().family() == Family.IPV4 ? unitProblemIpv4() : unitProblemIpv6());
        addIfPresent("gateway", gatewayProblem());
        checkExclusions();
        checkDns();
        addIfPresent("space", Ids.spaceProblem(spec.space()));
        addIfPresent("default_ttl_seconds", ttlProblem());
        checkMetadata();
        checkTerms(spec.terms());
        addIfPresent("radius_attribute", radiusAttributeProblem());
        if (problems.stream().noneMatch(problem -> problem.field().equals("prefix_length"))) {
            addIfPresent("block_length", BlockLayout.problem(spec));
        }
        boolean canComputePlan = problems.stream().noneMatch(problem -> affectsAddressPlan(problem.field()));
        if (canComputePlan && AddressPlan.of(spec).allocatable() == 0) {
            addIfPresent(
                    spec.addressesField(), spec.addressesText() + " has no allocatable addresses: " + withheldText());
        }
    }

    private String withheldText() {
        return spec.isSubnet()
                ? "all are taken by the network, broadcast and gateway addresses (by default the first host)"
                        + " and the exclusions. For PPP, set "
                        + ALL_ADDRESSES
                : "all are taken by the gateway and the exclusions";
    }

    private @Nullable String radiusAttributeProblem() {
        RadiusAttribute attribute = spec.radiusAttribute();
        return attribute == null ? null : attribute.mismatch(spec.cidr().family(), spec.unitLength());
    }

    private static boolean affectsAddressPlan(String field) {
        return field.equals("prefix_length") || field.equals("gateway") || field.equals("exclusions");
    }

    private @Nullable String unitProblemIpv4() {
        return spec.unitLength() == 32 ? null : "must be 32 for an IPv4 pool, not " + spec.unitLength();
    }

    private @Nullable String unitProblemIpv6() {
        int unitLength = spec.unitLength();
        int cidrLength = spec.cidr().length();
        if (unitLength == 0) {
            return "is required for an IPv6 pool; give the length of each allocation, such as 56 or 128";
        }
        if (unitLength < cidrLength || unitLength > 128) {
            return "must be between " + cidrLength + " (the length of " + spec.cidr() + ") and 128, not " + unitLength;
        }
        if (unitLength - cidrLength > 32 && spec.range() != null) {
            return String.format(
                    Locale.ROOT,
                    "%s covers the range and has 2^%d prefixes of /%d, but the limit is 2^32; choose a length"
                            + " up to %d, or split the range so that each part lies inside one /%d",
                    spec.cidr(),
                    unitLength - cidrLength,
                    unitLength,
                    cidrLength + 32,
                    unitLength - 32);
        }
        if (unitLength - cidrLength > 32) {
            return String.format(
                    Locale.ROOT,
                    "%s has 2^%d prefixes of /%d, but the limit is 2^32; choose a length up to %d or a CIDR of /%d",
                    spec.cidr(),
                    unitLength - cidrLength,
                    unitLength,
                    cidrLength + 32,
                    unitLength - 32);
        }
        return null;
    }

    private @Nullable String gatewayProblem() {
        Prefix gateway = spec.gateway();
        if (gateway == null) {
            return null;
        }
        if (!gateway.isAddress()) {
            return gateway + " is not an address";
        }
        if (spec.contains(gateway)) {
            return null;
        }
        String outside = gateway.address() + " is not inside " + spec.addressesText();
        if (gateway.family() != spec.cidr().family()) {
            return spec.isSubnet() ? outside : gateway.address() + " is not in the pool's address family";
        }
        return spec.isSubnet() ? outside + "; an outside gateway needs a range pool or " + ALL_ADDRESSES : null;
    }

    private void checkExclusions() {
        if (reportIfTooMany("exclusions", spec.exclusions().size(), EXCLUSIONS_MAX)) {
            return;
        }
        for (AddressRange exclusion : spec.exclusions()) {
            addIfPresent(
                    "exclusions",
                    spec.addresses().contains(exclusion) ? null : exclusion + " is not inside " + spec.addressesText());
        }
    }

    private void checkDns() {
        if (reportIfTooMany("dns", spec.dns().size(), DNS_MAX)) {
            return;
        }
        for (Prefix server : spec.dns()) {
            addIfPresent("dns", server.isAddress() ? null : server + " is not an address");
        }
    }

    private @Nullable String ttlProblem() {
        long ttl = spec.defaultTtlSeconds();
        return ttl >= 0 && ttl <= TTL_SECONDS_MAX
                ? null
                : "must be between 0 (permanent) and " + TTL_SECONDS_MAX + " (ten years), not " + ttl;
    }

    private void checkTerms(PoolTerms terms) {
        addIfPresent("hold_seconds", timeProblem(terms.holdSeconds()));
        addIfPresent("quarantine_seconds", timeProblem(terms.quarantineSeconds()));
        addIfPresent("decline_seconds", timeProblem(terms.declineSeconds()));
        addIfPresent("offer_seconds", timeProblem(terms.offerSeconds()));
        addIfPresent("history_seconds", timeProblem(terms.historySeconds()));
        checkThresholds(terms.thresholds());
    }

    private void checkThresholds(Thresholds thresholds) {
        if (reportIfTooMany("thresholds", thresholds.percents().size(), THRESHOLDS_MAX)) {
            return;
        }
        int lowest = thresholds.percents().stream().findFirst().orElse(Integer.MAX_VALUE);
        if (thresholds.hysteresis() >= lowest) {
            addIfPresent(
                    "threshold_hysteresis",
                    "must be below the lowest threshold (" + lowest + "), not " + thresholds.hysteresis());
        }
    }

    private static @Nullable String timeProblem(long seconds) {
        return seconds <= TTL_SECONDS_MAX
                ? null
                : "must be at most " + TTL_SECONDS_MAX + " (ten years), not " + seconds;
    }

    private void checkMetadata() {
        if (reportIfTooMany("metadata", spec.metadata().size(), METADATA_ENTRIES_MAX)) {
            return;
        }
        for (Map.Entry<String, String> entry : spec.metadata().entrySet()) {
            String key = Quoted.of(entry.getKey());
            addIfPresent("metadata", entry.getKey().isEmpty() ? "has an empty key" : null);
            addIfPresent("metadata", textProblem("key " + key, entry.getKey(), METADATA_KEY_BYTES_MAX));
            addIfPresent("metadata", textProblem("value of " + key, entry.getValue(), METADATA_VALUE_BYTES_MAX));
        }
    }

    private static @Nullable String textProblem(String subject, String text, int bytesMax) {
        if (!StandardCharsets.UTF_8.newEncoder().canEncode(text)) {
            return subject + " is not valid Unicode: it has an unpaired surrogate";
        }
        if (text.chars().anyMatch(Character::isISOControl)) {
            return subject + " has control characters";
        }
        int bytes = text.getBytes(StandardCharsets.UTF_8).length;
        return bytes <= bytesMax ? null : subject + " has " + bytes + " bytes, but the limit is " + bytesMax;
    }

    private boolean reportIfTooMany(String field, int count, int max) {
        if (count <= max) {
            return false;
        }
        addIfPresent(field, "has " + count + " entries, but the limit is " + max);
        return true;
    }

    private void addIfPresent(String field, @Nullable String message) {
        if (message != null) {
            problems.add(new FieldProblem(field, message));
        }
    }
}
