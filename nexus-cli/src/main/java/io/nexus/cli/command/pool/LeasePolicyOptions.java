package io.nexus.cli.command.pool;

import io.nexus.api.v1.AllocPolicy;
import io.nexus.api.v1.HoldPolicy;
import io.nexus.api.v1.PoolSpec;
import io.nexus.cli.command.option.DurationConverter;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.common.Plurals;
import io.nexus.cli.output.Table;
import io.nexus.cluster.common.DurationText;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The lease policy options of {@code pool create} and {@code pool update}. Only the given options are sent. */
final class LeasePolicyOptions {
    enum Policy {
        rotate,
        lowest,
        lru,
        random
    }

    enum Hold {
        soft,
        strict
    }

    @Option(
            names = "--ttl",
            paramLabel = DurationConverter.LABEL,
            converter = DurationConverter.Seconds.class,
            description = "Default lease time; 0 means permanent.")
    @Nullable
    Long ttlSeconds;

    @Option(
            names = "--policy",
            paramLabel = "POLICY",
            description = "How to choose a free address: ${COMPLETION-CANDIDATES}.")
    @Nullable
    Policy policy;

    @Option(
            names = "--hold-policy",
            paramLabel = "POLICY",
            description = "soft: a full pool may reallocate an address that is on hold. strict: it never does.")
    @Nullable
    Hold holdPolicy;

    @Option(
            names = "--hold",
            paramLabel = DurationConverter.LABEL,
            converter = DurationConverter.Seconds.class,
            description = "Time that a released address stays on hold for its last holder.")
    @Nullable
    Long holdSeconds;

    @Option(
            names = "--quarantine",
            paramLabel = DurationConverter.LABEL,
            converter = DurationConverter.Seconds.class,
            description = "Quarantine time after the hold, during which no other subscriber gets the address.")
    @Nullable
    Long quarantineSeconds;

    @Option(
            names = "--decline",
            paramLabel = DurationConverter.LABEL,
            converter = DurationConverter.Seconds.class,
            description = "Time that a declined address is blocked.")
    @Nullable
    Long declineSeconds;

    @Option(
            names = "--offer",
            paramLabel = DurationConverter.LABEL,
            converter = DurationConverter.Seconds.class,
            description = "Default lifetime of an offer.")
    @Nullable
    Long offerSeconds;

    @Option(
            names = "--limit",
            paramLabel = "N",
            description = "Maximum number of allocations per subscriber; 0 means no limit.")
    @Nullable
    Integer limit;

    @Option(
            names = "--history",
            paramLabel = DurationConverter.LABEL,
            converter = DurationConverter.Seconds.class,
            description = "Retention time of the address history.")
    @Nullable
    Long historySeconds;

    @Option(
            names = "--threshold",
            split = ",",
            paramLabel = "PERCENT",
            description = "Utilization percentages that trigger a watch event; '' for none.")
    @Nullable
    List<String> thresholds;

    @Option(
            names = "--threshold-hysteresis",
            paramLabel = "POINTS",
            description = "Percentage points that utilization must fall below a threshold to clear it.")
    @Nullable
    Integer hysteresis;

    PoolSpec.Builder applyTo(PoolSpec.Builder spec) {
        if (ttlSeconds != null) {
            spec.setDefaultTtlSeconds(ttlSeconds);
        }
        if (policy != null) {
            spec.setPolicy(AllocPolicy.valueOf("ALLOC_POLICY_" + policy.name().toUpperCase(Locale.ROOT)));
        }
        if (holdPolicy != null) {
            spec.setHoldPolicy(
                    HoldPolicy.valueOf("HOLD_POLICY_" + holdPolicy.name().toUpperCase(Locale.ROOT)));
        }
        if (holdSeconds != null) {
            spec.setHoldSeconds(holdSeconds);
        }
        if (quarantineSeconds != null) {
            spec.setQuarantineSeconds(quarantineSeconds);
        }
        if (declineSeconds != null) {
            spec.setDeclineSeconds(declineSeconds);
        }
        if (offerSeconds != null) {
            spec.setOfferSeconds(offerSeconds);
        }
        if (thresholds != null) {
            thresholds.stream().filter(text -> !text.isBlank()).forEach(text -> spec.addThresholds(percent(text)));
        }
        if (hysteresis != null) {
            spec.setThresholdHysteresis(hysteresis);
        }
        if (historySeconds != null) {
            spec.setHistorySeconds(historySeconds);
        }
        return limit == null ? spec : spec.setSubscriberLimit(limit);
    }

    private static int percent(String text) {
        String digits = text.strip().replace("%", "");
        if (!digits.matches("[0-9]{1,3}")) {
            throw new CommandException(
                    ExitCode.USAGE, "The --threshold value '" + text + "' is not a whole percentage.");
        }
        return Integer.parseInt(digits);
    }

    /** Returns the API names of the fields that the command line sets. */
    List<String> specifiedFields() {
        List<String> fields = new ArrayList<>();
        add(fields, "default_ttl_seconds", ttlSeconds);
        add(fields, "policy", policy);
        add(fields, "hold_policy", holdPolicy);
        add(fields, "hold_seconds", holdSeconds);
        add(fields, "quarantine_seconds", quarantineSeconds);
        add(fields, "decline_seconds", declineSeconds);
        add(fields, "offer_seconds", offerSeconds);
        add(fields, "subscriber_limit", limit);
        add(fields, "history_seconds", historySeconds);
        add(fields, "thresholds", thresholds);
        add(fields, "threshold_hysteresis", hysteresis);
        return fields;
    }

    private static void add(List<String> fields, String name, @Nullable Object value) {
        if (value != null) {
            fields.add(name);
        }
    }

    private static String thresholds(PoolSpec spec) {
        String list =
                spec.getThresholdsList().stream().map(percent -> percent + " %").collect(Collectors.joining(", "));
        return list.isEmpty() ? "none" : list + "; hysteresis " + Plurals.count(spec.getThresholdHysteresis(), "point");
    }

    static void show(PoolSpec spec, Table table) {
        String hold = spec.getHoldPolicy().name().replace("HOLD_POLICY_", "").toLowerCase(Locale.ROOT);
        table.row("policy", spec.getPolicy().name().replace("ALLOC_POLICY_", "").toLowerCase(Locale.ROOT))
                .row("hold", DurationText.describe(spec.getHoldSeconds()) + ", " + hold)
                .row("quarantine", DurationText.describe(spec.getQuarantineSeconds()))
                .row("decline", DurationText.describe(spec.getDeclineSeconds()))
                .row("offer", DurationText.describe(spec.getOfferSeconds()))
                .row("limit", spec.getSubscriberLimit() == 0 ? "none" : spec.getSubscriberLimit() + " per subscriber")
                .row("history", DurationText.describe(spec.getHistorySeconds()))
                .row("thresholds", thresholds(spec));
    }
}
