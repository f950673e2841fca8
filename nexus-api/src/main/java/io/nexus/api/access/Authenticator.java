package io.nexus.api.access;

import io.nexus.api.common.ApiKeys;
import io.nexus.api.config.SecurityConfig;
import io.nexus.api.error.Problem;
import io.nexus.api.service.access.CredentialSource;
import io.nexus.statemachine.model.Credential;
import io.nexus.statemachine.model.Reason;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the sender of a request from this node's own replica of the credentials, so it works without a quorum.
 *
 * <p>It tries an API key, a device signature, a client certificate and the source network, in that order. A Nexus key
 * that is unknown, and any credential that is expired or revoked, is refused. Other unknown credentials are skipped,
 * because clients and proxies may send them for other purposes. Thread-safe; never blocks.
 */
final class Authenticator {
    private final SecurityConfig config;
    private final CredentialSource source;
    private final Predicate<X509Certificate[]> isTrusted;
    private final InstantSource clock;
    private final CommonNames commonNames = new CommonNames();
    private volatile CredentialIndex index;

    /**
     * The result of authentication.
     *
     * @param credential null for an anonymous or unknown sender
     * @param certificates the chain that proved the identity; null for other kinds of credentials
     * @param refusal null if the sender may go on to authorization
     */
    @SuppressWarnings("ArrayRecordComponent") // the array comes from the TLS session, and results are never compared
    record Result(
            @Nullable Credential credential,
            X509Certificate @Nullable [] certificates,
            @Nullable Problem refusal) {
        static final Result ANONYMOUS = new Result(null, null, null);
    }

    /**
     * @param isTrusted tells whether a chain that a handshake verified is still valid
     */
    Authenticator(
            SecurityConfig config,
            CredentialSource source,
            Predicate<X509Certificate[]> isTrusted,
            InstantSource clock) {
        this.config = config;
        this.source = source;
        this.isTrusted = isTrusted;
        this.clock = clock;
        this.index = new CredentialIndex(source.credentials(), config.adminKeyHashes());
    }

    Result authenticate(ClientRequest request) {
        if (config.authentication() == SecurityConfig.Authentication.OFF) {
            return Result.ANONYMOUS;
        }
        // In the other order, credentials that arrive between the two reads would make a valid key look unknown.
        boolean isLoaded = source.isLoaded();
        CredentialIndex credentials = index();
        String failure = "The request has no credentials. Send an API key or a client certificate.";

        String authorization = request.header(CredentialHeader.AUTHORIZATION);
        String apiKey = request.header(CredentialHeader.X_API_KEY);
        if (authorization != null || apiKey != null) {
            String key = apiKey == null && authorization != null ? AuthorizationHeader.key(authorization) : apiKey;
            Credential found = key == null ? null : credentials.byKeyHash(ApiKeys.hash(key));
            if (found != null) {
                return checked(found, null);
            }
            failure = key == null
                    ? "The Authorization header must be `Bearer KEY`, or Basic with the API key as the password."
                    : "The API key is not known to this cluster.";
            if (key != null && ApiKeys.hasKeyPrefix(key)) {
                return unknown(failure, isLoaded);
            }
        }

        DeviceSignature signature = DeviceSignature.of(request);
        if (signature != null && signature.isTooLong()) {
            failure = "X-Device-ID and X-Device-Timestamp may have " + DeviceSignature.HEADER_CHARS_MAX
                    + " characters each.";
        } else if (signature != null) {
            Credential found = credentials.bySignature(signature);
            if (found != null) {
                return signature.isRecent(clock.instant())
                        ? checked(found, null)
                        : new Result(
                                found,
                                null,
                                unauthenticated("X-Device-Timestamp must be an RFC 3339 time within "
                                        + DeviceSignature.SKEW_MAX.toMinutes() + " minutes of the cluster's clock."));
            }
            failure = "X-Device-Signature matches no valid signing key. Create one with `nexus key create --signing`.";
        }

        X509Certificate[] chain = request.certificates();
        if (chain != null && chain.length > 0) {
            String name = commonNames.of(chain[0]);
            Credential found = credentials.byCommonName(name);
            if (found != null) {
                return checked(found, chain);
            }
            failure = "The client certificate's common name \"" + name
                    + "\" has no role. Grant one with `nexus key create --certificate`.";
        }

        Credential network = credentials.byAddress(request.source(), clock.millis());
        if (network != null) {
            return new Result(network, null, null);
        }
        return config.authentication() == SecurityConfig.Authentication.OPTIONAL
                ? Result.ANONYMOUS
                : unknown(failure, isLoaded);
    }

    /** Returns the reason why an earlier, successful authentication no longer holds, or null if it still does. */
    @Nullable
    Problem recheck(Result earlier) {
        Credential credential = earlier.credential();
        if (credential == null) {
            return null;
        }
        Credential current = index().current(credential);
        return current == null
                ? revoked(credential)
                : checked(current, earlier.certificates()).refusal();
    }

    private Result checked(Credential credential, X509Certificate @Nullable [] chain) {
        Problem refusal = null;
        if (credential.isRevoked()) {
            refusal = revoked(credential);
        } else if (credential.expiresMillis() != 0 && credential.isExpired(clock.millis())) {
            refusal = unauthenticated("Credential " + credential.name() + " expired at "
                    + Instant.ofEpochMilli(credential.expiresMillis()) + ".");
        } else if (chain != null && !isTrusted.test(chain)) {
            refusal =
                    unauthenticated("The client certificate has expired, was revoked, or its CA is no longer trusted.");
        }
        return new Result(credential, chain, refusal);
    }

    /** A node without the meta group's rows cannot know that a credential is wrong, so the client should try another. */
    private static Result unknown(String message, boolean isLoaded) {
        return new Result(
                null,
                null,
                isLoaded
                        ? unauthenticated(message)
                        : Problem.retry(
                                Reason.NODE_STARTING,
                                Duration.ofSeconds(1),
                                "This node has not received the cluster's credentials yet. Until then, it accepts only the admin keys in its configuration."));
    }

    private static Problem revoked(Credential credential) {
        return unauthenticated("Credential " + credential.name() + " was revoked.");
    }

    private static Problem unauthenticated(String message) {
        return Problem.of(Reason.UNAUTHENTICATED, "%s", message);
    }

    private CredentialIndex index() {
        List<Credential> credentials = source.credentials();
        CredentialIndex current = index;
        if (!current.isOf(credentials)) {
            current = new CredentialIndex(credentials, config.adminKeyHashes());
            index = current;
        }
        return current;
    }
}
