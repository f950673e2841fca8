package io.nexus.server.transport.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.AllocateResponse;
import io.nexus.api.v1.ReleaseRequest;
import io.nexus.api.v1.ReleaseResponse;
import io.nexus.api.v1.RenewRequest;
import org.junit.jupiter.api.Test;

/** Tests a subscriber's move between two BNGs over unary gRPC. */
final class ClaimGrpcTest extends GrpcFixture {
    @Test
    void move_refusesTheEarlierSession_andATokenTellsARedialApart() {
        createPool("p", "10.0.0.0/29");
        AllocateResponse earlier = dial("bng-1");
        AllocateResponse moved = dial("bng-2");
        AllocateResponse redial = dial("bng-2");

        assertReason(
                Status.Code.FAILED_PRECONDITION,
                "GENERATION_CHANGED",
                () -> allocations.renew(RenewRequest.newBuilder()
                        .setSubscriberId("ann")
                        .setPoolId("p")
                        .setGeneration(earlier.getAllocation().getGeneration())
                        .build()));
        assertReason(Status.Code.FAILED_PRECONDITION, "GENERATION_CHANGED", () -> release(moved));
        assertThat(release(redial).getReleasedCount()).isEqualTo(1);
    }

    private AllocateResponse dial(String bng) {
        return allocations.allocate(AllocateRequest.newBuilder()
                .setSubscriberId("ann")
                .setPoolId("p")
                .setGatewayId(bng)
                .build());
    }

    private ReleaseResponse release(AllocateResponse grant) {
        return allocations.release(ReleaseRequest.newBuilder()
                .setSubscriberId("ann")
                .setPoolId("p")
                .setGatewayId(grant.getAllocation().getGatewayId())
                .setToken(grant.getToken())
                .build());
    }
}
