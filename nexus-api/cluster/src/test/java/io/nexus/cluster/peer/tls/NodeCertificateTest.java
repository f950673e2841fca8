package io.nexus.cluster.peer.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cluster.tls.CertificateAuthority;
import io.nexus.cluster.tls.CertificateAuthority.Validity;
import io.nexus.statemachine.model.NodeEntry;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class NodeCertificateTest {
    private static final Duration DAY = Duration.ofDays(1);
    private static final CertificateAuthority CA = CertificateAuthority.create("test", DAY);

    @Test
    void aNamedCertificateIdentifiesOnlyItsNameOnAnyHost() {
        NodeCertificate certificate = named("n1", "a.example");

        assertThat(certificate.identifies(node("n1", "b.example"))).isTrue();
        assertThat(certificate.identifies(node("N1", "a.example"))).isFalse();
        assertThat(certificate.identityProblem(node("n2", "a.example")))
                .isEqualTo("the certificate CN=n1 is for node n1, not for node n2");
    }

    @Test
    void anUnnamedCertificateIdentifiesTheMembersOnItsHosts() {
        NodeCertificate certificate = unnamed("A.example", "10.0.0.1", "2001:db8::1");

        assertThat(certificate.identifies(node("x", "a.example"))).isTrue();
        assertThat(certificate.identifies(node("x", "10.0.0.1"))).isTrue();
        assertThat(certificate.identifies(node("x", "[2001:db8:0:0:0:0:0:1]"))).isTrue();
        assertThat(certificate.identifies(node("x", "10.0.0.10"))).isFalse();
        assertThat(certificate.identifies(node("x", "b.a.example"))).isFalse();
    }

    @Test
    void theCommonNameIdentifiesNobody() {
        assertThat(unnamed("a.example").identifies(node("common", "common"))).isFalse();
    }

    @Test
    void aWildcardCoversOneLabelAndNoIpAddress() {
        NodeCertificate certificate = unnamed("*.example", "*.0.0.1");

        assertThat(certificate.covers("a.example:9002")).isTrue();
        assertThat(List.of("example:9002", ".example:9002", "b.a.example:9002", "10.0.0.1:9002", ""))
                .noneMatch(certificate::covers);
    }

    @Test
    void aClientCertificateIdentifiesNobody() {
        NodeCertificate certificate =
                new NodeCertificate(CA.issueClient("n1", DAY).certificate());

        assertThat(certificate.identityProblem(node("n1", "n1"))).contains("is not a node certificate");
    }

    @Test
    void aNodeNeedsItsPeerAndRaftHostsInTheCertificate() {
        NodeEntry node = new NodeEntry("id", "n1", "a.example:9002", "b.example:9003", "", "");

        assertThat(named("n1", "a.example").servingProblem(node)).endsWith("is not valid for the host b.example");
        assertThat(named("n1", "b.example").servingProblem(node)).endsWith("is not valid for the host a.example");
        assertThat(named("n1", "a.example", "b.example").servingProblem(node)).isNull();
    }

    private static NodeCertificate named(String name, String... hosts) {
        return new NodeCertificate(CA.issueNode(name, List.of(hosts), DAY).certificate());
    }

    private static NodeCertificate unnamed(String... hosts) {
        return new NodeCertificate(
                CA.issueHost("common", List.of(hosts), Validity.of(DAY)).certificate());
    }

    private static NodeEntry node(String name, String host) {
        return new NodeEntry("id", name, host + ":9002", host + ":9003", "", "");
    }
}
