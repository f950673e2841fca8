package io.nexus.statemachine.model;

import java.util.HashSet;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Validates credentials. The meta group applies these rules, so changing one needs a new feature level. No message
 * repeats an invalid name or hash, because a user may have put a key there.
 *
 * <p>The meta group stores these messages in rejections, so they never change; the command log fixtures hold them.
 */
public final class CredentialRules {
    /** The maximum number of networks, pools, address spaces, ISPs, ranges or attributes of one credential. */
    public static final int LIST_MAX = 64;

    public static final int RATE_LIMIT_MAX = 10_000_000;

    private static final int COMMON_NAME_BYTES_MAX = 256;
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9_.:@/-]{0,63}");
    private static final Pattern HASH = Pattern.compile("[0-9a-f]{64}");

    private CredentialRules() {}

    public static @Nullable FieldProblem nameProblem(String name) {
        return NAME.matcher(name).matches()
                ? null
                : new FieldProblem(
                        "name",
                        "A name has 1 to 64 characters from a-z, A-Z, 0-9 and - _ . : @ /, and starts with a letter or digit.");
    }

    /** Returns the first problem of a credential, or null if it is valid. */
    public static @Nullable FieldProblem problem(Credential credential) {
        FieldProblem problem = nameProblem(credential.name());
        if (problem != null) {
            return problem;
        }
        if (credential.name().startsWith(Credential.CONFIGURED_PREFIX) && !credential.isRevoked()) {
            return new FieldProblem(
                    "name", "Names that start with config- are reserved for the keys in security.admin_key_hashes.");
        }
        if (credential.rateLimit() < 0 || credential.rateLimit() > RATE_LIMIT_MAX) {
            return new FieldProblem("rate_limit", "The value must be between 0 and " + RATE_LIMIT_MAX + ".");
        }
        if (credential.role() == Role.ADMIN && !credential.limits().isUnlimited()) {
            return new FieldProblem(
                    "role", "An admin cannot be limited to pools, address spaces or ISPs. Use the role provisioner.");
        }
        if (credential.role() == Role.ADMIN && credential.kind() == Credential.Kind.NETWORK) {
            return new FieldProblem("role", "A network cannot have the role admin. Use a key or a certificate.");
        }
        String gateway = credential.limits().gateway();
        if (!gateway.isEmpty()
                && (credential.role() != Role.BNG
                        || Ids.attachmentProblem(gateway, Attachment.GATEWAY_BYTES_MAX) != null)) {
            return new FieldProblem(
                    "gateway_id",
                    "A gateway id needs the role bng, and has at most 64 bytes and no control characters.");
        }
        problem = verifierProblem(credential);
        if (problem == null) {
            problem = limitsProblem(credential.limits());
        }
        return problem != null ? problem : grantsProblem(credential);
    }

    private static @Nullable FieldProblem grantsProblem(Credential credential) {
        Grants grants = credential.limits().grants();
        if (!grants.isEmpty()
                && (credential.role() != Role.PROVISIONER || credential.limits().isUnlimited())) {
            return new FieldProblem(
                    "role",
                    "Only a provisioner that is limited to pools, address spaces or ISPs can be granted ranges,"
                            + " attributes or single-replica pools.");
        }
        FieldProblem problem = listProblem(
                "ranges", grants.ranges(), text -> Grants.Range.parse(text).problem());
        return problem != null
                ? problem
                : listProblem("allowed_attributes", grants.attributes(), IspRules::attributeNameProblem);
    }

    private static @Nullable FieldProblem verifierProblem(Credential credential) {
        List<String> verifiers = credential.verifiers();
        String only = verifiers.size() == 1 ? verifiers.get(0) : "";
        return switch (credential.kind()) {
            case API_KEY, SIGNING_KEY ->
                HASH.matcher(only).matches()
                        ? null
                        : new FieldProblem("key_hash", "The value must be a SHA-256 hash: 64 lower-case hex digits.");
            case CERTIFICATE ->
                !only.isEmpty() && Ids.attachmentProblem(only, COMMON_NAME_BYTES_MAX) == null
                        ? null
                        : new FieldProblem(
                                "common_name",
                                "The value must have 1 to " + COMMON_NAME_BYTES_MAX
                                        + " bytes and no control characters.");
            case NETWORK ->
                verifiers.isEmpty()
                        ? new FieldProblem("networks", "At least one network is required.")
                        : listProblem("networks", verifiers, CredentialRules::networkProblem);
        };
    }

    private static @Nullable String networkProblem(String text) {
        Parsed<Prefix> network = AddressText.parsePrefix(text);
        return network.isOk() && !network.get().toString().equals(text)
                ? Quoted.of(text) + " must be written as " + network.get()
                : network.problem();
    }

    private static @Nullable FieldProblem limitsProblem(Credential.Limits limits) {
        FieldProblem problem = listProblem("pools", limits.pools(), Ids::poolProblem);
        if (problem == null) {
            problem = listProblem("spaces", limits.spaces(), Ids::spaceProblem);
        }
        return problem != null ? problem : listProblem("isps", limits.isps(), Ids::poolProblem);
    }

    private static @Nullable FieldProblem listProblem(
            String field, List<String> entries, Function<String, @Nullable String> entryProblem) {
        if (entries.size() > LIST_MAX) {
            return new FieldProblem(
                    field, "The list has " + entries.size() + " entries, but the limit is " + LIST_MAX + ".");
        }
        for (String entry : entries) {
            String problem = entryProblem.apply(entry);
            if (problem != null) {
                return new FieldProblem(field, "An entry is invalid: " + problem + ".");
            }
        }
        return new HashSet<>(entries).size() == entries.size()
                ? null
                : new FieldProblem(field, "The list has the same entry twice.");
    }
}
