package io.nexus.cli.pki;

import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.profile.Profile;
import io.nexus.cluster.common.Remedy;
import io.nexus.cluster.tls.CertificateAuthority;
import io.nexus.cluster.tls.CertificateAuthority.Validity;
import io.nexus.cluster.tls.CertifiedKey;
import io.nexus.cluster.tls.PemFiles;
import io.nexus.cluster.tls.PemWriter;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509CRL;
import java.security.cert.X509CRLEntry;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Issues and revokes the certificates of one cluster's directory. Each node and client has a subdirectory with its
 * current files. {@code issued/} keeps every certificate, so that a replaced one can still be revoked. Not thread-safe.
 */
public final class CertificateStore {
    public static final String CA_FILE = AuthorityFiles.TRUSTED;
    public static final String CA_KEY_FILE = AuthorityFiles.KEY;
    public static final String CRL_FILE = Profile.CRL_FILE_NAME;
    public static final String ADMIN = "admin";
    public static final String ISSUED = "issued";
    /** The longest validity that Apple's verifiers accept for a server certificate. */
    public static final int DEFAULT_DAYS = 825;

    private static final Pattern ISSUED_FILE = Pattern.compile("(.+)\\.([0-9]{1,9})\\.crt");

    private final Path dir;
    private final AuthorityFiles authorities;
    private final List<IssuedCertificate> issued = new ArrayList<>();
    /** Every authority's list has all of these, so that a revocation outlives a rotation of the CA. */
    private final Set<BigInteger> revoked = new TreeSet<>();

    private CertificateStore(Path dir) {
        this.dir = dir;
        this.authorities = new AuthorityFiles(dir);
    }

    /** Reads the directory, which need not exist. */
    static CertificateStore read(Path dir) throws IOException {
        CertificateStore store = new CertificateStore(dir);
        if (Files.isDirectory(dir.resolve(ISSUED))) {
            store.readIssued();
            store.readRevoked();
        }
        return store;
    }

    /** Reads a directory that {@code nexus init} has written. */
    public static CertificateStore open(Path dir) throws IOException {
        CertificateStore store = read(dir);
        if (store.issued.isEmpty()) {
            throw new CommandException(
                    ExitCode.USAGE, dir + " has no certificates. Give the directory that `nexus init` wrote as --dir.");
        }
        return store;
    }

    private void readIssued() throws IOException {
        try (Stream<Path> files = Files.list(dir.resolve(ISSUED))) {
            for (Path file : files.toList()) {
                Matcher name = ISSUED_FILE.matcher(file.getFileName().toString());
                if (name.matches()) {
                    X509Certificate certificate = PemFiles.certificates(file).get(0);
                    issued.add(
                            new IssuedCertificate(name.group(1), Integer.parseInt(name.group(2)), file, certificate));
                }
            }
        }
    }

    private void readRevoked() throws IOException {
        if (!Files.exists(dir.resolve(CRL_FILE))) {
            throw new CommandException(
                    ExitCode.USAGE, dir.resolve(CRL_FILE) + " is missing. Copy it back from a node's directory.");
        }
        for (X509CRL crl : PemFiles.crls(dir.resolve(CRL_FILE))) {
            Set<? extends X509CRLEntry> entries = crl.getRevokedCertificates();
            if (entries != null) {
                entries.forEach(entry -> revoked.add(entry.getSerialNumber()));
            }
        }
    }

    /** Creates the CA unless the directory has one, and an empty revocation list. */
    void initialize() throws IOException {
        Files.createDirectories(dir);
        if (!authorities.exist()) {
            authorities.create();
        }
        writeCrl();
    }

    public Path dir() {
        return dir;
    }

    AuthorityFiles authorities() {
        return authorities;
    }

    public List<X509Certificate> trusted() throws IOException {
        return authorities.trusted();
    }

    /** Returns every certificate, ordered by name and age. */
    public List<IssuedCertificate> all() {
        return issued.stream()
                .sorted(Comparator.comparing(IssuedCertificate::name).thenComparingInt(IssuedCertificate::number))
                .toList();
    }

    /** Returns the newest certificate of each name. */
    public Map<String, IssuedCertificate> newest() {
        Map<String, IssuedCertificate> newest = new TreeMap<>();
        all().forEach(certificate -> newest.put(certificate.name(), certificate));
        return newest;
    }

    /** Returns the newest certificate of each name, unless it is revoked. */
    public List<IssuedCertificate> current() {
        return newest().values().stream()
                .filter(certificate -> !isRevoked(certificate))
                .toList();
    }

    public boolean isRevoked(IssuedCertificate certificate) {
        return revoked.contains(certificate.certificate().getSerialNumber());
    }

    /** Returns true if an authority in {@code ca.crt} signed the certificate. */
    public boolean isTrusted(X509Certificate certificate) throws IOException {
        return trusted().stream().anyMatch(authority -> isSignedBy(certificate, authority));
    }

    private static boolean isSignedBy(X509Certificate certificate, X509Certificate authority) {
        try {
            certificate.verify(authority.getPublicKey());
            return true;
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    /** Throws if the name of a new node or client is in use, in any letter case, or its directory has files. */
    void requireUnused(String name) throws IOException {
        for (String other : newest().keySet()) {
            if (other.equalsIgnoreCase(name)) {
                throw new CommandException(
                        ExitCode.USAGE,
                        "The name " + other + " already has a certificate. Choose another name, or replace the"
                                + " certificate with `"
                                + Remedy.nexus("cert renew")
                                        .operand(other)
                                        .option("--dir", dir)
                                        .text() + "`.");
            }
        }
        Path path = dir.resolve(name);
        if (Files.exists(path) && !isEmptyDirectory(path)) {
            throw new CommandException(
                    ExitCode.USAGE, path + " already exists, and would be overwritten. Move it away.");
        }
    }

    private static boolean isEmptyDirectory(Path path) throws IOException {
        if (!Files.isDirectory(path)) {
            return false;
        }
        try (Stream<Path> files = Files.list(path)) {
            return files.findAny().isEmpty();
        }
    }

    /**
     * Writes {@code NAME/node.crt} and {@code NAME/node.key}.
     *
     * @param hasPeerId false if the certificate identifies the member by its host
     */
    IssuedCertificate issueNode(String name, boolean hasPeerId, List<String> hosts, int days) throws IOException {
        CertificateAuthority signer = authorities.signer();
        Validity validity = validity(signer, days);
        return save(
                name,
                true,
                hasPeerId ? signer.issueNode(name, hosts, validity) : signer.issueHost(name, hosts, validity));
    }

    /** Writes {@code NAME/client.crt} and {@code NAME/client.key}. */
    IssuedCertificate issueClient(String name, int days) throws IOException {
        CertificateAuthority signer = authorities.signer();
        return save(name, false, signer.issueClient(name, validity(signer, days)));
    }

    /**
     * Replaces a certificate and its key. The old certificate stays valid.
     *
     * @param addedHosts further names for a node certificate
     */
    public IssuedCertificate renew(IssuedCertificate old, List<String> addedHosts, int days) throws IOException {
        List<String> hosts = Stream.concat(
                        old.hosts().stream(), addedHosts.stream().map(Names::requireAlternativeName))
                .toList();
        return old.isNode() ? issueNode(old.name(), old.namesMember(), hosts, days) : issueClient(old.name(), days);
    }

    /** Returns a period that ends no later than the signer's. */
    private Validity validity(CertificateAuthority signer, int days) {
        Instant end = signer.certificate().getNotAfter().toInstant();
        if (end.isBefore(Instant.now())) {
            throw new CommandException(
                    ExitCode.USAGE,
                    "The CA expired at " + end + ". Start to replace it with `"
                            + Remedy.nexus("cert rotate-ca trust")
                                    .option("--dir", dir)
                                    .text() + "`.");
        }
        Validity validity = Validity.of(Duration.ofDays(days));
        return validity.notAfter().isAfter(end) ? new Validity(validity.notBefore(), end) : validity;
    }

    /** Records the certificate last, so that a repeated command redoes an interrupted one. */
    private IssuedCertificate save(String name, boolean isNode, CertifiedKey issuedKey) throws IOException {
        String kind = isNode ? "node" : "client";
        Path home = copyTrustFiles(name);
        issuedKey.write(home.resolve(kind + ".crt"), home.resolve(kind + ".key"));
        IssuedCertificate previous = newest().get(name);
        int number = previous == null ? 1 : previous.number() + 1;
        Path file = Files.createDirectories(dir.resolve(ISSUED)).resolve(name + "." + number + ".crt");
        PemWriter.writeCertificates(file, List.of(issuedKey.certificate()));
        IssuedCertificate saved = new IssuedCertificate(name, number, file, issuedKey.certificate());
        issued.add(saved);
        return saved;
    }

    /** Adds the certificates to the revocation list of the directory and of every subdirectory. */
    public void revoke(Collection<X509Certificate> certificates) throws IOException {
        certificates.forEach(certificate -> revoked.add(certificate.getSerialNumber()));
        publish();
    }

    /** Signs the revocation lists, and updates them and {@code ca.crt} in every subdirectory. */
    void publish() throws IOException {
        writeCrl();
        copyTrustFiles(ADMIN);
        for (IssuedCertificate certificate : newest().values()) {
            if (!isRevoked(certificate) || Files.isDirectory(dir.resolve(certificate.name()))) {
                copyTrustFiles(certificate.name());
            }
        }
    }

    private void writeCrl() throws IOException {
        PemWriter.writeCrls(
                dir.resolve(CRL_FILE),
                authorities.all().stream()
                        .map(authority -> authority.crl(revoked))
                        .toList());
    }

    /** Creates a subdirectory with {@code ca.crt} and the revocation lists. Returns its path. */
    Path copyTrustFiles(String name) throws IOException {
        Path home = Files.createDirectories(dir.resolve(name));
        PemWriter.writeCertificates(home.resolve(CA_FILE), trusted());
        PemWriter.writeCrls(home.resolve(CRL_FILE), PemFiles.crls(dir.resolve(CRL_FILE)));
        return home;
    }
}
