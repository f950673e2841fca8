package io.nexus.cluster.peer.tls;

import io.nexus.cluster.tls.NodeTls;
import io.nexus.cluster.tls.TlsSettings.PeerMode;
import java.security.cert.X509Certificate;
import java.util.function.Supplier;
import javax.net.ssl.X509ExtendedKeyManager;

/** Combines this node's certificates with the current membership, for the peer and Raft ports. Thread-safe. */
public final class PeerTls {
    /** Both ends are Nexus nodes, so no older version is needed. */
    public static final String PROTOCOL = "TLSv1.3";

    private final NodeTls certificates;
    private final RefusalLog refusals;
    private volatile Supplier<Members> members;

    public PeerTls(NodeTls certificates, RefusalLog refusals, Supplier<Members> members) {
        this.certificates = certificates;
        this.refusals = refusals;
        this.members = members;
    }

    /** Replaces the source of the membership, once the node follows the meta group. The source must not block. */
    public void follow(Supplier<Members> source) {
        members = source;
    }

    public Members members() {
        return members.get();
    }

    public NodeTls certificates() {
        return certificates;
    }

    public RefusalLog refusals() {
        return refusals;
    }

    public boolean acceptsPlaintext() {
        return certificates.settings().peerMode() != PeerMode.REQUIRE;
    }

    public boolean dialsTls() {
        return certificates.settings().peerMode() != PeerMode.ACCEPT;
    }

    /** Returns the certificate that this node presents now. */
    public X509Certificate ownCertificate() {
        X509ExtendedKeyManager keys = certificates.peerKeyManager();
        return keys.getCertificateChain(keys.chooseEngineClientAlias(new String[0], null, null))[0];
    }

    boolean isStillTrusted(X509Certificate[] chain) {
        return certificates.isStillTrusted(chain, true);
    }

    /** Returns a verifier that accepts only the given member. */
    public ServerVerifier verifyMember(String nodeId, String address) {
        return new ServerVerifier(
                this,
                certificates.peerTrustManager(),
                address,
                server -> members().refusal(server, nodeId));
    }

    /** Returns a verifier that accepts the member with this peer address, or any node if the address is unknown. */
    public ServerVerifier verifyAddress(String address) {
        return new ServerVerifier(this, certificates.peerTrustManager(), address, server -> {
            Members current = members();
            return current.byPeerAddress(address)
                    .map(node -> current.refusal(server, node.nodeId()))
                    .orElse(null);
        });
    }

    /** Returns a verifier that accepts any node certificate that is valid for the host. */
    public ServerVerifier verifyHost(String address) {
        return new ServerVerifier(this, certificates.peerTrustManager(), address, server -> null);
    }
}
