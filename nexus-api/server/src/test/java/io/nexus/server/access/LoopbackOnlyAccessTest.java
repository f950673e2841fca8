package io.nexus.server.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cluster.error.Problem;
import io.nexus.cluster.metrics.Meters;
import io.nexus.cluster.metrics.MetricNames;
import io.nexus.server.access.TestAccess.Request;
import io.nexus.server.config.HostPort;
import io.nexus.server.config.SecurityConfig.Authentication;
import io.nexus.statemachine.model.Credential;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.model.Role;
import java.io.IOException;
import java.net.InetAddress;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The access rules of a node without security settings. */
class LoopbackOnlyAccessTest {
    private static final String LIST = "GET /api/v1/allocations";
    private static final String CREATE_KEY = "nexus.v1.CredentialService/CreateCredential";
    private static final String REMOTE = "198.51.100.7";

    private final TestAccess stored = new TestAccess();
    private final AccessControl control = control(Authentication.LOOPBACK, List.of());

    LoopbackOnlyAccessTest() throws IOException {}

    private AccessControl control(Authentication mode, List<String> allowedHosts) throws IOException {
        return stored.control(
                mode, allowedHosts, AuditLog.open(null, "n1", InstantSource.system(), new Meters(MetricNames.base())));
    }

    private static InetAddress address(String literal) throws IOException {
        return InetAddress.getAllByName(literal)[0];
    }

    private static Request request(String source, String authority) throws IOException {
        return new Request(address(source), authority, false, null);
    }

    private Reason refusal(String operation, Request request) {
        Problem refusal = control.admit(operation, request).refusal();
        return refusal == null ? null : refusal.reason();
    }

    private void grantBngRole(String network) {
        stored.put(new Credential(
                "bngs", Credential.Kind.NETWORK, List.of(network), Role.BNG, Credential.Limits.NONE, 0, 1, 0, 0));
    }

    @ParameterizedTest
    @CsvSource({
        "127.0.0.1,        localhost:9001,          false,",
        "127.0.0.1,        LOCALHOST.,              false,",
        "127.8.9.10,       198.51.100.1:9001,       false,",
        "::1,              [::1]:9001,              false,",
        "::ffff:127.0.0.1, [::ffff:127.0.0.1]:9001, false,",
        "127.0.0.1,        ,                        false,",
        "127.0.0.1,        other.example:9001,      false, PERMISSION_DENIED",
        "127.0.0.1,        localhost.other.example, false, PERMISSION_DENIED",
        "127.0.0.1,        127.0.0.1.other.example, false, PERMISSION_DENIED",
        "127.0.0.1,        localhost:9001,          true,  UNAUTHENTICATED",
        "198.51.100.7,     localhost:9001,          false, UNAUTHENTICATED",
        "::ffff:10.0.0.1,  127.0.0.1:9001,          false, UNAUTHENTICATED",
        "::127.0.0.1,      127.0.0.1:9001,          false, UNAUTHENTICATED",
        "fe80::1,          [::1]:9001,              false, UNAUTHENTICATED",
        "0.0.0.0,          localhost:9001,          false, UNAUTHENTICATED"
    })
    void callerWithoutCredential_isServedOnlyDirectlyFromLoopback(
            String source, String authority, boolean isForwarded, Reason expected) throws IOException {
        Request request = new Request(address(source), authority, isForwarded, null);
        assertThat(refusal(LIST, request)).isEqualTo(expected);
        assertThat(refusal(CREATE_KEY, request)).isEqualTo(expected);
        assertThat(control.needsNoCredential(request)).isEqualTo(expected == null);
        assertThat(refusal("GET /ready", request)).isNull();
    }

    @Test
    void listedHostName_isServedFromLoopbackOnly() throws IOException {
        AccessControl listing = control(Authentication.LOOPBACK, List.of("nexus.example"));
        assertThat(listing.admit(LIST, request("127.0.0.1", "nexus.example:9001"))
                        .refusal())
                .isNull();
        assertThat(listing.admit(LIST, request(REMOTE, "nexus.example:9001")).refusal())
                .isNotNull();
    }

    @ParameterizedTest
    @EnumSource(names = {"OFF", "OPTIONAL"})
    void openNode_servesEveryMachineUnderAnyName(Authentication mode) throws IOException {
        assertThat(control(mode, List.of())
                        .admit(CREATE_KEY, request(REMOTE, "other.example"))
                        .refusal())
                .isNull();
    }

    @Test
    void credential_admitsAnotherMachineUnderAnyName_withItsRole() throws IOException {
        grantBngRole("198.51.100.0/24");
        assertThat(refusal(LIST, request(REMOTE, "nexus.example"))).isNull();
        assertThat(refusal(CREATE_KEY, request(REMOTE, "nexus.example"))).isEqualTo(Reason.PERMISSION_DENIED);
        assertThat(refusal(LIST, request("203.0.113.7", "nexus.example"))).isEqualTo(Reason.UNAUTHENTICATED);

        String key = stored.key("noc", Role.READER, Credential.Limits.NONE);
        for (String source : List.of("203.0.113.7", "127.0.0.1")) {
            Request withKey = new Request(address(source), "nexus.example", false, key);
            assertThat(refusal(LIST, withKey)).isNull();
            assertThat(refusal(CREATE_KEY, withKey)).isEqualTo(Reason.PERMISSION_DENIED);
        }
    }

    @Test
    void networkThatContainsLoopback_admitsAProxy_butNeitherLimitsTheOperatorNorAdmitsAWebPage() throws IOException {
        grantBngRole("127.0.0.1/32");
        assertThat(refusal(LIST, new Request(address("127.0.0.1"), "localhost", true, null)))
                .isNull();
        assertThat(refusal(CREATE_KEY, request("127.0.0.1", "localhost"))).isNull();
        assertThat(refusal(LIST, new Request(address("127.0.0.1"), "other.example", true, null)))
                .isEqualTo(Reason.PERMISSION_DENIED);
    }

    @Test
    void refusal_namesBothRemedies_andIsShownToTheOperator() throws IOException {
        assertThat(control.admit(LIST, request("fe80::7%1", "nexus.example"))
                        .refusal()
                        .message())
                .contains("`nexus key create NAME --role bng --network fe80:0:0:0:0:0:0:7/128`", "NEXUS_AUTH=off");
        assertThat(refusal(LIST, request(REMOTE, "nexus.example"))).isNotNull();
        assertThat(refusal(LIST, request("127.0.0.1", "localhost"))).isNull();
        assertThat(control.recentAnonymousCall()).contains(LIST + " from " + REMOTE);
    }

    @ParameterizedTest
    @CsvSource({
        "'',        9000, 'run `nexus key create NAME --role bng --network CIDR`'",
        "0.0.0.0,   9010, 'run `nexus key create NAME --role bng --network CIDR --server 127.0.0.1:9010`'",
        "::1,       9000, 'run `nexus key create NAME --role bng --network CIDR --server [::1]:9000`'",
        "192.0.2.1, 9000, 'restart the node with NEXUS_GRPC_ADDR=:9000, so that it also listens on loopback, and run'"
    })
    void advice_fitsTheListenAddress(String host, int port, String start) {
        assertThat(new RemoteAccessAdvice(new HostPort(host, port)).grant("CIDR"))
                .startsWith(start);
    }
}
