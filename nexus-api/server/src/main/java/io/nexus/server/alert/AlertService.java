package io.nexus.server.alert;

import io.nexus.api.v1.Alert;
import io.nexus.api.v1.ListAlertsResponse;
import io.nexus.cluster.common.concurrent.Futures;
import io.nexus.server.alert.AlertKind.Severity;
import io.nexus.server.radius.report.CurrentConflicts;
import io.nexus.server.radius.report.CurrentConflicts.Conflict;
import io.nexus.server.radius.report.FullOldShares;
import io.nexus.server.radius.report.UpstreamSurvey;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.access.CredentialExpiry;
import io.nexus.server.service.bng.BngMonitor;
import io.nexus.server.service.bng.BngStatus;
import io.nexus.server.service.directory.Capacity;
import io.nexus.server.service.directory.CatalogueDirectory;
import io.nexus.statemachine.model.Credential;
import io.nexus.statemachine.model.GroupEntry;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lists the <em>alerts</em>: the conditions that need an operator's action now. It reads counters and cached surveys, so
 * it needs no quorum, and polling adds little load.
 *
 * <p>A caller without a scope learns of all BNGs, credentials and nodes, as it does from the metrics. A limited caller
 * learns of its own pools and its own credential. Thread-safe; never blocks.
 */
public final class AlertService {
    private static final int PER_KIND_MAX = 100;

    private static final Comparator<Alert> WORST_FIRST = Comparator.comparing(
                    (Alert alert) -> Severity.valueOf(alert.getSeverity()))
            .thenComparing(alert -> AlertKind.valueOf(alert.getKind()));

    private final Sources sources;
    private final InstantSource clock;
    private final Executor executor;

    public record Sources(
            CatalogueDirectory catalogue,
            QuorumAlerts quorums,
            CollisionAlerts collisions,
            HeldGatewayAlerts heldGateways,
            OldShareRooms oldShares,
            OverdueLeases overdueLeases,
            Supplier<CompletableFuture<CurrentConflicts.Survey>> conflicts,
            UpstreamSurvey upstreams,
            BngMonitor bngs,
            BackupMonitor backups,
            CredentialExpiry credentials,
            NodeAlerts nodes) {}

    /**
     * Who asks for the alerts.
     *
     * @param credential null for an anonymous caller
     * @param mayRead whether the caller may read allocations
     */
    public record Caller(@Nullable Credential credential, boolean mayRead) {
        private boolean owns(Credential other) {
            return credential != null && credential.name().equals(other.name());
        }
    }

    public AlertService(Sources sources, InstantSource clock, Executor executor) {
        this.sources = sources;
        this.clock = clock;
        this.executor = executor;
    }

    public CompletableFuture<ListAlertsResponse> list(Caller caller, CallContext context) {
        return Futures.guarded(() -> sources.conflicts
                .get()
                .thenCombineAsync(
                        sources.upstreams.views(),
                        (conflicts, upstreams) -> list(conflicts, upstreams, caller, context),
                        executor));
    }

    private ListAlertsResponse list(
            CurrentConflicts.Survey survey, List<UpstreamSurvey.View> upstreams, Caller caller, CallContext context) {
        boolean isUnlimited = context.scope().isUnlimited();
        ListAlertsResponse.Builder response =
                ListAlertsResponse.newBuilder().addAllUnreachableNodes(survey.unreachableNodes());
        List<Conflict> conflicts = survey.conflicts().stream()
                .filter(conflict ->
                        context.directory().byInstance(conflict.pool().instance()) != null)
                .toList();
        List<GroupEntry> groups = sources.catalogue.groups().stream()
                .filter(context.scope()::allowsGroup)
                .toList();
        List<BngStatus> bngs = isUnlimited || caller.mayRead ? sources.bngs.recent(context.scope()) : List.of();

        List<Alert> alerts = new ArrayList<>(CapacityAlerts.of(context, groups, sources.overdueLeases, bngs, response));
        FullOldShares.find(
                        Capacity.all(context.directory(), groups),
                        sources.oldShares.byInstance(),
                        () -> sources.bngs.recent(context.scope()),
                        survey.logins())
                .forEach(capacity -> alerts.add(CapacityAlerts.oldShareAlert(capacity)));
        alerts.addAll(sources.quorums.alerts(context.directory(), isUnlimited));
        alerts.addAll(sources.collisions.alerts(context, caller.mayRead));
        alerts.addAll(
                caller.mayRead
                        ? ConflictAlerts.byAddress(conflicts, context.scope())
                        : ConflictAlerts.byPool(conflicts));
        alerts.addAll(TwoAllocatorAlerts.of(survey.overlaps(), context.directory(), isUnlimited && caller.mayRead));
        alerts.addAll(ConfigurationAlerts.of(context));
        alerts.addAll(sources.heldGateways.alerts(context.directory()));
        alerts.addAll(LearningAlerts.of(context, bngs, clock.millis()));
        alerts.addAll(OverdueTableAlerts.of(context, bngs, caller.mayRead, clock.millis()));
        alerts.addAll(CredentialAlerts.of(
                sources.credentials, credential -> isUnlimited || caller.owns(credential), clock.instant()));
        alerts.addAll(FailoverAlerts.of(bngs, context.directory(), clock.millis()));
        alerts.addAll(BngAlerts.of(bngs, sources.nodes.running()));
        if (isUnlimited) {
            alerts.addAll(sources.backups.alerts());
            alerts.addAll(UpstreamAlerts.of(upstreams, sources.nodes::name));
            alerts.addAll(sources.nodes.alerts());
        }

        alerts.sort(WORST_FIRST);
        for (Alert alert : alerts) {
            int earlier = response.getTotalsOrDefault(alert.getKind(), 0);
            response.putTotals(alert.getKind(), earlier + 1);
            if (earlier < PER_KIND_MAX) {
                response.addAlerts(alert);
            }
        }
        return response.build();
    }
}
