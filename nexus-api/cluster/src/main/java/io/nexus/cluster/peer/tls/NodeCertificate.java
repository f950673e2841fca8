package io.nexus.cluster.peer.tls;

import io.grpc.netty.shaded.io.netty.util.NetUtil;
import io.nexus.cluster.tls.CertificateAuthority;
import io.nexus.cluster.tls.Certificates;
import io.nexus.statemachine.model.NodeEntry;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Decides which members a certificate identifies. It does not verify the chain. Immutable.
 *
 * <p>Only a certificate that lists both serverAuth and clientAuth identifies a member. If it has URI subject
 * alternative names of the form {@code nexus:node:NAME}, it identifies the members with those names. Otherwise it
 * identifies every member whose advertised host it covers. The common name never counts.
 */
public final class NodeCertificate {
    /** The tags of GeneralName in RFC 5280. */
    private static final int DNS_NAME = 2;

    private static final int URI = 6;
    private static final int IP_ADDRESS = 7;

    private final X509Certificate certificate;
    private final boolean hasNodeUsages;
    private final List<String> names;
    private final List<String> dnsNames;
    private final List<String> ipAddresses;

    public NodeCertificate(X509Certificate certificate) {
        String prefix = CertificateAuthority.NODE_URI_PREFIX;
        this.certificate = certificate;
        this.hasNodeUsages = Certificates.isNodeCertificate(certificate);
        this.names = alternativeNames(certificate, URI).stream()
                .filter(uri -> uri.regionMatches(true, 0, prefix, 0, prefix.length()))
                .map(uri -> uri.substring(prefix.length()))
                .toList();
        this.dnsNames = alternativeNames(certificate, DNS_NAME).stream()
                .map(name -> name.toLowerCase(Locale.ROOT))
                .toList();
        this.ipAddresses = alternativeNames(certificate, IP_ADDRESS);
    }

    public boolean identifies(NodeEntry member) {
        return hasNodeUsages && (names.isEmpty() ? covers(member.peerAddr()) : names.contains(member.name()));
    }

    /** Returns whether the certificate is valid for the host of a {@code host:port} address, as in RFC 9525. */
    public boolean covers(String address) {
        String host = host(address);
        byte[] ip = NetUtil.createByteArrayFromIpAddressString(host);
        if (ip != null) {
            return ipAddresses.stream()
                    .anyMatch(listed -> Arrays.equals(ip, NetUtil.createByteArrayFromIpAddressString(listed)));
        }
        int firstDot = host.indexOf('.');
        return dnsNames.contains(host) || (firstDot > 0 && dnsNames.contains("*" + host.substring(firstDot)));
    }

    /** Returns why the certificate does not identify the member, or null if it does. */
    public @Nullable String identityProblem(NodeEntry member) {
        if (identifies(member)) {
            return null;
        }
        if (!hasNodeUsages) {
            return this + " is not a node certificate, which lists both serverAuth and clientAuth";
        }
        return names.isEmpty()
                ? hostProblem(member.peerAddr())
                : this + " is for node " + String.join(" or ", names) + ", not for node " + member.name();
    }

    /** Returns why the certificate is not valid for the host of the address, or null if it is. */
    public @Nullable String hostProblem(String address) {
        return covers(address) ? null : this + " is not valid for the host " + host(address);
    }

    /** Returns why a node could not run with this certificate, which its peers also check against the dialed hosts. */
    public @Nullable String servingProblem(NodeEntry node) {
        String problem = identityProblem(node);
        problem = problem == null ? hostProblem(node.peerAddr()) : problem;
        return problem == null ? hostProblem(node.raftAddr()) : problem;
    }

    public String subject() {
        return certificate.getSubjectX500Principal().getName();
    }

    @Override
    public String toString() {
        return Certificates.describe(certificate);
    }

    private static String host(String address) {
        int colon = address.lastIndexOf(':');
        String host = (colon < 0 ? address : address.substring(0, colon)).toLowerCase(Locale.ROOT);
        return host.startsWith("[") && host.endsWith("]") ? host.substring(1, host.length() - 1) : host;
    }

    private static List<String> alternativeNames(X509Certificate certificate, int tag) {
        Collection<List<?>> all;
        try {
            all = certificate.getSubjectAlternativeNames();
        } catch (CertificateParsingException e) {
            return List.of();
        }
        List<String> values = new ArrayList<>();
        for (List<?> name : all == null ? List.<List<?>>of() : all) {
            if (name.get(0).equals(tag) && name.get(1) instanceof String value) {
                values.add(value);
            }
        }
        return values;
    }
}
