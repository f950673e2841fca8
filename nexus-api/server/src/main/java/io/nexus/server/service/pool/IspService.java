package io.nexus.server.service.pool;

import static io.nexus.cluster.common.concurrent.Futures.guarded;
import static io.nexus.server.service.pool.ProvisioningGuard.ANY_REVISION;
import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.cluster.error.Problem;
import io.nexus.cluster.raft.CommandResult;
import io.nexus.cluster.raft.CommandRouter;
import io.nexus.crdt.Token;
import io.nexus.server.service.Idempotency;
import io.nexus.server.service.Outcomes;
import io.nexus.server.service.RequestValidator;
import io.nexus.server.service.Requests;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.access.CatalogueCalls;
import io.nexus.server.service.access.Scope;
import io.nexus.server.service.directory.CatalogueDirectory;
import io.nexus.server.service.read.IdPage;
import io.nexus.server.service.read.ReadPosition;
import io.nexus.server.service.read.ReplicaFreshness;
import io.nexus.server.service.read.ReplicaRole;
import io.nexus.statemachine.codec.CommandCodec;
import io.nexus.statemachine.command.CatalogueCommand.FindIsp;
import io.nexus.statemachine.command.CatalogueCommand.MergeIsp;
import io.nexus.statemachine.command.CatalogueCommand.PutIsp;
import io.nexus.statemachine.command.CatalogueCommand.RemoveIsp;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.model.FieldProblem;
import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.IspEntry;
import io.nexus.statemachine.model.IspRules;
import io.nexus.statemachine.model.IspSpec;
import io.nexus.statemachine.model.LoginPolicy;
import io.nexus.statemachine.model.Parsed;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.model.TypedAddresses;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes ISP configurations. Writes go through the meta group, and reads use the local replica of the
 * catalogue. Only the leader of the meta group reports that an ISP does not exist. Thread-safe; never blocks. Futures
 * fail with a {@code ProblemException}.
 */
public final class IspService {

    private final CatalogueDirectory directory;
    private final ReplicaFreshness replicaFreshness;
    private final CommandRouter router;
    private final CatalogueCalls catalogue;
    private final ProvisioningGuard guard;

    public IspService(CatalogueDirectory directory, ReplicaFreshness replicaFreshness, CommandRouter router) {
        this.directory = directory;
        this.replicaFreshness = replicaFreshness;
        this.router = router;
        this.catalogue = new CatalogueCalls(router);
        this.guard = new ProvisioningGuard(replicaFreshness);
    }

    /**
     * An unvalidated ISP configuration.
     *
     * @param secondLine {@code allow}, {@code reject} or {@code takeover}; empty keeps the stored policy
     * @param partialLogin {@code reject} or {@code admit}; empty keeps the stored policy
     */
    public record Request(
            String id,
            String name,
            String realm,
            List<String> pools,
            List<String> dns,
            Map<String, String> radiusAttributes,
            String secondLine,
            String partialLogin) {}

    /**
     * The result of a write.
     *
     * @param created false if an ISP with this id existed
     * @param token the consistency token of the catalogue write
     */
    public record Written(IspEntry entry, boolean created, Token token, List<String> warnings) {}

    public record Read(IspEntry entry, ReadPosition asOf, String answeredBy) {}

    /** All ISP configurations, sorted by id. */
    public record Listed(List<IspEntry> entries, ReadPosition asOf, String answeredBy, String next) {}

    /**
     * Creates or replaces an ISP configuration.
     *
     * @param ifRevision the expected revision; 0 if the ISP must not exist, null for an unconditional write
     */
    public CompletableFuture<Written> put(
            Request request, @Nullable Integer ifRevision, Idempotency idempotency, CallContext context) {
        return guard.run(context, () -> {
            IspSpec spec = spec(request);
            IspEntry stored = directory.isp(spec.id());
            boolean isKnown = stored != null;
            requireInScope(spec, stored, context);
            List<String> warnings = ConfigurationGuard.check(context, change -> change.setIsp(spec.id(), spec));
            Command command = write(request, new PutIsp(spec, ifRevision == null ? ANY_REVISION : ifRevision));
            String body = Arrays.toString(CommandCodec.encode(command));
            Command checked = context.scope().isUnlimited()
                    ? command
                    : write(
                            request,
                            new PutIsp(
                                    AttributeGrants.merge(
                                            context.scope().limits().grants(),
                                            stored == null
                                                    ? Map.of()
                                                    : stored.spec().attributes(),
                                            spec),
                                    expectedRevision(stored, ifRevision, context)));
            return catalogue
                    .call("put isp", spec.id(), idempotency, context, body)
                    .submit(checked)
                    .thenApply(result -> {
                        Outcome.IspAccepted accepted = (Outcome.IspAccepted) Outcomes.accepted(result);
                        return new Written(accepted.isp(), accepted.changed() && !isKnown, result.token(), warnings);
                    });
        });
    }

    private static int expectedRevision(@Nullable IspEntry checked, @Nullable Integer ifRevision, CallContext context) {
        return ProvisioningGuard.expectedRevision(
                checked == null ? 0 : checked.revision(), ifRevision == null ? ANY_REVISION : ifRevision, context);
    }

    /** A realm directs logins to the ISP, so a limited caller cannot set or change it. */
    private void requireInScope(IspSpec spec, @Nullable IspEntry stored, CallContext context) {
        Scope scope = context.scope();
        if (scope.isUnlimited()) {
            return;
        }
        scope.requireIsp(spec.id());
        if (!spec.realm().equals(stored == null ? "" : stored.spec().realm())) {
            throw Problem.of(
                            Reason.PERMISSION_DENIED,
                            "Only an unlimited credential can set or change the realm of ISP %s.",
                            spec.id())
                    .exception();
        }
        for (String id : spec.pools()) {
            scope.requireTarget(id);
            GroupEntry group = directory.group(id);
            if (group != null) {
                scope.requireOwnGroup(group);
            }
        }
    }

    /** A request that omits a policy keeps the stored one, which only the meta group can merge without a race. */
    private static Command write(Request request, PutIsp put) {
        boolean keepSecondLine = request.secondLine.isEmpty();
        boolean keepPartialLogin = request.partialLogin.isEmpty();
        return keepSecondLine || keepPartialLogin ? new MergeIsp(put, keepSecondLine, keepPartialLogin) : put;
    }

    /**
     * Deletes an ISP configuration. Deleting one that does not exist succeeds.
     *
     * @param ifRevision the expected revision; null for any
     * @return the consistency token of the catalogue write
     */
    public CompletableFuture<Token> delete(
            String id, @Nullable Integer ifRevision, Idempotency idempotency, CallContext context) {
        return guard.run(context, () -> {
            RequestValidator.pool("id", id);
            context.scope().requireIsp(id);
            IspEntry stored = directory.isp(id);
            if (stored != null && !context.scope().isUnlimited()) {
                AttributeGrants.requireRemovable(context.scope().limits().grants(), stored.spec());
            }
            ConfigurationGuard.check(context, change -> change.setIsp(id, null));
            // Deleting an ISP that does not exist succeeds, whatever revision the caller expects.
            RemoveIsp command = new RemoveIsp(
                    id,
                    expectedRevision(
                            stored, stored == null && !context.scope().isUnlimited() ? null : ifRevision, context));
            return catalogue
                    .call("delete isp", id, idempotency, context, ifRevision)
                    .submit(command)
                    .thenApply(result -> {
                        Outcomes.accepted(result);
                        return result.token();
                    });
        });
    }

    public CompletableFuture<Read> get(String id, Requests.Freshness freshness, CallContext context) {
        return guarded(() -> {
            RequestValidator.pool("id", id);
            context.scope().requireIsp(id);
            return replicaFreshness
                    .awaitCatalogue(freshness, context.deadlineNanos())
                    .thenCompose(replicas -> read(id, replicas, context));
        });
    }

    private CompletableFuture<Read> read(String id, ReplicaFreshness replicas, CallContext context) {
        ReadPosition asOf = replicas.position(META_SEGMENT);
        IspEntry local = directory.isp(id);
        if (local != null) {
            return CompletableFuture.completedFuture(new Read(local, asOf, replicaFreshness.selfId()));
        }
        return router.submit(META_SEGMENT, context.ids().next(), new FindIsp(id), context)
                .thenApply(result -> {
                    throwIfRejected(result);
                    return new Read(
                            ((Outcome.IspAccepted) result.outcome()).isp(),
                            new ReadPosition(
                                    META_SEGMENT,
                                    result.token().incarnation(),
                                    result.token().seq(),
                                    0,
                                    ReplicaRole.OWNER),
                            replicaFreshness.selfId());
                });
    }

    public CompletableFuture<Listed> list(IdPage page, Requests.Freshness freshness, CallContext context) {
        return replicaFreshness
                .awaitCatalogue(freshness, context.deadlineNanos())
                .thenApply(replicas -> {
                    ReadPosition asOf = replicas.position(META_SEGMENT);
                    IdPage.Selected<IspEntry> selected = page.select(
                            directory.isps().stream()
                                    .filter(isp ->
                                            context.scope().allowsIsp(isp.spec().id()))
                                    .toList(),
                            isp -> isp.spec().id());
                    return new Listed(selected.entries(), asOf, replicaFreshness.selfId(), selected.next());
                });
    }

    /**
     * Returns the ISP of a login's realm from the local replica, or null. Throws PERMISSION_DENIED unless the scope has the ISP or
     * its pools.
     *
     * @param namesPools true if the login names its own pools; one pool in common with the ISP suffices then
     */
    public @Nullable IspSpec ofRealm(String realm, boolean namesPools, CallContext context) {
        IspEntry entry = directory.ispOfRealm(realm);
        IspSpec isp = entry == null ? null : entry.spec();
        Scope scope = context.scope();
        if (isp == null || scope.allowsIsp(isp.id())) {
            return isp;
        }
        if (!scope.allowsRealm(realm) || (!namesPools && !isp.pools().stream().allMatch(scope::allowsTarget))) {
            throw Scope.outside("Realm " + realm);
        }
        return isp;
    }

    /** Validates a request by itself, without the catalogue. Throws a {@code ProblemException} that names the field. */
    public static IspSpec spec(Request request) {
        List<Prefix> dns = new ArrayList<>();
        for (String server : request.dns) {
            Parsed<Prefix> parsed = TypedAddresses.address(server);
            String problem = parsed.problem();
            if (problem != null) {
                throw Problem.field("dns", "%s", problem).exception();
            }
            dns.add(parsed.get());
        }
        String secondLine = choice("second_line", request.secondLine, "allow", "reject", "takeover");
        IspSpec spec = new IspSpec(
                request.id,
                request.name,
                request.realm.toLowerCase(Locale.ROOT),
                request.pools,
                dns,
                request.radiusAttributes,
                new LoginPolicy(
                        secondLine.equals("reject"),
                        choice("partial_login", request.partialLogin, "reject", "admit")
                                .equals("admit"),
                        secondLine.equals("takeover")));
        List<FieldProblem> problems = IspRules.problems(spec);
        if (!problems.isEmpty()) {
            throw Problem.field(problems.get(0).field(), "%s", problems.get(0).message())
                    .exception();
        }
        return spec;
    }

    private static String choice(String field, String value, String... choices) {
        String choice = value.toLowerCase(Locale.ROOT);
        if (!choice.isEmpty() && !List.of(choices).contains(choice)) {
            throw Problem.field(field, "The value must be %s.", String.join(" or ", choices))
                    .exception();
        }
        return choice;
    }

    private static void throwIfRejected(CommandResult result) {
        if (result.outcome() instanceof Outcome.Rejected rejected) {
            throw Outcomes.problem(rejected);
        }
    }
}
