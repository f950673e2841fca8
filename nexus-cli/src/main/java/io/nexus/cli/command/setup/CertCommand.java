package io.nexus.cli.command.setup;

import io.nexus.cli.command.option.IgnoredOptions;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.common.Plurals;
import io.nexus.cli.output.Colors;
import io.nexus.cli.output.Table;
import io.nexus.cli.pki.CertificateStore;
import io.nexus.cli.pki.ClusterDirectory;
import io.nexus.cli.pki.IssuedCertificate;
import io.nexus.cli.profile.Profile;
import io.nexus.cluster.tls.Certificates;
import io.nexus.cluster.tls.PemFiles;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code nexus cert}, which manages the certificates in a directory that {@code nexus init} wrote. */
@Command(
        name = "cert",
        description = {
            "Issue, renew and revoke certificates.",
            "These commands change the directory that `nexus init` wrote, and contact no node. A node reloads the"
                    + " files that you copy to it without a restart."
        },
        subcommands = {
            CertCommand.ListCertificates.class,
            CertCommand.Client.class,
            CertCommand.Renew.class,
            CertCommand.Revoke.class,
            RotateCaCommand.class
        },
        footerHeading = "%nExamples:%n",
        footer = {"  nexus cert list --dir prod", "  nexus cert renew --dir prod"})
public final class CertCommand {
    private static CommandException unknownName(String name, CertificateStore store) {
        return new CommandException(
                ExitCode.NOT_FOUND,
                store.dir() + " has no certificate for " + name + ". Its names are "
                        + String.join(", ", store.newest().keySet()) + ".");
    }

    @Command(
            name = "list",
            description = {
                "List the certificates with their hosts and expiry.",
                "A replaced certificate stays valid until it expires or is revoked."
            },
            footerHeading = "%nExamples:%n",
            footer = {"  nexus cert list --dir prod"})
    static final class ListCertificates extends DirectoryCommand {
        @Override
        void run(PrintWriter out) throws IOException {
            CertificateStore store = CertificateStore.open(dir);
            Table table = new Table("NAME", "KIND", "STATE", "EXPIRES", "FILE", "HOSTS");
            for (X509Certificate authority : store.trusted()) {
                Instant expiry = authority.getNotAfter().toInstant();
                table.row(
                        authority.getSubjectX500Principal().getName().replaceFirst("^CN=", ""),
                        "ca",
                        expiry.isBefore(Instant.now()) ? "expired" : "trusted",
                        expiry,
                        CertificateStore.CA_FILE,
                        "");
            }
            for (IssuedCertificate issued : store.all()) {
                if (store.isTrusted(issued.certificate())) {
                    table.row(
                            issued.name(),
                            issued.isNode() ? "node" : "client",
                            state(issued, store),
                            issued.expiry(),
                            dir.relativize(issued.file()),
                            String.join(",", issued.hosts()));
                }
            }
            table.print(out, Colors.detect());
        }

        private static String state(IssuedCertificate issued, CertificateStore store) {
            if (store.isRevoked(issued)) {
                return "revoked";
            }
            if (issued.expiry().isBefore(Instant.now())) {
                return "expired";
            }
            return issued.equals(store.newest().get(issued.name())) ? "current" : "replaced";
        }
    }

    @Command(
            name = "client",
            description = {
                "Issue a client certificate and a CLI profile.",
                "The certificate has no permissions until `nexus key create` gives its name a role."
            },
            footerHeading = "%nExamples:%n",
            footer = {"  nexus cert client bng-1 --dir prod"})
    static final class Client extends DirectoryCommand {
        @Parameters(paramLabel = "NAME", description = "The client's name, which becomes the common name.")
        String name = "";

        @Mixin
        ValidityOption validity = new ValidityOption();

        @Override
        void run(PrintWriter out) throws IOException {
            CertificateStore.open(dir);
            IssuedCertificate issued = new ClusterDirectory(dir).addClient(name, validity.days());
            out.println("Wrote client.crt, client.key, ca.crt and " + Profile.FILE_NAME + " to " + dir.resolve(name)
                    + ". The certificate expires at " + issued.expiry() + ".");
            out.println();
            out.println("Give it a role (monitor, reader, bng, listing, provisioner or admin):");
            out.println("  nexus key create " + name + " --certificate --role reader --profile "
                    + path(CertificateStore.ADMIN + "/" + Profile.FILE_NAME));
            out.println();
            out.println("Copy the directory to the client, or try it here:");
            out.println("  nexus pool list --profile " + path(name + "/" + Profile.FILE_NAME));
        }
    }

    @Command(
            name = "renew",
            description = {
                "Replace certificates and their keys.",
                "A new certificate has the names and hosts of the old one, which stays valid."
            },
            footerHeading = "%nExamples:%n",
            footer = {"  nexus cert renew --dir prod", "  nexus cert renew n2 --dir prod --san n2.example.org"})
    static final class Renew extends DirectoryCommand {
        @Parameters(paramLabel = "NAME", description = "Nodes and clients. Default: all that are not revoked.")
        List<String> names = new ArrayList<>();

        @Option(names = "--san", paramLabel = "HOST", description = "A name or address to add to node certificates.")
        List<String> addedHosts = new ArrayList<>();

        @Mixin
        ValidityOption validity = new ValidityOption();

        @Override
        void run(PrintWriter out) throws IOException {
            CertificateStore store = CertificateStore.open(dir);
            List<IssuedCertificate> chosen = names.isEmpty()
                    ? store.current()
                    : names.stream().distinct().map(name -> newest(name, store)).toList();
            if (chosen.isEmpty()) {
                throw new CommandException(ExitCode.USAGE, "All certificates are revoked. Name those to reissue.");
            }
            if (!addedHosts.isEmpty() && chosen.stream().noneMatch(IssuedCertificate::isNode)) {
                IgnoredOptions.warn(
                        Objects.requireNonNull(spec).commandLine(), "only client certificates are selected", "--san");
            }
            for (IssuedCertificate old : chosen) {
                IssuedCertificate renewed = store.renew(old, addedHosts, validity.days());
                out.println("Renewed " + old.name() + " until " + renewed.expiry() + ". Copy "
                        + dir.resolve(old.name()).resolve(old.isNode() ? "node.crt" : "client.crt")
                        + (old.isNode() ? " and node.key to the node." : " and client.key to the client."));
            }
            out.println("Nodes reload the files without a restart. The old certificates stay valid; if a key has"
                    + " leaked, revoke its file from `nexus cert list`.");
        }

        private static IssuedCertificate newest(String name, CertificateStore store) {
            IssuedCertificate newest = store.newest().get(name);
            if (newest == null) {
                throw unknownName(name, store);
            }
            return newest;
        }
    }

    @Command(
            name = "revoke",
            description = {
                "Add certificates to the revocation list.",
                "A revocation cannot be undone. To keep a node or client in service, renew its certificate and copy"
                        + " it first, and then revoke the file of the old one."
            },
            footerHeading = "%nExamples:%n",
            footer = {"  nexus cert revoke bng-1 --dir prod", "  nexus cert revoke prod/issued/n2.1.crt --dir prod"})
    static final class Revoke extends DirectoryCommand {
        @Parameters(
                paramLabel = "NAME|FILE",
                description = "A node or client, for all its certificates, or the PEM file of one certificate.")
        String target = "";

        @Override
        void run(PrintWriter out) throws IOException {
            CertificateStore store = CertificateStore.open(dir);
            List<X509Certificate> certificates = store.all().stream()
                    .filter(issued -> issued.name().equals(target))
                    .map(IssuedCertificate::certificate)
                    .toList();
            if (certificates.isEmpty()) {
                certificates = List.of(readFile(store));
            }
            store.revoke(certificates);
            out.println("Revoked " + Plurals.count(certificates.size(), "certificate") + ". Copy "
                    + dir.resolve(CertificateStore.CRL_FILE) + " to every node, which reloads it without a restart.");
            if (certificates.stream().anyMatch(Certificates::isNodeCertificate)) {
                out.println(
                        "Copy it to every client too, beside its profile. Until then, the client trusts the revoked node.");
            }
        }

        /** The file may be relative to the working directory or, as in the list, to the cluster's directory. */
        private X509Certificate readFile(CertificateStore store) throws IOException {
            Path file = Files.isRegularFile(Path.of(target)) ? Path.of(target) : dir.resolve(target);
            if (!Files.isRegularFile(file)) {
                throw unknownName(target, store);
            }
            X509Certificate certificate = PemFiles.certificates(file).get(0);
            if (certificate.getBasicConstraints() >= 0) {
                throw new CommandException(
                        ExitCode.USAGE, file + " is a CA certificate. Replace a CA with `nexus cert rotate-ca`.");
            }
            if (!store.isTrusted(certificate)) {
                throw new CommandException(
                        ExitCode.USAGE, "No CA in " + dir.resolve(CertificateStore.CA_FILE) + " issued " + file + ".");
            }
            return certificate;
        }
    }
}
