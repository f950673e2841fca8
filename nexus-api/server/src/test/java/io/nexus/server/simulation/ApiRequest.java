package io.nexus.server.simulation;

import io.nexus.api.v1.AllocType;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.ConfirmRequest;
import io.nexus.api.v1.ReleaseRequest;
import io.nexus.api.v1.RenewRequest;
import io.nexus.api.v1.SyncGatewayRequest;
import io.nexus.api.v1.TablePage;
import io.nexus.cluster.error.Problems;
import io.nexus.server.service.access.CallContext;
import io.nexus.statemachine.model.Credential;
import io.nexus.statemachine.model.Reason;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A request to the services behind gRPC and HTTP, without its request id and retry age.
 *
 * @param name describes the request in a trace
 */
record ApiRequest(String name, Type type, Call call) {
    private static final String CONFIRM = "Confirm";

    /** The kinds of request that the exemptions distinguish. */
    enum Type {
        /** An Allocate, a Confirm or an Access-Request. */
        BEGINS_SESSION,
        /** An Allocate of a given address, which may lie outside the pools. Only BNGs that synchronize send one. */
        NAMES_ADDRESS,
        RELEASE_WITH_TOKEN,
        RELEASE_WITHOUT_TOKEN,
        RELEASE_WITHOUT_ID,
        RELEASE_OF_BNG,
        OTHER
    }

    /** Serves one attempt. */
    interface Call {
        CompletableFuture<ApiReply> at(SimulatedNode node, CallContext context, String requestId, int ageMillis);
    }

    static ApiRequest allocate(String subscriber, String pool, String gateway) {
        return allocate(subscriber, pool, gateway, false);
    }

    static ApiRequest allocate(String subscriber, String pool, String gateway, boolean synchronizes) {
        return allocate(subscriber, pool, gateway, synchronizes, "");
    }

    /** @param ip the address that the request names; empty for none */
    static ApiRequest allocate(String subscriber, String pool, String gateway, boolean synchronizes, String ip) {
        return allocate(allocation(subscriber, pool, gateway)
                .setSynchronizes(synchronizes)
                .setIp(ip));
    }

    private static ApiRequest allocate(AllocateRequest.Builder request) {
        return new ApiRequest(
                ("Allocate " + request.getIp()).strip(),
                request.getIp().isEmpty() ? Type.BEGINS_SESSION : Type.NAMES_ADDRESS,
                (node, context, id, age) -> node.allocations
                        .allocate(request.setRequestId(id).setRetryAgeMs(age).build(), context)
                        .thenApply(granted -> ApiReply.of(granted.view(), granted.token())));
    }

    /** Billing gives the subscriber a permanent address. */
    static ApiRequest provision(String subscriber, String pool) {
        return allocate(allocation(subscriber, pool, "").setAllocType(AllocType.ALLOC_TYPE_PERMANENT));
    }

    static ApiRequest offer(String subscriber, String pool, String gateway) {
        return offer(subscriber, pool, gateway, false);
    }

    static ApiRequest offer(String subscriber, String pool, String gateway, boolean synchronizes) {
        AllocateRequest.Builder request = allocation(subscriber, pool, gateway).setSynchronizes(synchronizes);
        return new ApiRequest(
                "Offer",
                Type.OTHER,
                (node, context, id, age) -> node.allocations
                        .offer(request.setRequestId(id).setRetryAgeMs(age).build(), context)
                        .thenApply(granted -> ApiReply.of(granted.view(), granted.token())));
    }

    private static AllocateRequest.Builder allocation(String subscriber, String pool, String gateway) {
        return AllocateRequest.newBuilder()
                .setSubscriberId(subscriber)
                .setPoolId(pool)
                .setGatewayId(gateway);
    }

    static ApiRequest confirm(Allocation offer, String pool, String gateway, boolean synchronizes) {
        ConfirmRequest.Builder request = ConfirmRequest.newBuilder()
                .setSubscriberId(offer.getSubscriberId())
                .setPoolId(pool)
                .setIp(offer.getIp())
                .setSynchronizes(synchronizes)
                .setGatewayId(gateway);
        return new ApiRequest(
                CONFIRM,
                Type.BEGINS_SESSION,
                (node, context, id, age) -> node.allocations
                        .confirm(request.setRequestId(id).setRetryAgeMs(age).build(), context)
                        .thenApply(renewed -> ApiReply.of(renewed.view(), renewed.token())));
    }

    static ApiRequest renew(Allocation stored, String pool, String gateway) {
        return renewal("Renew", stored, gateway, RenewRequest.newBuilder().setPoolId(pool));
    }

    static ApiRequest reclaim(Allocation stored, String gateway) {
        return renewal(
                "Reclaim",
                stored,
                gateway,
                RenewRequest.newBuilder().setPoolId(stored.getPoolId()).setInUse(stored));
    }

    private static ApiRequest renewal(String name, Allocation stored, String gateway, RenewRequest.Builder request) {
        request.setSubscriberId(stored.getSubscriberId())
                .setGeneration(stored.getGeneration())
                .setGatewayId(gateway);
        return new ApiRequest(
                name + " g" + stored.getGeneration() + (gateway.isEmpty() ? " unnamed" : ""),
                Type.OTHER,
                (node, context, id, age) -> node.allocations
                        .renew(request.setRequestId(id).setRetryAgeMs(age).build(), context)
                        .thenApply(renewed -> ApiReply.of(renewed.view(), renewed.token())));
    }

    static ApiRequest release(Allocation stored, String pool, String gateway, String token) {
        ReleaseRequest.Builder request = ReleaseRequest.newBuilder()
                .setSubscriberId(stored.getSubscriberId())
                .setPoolId(pool)
                .setGeneration(stored.getGeneration())
                .setGatewayId(gateway)
                .setToken(token);
        return new ApiRequest(
                "Release g" + stored.getGeneration() + (token.isEmpty() ? "" : " with token"),
                token.isEmpty() ? Type.RELEASE_WITHOUT_TOKEN : Type.RELEASE_WITH_TOKEN,
                (node, context, id, age) -> node.allocations
                        .release(request.setRequestId(id).setRetryAgeMs(age).build(), context)
                        .thenApply(released -> ApiReply.DONE));
    }

    /** Returns the release of an older client, whose credential has the role {@code bng}. */
    static ApiRequest releaseWithoutId(Allocation stored, String pool, boolean statesGeneration) {
        ReleaseRequest.Builder request = ReleaseRequest.newBuilder()
                .setSubscriberId(stored.getSubscriberId())
                .setPoolId(pool)
                .setGeneration(statesGeneration ? stored.getGeneration() : 0);
        return new ApiRequest(
                "Release g" + request.getGeneration() + " unnamed",
                Type.RELEASE_WITHOUT_ID,
                (node, context, id, age) -> node.allocations
                        .release(
                                request.setRequestId(id).setRetryAgeMs(age).build(),
                                node.contextWithBngRole(context.scope()))
                        .thenApply(released -> ApiReply.DONE));
    }

    static ApiRequest releaseGateway(String gateway, String pool) {
        return new ApiRequest(
                "ReleaseGateway",
                Type.RELEASE_OF_BNG,
                (node, context, id, age) ->
                        node.gateways.release(gateway, pool, id, age, context).thenApply(released -> ApiReply.DONE));
    }

    /** A page that a fault has made outdated or incomplete gets RETRY_EXPIRED, because any other invalid field fails the run. */
    static ApiRequest sync(String gateway, String process, @Nullable TablePage page) {
        SyncGatewayRequest.Builder request =
                SyncGatewayRequest.newBuilder().setGatewayId(gateway).setProcessId(process);
        if (page != null) {
            request.setTable(page);
        }
        return new ApiRequest(
                page == null ? "Sync" : describe(page),
                Type.OTHER,
                (node, context, id, age) -> node.sync
                        .sync(request.build(), context)
                        .handle((response, thrown) -> thrown == null
                                ? new ApiReply(null, "", null, response)
                                : ApiReply.refused(
                                        Problems.of(thrown).message().contains("Send a new one")
                                                ? Reason.RETRY_EXPIRED
                                                : Problems.of(thrown).reason())));
    }

    private static String describe(TablePage page) {
        return (page.getAskedCount() > 0 ? "Answer " : page.getLast() ? "Last page " : "Page ")
                + page.getSessionsList().stream()
                        .map(session ->
                                session.getSubscriberId() + " " + session.getIp() + " g" + session.getGeneration())
                        .toList()
                + (page.getPendingCount() > 0 ? " pending " + page.getPendingList() : "");
    }

    boolean isRelease() {
        return type == Type.RELEASE_WITH_TOKEN || type == Type.RELEASE_WITHOUT_TOKEN || type == Type.RELEASE_WITHOUT_ID;
    }

    boolean namesAddress() {
        return type == Type.NAMES_ADDRESS || name.equals(CONFIRM);
    }

    /** Serves one attempt of a caller without limits. */
    CompletableFuture<ApiReply> serve(SimulatedNode node, String requestId, int ageMillis) {
        return serve(node, Credential.Limits.NONE, requestId, ageMillis);
    }

    /** Serves one attempt, and turns its failure into a refusal. */
    CompletableFuture<ApiReply> serve(SimulatedNode node, Credential.Limits key, String requestId, int ageMillis) {
        return call.at(node, node.context(key), requestId, ageMillis)
                .exceptionally(thrown -> ApiReply.refused(Problems.of(thrown).reason()));
    }
}
