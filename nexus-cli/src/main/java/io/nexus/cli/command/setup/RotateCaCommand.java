package io.nexus.cli.command.setup;

import io.nexus.cli.command.option.IgnoredOptions;
import io.nexus.cli.pki.AuthorityRotation;
import io.nexus.cli.pki.CertificateStore;
import io.nexus.cli.pki.IssuedCertificate;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Implements {@code nexus cert rotate-ca}, which runs one step of a rotation and prints the files to copy. */
@Command(
        name = "rotate-ca",
        description = {
            "Replace the CA without downtime, in three steps.",
            "trust creates a new CA and trusts both. reissue replaces all certificates. finish drops the old CA."
                    + " After each step, copy the files that it lists. A step can be repeated safely."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  nexus cert rotate-ca trust --dir prod",
            "  nexus cert rotate-ca reissue --dir prod",
            "  nexus cert rotate-ca finish --dir prod"
        })
final class RotateCaCommand extends DirectoryCommand {
    enum Step {
        TRUST,
        REISSUE,
        FINISH
    }

    @Parameters(paramLabel = "STEP", description = "trust, reissue or finish.")
    Step step = Step.TRUST;

    @Mixin
    ValidityOption validity = new ValidityOption();

    @Override
    void run(PrintWriter out) throws IOException {
        if (step != Step.REISSUE) {
            IgnoredOptions.warn(
                    Objects.requireNonNull(spec).commandLine(), "only the step reissue issues certificates", "--days");
        }
        CertificateStore store = CertificateStore.open(dir);
        AuthorityRotation rotation = new AuthorityRotation(store);
        switch (step) {
            case TRUST -> {
                rotation.trust();
                out.println("Step 1 of 3: ca.crt trusts the old and the new CA.");
                printTrustFiles(store, out);
                printNext("reissue", out);
            }
            case REISSUE -> {
                rotation.reissue(validity.days());
                out.println("Step 2 of 3: the new CA has signed all certificates.");
                printFiles(store, "node.crt, node.key", "client.crt, client.key", out);
                printNext("finish", out);
            }
            case FINISH -> {
                rotation.finish();
                out.println("Step 3 of 3: ca.crt trusts only the new CA, and the old CA's key is deleted.");
                printTrustFiles(store, out);
                out.println("Back up the new " + path(CertificateStore.CA_KEY_FILE) + ".");
            }
        }
    }

    private void printTrustFiles(CertificateStore store, PrintWriter out) {
        printFiles(store, "ca.crt, crl.pem", "ca.crt, crl.pem", out);
        out.println("  " + dir.resolve(CertificateStore.CA_FILE) + " and " + dir.resolve(CertificateStore.CRL_FILE)
                + " to every other client, including copies of the admin profile");
    }

    private void printFiles(CertificateStore store, String nodeFiles, String clientFiles, PrintWriter out) {
        out.println("Copy:");
        for (IssuedCertificate issued : store.current()) {
            out.println("  " + (issued.isNode() ? nodeFiles : clientFiles) + " from " + dir.resolve(issued.name())
                    + " to the " + (issued.isNode() ? "node " : "client ") + issued.name());
        }
    }

    private void printNext(String next, PrintWriter out) {
        out.println("Once every node and client has loaded its files, run:");
        out.println("  nexus cert rotate-ca " + next + " --dir " + quote(dir.toString()));
    }
}
