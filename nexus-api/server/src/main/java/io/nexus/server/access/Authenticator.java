package io.nexus.server.access;

import io.nexus.cluster.common.ApiKeys;
import io.nexus.cluster.error.Problem;
import io.nexus.server.config.SecurityConfig;
import io.nexus.server.service.access.CredentialReplica;
import io.nexus.server.service.access.CredentialReplica.State;
import io.nexus.statemachine.model.Credential;
import io.nexus.statemachine.model.Reason;
import java.security.cert.X509Certificate;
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
 * because clients and proxies may send them for other purposes.
 *
 * <p>A node without security settings admits an unidentified caller only from loopback. Thread-safe; never blocks.
 */
final class Authenticator {
    private static final String NO_CREDENTIALS =
            "The request has no credentials. Send an API key or a client certificate.";

    private final SecurityConfig config;
    private final CredentialReplica source;
    private final Predicate<X509Certificate[]> isTrusted;
    private final InstantSource clock;
    private final RemoteAccessAdvice advice;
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
            CredentialReplica source,
            Predicate<X509Certificate[]> isTrusted,
            InstantSource clock,
            RemoteAccessAdvice advice) {
        this.advice = advice;
        this.config = config;
        this.source = source;
        this.isTrusted = isTrusted;
        this.clock = clock;
        this.index = new CredentialIndex(source.credentials(), config.adminKeyHashes());
    }

    /** @param state the replica's state, which the caller has read before this call reads the credentials */
    Result authenticate(ClientRequest request, State state) {
        if (config.authentication() == SecurityConfig.Authentication.OFF) {
            return Result.ANONYMOUS;
        }
        CredentialIndex credentials = index();
        String failure = null;

        String authorization = request.header(CredentialHeader.AUTHORIZATION);
        String apiKey = request.header(CredentialHeader.X_API_KEY);
        if (authorization != null || apiKey != null) {
            String key = apiKey == null && authorization != null ? AuthorizationHeader.key(authorization) : apiKey;
            Credential found = key == null ? null : credentials.byKeyHash(ApiKeys.hash(key));
            if (found != null) {
                return checked(found, null, state);
            }
            failure = key == null
                    ? "The Authorization header must be `Bearer KEY`, or Basic with the API key as the password."
                    : "The API key is not known to this cluster.";
            if (key != null && ApiKeys.hasKeyPrefix(key)) {
                return new Result(null, null, unlessOutdated(failure, state));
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
                        ? checked(found, null, state)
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
                return checked(found, chain, state);
            }
            failure = "The client certificate's common name \"" + name
                    + "\" has no role. Grant one with `nexus key create --certificate`.";
        }

        boolean servesLoopback = config.authentication() == SecurityConfig.Authentication.LOOPBACK;
        if (servesLoopback && request.source().isLoopbackAddress()) {
            // This precedes the networks. One that contains loopback must neither take away the rights of the local
            // operator, who could then not revoke it, nor admit a web page after DNS rebinding.
            Problem foreignHost = HostNames.refusal(request.authority(), config.allowedHosts());
            if (foreignHost != null || !request.isForwarded()) {
                return new Result(null, null, foreignHost);
            }
        }

        Credential network = credentials.byAddress(request.source(), clock.millis());
        if (network != null) {
            return new Result(network, null, null);
        }
        if (config.authentication() == SecurityConfig.Authentication.OPTIONAL) {
            return Result.ANONYMOUS;
        }
        String missing = servesLoopback ? advice.refusal(request) : NO_CREDENTIALS;
        if (failure != null) {
            return new Result(null, null, unlessOutdated(servesLoopback ? failure + " " + missing : failure, state));
        }
        // The status page asks for a key when it gets 401, and must be able to do so in a cluster without a quorum.
        return new Result(
                null, null, state == State.CATCHING_UP ? unlessOutdated(missing, state) : unauthenticated(missing));
    }

    /** Returns whether this node would serve the sender every operation even without a credential. */
    boolean needsNoCredential(ClientRequest request) {
        return config.authentication().admitsEverybody()
                || (config.authentication() == SecurityConfig.Authentication.LOOPBACK
                        && request.source().isLoopbackAddress()
                        && !request.isForwarded()
                        && HostNames.refusal(request.authority(), config.allowedHosts()) == null);
    }

    /** Finds the credential that the node's configuration names for a sender, even if authentication is off. */
    Result byName(String name, State state) {
        Credential found = index().byName(name);
        return found == null
                ? new Result(null, null, unlessOutdated("Credential " + name + " does not exist.", state))
                : checked(found, null, state);
    }

    /** Returns the reason why an earlier, successful authentication no longer holds, or null if it still does. */
    @Nullable
    Problem recheck(Result earlier) {
        Credential credential = earlier.credential();
        if (credential == null) {
            return null;
        }
        State state = source.state();
        Credential current = index().current(credential);
        return current == null
                ? revoked(credential)
                : checked(current, earlier.certificates(), state).refusal();
    }

    private Result checked(Credential credential, X509Certificate @Nullable [] chain, State state) {
        Problem refusal = null;
        if (credential.isRevoked()) {
            // Only the revocation of a key is permanent.
            refusal = credential.isKey()
                    ? revoked(credential)
                    : unlessOutdated(revoked(credential).message(), state);
        } else if (credential.expiresMillis() != 0 && credential.isExpired(clock.millis())) {
            refusal = unlessOutdated(
                    "Credential " + credential.name() + " expired at "
                            + Instant.ofEpochMilli(credential.expiresMillis()) + ".",
                    state);
        } else if (chain != null && !isTrusted.test(chain)) {
            refusal =
                    unauthenticated("The client certificate has expired, was revoked, or its CA is no longer trusted.");
        }
        return new Result(credential, chain, refusal);
    }

    /** Returns a final refusal, or NODE_STARTING if a change that this node has missed may have made the sender valid. */
    private Problem unlessOutdated(String message, State state) {
        return state == State.CAUGHT_UP && source.isRecent()
                ? unauthenticated(message)
                : StartupRules.starting(
                        "This node's credentials may be outdated, so retry or use another node. " + message);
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
