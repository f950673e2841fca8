package io.nexus.cli.pki;

import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cluster.tls.CertificateAuthority;
import java.io.IOException;
import java.util.List;

/**
 * Replaces the CA in three steps, between which the operator copies the files. Every node and client thus trusts a
 * certificate before it sees it. A step may be repeated, and then completes an interrupted run.
 */
public final class AuthorityRotation {
    private final CertificateStore store;
    private final AuthorityFiles authorities;

    public AuthorityRotation(CertificateStore store) {
        this.store = store;
        this.authorities = store.authorities();
    }

    /** Creates a new CA and trusts it beside the old one. */
    public void trust() throws IOException {
        authorities.signer();
        if (!authorities.hasNext()) {
            if (authorities.hasPrevious()) {
                throw outOfOrder("A rotation is in progress, and its certificates are reissued.", "finish");
            }
            authorities.addNext();
        }
        store.publish();
    }

    /** Makes the new CA the signer, and replaces every current certificate of the old one. */
    public void reissue(int days) throws IOException {
        if (authorities.hasNext()) {
            authorities.promoteNext();
        } else if (!authorities.hasPrevious()) {
            throw outOfOrder("No rotation is in progress.", "trust");
        }
        for (IssuedCertificate certificate : notReissued()) {
            store.renew(certificate, List.of(), days);
        }
    }

    /** Stops trusting the old CA and deletes its key. */
    public void finish() throws IOException {
        if (authorities.hasNext() || !notReissued().isEmpty()) {
            throw outOfOrder("The old CA's certificates are not reissued yet.", "reissue");
        }
        boolean hasRotated = authorities.hasPrevious();
        CertificateAuthority signer = authorities.signer();
        if (!hasRotated && store.all().stream().allMatch(issued -> signer.hasIssued(issued.certificate()))) {
            throw outOfOrder("No rotation is in progress.", "trust");
        }
        authorities.dropPrevious();
        store.publish();
    }

    private List<IssuedCertificate> notReissued() throws IOException {
        CertificateAuthority signer = authorities.signer();
        return store.current().stream()
                .filter(issued -> !signer.hasIssued(issued.certificate()))
                .toList();
    }

    private static CommandException outOfOrder(String cause, String step) {
        return new CommandException(
                ExitCode.USAGE,
                cause + " Run `nexus cert rotate-ca " + step + " --dir DIR` first, with the same directory.");
    }
}
