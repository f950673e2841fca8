package io.nexus.server.service.access;

import static io.nexus.cluster.common.concurrent.Futures.guarded;
import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.cluster.error.Problem;
import io.nexus.crdt.Token;
import io.nexus.server.service.Idempotency;
import io.nexus.server.service.Outcomes;
import io.nexus.server.service.Requests;
import io.nexus.server.service.read.ReadPosition;
import io.nexus.server.service.read.ReplicaFreshness;
import io.nexus.statemachine.codec.CredentialCodec;
import io.nexus.statemachine.command.CredentialCommand;
import io.nexus.statemachine.command.CredentialCommand.AdminGuard;
import io.nexus.statemachine.command.CredentialCommand.CreateCredential;
import io.nexus.statemachine.command.CredentialCommand.ExpireCredential;
import io.nexus.statemachine.command.CredentialCommand.RevokeCredential;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.model.Credential;
import io.nexus.statemachine.model.CredentialRules;
import io.nexus.statemachine.model.Expiry;
import io.nexus.statemachine.model.FieldProblem;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Creates, lists, expires and revokes credentials. Changes go through the meta group, and listings use its local
 * replica. Thread-safe; never blocks. Futures fail with a {@code ProblemException}.
 */
public final class CredentialService {
    private final CredentialSource source;
    private final List<String> configuredHashes;
    private final CatalogueCalls catalogue;
    private final ReplicaFreshness replicaFreshness;
    private final ReplicationConfirmation confirmation;

    /** @param configuredHashes this node's {@code security.admin_key_hashes} */
    public CredentialService(
            CredentialSource source,
            List<String> configuredHashes,
            CatalogueCalls catalogue,
            ReplicaFreshness replicaFreshness,
            ReplicationConfirmation confirmation) {
        this.source = source;
        this.configuredHashes = List.copyOf(configuredHashes);
        this.catalogue = catalogue;
        this.replicaFreshness = replicaFreshness;
        this.confirmation = confirmation;
    }

    /**
     * The result of a change.
     *
     * @param unconfirmedNodes the names of the nodes that may not have applied it yet
     */
    public record Change(Credential credential, boolean changed, List<String> unconfirmedNodes, Token token) {}

    /** The stored credentials, oldest first, and then the configured admin keys that no stored credential overrides. */
    public record Listed(List<Credential> credentials, ReadPosition asOf, String answeredBy) {}

    /** Creates a credential. The meta group sets its times. */
    public CompletableFuture<Change> create(
            Credential credential, Expiry expiry, Idempotency idempotency, CallContext context) {
        return guarded(() -> {
            requireValid(CredentialRules.problem(credential));
            if (credential.isKey()
                    && configuredHashes.contains(credential.verifiers().get(0))) {
                throw Problem.field("key_hash", "The key is already in security.admin_key_hashes. Generate a new one.")
                        .exception();
            }
            int settings = Arrays.hashCode(CredentialCodec.encode(credential));
            return submit(
                    catalogue.call(
                            "create credential",
                            credential.name(),
                            idempotency,
                            context,
                            settings,
                            expiry.millis(),
                            expiry.isRelative()),
                    new CreateCredential(credential, expiry),
                    context);
        });
    }

    /** Sets the expiry. Without {@code force}, another admin must be usable when an admin credential expires. */
    public CompletableFuture<Change> expire(
            String name, Expiry expiry, boolean force, Idempotency idempotency, CallContext context) {
        return guarded(() -> {
            requireValid(CredentialRules.nameProblem(name));
            return submit(
                    catalogue.call(
                            "expire credential",
                            name,
                            idempotency,
                            context,
                            expiry.millis(),
                            expiry.isRelative(),
                            force),
                    new ExpireCredential(name, expiry, new AdminGuard(force, configuredHashes)),
                    context);
        });
    }

    /** Revokes a credential. Without {@code force}, the last usable admin credential is refused. */
    public CompletableFuture<Change> revoke(String name, boolean force, Idempotency idempotency, CallContext context) {
        return guarded(() -> {
            requireValid(CredentialRules.nameProblem(name));
            return submit(
                    catalogue.call("revoke credential", name, idempotency, context, force),
                    new RevokeCredential(name, new AdminGuard(force, configuredHashes)),
                    context);
        });
    }

    public CompletableFuture<Listed> list(Requests.Freshness freshness, CallContext context) {
        return replicaFreshness
                .awaitCatalogue(freshness, context.deadlineNanos())
                .thenApply(replicas -> {
                    ReadPosition asOf = replicas.position(META_SEGMENT);
                    List<Credential> all = new ArrayList<>(source.credentials());
                    Set<String> onlyConfigured = new LinkedHashSet<>(configuredHashes);
                    all.stream()
                            .filter(Credential::isKey)
                            .forEach(key -> key.verifiers().forEach(onlyConfigured::remove));
                    onlyConfigured.forEach(hash -> all.add(Credential.configuredAdmin(hash)));
                    return new Listed(all, asOf, replicas.selfId());
                });
    }

    private CompletableFuture<Change> submit(CatalogueCalls.Call call, CredentialCommand command, CallContext context) {
        return call.submit(command).thenCompose(result -> {
            Outcome.CredentialAccepted accepted = (Outcome.CredentialAccepted) Outcomes.accepted(result);
            CompletableFuture<List<String>> unconfirmed = command instanceof CreateCredential
                    ? confirmation.unconfirmedNodes(result.token(), context.deadlineNanos())
                    : confirmation.fence(result.token(), accepted.credential());
            return unconfirmed.thenApply(
                    nodes -> new Change(accepted.credential(), accepted.changed(), nodes, result.token()));
        });
    }

    private static void requireValid(@Nullable FieldProblem problem) {
        if (problem != null) {
            throw Problem.field(problem.field(), "%s", problem.message()).exception();
        }
    }
}
