package io.nexus.server.transport.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.reflection.v1.ServerReflectionResponse;
import io.grpc.reflection.v1.ServiceResponse;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.nexus.api.v1.AllocationServiceGrpc.AllocationServiceBlockingStub;
import io.nexus.api.v1.ClusterServiceGrpc;
import io.nexus.api.v1.CreateJoinTokenRequest;
import io.nexus.api.v1.HashringRequest;
import io.nexus.api.v1.JoinRequest;
import io.nexus.api.v1.LookupRequest;
import io.nexus.api.v1.StatusRequest;
import io.nexus.api.v1.StatusResponse;
import io.nexus.cluster.metrics.PrometheusText;
import io.nexus.server.local.LocalCluster;
import io.nexus.statemachine.model.ClusterPlan;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** What a gRPC server does whatever is asked of it: limits, health, reflection, counting; and the cluster that it shows. */
final class GrpcServerTest extends GrpcFixture {
    private static final io.grpc.Metadata.Key<String> NOTE =
            io.grpc.Metadata.Key.of("x-note", io.grpc.Metadata.ASCII_STRING_MARSHALLER);

    @Test
    void tooLargeMessage_isRefusedClearly() {
        StatusRuntimeException error = error(() -> allocate("x".repeat(70_000), "p"));
        assertThat(error.getStatus().getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
        assertThat(error.getStatus().getDescription()).contains("65536");
        assertThat(lookup("still-works").getFound()).isFalse();
    }

    @Test
    void tooLargeMetadata_isRefused() {
        io.grpc.Metadata headers = new io.grpc.Metadata();
        headers.put(NOTE, "x".repeat(9_000));
        AllocationServiceBlockingStub stub =
                allocations.withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
        assertThat(error(() -> stub.lookupBySubscriber(
                                LookupRequest.newBuilder().setSubscriberId("a").build()))
                        .getStatus()
                        .isOk())
                .isFalse();
        assertThat(lookup("still-works").getFound()).isFalse();
    }

    @Test
    void join_withoutATokenOrAName_isRefusedClearly() {
        ClusterServiceGrpc.ClusterServiceBlockingStub stub = ClusterServiceGrpc.newBlockingStub(channel);
        StatusRuntimeException nameless = error(() -> stub.join(JoinRequest.getDefaultInstance()));
        assertThat(nameless.getStatus().getCode()).isEqualTo(Status.Code.INVALID_ARGUMENT);
        JoinRequest.Builder request = JoinRequest.newBuilder()
                .setNodeId("n")
                .setName("new")
                .setAddress("x:9002")
                .setRaftAddr("x:9003")
                .setGrpcAddr("x:9000")
                .setHttpAddr("x:9001")
                .setToken("wrong");
        assertThat(error(() -> stub.join(
                                request.setSegments(63).setVirtualNodes(150).build()))
                        .getStatus()
                        .getDescription())
                .contains("cluster.segments");
        ClusterPlan plan = LocalCluster.plan();
        JoinRequest fitting = request.setSegments(plan.segmentCount())
                .setVirtualNodes(plan.virtualNodes())
                .setHashSeed(plan.hashSeed())
                .setFormatVersion(plan.formatVersion())
                .setReplication(3)
                .build();
        StatusRuntimeException refused = error(() -> stub.join(fitting));
        assertThat(refused.getStatus().getCode()).isEqualTo(Status.Code.FAILED_PRECONDITION);
        assertThat(refused.getStatus().getDescription()).contains("The join token is unknown");
        String token = stub.createJoinToken(CreateJoinTokenRequest.getDefaultInstance())
                .getToken();
        JoinRequest allowed = fitting.toBuilder().setToken(token).build();
        assertThat(stub.join(allowed).getClusterId()).isEqualTo(plan.clusterId());
        assertThat(stub.join(allowed).getPeersList()).as("asked again").containsExactly("h:9002");
    }

    @Test
    void status_andRing_areAnswered() {
        StatusResponse status = ClusterServiceGrpc.newBlockingStub(channel).status(StatusRequest.getDefaultInstance());
        assertThat(status.getNodeId()).isEqualTo(LocalCluster.NODE);
        assertThat(status.getReady()).isTrue();
        assertThat(status.getSegmentsCount()).isEqualTo(LocalCluster.SEGMENTS + 1);
        assertThat(status.getNodes(0).getState()).isEqualTo("UP");
        assertThat(ClusterServiceGrpc.newBlockingStub(channel)
                        .getHashring(HashringRequest.getDefaultInstance())
                        .getSegmentsCount())
                .isEqualTo(LocalCluster.SEGMENTS);
    }

    @Test
    void health_isServingFromTheWordToTheDrain() {
        HealthGrpc.HealthBlockingStub health = HealthGrpc.newBlockingStub(channel);
        assertHealth(health, ServingStatus.NOT_SERVING);
        server.reportServing(() -> true);
        assertHealth(health, ServingStatus.SERVING);
        server.drain();
        Awaitility.await("new connections are refused")
                .atMost(20, TimeUnit.SECONDS)
                .until(() -> error(() -> lookup("a")).getStatus().getCode() == Status.Code.UNAVAILABLE);
    }

    @Test
    void health_ready_followsReadinessAtOnce() {
        HealthGrpc.HealthBlockingStub health = HealthGrpc.newBlockingStub(channel);
        HealthCheckRequest request =
                HealthCheckRequest.newBuilder().setService("ready").build();
        AtomicBoolean ready = new AtomicBoolean();
        server.reportReadiness(ready::get, () -> false, () -> false);
        server.reportServing(() -> true);
        Iterator<HealthCheckResponse> watch =
                health.withDeadlineAfter(20, TimeUnit.SECONDS).watch(request);
        assertThat(watch.next().getStatus()).isEqualTo(ServingStatus.NOT_SERVING);
        ready.set(true);
        assertThat(watch.next().getStatus()).isEqualTo(ServingStatus.SERVING);
        ready.set(false);
        assertThat(health.check(request).getStatus()).isEqualTo(ServingStatus.NOT_SERVING);
        channel.shutdownNow();
    }

    private static void assertHealth(HealthGrpc.HealthBlockingStub health, ServingStatus expected) {
        for (String service : List.of("", "nexus.v1.AllocationService", "nexus.v1.PoolService")) {
            assertThat(health.check(HealthCheckRequest.newBuilder()
                                    .setService(service)
                                    .build())
                            .getStatus())
                    .as(service)
                    .isEqualTo(expected);
        }
    }

    @Test
    void reflection_listsTheServices() {
        CompletableFuture<ServerReflectionResponse> answer = new CompletableFuture<>();
        StreamObserver<ServerReflectionRequest> requests = ServerReflectionGrpc.newStub(channel)
                .serverReflectionInfo(new StreamObserver<>() {
                    @Override
                    public void onNext(ServerReflectionResponse response) {
                        answer.complete(response);
                    }

                    @Override
                    public void onError(Throwable thrown) {
                        answer.completeExceptionally(thrown);
                    }

                    @Override
                    public void onCompleted() {}
                });
        requests.onNext(ServerReflectionRequest.newBuilder().setListServices("").build());
        assertThat(answer.orTimeout(20, TimeUnit.SECONDS)
                        .join()
                        .getListServicesResponse()
                        .getServiceList())
                .extracting(ServiceResponse::getName)
                .contains(
                        "nexus.v1.AllocationService",
                        "nexus.v1.PoolService",
                        "nexus.v1.ClusterService",
                        "grpc.health.v1.Health",
                        "grpc.reflection.v1alpha.ServerReflection");
        requests.onCompleted();
    }

    @Test
    void calls_areCounted() {
        lookup("a");
        error(() -> allocate("a", "nowhere"));
        Awaitility.await("the calls are counted")
                .atMost(20, TimeUnit.SECONDS)
                .untilAsserted(() -> assertThat(PrometheusText.write(cluster.meters))
                        .contains(
                                "nexus_grpc_requests_total{method=\"nexus.v1.AllocationService/LookupBySubscriber\",code=\"OK\"} 1")
                        .contains(
                                "nexus_grpc_requests_total{method=\"nexus.v1.AllocationService/Allocate\",code=\"NOT_FOUND\"} 1")
                        .contains("nexus_rejections_total{reason=\"NO_SUCH_POOL\"} 1")
                        .contains("nexus_requests_without_deadline_total 2"));
    }
}
