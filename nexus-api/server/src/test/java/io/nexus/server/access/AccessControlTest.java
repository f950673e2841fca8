package io.nexus.server.access;

import static io.nexus.server.access.CredentialHeader.AUTHORIZATION;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.cluster.common.ApiKeys;
import io.nexus.cluster.metrics.Meters;
import io.nexus.cluster.metrics.MetricNames;
import io.nexus.cluster.tls.CertificateAuthority;
import io.nexus.server.access.AccessControl.Admission;
import io.nexus.server.config.HostPort;
import io.nexus.server.config.SecurityConfig;
import io.nexus.server.config.SecurityConfig.Authentication;
import io.nexus.server.service.access.CredentialReplica.State;
import io.nexus.server.service.access.Scope;
import io.nexus.statemachine.model.Credential;
import io.nexus.statemachine.model.Credential.Kind;
import io.nexus.statemachine.model.Credential.Limits;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.model.Role;
import java.io.IOException;
import java.net.InetAddress;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.Test;

class AccessControlTest {
    private static final String LOOKUP = "GET /lookup";
    private static final String ALLOCATE = "POST /allocate";
    private static final String STATUS = "nexus.v1.ClusterService/Status";
    private static final String DIAGNOSE = "nexus.v1.DiagnosticsService/Diagnose";

    private final TestAccess stored = new TestAccess();
    private final Meters meters = new Meters(MetricNames.base());
    private final String adminKey = ApiKeys.generate();
    private Instant now = Instant.parse("2030-01-01T00:00:00Z");
    private boolean certificatesTrusted = true;

    private AccessControl control(Authentication authentication, int rateLimit) throws IOException {
        return new AccessControl(
                new SecurityConfig(
                        null,
                        authentication,
                        List.of(ApiKeys.hash(adminKey)),
                        List.of(),
                        rateLimit,
                        Duration.ofHours(1),
                        null),
                new AccessControl.Dependencies(
                        stored,
                        limits -> Scope.ALL,
                        TestAccess.withoutPools(),
                        chain -> certificatesTrusted,
                        () -> now,
                        AuditLog.open(null, "n1", () -> now, meters),
                        meters,
                        new RemoteAccessAdvice(new HostPort("", 9000))));
    }

    private AccessControl required() throws IOException {
        return control(Authentication.REQUIRE, 0);
    }

    private static ClientRequest request(String source, Map<CredentialHeader, String> headers, X509Certificate... chain)
            throws IOException {
        InetAddress address = InetAddress.getAllByName(source)[0];
        return new ClientRequest() {
            @Override
            public String header(CredentialHeader header) {
                return headers.get(header);
            }

            @Override
            public X509Certificate[] certificates() {
                return chain;
            }

            @Override
            public String authority() {
                return "nexus.example";
            }

            @Override
            public boolean isForwarded() {
                return false;
            }

            @Override
            public InetAddress source() {
                return address;
            }
        };
    }

    private static ClientRequest from(String source) throws IOException {
        return request(source, Map.of());
    }

    private static ClientRequest authorization(String header) throws IOException {
        return request("192.0.2.1", Map.of(AUTHORIZATION, header));
    }

    private static ClientRequest bearer(String key) throws IOException {
        return authorization("Bearer " + key);
    }

    private static ClientRequest basic(String pair) throws IOException {
        return authorization("Basic " + Base64.getEncoder().encodeToString(pair.getBytes(UTF_8)));
    }

    /** Signs as a device does, with the key itself and not with its hash. */
    private static ClientRequest signed(String key, Instant time) throws Exception {
        return signed(key, "olt-7", time);
    }

    private static ClientRequest signed(String key, String device, Instant time) throws Exception {
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(key.getBytes(UTF_8), "HmacSHA256"));
        return request(
                "192.0.2.1",
                Map.of(
                        CredentialHeader.X_DEVICE_ID, device,
                        CredentialHeader.X_DEVICE_TIMESTAMP, time.toString(),
                        CredentialHeader.X_DEVICE_SIGNATURE,
                                HexFormat.of().formatHex(mac.doFinal((device + ":" + time).getBytes(UTF_8)))));
    }

    private void put(String name, Kind kind, String verifier, Role role, long expiresMillis) {
        stored.put(new Credential(name, kind, List.of(verifier), role, Limits.NONE, 0, 1, expiresMillis, 0));
    }

    /** Returns the identity of an admitted request, or the reason for its refusal. */
    private static String outcome(Admission admission) {
        if (admission.refusal() != null) {
            return admission.refusal().reason().name();
        }
        return admission.credential() == null
                ? "anonymous"
                : admission.credential().name();
    }

    @Test
    void key_isAcceptedInEveryUsualHeader() throws IOException {
        AccessControl access = required();
        String key = stored.key("radius", Role.BNG, Limits.NONE);
        for (ClientRequest request : List.of(
                bearer(key),
                authorization("bearer  " + key + " "),
                basic("anyone:" + key),
                basic(key + ":"),
                request("192.0.2.1", Map.of(CredentialHeader.X_API_KEY, key)))) {
            assertThat(outcome(access.admit(ALLOCATE, request))).isEqualTo("radius");
        }
        for (ClientRequest request : List.of(
                from("192.0.2.1"),
                authorization(key),
                authorization("Basic %%%"),
                basic(key),
                bearer(""),
                bearer(ApiKeys.hash(key)),
                authorization("Digest " + key))) {
            Admission admission = access.admit(ALLOCATE, request);
            assertThat(outcome(admission)).isEqualTo("UNAUTHENTICATED");
            assertThat(admission.refusal().message()).doesNotContain(key);
            assertThatThrownBy(admission::scope)
                    .hasMessageContaining(admission.refusal().message());
        }
    }

    @Test
    void signature_needsASigningKeyAndARecentTimestamp() throws Exception {
        AccessControl access = required();
        String plainKey = stored.key("plain", Role.BNG, Limits.NONE);
        String signingKey = ApiKeys.generate();
        put("olts", Kind.SIGNING_KEY, ApiKeys.hash(signingKey), Role.BNG, 0);
        put("others", Kind.SIGNING_KEY, ApiKeys.hash(ApiKeys.generate()), Role.BNG, 0);

        assertThat(outcome(access.admit(LOOKUP, signed(signingKey, now.minusSeconds(299)))))
                .isEqualTo("olts");
        assertThat(outcome(access.admit(LOOKUP, signed(plainKey, now)))).isEqualTo("UNAUTHENTICATED");
        assertThat(access.admit(LOOKUP, signed(signingKey, now.plusSeconds(301)))
                        .refusal()
                        .message())
                .contains("X-Device-Timestamp");
        assertThat(access.admit(LOOKUP, signed(signingKey, "x".repeat(257), now))
                        .refusal())
                .hasFieldOrPropertyWithValue(
                        "message", "X-Device-ID and X-Device-Timestamp may have 256 characters each.");
        stored.revoke("olts");
        assertThat(outcome(access.admit(LOOKUP, signed(signingKey, now)))).isEqualTo("UNAUTHENTICATED");
    }

    @Test
    void certificate_needsARoleAndMustStayTrusted() throws Exception {
        AccessControl access = required();
        X509Certificate certificate = CertificateAuthority.create("test", Duration.ofDays(1))
                .issueClient("bng-1", Duration.ofDays(1))
                .certificate();
        ClientRequest request = request("192.0.2.1", Map.of(), certificate);
        assertThat(access.admit(LOOKUP, request).refusal().message()).contains("\"bng-1\" has no role");

        put("edge", Kind.CERTIFICATE, "bng-1", Role.BNG, 0);
        Admission admitted = access.admit(LOOKUP, request);
        assertThat(outcome(admitted)).isEqualTo("edge");
        certificatesTrusted = false;
        assertThat(outcome(admitted.next(LOOKUP))).isEqualTo("UNAUTHENTICATED");
    }

    @Test
    void network_grantsTheRoleOfTheLongestValidPrefix() throws IOException {
        AccessControl access = required();
        put("noc", Kind.NETWORK, "10.0.0.0/8", Role.MONITOR, 0);
        put("bngs", Kind.NETWORK, "10.1.0.0/24", Role.BNG, 0);
        put("bngs6", Kind.NETWORK, "2001:db8::/64", Role.BNG, 0);

        assertThat(outcome(access.admit(LOOKUP, from("10.1.0.9")))).isEqualTo("bngs");
        assertThat(outcome(access.admit(LOOKUP, from("::ffff:10.1.0.9")))).isEqualTo("bngs");
        assertThat(outcome(access.admit(LOOKUP, from("2001:db8::9")))).isEqualTo("bngs6");
        assertThat(outcome(access.admit(LOOKUP, from("10.1.1.9")))).isEqualTo("PERMISSION_DENIED");
        assertThat(outcome(access.admit(LOOKUP, from("11.1.0.9")))).isEqualTo("UNAUTHENTICATED");
        assertThat(outcome(access.admit(
                        LOOKUP, request("10.1.0.9", Map.of(AUTHORIZATION, "Bearer " + ApiKeys.generate())))))
                .as("a wrong key does not fall back to the network")
                .isEqualTo("UNAUTHENTICATED");
        stored.revoke("bngs");
        assertThat(outcome(access.admit("GET /metrics", from("10.1.0.9")))).isEqualTo("noc");
    }

    @Test
    void expiryAndRevocation_reachAnOpenStream() throws IOException {
        AccessControl access = required();
        String key = ApiKeys.generate();
        put("temporary", Kind.API_KEY, ApiKeys.hash(key), Role.READER, now.toEpochMilli() + 1_000);
        Admission expiring = access.admit("nexus.v1.StreamService/Calls", bearer(key));
        Admission revocable =
                access.admit("nexus.v1.StreamService/Calls", bearer(stored.key("bng", Role.BNG, Limits.NONE)));
        assertThat(outcome(expiring.next(LOOKUP))).isEqualTo("temporary");
        assertThat(outcome(expiring.next(ALLOCATE))).isEqualTo("PERMISSION_DENIED");
        assertThat(revocable.recheck()).isNull();

        now = now.plusSeconds(1);
        stored.revoke("bng");
        assertThat(expiring.recheck().message()).contains("expired at 2030-01-01T00:00:01Z");
        assertThat(revocable.recheck().message()).contains("revoked");
    }

    @Test
    void configuredAdminKey_getsOnlyTheStatusOfAnEmptyNode_andCanBeRevoked() throws IOException {
        AccessControl access = required();
        stored.state = State.EMPTY;
        assertThat(served(access, adminKey))
                .contains(STATUS, DIAGNOSE)
                .allMatch(operation -> operation.matches(
                        ".*(Reflection|openapi|[sS]tatus|[hH]ashring|Diagnose|nodes|activity|whoami).*"));
        Admission admin = access.admit(STATUS, bearer(adminKey));
        assertThat(outcome(admin)).startsWith("config-");
        assertThat(outcome(access.admit(LOOKUP, bearer(ApiKeys.generate())))).isEqualTo("NODE_STARTING");

        stored.put(new Credential(
                outcome(admin), Kind.API_KEY, List.of(ApiKeys.hash(adminKey)), Role.ADMIN, Limits.NONE, 0, 5, 0, 5));
        assertThat(outcome(access.admit(LOOKUP, bearer(adminKey)))).isEqualTo("UNAUTHENTICATED");
        assertThat(admin.recheck()).isNotNull();
    }

    @Test
    void credentialsThatArriveDuringARequest_doNotMakeAValidKeyUnknown() throws IOException {
        AccessControl access = required();
        String key = ApiKeys.generate();
        stored.state = State.CATCHING_UP;
        stored.changeDuringNextRequest(() -> {
            stored.put(new Credential(
                    "bng", Kind.API_KEY, List.of(ApiKeys.hash(key)), Role.ADMIN, Limits.NONE, 0, 1, 0, 0));
            stored.state = State.CAUGHT_UP;
        });

        assertThat(outcome(access.admit(LOOKUP, bearer(key)))).isEqualTo("NODE_STARTING");
        assertThat(outcome(access.admit(LOOKUP, bearer(key)))).isEqualTo("bng");
    }

    @Test
    void nodeThatIsCatchingUp_admitsNoCredential_andCallsNoneUnknown() throws IOException {
        AccessControl access = required();
        stored.state = State.CATCHING_UP;
        for (String key : List.of(adminKey, stored.key("old", Role.ADMIN, Limits.NONE), ApiKeys.generate())) {
            assertThat(served(access, key)).isEmpty();
        }
        assertThat(outcome(access.admit(LOOKUP, from("192.0.2.9")))).isEqualTo("NODE_STARTING");
    }

    @Test
    void restartedNodeWithoutAQuorum_servesReadsAndRecovery_butNoOtherWrite() throws IOException {
        AccessControl access = required();
        stored.state = State.OUTDATED;
        String recover = "nexus.v1.RecoveryService/Recover";
        assertThat(served(access, adminKey))
                .contains(LOOKUP, STATUS, DIAGNOSE, recover, "nexus.v1.BackupService/ReadSegment")
                .filteredOn(operation ->
                        !operation.matches("GET .*|.*/(Get|List|Lookup|Search|Read|Describe|Stream|Watch).*"))
                .allMatch(operation ->
                        operation.matches(".*(Reflection|Status|Diagnose|Recover|Audit|verify|History|Calls).*"));
        Admission stream = access.admit("nexus.v1.StreamService/Calls", bearer(adminKey));
        assertThat(outcome(stream.next(LOOKUP))).startsWith("config-");
        assertThat(outcome(stream.next(ALLOCATE))).isEqualTo("NODE_STARTING");
        assertThat(outcome(access.admit(STATUS, from("192.0.2.9")))).isEqualTo("UNAUTHENTICATED");
    }

    @Test
    void nodeThatIsCutOff_refusesFinallyOnlyWhatNoLaterChangeCanUndo() throws IOException {
        AccessControl access = required();
        String valid = stored.key("valid", Role.BNG, Limits.NONE);
        String revoked = stored.key("revoked", Role.BNG, Limits.NONE);
        stored.revoke("revoked");
        String expired = ApiKeys.generate();
        stored.put(new Credential(
                "expired", Kind.API_KEY, List.of(ApiKeys.hash(expired)), Role.BNG, Limits.NONE, 0, 1, 2, 0));
        stored.recent = false;

        assertThat(outcome(access.admit(LOOKUP, bearer(valid)))).isEqualTo("valid");
        assertThat(outcome(access.admit(LOOKUP, bearer(revoked)))).isEqualTo("UNAUTHENTICATED");
        assertThat(outcome(access.admit(LOOKUP, bearer(expired)))).isEqualTo("NODE_STARTING");
        assertThat(outcome(access.admit(LOOKUP, bearer(ApiKeys.generate())))).isEqualTo("NODE_STARTING");
    }

    /** Returns the operations that admit the key, without the public ones. All others must answer NODE_STARTING. */
    private static List<String> served(AccessControl access, String key) throws IOException {
        List<String> served = new ArrayList<>();
        for (String operation : AccessRules.all().keySet()) {
            Admission admission = access.admit(operation, bearer(key));
            if (admission.refusal() != null) {
                assertThat(outcome(admission)).as(operation).isEqualTo("NODE_STARTING");
            } else if (AccessRules.of(operation).permission() != Permission.PUBLIC) {
                served.add(operation);
            }
        }
        return served;
    }

    @Test
    void optionalAuthentication_permitsAndReportsCallsWithoutAKey() throws IOException {
        AccessControl access = control(Authentication.OPTIONAL, 0);
        assertThat(outcome(access.admit(ALLOCATE, bearer(stored.key("noc", Role.MONITOR, Limits.NONE)))))
                .isEqualTo("PERMISSION_DENIED");
        assertThat(outcome(access.admit(ALLOCATE, bearer(ApiKeys.generate())))).isEqualTo("UNAUTHENTICATED");
        assertThat(outcome(access.admit("GET /health", from("192.0.2.9")))).isEqualTo("anonymous");
        assertThat(access.recentAnonymousCall()).isEmpty();

        assertThat(outcome(access.admit(ALLOCATE, basic("proxy:password")))).isEqualTo("anonymous");
        assertThat(access.recentAnonymousCall()).contains("POST /allocate from 192.0.2.1");
        assertThat(meters.counter(MetricNames.ANONYMOUS_REQUESTS).getCount()).isEqualTo(1);
    }

    @Test
    void withoutAuthentication_credentialsAreIgnored() throws IOException {
        assertThat(outcome(control(Authentication.OFF, 0).admit(ALLOCATE, bearer(ApiKeys.generate()))))
                .isEqualTo("anonymous");
    }

    @Test
    void rateLimit_holdsPerIdentity_andSparesProbes() throws IOException {
        AccessControl access = control(Authentication.REQUIRE, 1);
        ClientRequest noisy = bearer(stored.key("noisy", Role.BNG, Limits.NONE));
        Admission admission = access.admit(LOOKUP, noisy);
        for (int i = 0; i < 100 && admission.refusal() == null; i++) {
            admission = access.admit(LOOKUP, noisy);
        }
        assertThat(admission.refusal().reason()).isEqualTo(Reason.RATE_LIMITED);
        assertThat(admission.refusal().retryAfter()).isBetween(Duration.ofNanos(1), Duration.ofSeconds(1));
        assertThat(access.admit("GET /health", noisy).refusal()).isNull();
        assertThat(outcome(access.admit(LOOKUP, bearer(stored.key("quiet", Role.BNG, Limits.NONE)))))
                .isEqualTo("quiet");
    }

    @Test
    void tokenBucket_allowsOneSecondsBurst_thenTheRate() {
        AtomicLong nanos = new AtomicLong(Long.MAX_VALUE - 5); // the clock may wrap
        RateLimiter limiter = new RateLimiter(nanos::get);
        for (int i = 0; i < 10; i++) {
            assertThat(limiter.acquire("a", 10)).isZero();
        }
        assertThat(limiter.acquire("a", 10)).isEqualTo(100_000_000);
        nanos.addAndGet(100_000_000);
        assertThat(limiter.acquire("a", 10)).isZero();
        assertThat(limiter.acquire("a", 10)).isPositive();
    }

    @Test
    void operationWithoutARule_isNeverAdmitted() {
        assertThatThrownBy(() -> required().admit("GET /new", bearer(adminKey))).hasMessageContaining("no access rule");
    }
}
