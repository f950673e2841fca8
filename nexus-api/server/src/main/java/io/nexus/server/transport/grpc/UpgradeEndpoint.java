package io.nexus.server.transport.grpc;

import io.grpc.stub.StreamObserver;
import io.nexus.api.v1.FinalizeUpgradeRequest;
import io.nexus.api.v1.FinalizeUpgradeResponse;
import io.nexus.api.v1.GetUpgradeStatusRequest;
import io.nexus.api.v1.NodeFeatureLevel;
import io.nexus.api.v1.UpgradeServiceGrpc;
import io.nexus.api.v1.UpgradeStatus;
import io.nexus.cluster.membership.bootstrap.FeatureLevelProbe.Report;
import io.nexus.server.service.cluster.UpgradeService;
import io.nexus.statemachine.model.FeatureLevel;

/** Serves {@code nexus.v1.UpgradeService}. */
public final class UpgradeEndpoint extends UpgradeServiceGrpc.UpgradeServiceImplBase {
    private final UpgradeService upgrades;

    public UpgradeEndpoint(UpgradeService upgrades) {
        this.upgrades = upgrades;
    }

    @Override
    public void getUpgradeStatus(GetUpgradeStatusRequest request, StreamObserver<UpgradeStatus> observer) {
        UnaryCalls.respond(
                observer,
                context -> upgrades.status(),
                status -> UpgradeStatus.newBuilder()
                        .setFeatureLevel(status.featureLevel())
                        .setTargetLevel(FeatureLevel.HIGHEST)
                        .setFinalized(status.finalized())
                        .addAllNodes(status.nodes().stream()
                                .map(UpgradeEndpoint::node)
                                .toList())
                        .addAllBlockers(status.blockers())
                        .build());
    }

    @Override
    public void finalizeUpgrade(FinalizeUpgradeRequest request, StreamObserver<FinalizeUpgradeResponse> observer) {
        UnaryCalls.respond(
                observer,
                context -> upgrades.finalizeUpgrade(context),
                changed -> FinalizeUpgradeResponse.newBuilder()
                        .setFeatureLevel(FeatureLevel.HIGHEST)
                        .setChanged(changed)
                        .build());
    }

    private static NodeFeatureLevel node(Report report) {
        return NodeFeatureLevel.newBuilder()
                .setNodeId(report.node().nodeId())
                .setName(report.node().name())
                .setReachable(report.reachable())
                .setSupportedLevel(report.supported())
                .setStoredLevel(report.stored())
                .build();
    }
}
