package io.nexus.cluster.tls;

import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Date;
import java.util.List;
import org.bouncycastle.asn1.DERUTF8String;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.CRLNumber;
import org.bouncycastle.asn1.x509.CRLReason;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.SubjectKeyIdentifier;
import org.bouncycastle.cert.X509v2CRLBuilder;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CRLConverter;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509CertificateHolder;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v2CRLBuilder;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.ContentSigner;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.IPAddress;
import org.jspecify.annotations.Nullable;

/**
 * Issues node certificates, client certificates and revocation lists that follow RFC 5280. Bouncy Castle encodes them,
 * and the JDK generates the P-256 keys and signs. A node never loads this class.
 */
public final class CertificateAuthority {
    /** The prefix of the URI subject alternative name that binds a certificate to a member's name. */
    public static final String NODE_URI_PREFIX = "nexus:node:";

    /** Certificates and revocation lists are backdated, so that a verifier with a slow clock accepts them. */
    private static final Duration BACKDATING = Duration.ofHours(1);

    private static final int COMMON_NAME_LENGTH_MAX = 64;
    private static final int SERIAL_BITS = 127;
    private static final SecureRandom RANDOM = new SecureRandom();

    private final CertifiedKey authority;

    /** The period in which a certificate is valid. */
    public record Validity(Instant notBefore, Instant notAfter) {
        /** Returns the period from an hour ago that has the given length. */
        public static Validity of(Duration length) {
            Instant now = Instant.now();
            Instant start = now.minus(BACKDATING);
            // Apple's verifiers limit the whole period, so a long period includes the backdating.
            return new Validity(start, (length.toDays() > 1 ? start : now).plus(length));
        }
    }

    private CertificateAuthority(CertifiedKey authority) {
        this.authority = authority;
    }

    /** Creates a self-signed root. Roots that are trusted at the same time need different names. */
    public static CertificateAuthority create(String name, Duration validity) {
        return create(name, Validity.of(validity));
    }

    public static CertificateAuthority create(String name, Validity validity) {
        try {
            KeyPair keys = generateKeys();
            X509v3CertificateBuilder builder = builder(subject(name), name, keys.getPublic(), validity)
                    .addExtension(Extension.basicConstraints, true, new BasicConstraints(true))
                    .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign));
            return new CertificateAuthority(new CertifiedKey(sign(builder, keys.getPrivate()), keys.getPrivate()));
        } catch (GeneralSecurityException | IOException | OperatorCreationException e) {
            throw new IllegalStateException("Cannot create the certificate authority " + name + ".", e);
        }
    }

    /**
     * Returns the authority with the given certificate and RSA or EC key.
     *
     * @throws IllegalArgumentException if the certificate is not a CA certificate, or the key belongs to another one
     */
    public static CertificateAuthority of(X509Certificate certificate, PrivateKey key) {
        if (certificate.getBasicConstraints() < 0) {
            throw new IllegalArgumentException("The certificate is not a CA certificate.");
        }
        CertificateAuthority authority = new CertificateAuthority(new CertifiedKey(certificate, key));
        try {
            authority.crl(List.of()).verify(certificate.getPublicKey());
        } catch (GeneralSecurityException | IllegalStateException e) {
            throw new IllegalArgumentException("The key does not belong to the CA certificate.", e);
        }
        return authority;
    }

    public X509Certificate certificate() {
        return authority.certificate();
    }

    /** Returns the authority's own certificate and key. */
    public CertifiedKey certifiedKey() {
        return authority;
    }

    /**
     * Issues a certificate for serverAuth and clientAuth that names a member.
     *
     * @param hosts the DNS names and IP addresses, without brackets, at which others reach the node
     */
    public CertifiedKey issueNode(String name, Collection<String> hosts, Duration validity) {
        return issueNode(name, hosts, Validity.of(validity));
    }

    public CertifiedKey issueNode(String name, Collection<String> hosts, Validity validity) {
        return issueServer(name, NODE_URI_PREFIX + name, hosts, validity);
    }

    /** Issues a node certificate without a member's name. It identifies the members that advertise its hosts. */
    public CertifiedKey issueHost(String commonName, Collection<String> hosts, Validity validity) {
        return issueServer(commonName, null, hosts, validity);
    }

    /** Issues a certificate for clientAuth only. */
    public CertifiedKey issueClient(String commonName, Duration validity) {
        return issueClient(commonName, Validity.of(validity));
    }

    public CertifiedKey issueClient(String commonName, Validity validity) {
        return issue(commonName, List.of(), validity, KeyPurposeId.id_kp_clientAuth);
    }

    /** Returns a revocation list. It is current until the authority expires, so that nobody has to refresh it. */
    public X509CRL crl(Collection<BigInteger> revokedSerials) {
        Instant now = Instant.now();
        Date issued = Date.from(now.minus(BACKDATING));
        try {
            X509v2CRLBuilder builder = new JcaX509v2CRLBuilder(certificate(), issued)
                    .setNextUpdate(certificate().getNotAfter())
                    .addExtension(Extension.authorityKeyIdentifier, false, keyIdentifier())
                    .addExtension(Extension.cRLNumber, false, new CRLNumber(BigInteger.valueOf(now.toEpochMilli())));
            revokedSerials.forEach(serial -> builder.addCRLEntry(serial, issued, CRLReason.unspecified));
            return new JcaX509CRLConverter().getCRL(builder.build(signer(authority.key())));
        } catch (GeneralSecurityException | IOException | OperatorCreationException e) {
            throw new IllegalStateException("Cannot sign a revocation list.", e);
        }
    }

    /** Returns true if this authority signed the certificate. */
    public boolean hasIssued(X509Certificate certificate) {
        try {
            certificate.verify(certificate().getPublicKey());
            return true;
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    private CertifiedKey issueServer(String name, @Nullable String uri, Collection<String> hosts, Validity validity) {
        List<GeneralName> names = new ArrayList<>();
        if (uri != null) {
            names.add(new GeneralName(GeneralName.uniformResourceIdentifier, uri));
        }
        for (String host : hosts) {
            names.add(new GeneralName(IPAddress.isValid(host) ? GeneralName.iPAddress : GeneralName.dNSName, host));
        }
        return issue(
                name.substring(0, Math.min(name.length(), COMMON_NAME_LENGTH_MAX)),
                names.stream().distinct().toList(),
                validity,
                KeyPurposeId.id_kp_serverAuth,
                KeyPurposeId.id_kp_clientAuth);
    }

    private CertifiedKey issue(String commonName, List<GeneralName> names, Validity validity, KeyPurposeId... usages) {
        try {
            KeyPair keys = generateKeys();
            X500Name issuer = new JcaX509CertificateHolder(certificate()).getSubject();
            X509v3CertificateBuilder builder = builder(issuer, commonName, keys.getPublic(), validity)
                    .addExtension(Extension.authorityKeyIdentifier, false, keyIdentifier())
                    .addExtension(Extension.basicConstraints, true, new BasicConstraints(false))
                    .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature))
                    .addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(usages));
            if (!names.isEmpty()) {
                builder.addExtension(
                        Extension.subjectAlternativeName, false, new GeneralNames(names.toArray(GeneralName[]::new)));
            }
            return new CertifiedKey(sign(builder, authority.key()), keys.getPrivate());
        } catch (GeneralSecurityException | IOException | OperatorCreationException e) {
            throw new IllegalStateException("Cannot issue a certificate for " + commonName + ".", e);
        }
    }

    /** Repeats the identifier in the authority's certificate, because other tools derive it in other ways. */
    private AuthorityKeyIdentifier keyIdentifier() throws GeneralSecurityException {
        SubjectKeyIdentifier own =
                SubjectKeyIdentifier.fromExtensions(new JcaX509CertificateHolder(certificate()).getExtensions());
        return own != null
                ? new AuthorityKeyIdentifier(own.getKeyIdentifier())
                : new JcaX509ExtensionUtils()
                        .createAuthorityKeyIdentifier(certificate().getPublicKey());
    }

    private static X509v3CertificateBuilder builder(
            X500Name issuer, String commonName, PublicKey key, Validity validity)
            throws GeneralSecurityException, IOException {
        return new JcaX509v3CertificateBuilder(
                        issuer,
                        new BigInteger(SERIAL_BITS, RANDOM).setBit(SERIAL_BITS - 1),
                        Date.from(validity.notBefore()),
                        Date.from(validity.notAfter()),
                        subject(commonName),
                        key)
                .addExtension(
                        Extension.subjectKeyIdentifier,
                        false,
                        new JcaX509ExtensionUtils().createSubjectKeyIdentifier(key));
    }

    private static X500Name subject(String commonName) {
        return new X500NameBuilder()
                .addRDN(BCStyle.CN, new DERUTF8String(commonName))
                .build();
    }

    private static KeyPair generateKeys() throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"), RANDOM);
        return generator.generateKeyPair();
    }

    private static X509Certificate sign(X509v3CertificateBuilder builder, PrivateKey key)
            throws GeneralSecurityException, OperatorCreationException {
        return new JcaX509CertificateConverter().getCertificate(builder.build(signer(key)));
    }

    private static ContentSigner signer(PrivateKey key) throws OperatorCreationException {
        return new JcaContentSignerBuilder(key.getAlgorithm().equals("RSA") ? "SHA256withRSA" : "SHA256withECDSA")
                .build(key);
    }
}
