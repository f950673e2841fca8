package io.nexus.statemachine.model;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Validates an ISP configuration on its own, without the catalogue. Reports the first problem of each field. Pure.
 *
 * <p>The meta group stores these messages in rejections, so they never change; the command log fixtures hold them.
 */
public final class IspRules {
    public static final int NAME_BYTES_MAX = 256;
    public static final int REALM_MAX = 253;
    public static final int POOLS_MAX = 64;
    public static final int ATTRIBUTES_MAX = 64;
    /** The maximum length of a RADIUS attribute's value, in octets (RFC 2865, section 5). */
    public static final int ATTRIBUTE_BYTES_MAX = 253;

    /** A realm as in an NAI (RFC 7542, section 2.2), in its ASCII form. */
    private static final Pattern REALM =
            Pattern.compile("[a-z0-9]([a-z0-9-]*[a-z0-9])?(\\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*");
    /** An attribute name as RADIUS dictionaries spell it. */
    private static final Pattern ATTRIBUTE = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._:/-]{0,127}");

    private IspRules() {}

    public static List<FieldProblem> problems(IspSpec spec) {
        List<FieldProblem> problems = new ArrayList<>();
        addIfPresent(problems, "id", Ids.poolProblem(spec.id()));
        addIfPresent(problems, "name", Ids.attachmentProblem(spec.name(), NAME_BYTES_MAX));
        addIfPresent(problems, "realm", realmProblem(spec.realm()));
        addIfPresent(problems, "pools", poolsProblem(spec.pools()));
        addIfPresent(problems, "dns", dnsProblem(spec.dns()));
        addIfPresent(problems, "radius_attributes", attributesProblem(spec.attributes()));
        return problems;
    }

    private static @Nullable String realmProblem(String realm) {
        if (realm.length() > REALM_MAX) {
            return "has " + realm.length() + " characters, but the limit is " + REALM_MAX;
        }
        return realm.isEmpty() || REALM.matcher(realm).matches()
                ? null
                : Quoted.of(realm) + " is not a valid realm; use dot-separated labels of a-z, 0-9 and -";
    }

    private static @Nullable String poolsProblem(List<String> pools) {
        if (pools.size() > POOLS_MAX) {
            return "has " + pools.size() + " entries, but the limit is " + POOLS_MAX;
        }
        return new HashSet<>(pools).size() == pools.size() ? null : "lists a pool twice";
    }

    private static @Nullable String dnsProblem(List<Prefix> dns) {
        if (dns.size() > PoolRules.DNS_MAX) {
            return "has " + dns.size() + " entries, but the limit is " + PoolRules.DNS_MAX;
        }
        return dns.stream().allMatch(Prefix::isAddress) ? null : "must contain addresses, not prefixes";
    }

    private static @Nullable String attributesProblem(Map<String, String> attributes) {
        if (attributes.size() > ATTRIBUTES_MAX) {
            return "has " + attributes.size() + " entries, but the limit is " + ATTRIBUTES_MAX;
        }
        for (Map.Entry<String, String> attribute : attributes.entrySet()) {
            String nameProblem = attributeNameProblem(attribute.getKey());
            if (nameProblem != null) {
                return nameProblem;
            }
            String problem = Ids.attachmentProblem(attribute.getValue(), ATTRIBUTE_BYTES_MAX);
            if (problem != null) {
                return attribute.getKey() + " " + problem;
            }
            if (attribute.getValue().getBytes(StandardCharsets.UTF_8).length == 0) {
                return attribute.getKey() + " is empty";
            }
        }
        return null;
    }

    static @Nullable String attributeNameProblem(String name) {
        return ATTRIBUTE.matcher(name).matches() ? null : Quoted.of(name) + " is not a valid RADIUS attribute name";
    }

    private static void addIfPresent(List<FieldProblem> problems, String field, @Nullable String message) {
        if (message != null) {
            problems.add(new FieldProblem(field, message));
        }
    }
}
