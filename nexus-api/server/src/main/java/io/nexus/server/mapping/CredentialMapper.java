package io.nexus.server.mapping;

import io.nexus.api.v1.CreateCredentialRequest;
import io.nexus.api.v1.CredentialInfo;
import io.nexus.api.v1.ExpireCredentialRequest;
import io.nexus.cluster.error.Problem;
import io.nexus.statemachine.model.Credential;
import io.nexus.statemachine.model.Credential.Kind;
import io.nexus.statemachine.model.Expiry;
import io.nexus.statemachine.model.Grants;
import io.nexus.statemachine.model.Parsed;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Role;
import io.nexus.statemachine.model.TypedAddresses;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Converts credentials from and to protobuf. An invalid request throws a {@code ProblemException}. Pure. */
public final class CredentialMapper {
    private CredentialMapper() {}

    /** Returns the requested credential, without times. */
    public static Credential credential(CreateCredentialRequest request) {
        Kind kind = constant("kind", request.getKind(), Kind.values());
        requireEmptyUnless(
                kind == Kind.API_KEY || kind == Kind.SIGNING_KEY,
                "key_hash",
                request.getKeyHash().isEmpty());
        requireEmptyUnless(
                kind == Kind.CERTIFICATE, "common_name", request.getCommonName().isEmpty());
        requireEmptyUnless(kind == Kind.NETWORK, "networks", request.getNetworksCount() == 0);
        List<String> verifiers = switch (kind) {
            case API_KEY, SIGNING_KEY -> List.of(request.getKeyHash());
            case CERTIFICATE -> List.of(request.getCommonName());
            case NETWORK ->
                request.getNetworksList().stream()
                        .map(CredentialMapper::network)
                        .toList();
        };
        return new Credential(
                request.getName(),
                kind,
                verifiers,
                constant("role", request.getRole(), Role.values()),
                new Credential.Limits(
                        request.getPoolsList(),
                        request.getSpacesList(),
                        request.getIspsList(),
                        grants(request),
                        request.getGatewayId()),
                request.getRateLimit(),
                0,
                0,
                0);
    }

    public static Expiry expiry(CreateCredentialRequest request) {
        return expiry(request.hasExpiresInMs(), request.getExpiresInMs(), request.getExpiresAtMs());
    }

    public static Expiry expiry(ExpireCredentialRequest request) {
        if (!request.hasExpiresAtMs() && !request.hasExpiresInMs()) {
            throw Problem.field("expiry", "Set expires_at_ms or expires_in_ms.").exception();
        }
        return expiry(request.hasExpiresInMs(), request.getExpiresInMs(), request.getExpiresAtMs());
    }

    /** Describes a credential. The result never contains a key's hash, because that of a signing key can sign. */
    public static CredentialInfo info(Credential credential, long nowMillis) {
        CredentialInfo.Builder info = CredentialInfo.newBuilder()
                .setName(credential.name())
                .setKind(text(credential.kind()))
                .setRole(credential.role().text())
                .setState(credential.isRevoked() ? "REVOKED" : credential.isExpired(nowMillis) ? "EXPIRED" : "ACTIVE")
                .addAllPools(credential.limits().pools())
                .addAllSpaces(credential.limits().spaces())
                .addAllIsps(credential.limits().isps())
                .addAllRanges(credential.limits().grants().ranges())
                .addAllAllowedAttributes(credential.limits().grants().attributes())
                .setAllowSingleReplica(credential.limits().grants().singleReplica())
                .setGatewayId(credential.limits().gateway())
                .setRateLimit(credential.rateLimit())
                .setCreatedAtMs(credential.createdMillis())
                .setExpiresAtMs(credential.expiresMillis())
                .setRevokedAtMs(credential.revokedMillis());
        switch (credential.kind()) {
            case API_KEY, SIGNING_KEY ->
                info.setFingerprint(
                        Credential.fingerprint(credential.verifiers().get(0)));
            case CERTIFICATE -> info.setCommonName(credential.verifiers().get(0));
            case NETWORK -> info.addAllNetworks(credential.verifiers());
        }
        return info.build();
    }

    private static Expiry expiry(boolean isRelative, long inMillis, long atMillis) {
        long millis = isRelative ? inMillis : atMillis;
        if (millis < 0 || millis > Expiry.MILLIS_MAX) {
            throw Problem.field(
                            "expiry",
                            "The time must be between the years 1970 and 9999, and a delay must not be negative.")
                    .exception();
        }
        return new Expiry(millis, isRelative);
    }

    private static Grants grants(CreateCredentialRequest request) {
        return new Grants(
                request.getRangesList().stream().map(CredentialMapper::range).toList(),
                request.getAllowedAttributesList(),
                request.getAllowSingleReplica());
    }

    /** Returns the canonical form of a range. An invalid one stays as it is, and {@code CredentialRules} reports it. */
    private static String range(String text) {
        int start = text.lastIndexOf('=') + 1;
        Parsed<Grants.Range> range = Grants.Range.parse(
                text.substring(0, start).stripLeading() + TypedAddresses.normalize(text.substring(start)));
        return range.isOk() ? range.get().toString() : text;
    }

    private static String network(String text) {
        Parsed<Prefix> network = TypedAddresses.addressOrSubnet(text);
        String problem = network.problem();
        if (problem != null) {
            throw Problem.field("networks", "%s", problem).exception();
        }
        return network.get().toString();
    }

    private static void requireEmptyUnless(boolean applies, String field, boolean isEmpty) {
        if (!applies && !isEmpty) {
            throw Problem.field(field, "The field does not apply to this kind of credential.")
                    .exception();
        }
    }

    private static <E extends Enum<E>> E constant(String field, String text, E[] values) {
        for (E value : values) {
            if (text(value).equals(text)) {
                return value;
            }
        }
        String choices = Stream.of(values).map(CredentialMapper::text).collect(Collectors.joining(", "));
        throw Problem.field(field, "The value must be one of %s.", choices).exception();
    }

    private static String text(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }
}
