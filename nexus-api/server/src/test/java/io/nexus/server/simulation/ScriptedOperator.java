package io.nexus.server.simulation;

import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.ReleaseRequest;
import io.nexus.api.v1.RepairPoolRequest;
import io.nexus.cluster.error.Problems;
import io.nexus.server.mapping.ProtoMapper;
import io.nexus.server.service.Idempotency;
import io.nexus.server.service.NewPools;
import io.nexus.server.service.Requests;
import io.nexus.server.service.pool.PoolShrinking;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Sends the API requests of a {@link PacketScript} to the node n1, and returns their results in the script's words. */
final class ScriptedOperator {
    private static final String OK = "ok";

    private final ScriptedCluster cluster;
    private final SimulatedNode node;

    ScriptedOperator(ScriptedCluster cluster) {
        this.cluster = cluster;
        node = cluster.node("n1");
    }

    String allocate(ScriptStep step) {
        AllocateRequest request = AllocateRequest.newBuilder()
                .setSubscriberId(user(step))
                .setPoolId(poolId(step))
                .setIp(step.key("ip").orElse(""))
                .setImported(step.flag("imported"))
                .build();
        return resultOf(node.allocations
                .allocate(request, node.context())
                .thenApply(granted -> ProtoMapper.allocation(granted.view()).getIp()));
    }

    String release(ScriptStep step) {
        ReleaseRequest request = ReleaseRequest.newBuilder()
                .setSubscriberId(user(step))
                .setPoolId(poolId(step))
                .build();
        return okOrReason(node.allocations.release(request, node.context()));
    }

    String releaseBng(String bng) {
        return okOrReason(node.gateways.release(bng, "", "", 0, node.context()));
    }

    String releaseSuspects(ScriptStep step) {
        RepairPoolRequest request = RepairPoolRequest.newBuilder()
                .setPoolId(poolId(step))
                .setAction("release_suspects")
                .build();
        return okOrReason(node.pools.repairs().repair(request, Idempotency.NONE, node.context()));
    }

    String exclude(ScriptStep step) {
        return update(poolId(step), "exclusions", "", step.remainingWords());
    }

    String shrink(ScriptStep step) {
        String id = poolId(step);
        String begun = update(id, "cidr", step.word(), List.of());
        return begun.equals(OK)
                ? resultOf(new PoolShrinking(node.router)
                        .tryComplete(cluster.simulated.pool(id), node.context())
                        .thenApply(isComplete -> isComplete ? OK : "waiting"))
                : begun;
    }

    String delete(ScriptStep step) {
        return okOrReason(node.pools.delete(poolId(step), Idempotency.NONE, node.context()));
    }

    private String update(String id, String field, String cidr, List<String> exclusions) {
        Requests.PoolChange change = new Requests.PoolChange(
                NewPools.of(id, cidr, 0, "", exclusions, List.of(), "", 0, Map.of()), Set.of(field), false, null);
        return okOrReason(node.pools.update(change, Idempotency.NONE, node.context()));
    }

    private String okOrReason(CompletableFuture<?> call) {
        return resultOf(call.thenApply(done -> OK));
    }

    private String resultOf(CompletableFuture<String> call) {
        return cluster.simulated.await(
                call.exceptionally(thrown -> Problems.of(thrown).reason().name()));
    }

    private static String user(ScriptStep step) {
        return step.word() + "@" + Isp.REALM;
    }

    private String poolId(ScriptStep step) {
        return cluster.pool(step.word()).spec().id();
    }
}
