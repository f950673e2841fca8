package io.nexus.server.access;

import io.nexus.cluster.error.Problem;
import io.nexus.cluster.metrics.Meters;
import io.nexus.cluster.metrics.MetricNames;
import io.nexus.cluster.raft.Author;
import io.nexus.server.config.SecurityConfig;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.access.CallContextFactory;
import io.nexus.server.service.access.CredentialReplica;
import io.nexus.server.service.access.Scope;
import io.nexus.statemachine.model.Credential;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.model.Role;
import java.net.InetAddress;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a client may call an operation, for every transport. It authenticates the request, applies the
 * operation's rule from {@link AccessRules}, and charges the identity's rate limit. Thread-safe; never blocks.
 */
public final class AccessControl {
    private static final String ANONYMOUS = "anonymous";
    private static final Duration ANONYMOUS_CALL_SHOWN = Duration.ofMinutes(10);

    private final SecurityConfig config;
    private final Dependencies dependencies;
    private final Authenticator authenticator;
    private final RateLimiter rateLimiter = new RateLimiter(System::nanoTime);
    private volatile @Nullable AnonymousCall lastAnonymousCall;
    private volatile Shutoff shutoff = operation -> null;

    /** Takes a node out of service, whatever the caller's credential. It must not block. */
    @FunctionalInterface
    public interface Shutoff {
        /** Returns the error for a call of the operation, or null if the node serves it. */
        @Nullable
        Problem refusal(String operation);
    }

    /**
     * The parts of the node that access control uses.
     *
     * @param isTrusted tells whether a client's certificate chain, which a handshake verified, is still valid
     * @param clock the cluster's time, for expiry
     */
    public record Dependencies(
            CredentialReplica credentials,
            Function<Credential.Limits, Scope> scopes,
            CallContextFactory contexts,
            Predicate<X509Certificate[]> isTrusted,
            InstantSource clock,
            AuditLog auditLog,
            Meters meters,
            RemoteAccessAdvice advice) {}

    private record AnonymousCall(String operation, InetAddress source, long atNanos) {}

    public AccessControl(SecurityConfig config, Dependencies dependencies) {
        this.config = config;
        this.dependencies = dependencies;
        this.authenticator = new Authenticator(
                config,
                dependencies.credentials(),
                dependencies.isTrusted(),
                dependencies.clock(),
                dependencies.advice());
    }

    /** Sets the check that precedes authentication, and that ends open streams. Public operations are exempt. */
    public void shutOffBy(Shutoff check) {
        shutoff = check;
    }

    public SecurityConfig config() {
        return config;
    }

    /** Returns whether the sender may see everything without a credential, so that a probe may give it details. */
    public boolean needsNoCredential(ClientRequest request) {
        return authenticator.needsNoCredential(request);
    }

    /** Judges one request. The caller must call {@link Admission#finish}, whether or not it was admitted. */
    public Admission admit(String operation, ClientRequest request) {
        AccessRule rule = AccessRules.of(operation);
        if (rule.permission() == Permission.PUBLIC) {
            return new Admission(operation, rule, request.source(), Authenticator.Result.ANONYMOUS, null);
        }
        Problem outOfService = shutoff.refusal(operation);
        if (outOfService != null) {
            return refuse(operation, request, outOfService);
        }
        // In the other order, an old list of credentials could pass for one that has caught up.
        CredentialReplica.State state = dependencies.credentials().state();
        Authenticator.Result identity = authenticator.authenticate(request, state);
        return judge(operation, rule, request.source(), state, identity, identity.refusal());
    }

    /**
     * Judges a request whose sender the transport has authenticated itself, as by a RADIUS secret. The caller must call
     * {@link Admission#finish}.
     *
     * @param credentialName the credential that the configuration gives the sender; empty for no limits
     */
    public Admission admitAs(String credentialName, String operation, InetAddress source) {
        AccessRule rule = AccessRules.of(operation);
        Problem outOfService = shutoff.refusal(operation);
        if (outOfService != null || credentialName.isEmpty()) {
            return new Admission(operation, rule, source, Authenticator.Result.ANONYMOUS, outOfService);
        }
        CredentialReplica.State state = dependencies.credentials().state();
        Authenticator.Result identity = authenticator.byName(credentialName, state);
        return judge(operation, rule, source, state, identity, identity.refusal());
    }

    /**
     * Returns the scope that {@link #admitAs} would apply, or null if the credential does not exist. It admits nothing, so
     * it neither charges a rate limit nor writes to the audit log.
     */
    public @Nullable Scope scopeOf(String credentialName) {
        if (credentialName.isEmpty()) {
            return Scope.ALL;
        }
        Credential credential = authenticator
                .byName(credentialName, dependencies.credentials().state())
                .credential();
        return credential == null ? null : dependencies.scopes().apply(credential.limits());
    }

    /**
     * Returns a context in which a transport may read the local replica for a request that {@link #admitAs} judges, or null
     * if it may not. The credential must permit the operation. Like any lookup, the read may use the credentials of the
     * node's last run. It charges no rate limit and writes nothing to the audit log.
     */
    public @Nullable CallContext readContextAs(String credentialName, String operation, InetAddress source) {
        AccessRule rule = AccessRules.of(operation);
        CredentialReplica.State state = dependencies.credentials().state();
        Authenticator.Result identity =
                credentialName.isEmpty() ? Authenticator.Result.ANONYMOUS : authenticator.byName(credentialName, state);
        Credential credential = identity.credential();
        boolean mayRead = credential == null
                || ((state == CredentialReplica.State.CAUGHT_UP || state == CredentialReplica.State.OUTDATED)
                        && endedElsewhere(credential) == null
                        && authorize(operation, rule, credential) == null);
        return mayRead && identity.refusal() == null && shutoff.refusal(operation) == null
                ? new Admission(operation, rule, source, identity, null).context(System.nanoTime())
                : null;
    }

    /** Refuses a request for a reason that only its transport knows, so that the audit log records it. */
    public Admission refuse(String operation, ClientRequest request, Problem refusal) {
        return new Admission(
                operation, AccessRules.of(operation), request.source(), Authenticator.Result.ANONYMOUS, refusal);
    }

    private Admission judge(
            String operation,
            AccessRule rule,
            InetAddress source,
            CredentialReplica.State state,
            Authenticator.Result identity,
            @Nullable Problem unauthenticated) {
        Credential credential = identity.credential();
        Problem refusal = unauthenticated;
        if (refusal == null) {
            refusal = endedElsewhere(credential);
        }
        if (refusal == null && credential != null) {
            refusal = StartupRules.refusal(state, operation, rule);
        }
        if (refusal == null && credential != null) {
            refusal = authorize(operation, rule, credential);
        }
        if (refusal == null) {
            refusal = chargeRateLimit(credential, source);
        }
        if (refusal == null
                && credential == null
                && config.authentication() == SecurityConfig.Authentication.OPTIONAL) {
            dependencies.meters().counter(MetricNames.ANONYMOUS_REQUESTS).inc();
            lastAnonymousCall = new AnonymousCall(operation, source, System.nanoTime());
        } else if (unauthenticated != null
                && unauthenticated.reason() == Reason.UNAUTHENTICATED
                && credential == null
                && config.authentication() == SecurityConfig.Authentication.LOOPBACK) {
            lastAnonymousCall = new AnonymousCall(operation, source, System.nanoTime());
        }
        return new Admission(operation, rule, source, identity, refusal);
    }

    private @Nullable Problem endedElsewhere(@Nullable Credential credential) {
        return credential != null && dependencies.contexts().hasEndedElsewhere(credential)
                ? Problem.of(Reason.UNAUTHENTICATED, "Credential %s was revoked or has expired.", credential.name())
                : null;
    }

    private static @Nullable Problem authorize(String operation, AccessRule rule, Credential credential) {
        if (!rule.roles().contains(credential.role())) {
            return Problem.of(
                    Reason.PERMISSION_DENIED,
                    "Credential %s has the role %s, but %s needs %s.",
                    credential.name(),
                    credential.role().text(),
                    operation,
                    rule.roles().stream().map(Role::text).collect(Collectors.joining(" or ")));
        }
        if (rule.permission() == Permission.ALLOCATE
                && !rule.checksGateway()
                && !credential.limits().gateway().isEmpty()) {
            return Problem.of(
                    Reason.PERMISSION_DENIED,
                    "Credential %s is bound to one gateway_id, but %s can act for any BNG.",
                    credential.name(),
                    operation);
        }
        if (!rule.appliesScope() && !credential.limits().isUnlimited()) {
            return Problem.of(
                    Reason.PERMISSION_DENIED,
                    "Credential %s has a limited scope, but %s needs an unlimited credential.",
                    credential.name(),
                    operation);
        }
        return null;
    }

    /** An anonymous sender is limited by its address. */
    private @Nullable Problem chargeRateLimit(@Nullable Credential credential, InetAddress source) {
        int perSecond = credential != null && credential.rateLimit() > 0 ? credential.rateLimit() : config.rateLimit();
        if (perSecond == 0) {
            return null;
        }
        String identity = credential == null ? "Address " + source.getHostAddress() : "Credential " + credential.name();
        long waitNanos = rateLimiter.acquire(identity, perSecond);
        return waitNanos == 0
                ? null
                : Problem.retry(
                        Reason.RATE_LIMITED,
                        Duration.ofNanos(waitNanos),
                        "%s exceeded its limit of %d requests per second on this node.",
                        identity,
                        perSecond);
    }

    /**
     * Describes the latest call without a credential, if it is recent: one that {@code security.auth: optional} has
     * permitted, or one that a node without security settings has refused.
     */
    public Optional<String> recentAnonymousCall() {
        return Optional.ofNullable(lastAnonymousCall)
                .filter(call -> System.nanoTime() - call.atNanos() < ANONYMOUS_CALL_SHOWN.toNanos())
                .map(call -> call.operation() + " from " + call.source().getHostAddress());
    }

    /** The decision about one request. Immutable. */
    public final class Admission {
        private final String operation;
        private final AccessRule rule;
        private final InetAddress source;
        private final Authenticator.Result identity;
        private final @Nullable Problem refusal;

        private Admission(
                String operation,
                AccessRule rule,
                InetAddress source,
                Authenticator.Result identity,
                @Nullable Problem refusal) {
            this.operation = operation;
            this.rule = rule;
            this.source = source;
            this.identity = identity;
            this.refusal = refusal;
        }

        /** Returns the error to send, or null if the request may proceed. */
        public @Nullable Problem refusal() {
            return refusal;
        }

        /** Returns the pools that the request may touch. Throws the refusal if there is one. */
        public Scope scope() {
            if (refusal != null) {
                throw refusal.exception();
            }
            Credential credential = identity.credential();
            return credential == null
                    ? Scope.ALL
                    : dependencies.scopes().apply(credential.limits()).among(dependencies.credentials());
        }

        /** Returns the context in which the services run the request. Throws the refusal if there is one. */
        public CallContext context(long deadlineNanos) {
            Credential credential = identity.credential();
            Author author = credential == null
                    ? Author.NONE
                    : new Author(Author.idOf(credential), needsAdmin() || rule.permission() == Permission.PROVISION);
            Role role = credential == null ? null : credential.role();
            return dependencies.contexts().create(scope(), author, role, deadlineNanos);
        }

        public InetAddress source() {
            return source;
        }

        /** Returns the sender's credential, or null if it is anonymous. */
        public @Nullable Credential credential() {
            return identity.credential();
        }

        /**
         * Returns the error that must end a long-lived response because its credential has lapsed or the node is out of
         * service, or null.
         */
        public @Nullable Problem recheck() {
            Problem outOfService = rule.permission() == Permission.PUBLIC ? null : shutoff.refusal(operation);
            Problem lapse = outOfService != null ? outOfService : authenticator.recheck(identity);
            return lapse != null ? lapse : endedElsewhere(identity.credential());
        }

        /** Judges a further operation of the same sender: one call on an admitted stream. */
        public Admission next(String nextOperation) {
            CredentialReplica.State state = dependencies.credentials().state();
            return judge(nextOperation, AccessRules.of(nextOperation), source, state, identity, recheck());
        }

        /** Returns whether only the role {@code admin} may call the operation. */
        public boolean needsAdmin() {
            return rule.permission() == Permission.ADMINISTER;
        }

        /** Returns false if {@link #finish} will record nothing unless the credential lapses during the response. */
        public boolean mayBeAudited() {
            Credential credential = identity.credential();
            return dependencies.auditLog().isEnabled()
                    && (rule.audited()
                            || refusal != null
                            || (credential != null && !credential.limits().equals(Credential.Limits.NONE)));
        }

        /**
         * Records the result in the audit log if the operation is audited or was refused.
         *
         * @param result {@code OK}, or the error reason
         * @param details supplies the request's identifying fields; see {@link AuditDetails}
         */
        public void finish(String result, Supplier<Map<String, String>> details) {
            if (!dependencies.auditLog().isEnabled()) {
                return;
            }
            boolean isUnauthenticated = result.equals(Reason.UNAUTHENTICATED.name());
            boolean isRefused = refusal != null || isUnauthenticated || result.equals(Reason.PERMISSION_DENIED.name());
            if (isRefused || rule.audited()) {
                Credential credential = identity.credential();
                // Anyone can call a public operation, so its failures must not be able to flood the log.
                boolean isFloodable =
                        isRefused || (rule.permission() == Permission.PUBLIC && !result.equals(AuditEvent.OK));
                AuditLog.Category category = !isFloodable
                        ? AuditLog.Category.OPERATION
                        : credential == null || identity.refusal() != null
                                ? AuditLog.Category.ANONYMOUS_REFUSAL
                                : AuditLog.Category.REFUSAL;
                // Long request fields would let a sender without a valid credential rotate its file within minutes.
                boolean omitsDetails = isFloodable && (credential == null || isUnauthenticated);
                dependencies
                        .auditLog()
                        .record(
                                category,
                                () -> new AuditEvent(
                                        credential == null ? ANONYMOUS : credential.name(),
                                        credential == null
                                                ? ""
                                                : credential.role().text(),
                                        source.getHostAddress(),
                                        operation,
                                        result,
                                        refusal == null ? "" : refusal.message(),
                                        omitsDetails ? Map.of() : details.get()));
            }
        }
    }
}
