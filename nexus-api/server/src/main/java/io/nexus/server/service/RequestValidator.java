package io.nexus.server.service;

import io.nexus.cluster.error.Problem;
import io.nexus.cluster.error.ProblemException;
import io.nexus.crdt.Token;
import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.Duids;
import io.nexus.statemachine.model.Family;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Ids;
import io.nexus.statemachine.model.Macs;
import io.nexus.statemachine.model.Parsed;
import io.nexus.statemachine.model.PoolRules;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.TypedAddresses;
import org.jspecify.annotations.Nullable;

/**
 * Validates request fields and converts them to domain values. An invalid value throws a {@code ProblemException} with
 * reason INVALID_FIELD and the field's name in {@code nexus.v1}. Stateless.
 */
public final class RequestValidator {
    private static final byte[] NO_BYTES = {};

    private RequestValidator() {}

    /** Validates a subscriber id and returns its stored form. */
    public static String subscriber(String id) {
        throwIfInvalid("subscriber_id", Ids.subscriberProblem(id));
        return Ids.subscriber(id);
    }

    /**
     * Validates the id of a pool, a pool group or an ISP.
     *
     * @param field the request field to name in the error
     */
    public static String pool(String field, String id) {
        throwIfInvalid(field, Ids.poolProblem(id));
        return id;
    }

    /** Validates the name of an address space. An empty name selects the default space. */
    public static String space(String space) {
        if (space.isEmpty()) {
            return PoolSpec.DEFAULT_SPACE;
        }
        throwIfInvalid("space", Ids.spaceProblem(space));
        return space;
    }

    public static Identity identity(String subscriber, String duid, int iaid) {
        return new Identity(subscriber(subscriber), duid(duid), iaid);
    }

    /** Returns null if the id is empty. */
    static @Nullable String requestId(String id) {
        if (id.isEmpty()) {
            return null;
        }
        throwIfInvalid("request_id", Ids.requestProblem(id));
        return id;
    }

    public static byte[] mac(String text) {
        return text.isEmpty() ? NO_BYTES : value("mac", Macs.parse(text));
    }

    private static byte[] duid(String text) {
        return text.isEmpty() ? NO_BYTES : value("duid", Duids.parse(text));
    }

    /** Returns null if the request names no type. */
    public static @Nullable AllocType type(io.nexus.api.v1.AllocType type) {
        return switch (type) {
            case ALLOC_TYPE_UNSPECIFIED -> null;
            case ALLOC_TYPE_SESSION -> AllocType.SESSION;
            case ALLOC_TYPE_STICKY -> AllocType.STICKY;
            case ALLOC_TYPE_PERMANENT -> AllocType.PERMANENT;
            case UNRECOGNIZED ->
                throw invalid("alloc_type", "This version of Nexus does not know the allocation type.");
        };
    }

    public static long ttl(long seconds, @Nullable AllocType type) {
        if (seconds < 0 || seconds > PoolRules.TTL_SECONDS_MAX) {
            throw invalid(
                    "ttl_seconds",
                    "%d is out of range. Use 0 for the pool's default, or at most %d (ten years).",
                    seconds,
                    PoolRules.TTL_SECONDS_MAX);
        }
        if (seconds > 0 && type == AllocType.PERMANENT) {
            throw invalid("ttl_seconds", "A permanent allocation has no lease time. Omit the lease time or the type.");
        }
        return seconds;
    }

    /** Narrows an allocation generation to the range that the state machine uses. 0 matches any generation. */
    public static int generation(long generation) {
        if (generation < 0 || generation > Integer.MAX_VALUE) {
            throw invalid("generation", "No allocation can have generation %s.", Long.toUnsignedString(generation));
        }
        return (int) generation;
    }

    /** Validates a BNG id, which may be empty. */
    public static String bngId(String bngId) {
        throwIfInvalid("gateway_id", Ids.attachmentProblem(bngId, Attachment.GATEWAY_BYTES_MAX));
        return bngId;
    }

    public static Attachment attachment(String bngId, String circuit) {
        bngId(bngId);
        throwIfInvalid("circuit_id", Ids.attachmentProblem(circuit, Attachment.CIRCUIT_BYTES_MAX));
        return bngId.isEmpty() && circuit.isEmpty() ? Attachment.NONE : new Attachment(bngId, circuit);
    }

    /** Validates a prefix length hint. 0 means no hint. */
    public static int prefixLength(int length) {
        if (length < 0 || length > Family.IPV6.bits()) {
            throw invalid("prefix_length", "The prefix length must be between 1 and %d.", Family.IPV6.bits());
        }
        return length;
    }

    /** Rejects a prefix length that exceeds the address size of the pool. */
    public static void prefixLength(int length, PoolSpec pool) {
        int addressBits = pool.cidr().family().bits();
        if (length > addressBits) {
            throw invalid(
                    "prefix_length",
                    "%d exceeds the %d bits of an address in pool %s.",
                    length,
                    addressBits,
                    pool.id());
        }
    }

    /** Validates the lifetime of an offer, which must not name an allocation type. */
    public static long offerTtl(long seconds, @Nullable AllocType type) {
        if (type != null) {
            throw invalid("alloc_type", "An offer has no allocation type. Send the type with the confirm request.");
        }
        return ttl(seconds, null);
    }

    /** Returns the unit (address or delegated prefix) of the pool that the text names, or null if the text is empty. */
    public static @Nullable Prefix requested(String ip, PoolSpec pool) {
        if (ip.isEmpty()) {
            return null;
        }
        Prefix host = pool.unitLength() == pool.cidr().family().bits() ? TypedAddresses.hostOfSubnet(ip) : null;
        if (host != null) {
            throw invalid(
                    "ip", "%s has the prefix length of its subnet. Write only the address, %s.", ip, host.address());
        }
        Prefix parsedPrefix = value("ip", AddressText.parseAddressOrPrefix(ip));
        if (!pool.contains(parsedPrefix)) {
            String kind = pool.range() == null ? "CIDR" : "range";
            throw invalid(
                    "ip",
                    "%s is not inside %s, the %s of pool %s.%s",
                    parsedPrefix,
                    pool.addressesText(),
                    kind,
                    pool.id(),
                    pool.subnet().contains(parsedPrefix)
                            ? " To use this address, widen the range, and list the added part under on_request, so that no other subscriber gets an address from it."
                            : "");
        }
        int unit = pool.unitLength();
        boolean bare = ip.indexOf('/') < 0;
        Prefix masked = Prefix.masked(
                parsedPrefix.family(), parsedPrefix.hi(), parsedPrefix.lo(), Math.min(unit, parsedPrefix.length()));
        if (bare && (masked.hi() != parsedPrefix.hi() || masked.lo() != parsedPrefix.lo())) {
            throw invalid("ip", "%s is not the start of a /%d. Did you mean %s?", ip, unit, masked);
        }
        if (!bare && parsedPrefix.length() != unit) {
            throw invalid(
                    "ip",
                    "%s is a /%d, but pool %s allocates /%d.",
                    parsedPrefix,
                    parsedPrefix.length(),
                    pool.id(),
                    unit);
        }
        return masked;
    }

    /** Like {@link #requested}, but the text must not be empty. */
    public static Prefix unit(String ip, PoolSpec pool) {
        Prefix unit = requested(ip, pool);
        if (unit == null) {
            throw invalid("ip", "An address or prefix is required.");
        }
        return unit;
    }

    public static Claimant claimant(Requests.Reserve request) {
        boolean bySubscriber = !request.subscriber().isEmpty();
        boolean byMac = !request.mac().isEmpty();
        boolean byDuid = !request.duid().isEmpty();
        if ((bySubscriber ? 1 : 0) + (byMac ? 1 : 0) + (byDuid ? 1 : 0) != 1) {
            throw invalid("subscriber_id", "Specify exactly one of subscriber_id, mac and duid.");
        }
        if (byDuid) {
            return Claimant.duid(duid(request.duid()), request.iaid());
        }
        return byMac ? Claimant.mac(mac(request.mac())) : Claimant.subscriber(subscriber(request.subscriber()));
    }

    /** Parses an address or prefix without checking it against a pool. */
    public static Prefix address(String ip) {
        return value("ip", AddressText.parseAddressOrPrefix(ip));
    }

    /** Parses the address or prefix that narrows a list or a map. Returns null for an empty text. */
    public static @Nullable Prefix prefixFilter(String text) {
        return text.isEmpty() ? null : value("prefix", AddressText.parseAddressOrPrefix(text));
    }

    /**
     * Returns the error for a lookup of a prefix that spans several units. A "not found" would be misleading, because
     * several subscribers may hold parts of the prefix.
     */
    public static ProblemException tooWide(Prefix prefix, PoolSpec pool) {
        return Problem.field(
                        "ip",
                        "%s is wider than the /%d that pool %s allocates to one subscriber. Query a single allocation.",
                        prefix,
                        pool.unitLength(),
                        pool.id())
                .exception();
    }

    public static HistoryQuery historyQuery(Requests.HistoryRequest request) {
        if (request.fromMillis() < 0 || request.toMillis() <= request.fromMillis()) {
            throw invalid("to_ms", "The time range must end after it starts, and must not start before 1970.");
        }
        return new HistoryQuery(
                space(request.space()), address(request.ip()), request.fromMillis(), request.toMillis());
    }

    public static ReadConsistency consistency(Requests.Freshness freshness) {
        Token token = null;
        if (!freshness.token().isEmpty()) {
            token = Token.decode(freshness.token())
                    .orElseThrow(
                            () -> invalid("token", "%s is not a valid consistency token.", quoted(freshness.token())));
        }
        if (freshness.maxStalenessMillis() < 0) {
            throw invalid(
                    "max_staleness_ms", "The value must not be negative, but is %d.", freshness.maxStalenessMillis());
        }
        return new ReadConsistency(token, freshness.maxStalenessMillis(), freshness.linearizable());
    }

    public static <T> T value(String field, Parsed<T> parsed) {
        throwIfInvalid(field, parsed.problem());
        return parsed.get();
    }

    public static void throwIfInvalid(String field, @Nullable String problem) {
        if (problem != null) {
            throw invalid(field, "%s", problem);
        }
    }

    public static RuntimeException invalid(String field, String format, Object... args) {
        return Problem.field(field, format, args).exception();
    }

    /** Truncates and sanitizes a caller's text for use in an error message. */
    private static String quoted(String text) {
        String shown = text.length() > 64 ? text.substring(0, 64) + "..." : text;
        return "'" + shown.replaceAll("[^\\x20-\\x7e]", "?") + "'";
    }
}
