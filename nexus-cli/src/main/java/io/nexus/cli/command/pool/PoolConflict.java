package io.nexus.cli.command.pool;

import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.nexus.api.v1.PoolSpec;
import io.nexus.cli.transfer.PoolUpdate;
import io.nexus.cluster.common.DurationText;
import io.nexus.cluster.common.Remedy;
import io.nexus.server.service.pool.PoolRequestValidator;
import io.nexus.server.service.pool.PoolSpecMapper;
import io.nexus.statemachine.model.AddressRange;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import picocli.CommandLine.ParseResult;

/**
 * Explains how an existing pool differs from the one that {@code pool create} asked for, and writes the {@code pool update} command
 * that applies the given options. That command leaves omitted settings alone, because resetting exclusions or DNS servers to their
 * defaults would harm a pool that is in use.
 */
final class PoolConflict {
    /** The options of the fields whose option is not simply the field's name. */
    private static final Map<String, String> OPTIONS = Map.of(
            "default_ttl_seconds", "--ttl",
            "exclusions", "--exclude",
            "metadata", "--meta",
            "subscriber_limit", "--limit",
            "thresholds", "--threshold");

    private static final Set<String> IMMUTABLE_FIELDS = Set.of("prefix_length", "space", "replicas");
    private static final List<String> ADDRESS_OPTIONS = List.of("--cidr", "--range");

    private final PoolSpec existing;
    private final PoolSpec requested;
    private final AddressRange existingAddresses;
    private final AddressRange requestedAddresses;
    private final ParseResult arguments;

    /** @param arguments the command line of {@code pool create} */
    PoolConflict(PoolSpec existing, PoolSpec requested, ParseResult arguments) {
        var validated = PoolRequestValidator.spec(requested);
        this.existing = existing;
        this.requested = PoolSpecMapper.message(validated);
        this.existingAddresses =
                PoolRequestValidator.spec(addressesOnly(existing)).addresses();
        this.requestedAddresses = validated.addresses();
        this.arguments = arguments;
    }

    private static PoolSpec addressesOnly(PoolSpec pool) {
        return PoolSpec.newBuilder()
                .setId(pool.getId())
                .setCidr(pool.getCidr())
                .setRange(pool.getRange())
                .setPrefixLength(pool.getPrefixLength())
                .build();
    }

    /** Returns one line for each field that differs, followed by the advice. */
    String explanation() {
        List<String> lines = new ArrayList<>();
        List<String> changed = new ArrayList<>();
        List<String> fields = new PoolUpdate(existing, requested).fields();
        for (String field : fields) {
            boolean isGiven =
                    isAddressField(field) ? givesAddressField(field) : arguments.hasMatchedOption(option(field));
            if (isGiven) {
                changed.add(field);
            }
            lines.add("  " + field + ": the pool has " + value(existing, field) + ", and "
                    + (isGiven ? "you asked for " : "the default is ") + value(requested, field));
        }
        List<String> immutable = new ArrayList<>(changed);
        immutable.retainAll(IMMUTABLE_FIELDS);
        if (!immutable.isEmpty()) {
            lines.add("An update cannot change " + String.join(" or ", immutable) + ". Choose another id.");
        } else if (changed.stream().anyMatch(PoolConflict::isAddressField) && !isResize()) {
            lines.add(
                    "An update can only grow or shrink a pool, so one set of addresses must contain the other. Choose another id.");
        } else if (changed.isEmpty()) {
            lines.add("The pool already has every setting that you gave. Use `nexus pool update` to change others.");
        } else {
            boolean shrinks = !requestedAddresses.contains(existingAddresses);
            lines.add("To " + (shrinks ? "shrink the pool and " : "") + "apply the settings that you gave"
                    + (changed.size() < fields.size() ? ", and keep the others" : "") + ", run:");
            lines.add("  " + updateCommand(changed));
        }
        return String.join("\n", lines);
    }

    private static boolean isAddressField(String field) {
        return ADDRESS_OPTIONS.contains(option(field));
    }

    /** {@code --cidr} may hold a range, and then the subnet is a default, as it is with {@code --range} alone. */
    private boolean givesAddressField(String field) {
        return field.equals("range")
                || arguments.matchedOptionValue("--cidr", "").contains("/");
    }

    private boolean isResize() {
        return existingAddresses.contains(requestedAddresses) || requestedAddresses.contains(existingAddresses);
    }

    /** Repeats the values as they were typed, because both commands parse them alike. */
    private String updateCommand(List<String> fields) {
        Set<String> options = new LinkedHashSet<>();
        fields.forEach(field -> options.addAll(isAddressField(field) ? ADDRESS_OPTIONS : List.of(option(field))));
        Remedy command = Remedy.nexus("pool update").operand(existing.getId());
        for (String option : options) {
            if (option.equals("--all-addresses")) {
                command.option(requested.getAllAddresses() ? option : "--no-all-addresses");
            } else if (arguments.hasMatchedOption(option)) {
                arguments.matchedOption(option).originalStringValues().forEach(value -> command.option(option, value));
            }
        }
        if (fields.contains("range") && requested.getRange().isEmpty()) {
            command.option("--range", ""); // Without this, --cidr would change only the subnet around the range.
        }
        return command.text();
    }

    /** Returns the option that sets a field. No option has that name if {@code pool create} cannot set the field. */
    private static String option(String field) {
        return OPTIONS.getOrDefault(field, "--" + field.replace("_seconds", "").replace('_', '-'));
    }

    private static String value(PoolSpec pool, String name) {
        FieldDescriptor field = PoolSpec.getDescriptor().findFieldByName(name);
        Object value = field.isMapField()
                ? List.copyOf(new TreeMap<>(pool.getMetadataMap()).entrySet())
                : pool.getField(field);
        if (value instanceof List<?> list) {
            return list.isEmpty() ? "none" : list.stream().map(String::valueOf).collect(Collectors.joining(","));
        }
        if (value instanceof Long seconds) {
            return name.equals("default_ttl_seconds") && seconds == 0
                    ? "permanent leases"
                    : DurationText.describe(seconds);
        }
        if (value instanceof EnumValueDescriptor constant) {
            return constant.getName().replaceFirst(".*_POLICY_", "").toLowerCase(Locale.ROOT);
        }
        return value.equals("") ? "none" : value.toString();
    }
}
