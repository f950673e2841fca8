package io.nexus.cluster.raft;

import io.nexus.cluster.error.Problem;
import io.nexus.statemachine.model.Credential;
import io.nexus.statemachine.model.Reason;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The credential for which a command is submitted. It travels with the command, so that the leader can refuse a
 * credential that has ended, whichever node admitted the call. It never enters the log.
 *
 * @param credentialId see {@link #idOf}; 0 for an anonymous caller and for the node's own commands
 * @param isAdministrative whether the call needs the role {@code provisioner} or {@code admin}
 */
public record Author(long credentialId, boolean isAdministrative) {
    public static final Author NONE = new Author(0, false);

    private static final long FNV_OFFSET_BASIS = 0xcbf29ce484222325L;
    private static final long FNV_PRIME = 0x100000001b3L;

    /**
     * Returns the id of a credential, which is never 0. Nodes exchange it, so it must not change. A key is identified by
     * its hash, because a configured admin key is stored only when it is revoked. A common name or a network can be
     * granted again, and then has another id.
     */
    public static long idOf(Credential credential) {
        String identity = credential.isKey()
                ? credential.verifiers().get(0)
                : credential.name() + " " + credential.createdMillis();
        long hash = FNV_OFFSET_BASIS;
        for (int i = 0; i < identity.length(); i++) {
            hash = (hash ^ identity.charAt(i)) * FNV_PRIME;
        }
        return hash | 1;
    }

    /**
     * Returns the error for a result of a {@link Check}.
     *
     * @param checker the node that checked, as the subject of a sentence
     */
    public static Problem problem(SubmitFailure failure, String checker) {
        return failure == SubmitFailure.CREDENTIAL_ENDED
                ? Problem.of(Reason.UNAUTHENTICATED, "The request's credential was revoked or has expired.")
                : Problem.retry(
                        Reason.NO_LEADER,
                        Duration.ofSeconds(1),
                        "%s has had no recent contact with the meta group's leader, so it cannot tell whether the"
                                + " credential was revoked. Nothing was changed. Retry, and run `nexus status`; see"
                                + " security.revocation_window.",
                        checker);
    }

    /** Decides on the leader, just before the append, whether a command's author may write. Must not block. */
    @FunctionalInterface
    public interface Check {
        /** Returns null, {@link SubmitFailure#CREDENTIAL_ENDED} or {@link SubmitFailure#CREDENTIAL_UNCONFIRMED}. */
        @Nullable
        SubmitFailure failure(Author author, int segment);
    }
}
