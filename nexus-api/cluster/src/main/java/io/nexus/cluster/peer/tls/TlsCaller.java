package io.nexus.cluster.peer.tls;

import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * The client of one inbound TLS connection. Its checks use the current CAs, CRLs and members, so they can fail on a
 * connection that passed them earlier. Thread-safe.
 */
public final class TlsCaller {
    private final PeerTls tls;
    private final X509Certificate[] chain;
    private final @Nullable NodeCertificate certificate;
    private volatile @Nullable Approval approval;

    private record Approval(String nodeId, Members members) {}

    public TlsCaller(PeerTls tls, SSLSession session) {
        this.tls = tls;
        this.chain = chain(session);
        this.certificate = chain.length == 0 ? null : new NodeCertificate(chain[0]);
    }

    /** Returns the caller's certificate, or null if it presented none. */
    public @Nullable NodeCertificate certificate() {
        return certificate;
    }

    public String subject() {
        return certificate == null ? "" : certificate.subject();
    }

    /** Returns why the caller has no trusted node certificate now, or null if it has one. */
    public @Nullable String trustProblem() {
        if (certificate == null) {
            return "the caller presented no certificate";
        }
        return tls.isStillTrusted(chain)
                ? null
                : certificate + " is expired, revoked, or not a node certificate of a CA in security.tls_ca";
    }

    /** Returns why the caller may not act as this member, or null if it may. Repeating it costs one hash lookup. */
    public @Nullable String refusal(String nodeId) {
        String problem = trustProblem();
        if (problem != null || certificate == null) {
            return problem;
        }
        Members members = tls.members();
        Approval last = approval;
        if (last != null && last.members.isSameAs(members) && last.nodeId.equals(nodeId)) {
            return null;
        }
        String refusal = members.refusal(certificate, nodeId);
        if (refusal == null) {
            approval = new Approval(nodeId, members);
        }
        return refusal;
    }

    private static X509Certificate[] chain(SSLSession session) {
        try {
            Certificate[] presented = session.getPeerCertificates();
            return Arrays.copyOf(presented, presented.length, X509Certificate[].class);
        } catch (SSLPeerUnverifiedException e) {
            return new X509Certificate[0];
        }
    }
}
